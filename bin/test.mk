# The suites of `make test SUITE=...`, which docs/testing.md describes: included by the Makefile.

TEST_SUITES := default all rest modules acceptance quick faults partial-faults campaigns checkpoints operations release histories contract example etcd etcd-long etcd-programs native dist fresh
.PHONY: $(TEST_SUITES:%=test-%) drills

CLEAR_REPORTS = @rm -rf services/*/target/surefire-reports services/*/*/target/surefire-reports

# Test classes at the same time: their processes wait more than they work.
FORKS ?= 2
# The classes of a suite to run, as Surefire's -Dtest takes them.
TESTS = dev/ashlar/acceptance/**/*Test
ON_NATIVE = $(if $(NATIVE),-Dashlar.acceptance.native=true)
PROGRAMS = build $(if $(NATIVE),$(NATIVE_STAMP) $(NATIVE_CLI))

# $(call tagged,EXPRESSION,MAVEN ARGUMENTS): the acceptance tests with these JUnit tags. Each class that TESTS names must run.
# The suite `acceptance` runs those without a tag. The target `build` has compiled the main sources.
# With LEAKS=1, a buffer that a JVM of the product does not release fails its test.
tagged = $(MVN) -Dquick -Dmaven.main.skip -Denforcer.skip test \
  -pl services/tests/acceptance -am -Dsurefire.failIfNoSpecifiedTests=false -Dacceptance.forks=$(FORKS) \
  -Dtest='$(TESTS)' -Dgroups='$1' $(if $(LEAKS),-Dio.netty.leakDetection.level=paranoid) $2 && \
  bin/test-summary --ran '$(TESTS)' services/tests/acceptance

# A test that reads one of these numbers has the tag `slow` or `seeded`, so that the suite `rest` runs all its seeds.
FEW_SEEDS = -Dsim.histories=500 -Dengine.sim.histories=8 -Dengine.sim.seeds=4 -Dsim.dir=$(HISTORIES_DIR)

# Error Prone runs only in a compilation, which Maven would skip for the classes of a build without the gates.
CLEAR_CLASSES = @find services -path '*/target/*classes/*.class' -delete

# With GATES=1, the default suite compiles with the quality gates. A later suite with GATES=1 reuses that build, unless a
# source has changed since.
GATES_STAMP := target/gates.stamp
CHANGED_SINCE_GATES = $(shell find pom.xml services -name target -prune -o -type f \( -name pom.xml -o -path '*/src/*' \) -newer $(GATES_STAMP) -print)
REUSES_BUILD = $(and $(GATES),$(wildcard $(GATES_STAMP)),$(if $(CHANGED_SINCE_GATES),,1))

# The store's tests outlast those of all other modules, so FORKS of its classes run at the same time. With only two
# modules at a time, it would begin last and run alone.
test-default: TESTS = SmokeTest,LinksTest
test-default: jdk
	$(CLEAR_REPORTS)
	@rm -f $(GATES_STAMP)
	$(if $(GATES),$(CLEAR_CLASSES))
	@$(MVN) $(if $(GATES),-T2,-T3 -Dquick) verify -Dacceptance.skip=true -Dstore.forks=$(FORKS) -DexcludedGroups=slow $(FEW_SEEDS) && \
	  mkdir -p target && touch $(STAMP) $(if $(GATES),$(GATES_STAMP)) && $(call tagged,none()); status=$$?; echo; bin/test-summary; \
	  echo; echo 'Left out: $(if $(GATES),,quality gates$(comma) )slow tests, most seeds and cluster tests, scripts, manifests. Run: make test SUITE=all'; \
	  exit $$status

test-all: jdk
	@$(MAKE) --no-print-directory test-modules && $(MAKE) --no-print-directory test-acceptance; status=$$?; echo; bin/test-summary; exit $$status

# `all` without the modules' tests that the default suite runs in full.
test-rest:
	@$(MAKE) --no-print-directory test-all MODULE_TAGS=slow,seeded

# Two modules at a time. The acceptance tests are only compiled here, with the quality gates.
test-modules: jdk
	$(CLEAR_REPORTS)
	$(if $(REUSES_BUILD),,$(CLEAR_CLASSES))
	$(MVN) -T2 $(if $(REUSES_BUILD),-Dquick -Dmaven.main.skip -Denforcer.skip test,verify) \
	  -Dacceptance.skip=true -Dsim.dir=$(HISTORIES_DIR) $(MODULE_TAGS:%=-Dgroups=%)
	@mkdir -p target && touch $(STAMP)

test-acceptance: build
	@rm -rf services/tests/acceptance/target/surefire-reports
	$(call tagged,none())

test-faults: $(PROGRAMS)
	$(CLEAR_REPORTS)
	$(call tagged,faults | campaign$(if $(NATIVE), | native),$(ON_NATIVE))

# CELLS is a regular expression for names such as slow-disk/leader/alone. CLUSTERS run at the same time.
test-partial-faults: CLUSTERS = $(if $(NATIVE),3,1)
test-partial-faults: $(PROGRAMS)
	$(CLEAR_REPORTS)
	$(call tagged,partial-faults,$(if $(CELLS),-Dashlar.partial.cells='$(CELLS)') -Dashlar.partial.clusters=$(CLUSTERS) $(ON_NATIVE))

test-campaigns: build
	$(CLEAR_REPORTS)
	$(call tagged,campaign)

# RestoreMatrixTest mostly waits for clusters to start, so CLUSTERS of its cases run at the same time.
test-checkpoints: CLUSTERS = $(if $(NATIVE),6,2)
test-checkpoints: PARALLEL = -Djunit.jupiter.execution.parallel
test-checkpoints: $(PROGRAMS)
	$(CLEAR_REPORTS)
	$(call tagged,checkpoints,$(ON_NATIVE) $(PARALLEL).enabled=true $(PARALLEL).config.strategy=fixed \
	  $(PARALLEL).config.fixed.parallelism=$(CLUSTERS))

test-operations: build
	$(CLEAR_REPORTS)
	$(call tagged,benchmark)

# Exports the folder of the last release's build, unless the variable names one already.
LAST_RELEASE = ASHLAR_LAST_RELEASE=$${ASHLAR_LAST_RELEASE:-$$(JAVA_HOME="$(JDK)" bin/build-release)} && export ASHLAR_LAST_RELEASE

test-release: build
	$(CLEAR_REPORTS)
	$(LAST_RELEASE) && $(call tagged,release)

# MODULE is a module, or one of the packages that share a module.
MODULE_OF_access := server
MODULE_OF_node := server
MODULE_OF_launch := cli
MODULE_OF_etcd-proto := etcd
MODULE_OF_mvcc := etcd
TESTS_OF_etcd := dev/ashlar/etcd/**/*Test,dev/ashlar/mvcc/**/*Test
TESTS_OF_server := dev/ashlar/access/**/*Test,dev/ashlar/node/**/*Test
TESTS_OF_cli := dev/ashlar/cli/**/*Test,dev/ashlar/launch/**/*Test

test-quick: jdk
	$(CLEAR_REPORTS)
	$(MVN) -q test $(if $(MODULE),-pl :ashlar-$(or $(MODULE_OF_$(MODULE)),$(MODULE)) -am -Dtest='$(or $(TESTS_OF_$(MODULE)),dev/ashlar/$(MODULE)/**/*Test)',-T2 -pl '!services/tests/acceptance') \
	  -Dsurefire.failIfNoSpecifiedTests=false $(FEW_SEEDS)
	@bin/test-summary --ran '*' services && bin/test-summary

HISTORIES ?= 5000
HISTORIES_SEED ?= 1000

# The disks of simulated stores: in memory where that has room, since each history makes and deletes thousands of files.
HISTORIES_DIR ?= $(shell [ "$$(df -k --output=avail /dev/shm 2>/dev/null | tail -n 1)" -ge 1000000 ] 2>/dev/null && echo /dev/shm || echo /tmp)

# Groups whose members change under faults, groups under overlapping faults, also beside the last release,
# and twice as many histories of what the coordinators decide.
test-histories: TESTS = MemberHistoriesTest,OverlappingFaultsHistoriesTest,LastReleaseHistories,SeededHistoriesTest
test-histories: jdk
	$(CLEAR_REPORTS)
	$(LAST_RELEASE) && $(MVN) -Dquick test -pl services/lib/raft,services/coordinator -am \
	  -Dtest='$(TESTS)' "-Dtest.jvm.compiler=-XX:+TieredCompilation" -Dsim.dir=$(HISTORIES_DIR) \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dengine.sim.histories=$(HISTORIES) -Dengine.sim.seed=$(HISTORIES_SEED) \
	  -Dsim.histories=$$((2 * $(HISTORIES)))
	@bin/test-summary --ran '$(TESTS)' services

# Requests for each call, and where their chance begins.
EXAMPLES ?= 40
SEED ?= 25

test-contract: build
	@services/tests/acceptance/src/contract/run --examples $(EXAMPLES) --seed $(SEED)

# The examples of docs/clients.md, which the tests build. NATIVE_EXAMPLE=1 makes that for Quarkus a native executable (GRAALVM_HOME).
# TESTS=QuarkusDevModeTest runs the extension in dev mode.
test-example: TESTS = QuarkusExampleTest,GoExampleTest
test-example: $(PROGRAMS) install-client
	$(CLEAR_REPORTS)
	$(call tagged,example,$(ON_NATIVE) $(if $(NATIVE_EXAMPLE),-Dashlar.example.native=true))

test-etcd: $(PROGRAMS)
	$(CLEAR_REPORTS)
	$(call tagged,suites,$(if $(SUITES),-Dashlar.etcd.suites=$(SUITES)) \
	  $(if $(ETCD_MIB),-Dashlar.migrate.mib=$(ETCD_MIB)) $(ON_NATIVE))

# No other test runs beside these suites: some of their tests give a watch event only 150 ms.
test-etcd-long: TESTS = PublicSuitesTest
test-etcd-long: $(PROGRAMS)
	$(CLEAR_REPORTS)
	$(call tagged,suites,-Dashlar.etcd.suites=kubernetes$(comma)original $(ON_NATIVE))

test-etcd-programs: $(PROGRAMS)
	$(CLEAR_REPORTS)
	$(call tagged,programs,$(ON_NATIVE))

test-dist: $(DIST)
	bin/dist-test $<

FRESH_TARGETS ?= test-quick MODULE=access
test-fresh: jdk
	bin/fresh-test $(FRESH_TARGETS)

# Rounds of the kill loop, and how many test classes run at the same time: their processes mostly wait.
NATIVE_ROUNDS ?= 4
NATIVE_FORKS ?= 2
test-native: FORKS = $(NATIVE_FORKS)

# Every acceptance test runs on JVMs. Those run on native executables, too, that may end otherwise there: reflection (every call and
# record of the API), TLS, errors of RocksDB, snapshots, backups, memory, signals. Left out are
#   tests that start no service                   cluster, commits, documents, history, layers, manifests, tools
#   rules of consensus, the same code in both     TwinTest, LostCoordinatorDiskTest, EtcdFaultsTest
#   the Java client, which is a JVM in both       ClientThroughLeaderKillTest
NATIVE_WITHOUT = cluster/*Test commits/*Test documents/*Test history/*Test layers/*Test manifests/*Test tools/*Test \
  rollout/TwinTest etcd/EtcdPortCanaryTest placement/LostCoordinatorDiskTest etcd/EtcdFaultsTest client/ClientThroughLeaderKillTest
NATIVE_TESTS = dev/ashlar/acceptance/**/*Test $(NATIVE_WITHOUT:%=!dev/ashlar/acceptance/%)

# WITHOUT_TAGS=faults,campaign leaves out the tests that the suite `faults` has.
test-native: TESTS = $(subst $() ,$(comma),$(strip $(NATIVE_TESTS)))
test-native: build $(NATIVE_STAMP) $(NATIVE_CLI)
	$(CLEAR_REPORTS)
	$(call tagged,none() | faults | campaign | native,-Dashlar.acceptance.native=true -Dashlar.acceptance.rounds=$(NATIVE_ROUNDS) \
	  $(WITHOUT_TAGS:%=-DexcludedGroups=%))

# Deploy to a real cluster by git push through Argo CD and run the drills (NATIVE=1, DRILLS="name ...")
e2e: jdk
	JAVA_HOME="$(JDK)" NATIVE=$(NATIVE) services/tests/e2e/run $(DRILLS)

# $(call run_drill,NAME,OPTIONS): on the installation of ENVIRONMENT, or else on that of the drill's line `# Environment:`.
stated_environment = $(shell sed -n 's/^. Environment: //p' services/tests/e2e/drills/$1.sh)
drill_environment = $(or $(ENVIRONMENT),$(call stated_environment,$1),$(if $(filter life-%,$1),production,overlays/rolling))
run_drill = JAVA_HOME="$(JDK)" NATIVE=$(NATIVE) ENVIRONMENT=$(call drill_environment,$1) services/tests/e2e/run $2 first-sync $1
ALL_DRILLS = $(filter-out first-sync,$(sort $(basename $(notdir $(wildcard services/tests/e2e/drills/*.sh)))))

# Every drill in a run of its own, into target/drills/report.md; one by name: make drill-node-cut (NATIVE=1)
drills: jdk
	$(foreach drill,$(ALL_DRILLS),$(call run_drill,$(drill),--report) &&) true

drill-%: jdk
	$(call run_drill,$*)
