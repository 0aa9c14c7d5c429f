# `make` or `make help` lists the targets.
.DEFAULT_GOAL := help

##@ Try it

.PHONY: help run
help: ## List the targets
	@awk -F':.*## ' '/^##@/{printf "\n%s\n", substr($$0, 5)} /^[a-z0-9-]+:.*## /{printf "  %-16s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

run: build $(if $(NATIVE),native-build) ## A cluster on this machine: 3 stores, 3 coordinators (NATIVE=1, ARGS='--stores 5 --port-offset 1000')
	@bin/ashlar dev $(if $(NATIVE),--native) $(ARGS)

##@ Build and test

# Looked up when a command runs: the target jdk may have installed them just before.
JDK = $(shell bin/find-jdk 2>/dev/null)
export PATH := $(PATH):$(CURDIR)/.tools/maven/bin
MVN = JAVA_HOME="$(JDK)" MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED $$MAVEN_OPTS" mvn -B -ntp

# The stamp is newer than every source when there is nothing to build; it goes when a jar has gone.
STAMP := target/build.stamp
JARS := services/tools/cli/target/ashlar.jar services/store/target/quarkus-app/quarkus-run.jar services/coordinator/target/quarkus-app/quarkus-run.jar
SOURCES := pom.xml $(shell find services -name target -prune -o -type f \( -name pom.xml -o -path '*/src/main/*' \) -print)
$(if $(filter-out $(wildcard $(JARS)),$(JARS)),$(shell rm -f $(STAMP)))

.PHONY: jdk build test test-modules test-acceptance test-campaigns test-quick test-histories test-contract test-etcd test-etcd-long test-etcd-programs install-client format settings
jdk:
	@bin/find-jdk >/dev/null 2>&1 || { bin/get-tools jdk; bin/find-jdk >/dev/null; }
	@command -v mvn >/dev/null || bin/get-tools maven || { echo "Maven (mvn) not found. Install 3.8 or later: apt-get install maven, dnf install maven, brew install maven, sdk install maven." >&2; exit 1; }

build: $(STAMP) ## Build the jars and the JVM's caches for a quick start, without tests and quality gates; does nothing when nothing changed
	@"$(JDK)/bin/java" -XX:TieredStopAtLevel=1 -Dashlar.home="$(CURDIR)" -cp services/tools/cli/target/classes dev.ashlar.launch.StartCacheRecorder

$(STAMP): $(SOURCES) | jdk
	@echo "Building (the first time Maven fetches its plugins and libraries: some minutes)"
	$(MVN) -q -DskipTests -Dquick package
	@mkdir -p $(@D) && touch $@

test: jdk ## Build everything with all quality gates and run its tests, but for the campaigns
	@$(MAKE) --no-print-directory test-modules && $(MAKE) --no-print-directory test-acceptance; status=$$?; echo; bin/test-summary; exit $$status

# Two modules at a time.
test-modules: jdk ## The first half of `make test`: build all jars, with quality gates and the tests of each module
	@rm -rf services/*/target/surefire-reports services/*/*/target/surefire-reports
	$(MVN) -T2 verify -pl '!services/tests/acceptance'
	@mkdir -p target && touch $(STAMP)

# Test classes at the same time: their processes wait more than they work.
FORKS ?= 2
# No test class of the campaigns and of the native executables begins after this time (seconds since 1970), when it is given.
UNTIL ?=
LIMITED = -Dsurefire.runOrder=alphabetical $(if $(UNTIL),-Dashlar.acceptance.until=$(UNTIL))
ACCEPTANCE = $(MVN) test -pl services/tests/acceptance -am -Dsurefire.failIfNoSpecifiedTests=false

# Both run a part of the test classes: those with the tag campaign break one cluster for minutes.
test-acceptance: build ## The second half: faults, upgrades, backups and the API of clusters of real processes (FORKS)
	@rm -rf services/tests/acceptance/target/surefire-reports
	$(ACCEPTANCE) -Dtest='dev/ashlar/acceptance/**/*Test' -DexcludedGroups=campaign -Dacceptance.forks=$(FORKS)

test-campaigns: build ## Clusters that lose processes, disks and coordinators for minutes, under load (FORKS, UNTIL)
	@rm -rf services/tests/acceptance/target/surefire-reports
	$(ACCEPTANCE) -Dtest='dev/ashlar/acceptance/**/*Test' -Dgroups=campaign $(LIMITED) -Dacceptance.forks=$(FORKS)

# MODULE is a module, or one of the packages that share a module.
MODULE_OF_access := server
MODULE_OF_node := server
MODULE_OF_launch := cli
MODULE_OF_bench := cli
MODULE_OF_etcd-proto := etcd
TESTS_OF_server := dev/ashlar/access/**/*Test,dev/ashlar/node/**/*Test
TESTS_OF_cli := dev/ashlar/cli/**/*Test,dev/ashlar/launch/**/*Test,dev/ashlar/bench/**/*Test

test-quick: jdk ## Quality gates and tests of one module, with fewer random histories: MODULE=store; without it of all but acceptance
	@rm -rf services/*/target/surefire-reports services/*/*/target/surefire-reports
	$(MVN) -q test $(if $(MODULE),-pl :ashlar-$(or $(MODULE_OF_$(MODULE)),$(MODULE)) -am -Dtest='$(or $(TESTS_OF_$(MODULE)),dev/ashlar/$(MODULE)/**/*Test)',-T2 -pl '!services/tests/acceptance') \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dsim.histories=500 $(if $(filter raft,$(MODULE)),-Dashlar.sim.seeds=8)
	@bin/test-summary

HISTORIES ?= 5000
HISTORIES_SEED ?= 1000

# The disks of simulated stores: in memory where that has room, since each history makes and deletes thousands of files.
HISTORIES_DIR ?= $(shell [ "$$(df -k --output=avail /dev/shm 2>/dev/null | tail -n 1)" -ge 1000000 ] 2>/dev/null && echo /dev/shm || echo /tmp)

# Groups whose members change under faults, and twice as many histories of what the coordinators decide.
test-histories: jdk ## Long campaigns of simulated clusters (HISTORIES, HISTORIES_SEED)
	$(MVN) -Dquick test -pl services/lib/raft,services/coordinator -am -Dtest=MemberHistoriesTest,SeededHistoriesTest \
	  "-Dtest.jvm.compiler=-XX:+TieredCompilation -Djava.io.tmpdir=$(HISTORIES_DIR)" \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dashlar.sim.histories=$(HISTORIES) -Dashlar.sim.seed=$(HISTORIES_SEED) \
	  -Dsim.histories=$$((2 * $(HISTORIES)))

# Requests for each call, and where their chance begins.
EXAMPLES ?= 40
SEED ?= 25

test-contract: build ## Hold docs/openapi against a cluster with generated requests (needs Python 3.11 and PyPI; EXAMPLES, SEED)
	@services/tests/acceptance/src/contract/run --examples $(EXAMPLES) --seed $(SEED)

test-etcd: build ## Hold the etcd API against public suites: ETCD_SUITES=PROGRAM, which takes names of suites and ENDPOINT (NATIVE=1)
	$(ACCEPTANCE) -Dtest=PublicSuitesTest $(if $(SUITES),-Dashlar.etcd.suites=$(SUITES)) $(if $(NATIVE),-Dashlar.acceptance.native=true)

test-etcd-long: ## The same with the long suites: etcd's own tests, and those of Kubernetes' storage
	@$(MAKE) --no-print-directory test-etcd SUITES=kubernetes,original

test-etcd-programs: build ## Run Kubernetes' API server and Patroni on the etcd API (KUBE_APISERVER, PATRONI, POSTGRES_BIN, NATIVE=1)
	$(ACCEPTANCE) -Dtest=KubernetesGuideTest,PatroniGuideTest $(if $(NATIVE),-Dashlar.acceptance.native=true)

install-client: jdk ## Put the Java client into the local Maven repository, for other projects
	$(MVN) -q -DskipTests -Dquick -Psources flatten:flatten install -pl services/lib/client -am

format: jdk ## Format the code and sort imports
	$(MVN) -q spotless:apply

settings: jdk ## Write the settings of the configuration classes to docs/settings.md
	$(MVN) -q -Dquick test -pl services/tests/acceptance -am -Dtest=SettingsPageTest \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dashlar.settings.write=true

include bin/deploy.mk

##@ Benchmarks
# ETCD=/path/to/etcd, or etcd on the PATH; without one the comparison says so.
BENCH_CLIENTS ?= 1,16,64,256
BENCH_SECONDS ?= 10
BENCH_WARM_UP ?= 5
BENCH_BURN_IN ?= 20
BENCH_ROUNDS ?= 2
BENCH_TARGETS ?= ashlar-1,native-1,etcd-grpc
BENCH_ARGS ?=
BENCH = ETCD="$(or $(ETCD),$(shell command -v etcd))" \
	"$(JDK)/bin/java" -jar $(wildcard services/tools/benchmarks/target/ashlar-benchmarks-*.jar)

.PHONY: measure test-measure
measure: build

test-measure: jdk ## Quality gates and tests of the benchmarks, which the normal build leaves out
	$(MVN) -q test -pl services/tools/benchmarks -am -Dtest='dev/ashlar/measure/**/*Test' -Dsurefire.failIfNoSpecifiedTests=false

.PHONY: bench-etcd

bench-etcd: measure $(if $(findstring native,$(BENCH_TARGETS)),$(NATIVE_STAMP)) ## Compare JVM and native stores with etcd, into docs/benchmarks.md (BENCH_TARGETS, BENCH_SECONDS, BENCH_CLIENTS, BENCH_ROUNDS)
	$(BENCH) compare --clients $(BENCH_CLIENTS) --seconds $(BENCH_SECONDS) --warm-up $(BENCH_WARM_UP) --burn-in $(BENCH_BURN_IN) \
	  --rounds $(BENCH_ROUNDS) --targets $(BENCH_TARGETS) $(BENCH_ARGS)

.PHONY: bench-leader-kill bench-restart bench-load-rss bench-idle

bench-leader-kill: measure ## 20 kills of leaders under load: how long writes stop
	$(BENCH) leader-kill $(BENCH_ARGS)

bench-restart: measure ## Restart a store that holds 1 GiB: time until it is ready
	$(BENCH) restart $(BENCH_ARGS)

bench-load-rss: measure ## Load 1 GiB through the API: memory of the stores (BENCH_ARGS="--hold 600" for flatness)
	$(BENCH) load-rss $(BENCH_ARGS)

bench-idle: measure ## CPU of six idle processes over a minute
	$(BENCH) idle $(BENCH_ARGS)

.PHONY: bench-go-client bench-keyspaces bench-large
ETCD_BENCHMARK ?= benchmark

bench-go-client: measure ## etcd's API beside etcd, under etcd's own load generator (ETCD, ETCD_BENCHMARK)
	$(BENCH) go-client --program "$(ETCD_BENCHMARK)" $(BENCH_ARGS)

bench-keyspaces: measure ## 50 and 1,000 keyspaces beside 50 etcds: memory and CPU (ETCD)
	$(BENCH) keyspaces $(BENCH_ARGS)

bench-large: measure ## One shard with 1 and 10 GiB: start, lists, expiry, rebuild, backup, restore, memory (needs 60 GiB of disk)
	$(BENCH) large $(BENCH_ARGS)

.PHONY: bench-api
bench-api: measure ## Transactions, locks and watches beside etcd's, and what tokens cost, into docs/benchmarks.md (ETCD)
	$(BENCH) api --coordinators 1 $(BENCH_ARGS)

.PHONY: bench-operations
OPERATIONS = services/tests/acceptance/target/acceptance-figures/operations.md

bench-operations: measure ## Stores come and go under load (docs/operations/stores.md): time to full strength, failed requests, stall
	@rm -f $(OPERATIONS)
	$(MVN) -q -Dquick test -pl services/tests/acceptance -am -Dtest=OperationsTest -Dsurefire.failIfNoSpecifiedTests=false \
	  -Dashlar.acceptance.operations=true $(BENCH_ARGS)
	$(BENCH) publish operations $(OPERATIONS)

.PHONY: bench-native
bench-native: measure native-build ## Native executables beside JVMs: start, memory, throughput, CPU (NATIVE_LEVEL)
	$(BENCH) native $(BENCH_ARGS)
