# The benchmarks of `make bench NAME=...`, which docs/benchmarks.md describes: included by the Makefile.

BENCHMARKS := etcd go-client keyspaces api large operations native leader-kill restart load-rss idle
.PHONY: $(BENCHMARKS:%=bench-%) measure

measure: build

# ETCD=/path/to/etcd, or etcd on the PATH; without one the comparison says so.
BENCH_CLIENTS ?= 1,16,64,256
BENCH_SECONDS ?= 5
BENCH_WARM_UP ?= 1
BENCH_BURN_IN ?= 20
BENCH_ROUNDS ?= 2
BENCH_TARGETS ?= native,jvm,etcd
BENCH_ARGS ?=
BENCH = ETCD="$(or $(ETCD),$(shell command -v etcd))" \
	"$(JDK)/bin/java" -jar services/tools/benchmarks/target/ashlar-benchmarks-$(REVISION).jar

# Compare JVM and native stores with etcd, into docs/benchmarks.md (BENCH_TARGETS, BENCH_SECONDS, BENCH_CLIENTS, BENCH_ROUNDS)
bench-etcd: build $(if $(findstring native,$(BENCH_TARGETS)),$(NATIVE_STAMP))
	$(BENCH) compare --clients $(BENCH_CLIENTS) --seconds $(BENCH_SECONDS) --warm-up $(BENCH_WARM_UP) --burn-in $(BENCH_BURN_IN) \
	  --rounds $(BENCH_ROUNDS) --targets $(BENCH_TARGETS) $(BENCH_ARGS)

# 20 kills of leaders under load: how long writes stop
bench-leader-kill: build
	$(BENCH) leader-kill $(BENCH_ARGS)

# Restart a store that holds 1 GiB: time until it is ready
bench-restart: build
	$(BENCH) restart $(BENCH_ARGS)

# Load 1 GiB through the API: memory of the stores (BENCH_ARGS="--hold 600" for flatness)
bench-load-rss: build
	$(BENCH) load-rss $(BENCH_ARGS)

# CPU of six idle processes over a minute
bench-idle: build
	$(BENCH) idle $(BENCH_ARGS)

ETCD_BENCHMARK ?= benchmark

# etcd's API beside etcd, under etcd's own load generator (ETCD, ETCD_BENCHMARK)
bench-go-client: build
	$(BENCH) go-client --program "$(ETCD_BENCHMARK)" $(BENCH_ARGS)

# 50 and 1,000 keyspaces beside 50 etcds: memory and CPU (ETCD)
bench-keyspaces: build
	$(BENCH) keyspaces $(BENCH_ARGS)

# One shard with 1 and 10 GiB: start, lists, expiry, rebuild, backup, restore, memory (needs 60 GiB of disk)
bench-large: build
	$(BENCH) large $(BENCH_ARGS)

# Transactions, locks and watches beside etcd's, and what tokens cost, into docs/benchmarks.md (ETCD)
bench-api: build
	$(BENCH) api --coordinators 1 $(BENCH_ARGS)

OPERATIONS = services/tests/acceptance/target/acceptance-figures/operations.md

# Stores come and go under load (docs/operations/stores.md): time to full strength, failed requests, stall
bench-operations: build
	@rm -f $(OPERATIONS)
	$(MVN) -q -Dquick test -pl services/tests/acceptance -am -Dtest=OperationsTest -Dsurefire.failIfNoSpecifiedTests=false $(BENCH_ARGS)
	$(BENCH) publish operations $(OPERATIONS)

# Native executables beside JVMs: start, memory, throughput, CPU (NATIVE_LEVEL)
bench-native: build native-build
	$(BENCH) native $(BENCH_ARGS)
