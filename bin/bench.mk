# The benchmarks of `make bench NAME=...`, which docs/benchmarks.md describes: included by the Makefile.

BENCHMARKS := etcd go-client keyspaces api large archive operations native leader-kill restart load-rss idle
.PHONY: $(BENCHMARKS:%=bench-%)

# ETCD=/path/to/etcd, or etcd on the PATH; without one the comparison says so.
BENCH_CLIENTS ?= 1,16,64,256
BENCH_SECONDS ?= 5
BENCH_WARM_UP ?= 1
BENCH_BURN_IN ?= 20
BENCH_ROUNDS ?= 2
BENCH_TARGETS ?= native,jvm,etcd
BENCH_TRANSPORTS ?= plain,tls
BENCH_ARGS ?=
DRIVER = ETCD="$(or $(ETCD),$(shell command -v etcd))" python3 -B services/tests/drivers
COMPARE = $(DRIVER)/compare.py --clients $(BENCH_CLIENTS) --seconds $(BENCH_SECONDS) --warm-up $(BENCH_WARM_UP) \
	--burn-in $(BENCH_BURN_IN) --rounds $(BENCH_ROUNDS) --targets $(BENCH_TARGETS)

# Compare JVM and native stores with etcd, into docs/benchmarks.md (BENCH_TARGETS, BENCH_SECONDS, BENCH_CLIENTS, BENCH_ROUNDS)
# The target native@COMMIT is an earlier release, which bin/build-release builds.
bench-etcd: build $(if $(findstring native,$(BENCH_TARGETS)),$(NATIVE_STAMP))
	$(COMPARE) --transports $(BENCH_TRANSPORTS) $(BENCH_ARGS)

# 20 kills of leaders under load: how long writes stop
bench-leader-kill: build
	$(DRIVER)/outage.py failover --only ashlar --fault killed --rounds 20 $(BENCH_ARGS)

# `large` with 1 GiB: restarts, and the memory of the stores (BENCH_ARGS="--hold 600" for flatness)
bench-restart bench-load-rss: build
	$(DRIVER)/large.py --gib 1 --hold 0 --page none $(BENCH_ARGS)

# CPU and memory of six processes over a minute, idle and with 100 puts a second
bench-idle: build
	$(DRIVER)/outage.py quiet --only ashlar --seconds 60 $(BENCH_ARGS)

bench-api bench-go-client: BENCH_TARGETS = jvm,etcd
bench-api bench-go-client: BENCH_BURN_IN = 80

# The comparison for etcd's API alone, on JVMs (BENCH_ARGS=--native)
bench-go-client: build
	$(COMPARE) --workloads put:64,get:64,txn:64,watch:100 --page none $(BENCH_ARGS)

# 50 and 1,000 keyspaces beside 50 etcds: memory and CPU (ETCD)
bench-keyspaces: build
	$(DRIVER)/keyspaces.py $(BENCH_ARGS)

# One shard with 1 and 10 GiB: updates, compactions, backup, restarts, restore, memory (needs 60 GiB of disk)
bench-large: build
	$(DRIVER)/large.py $(BENCH_ARGS)

# Continuous backup on native stores: loss, CPU, memory and replay rate (WEED)
bench-archive: build $(NATIVE_STAMP)
	$(DRIVER)/archive.py --native $(BENCH_ARGS)

# The comparison for transactions, locks and watches, on JVMs (BENCH_ARGS=--native)
bench-api: build
	$(COMPARE) --workloads txn:64,http-txn:64,lock:64,http-lock:64,watch:1000 --page none $(BENCH_ARGS)

OPERATIONS = services/tests/acceptance/target/acceptance-figures/operations.md

# Stores come and go under load (docs/operations/runbook.md): time to full strength, failed requests, stall
bench-operations: build
	@rm -f $(OPERATIONS)
	$(MVN) -q -Dquick test -pl services/tests/acceptance -am -Dtest=OperationsTest -Dsurefire.failIfNoSpecifiedTests=false $(BENCH_ARGS)
	$(DRIVER)/report.py operations $(OPERATIONS)

# Native executables beside JVMs: start, memory, throughput, CPU (NATIVE_LEVEL)
bench-native: build native-build
	$(DRIVER)/native.py $(BENCH_ARGS)
