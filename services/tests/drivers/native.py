#!/usr/bin/env python3
"""Compares native executables with JVMs: start, memory, throughput and CPU time. Both have the same heap limits."""

import argparse
import json
import signal
import statistics
import sys
import time
from collections.abc import Iterator

import clusters
import measure
import report
from direct import DirectAshlar
from measure import Generator
from report import number

Figures = Iterator[tuple[str, float, int]]  # with the decimal places


def figures(cluster: DirectAshlar, generator: Generator, options: argparse.Namespace) -> Figures:
    def memory(service: str) -> float:
        pids = (process.pid for name, process in cluster.processes.items() if name.startswith(service))
        return statistics.mean(clusters.memory_mib(pid, "VmRSS") for pid in pids)

    def start_after(sent: int, name: str) -> float:
        cluster.end(name, sent)
        return cluster.launch_until_ready(name)

    def load(name: str, workload: str, warm_up: int, seconds: int) -> Figures:
        result = generator.run(cluster, workload, options.clients, warm_up, seconds)
        if result.failed:
            sys.exit(f"{result.failed} requests of {workload} have failed.")
        yield f"{name}: ops/s", result.per_second(), 0
        yield f"{name}: p99, ms", result.p99_ms(), 1
        yield f"{name}: CPU, µs", result.cpu_us(), 0

    time.sleep(options.settle)
    yield "RSS of a store, empty and idle, MiB", memory("store"), 0
    yield "RSS of a coordinator, idle, MiB", memory("coordinator"), 0
    yield "store, empty: start to ready, s", start_after(signal.SIGTERM, "store-2"), 2
    yield "coordinator: start to ready, s", start_after(signal.SIGTERM, f"coordinator-{cluster.coordinators[-1]}"), 2
    yield from load("put, cold", "http-put", 0, min(5, options.seconds))
    generator.fill(cluster)
    generator.run(cluster, "http-mixed", options.clients, 0, options.burn_in)
    yield from load("put, warm", "http-put", 2, options.seconds)
    yield from load("get, warm", "http-get", 2, options.seconds)
    yield "RSS of a store after load, MiB", memory("store"), 0
    yield "store with this data after kill -9: start to ready, s", start_after(signal.SIGKILL, "store-0"), 2


def builds() -> str:
    """What the native build has cost, by the builder's own statistics."""
    rows = [["native build", "executable, MiB", "seconds", "peak memory, MiB"]]
    for file in sorted(clusters.ROOT.glob("services/*/target/*/*-runner-build-output-stats.json")):
        stats = json.loads(file.read_text())
        size, used = stats["image_details"]["total_bytes"], stats["resource_usage"]
        costs = [size / 2**20, used["total_secs"], used["memory"]["peak_rss_bytes"] / 2**20]
        rows.append([file.parents[2].name, *map(number, costs)])
    return report.table(rows) if rows[1:] else ""


def main() -> None:
    parser = measure.new_parser(__doc__)
    parser.add_argument("--clients", type=measure.positive, default=64, help="requests in flight")
    parser.add_argument("--seconds", type=measure.positive, default=10, help="of each workload")
    parser.add_argument("--burn-in", type=measure.positive, default=20, help="seconds of load before the warm figures")
    parser.add_argument("--settle", type=int, default=10, help="seconds after the start before the memory is read")
    options = measure.parse_options(parser)
    if options.native:
        parser.error("this benchmark runs both kinds; leave --native out")
    columns: dict[tuple[str, int], list[float]] = {}
    with measure.work_folder(options) as folder:
        generator = Generator(clusters.build_go(clusters.BENCHMARK_CLIENTS, folder))
        for kind in "jvm", "native":
            own = clusters.changed(options, native=kind == "native")
            cluster = DirectAshlar(own, folder / kind, coordinators=options.coordinators)
            with cluster.running():
                for name, value, places in figures(cluster, generator, options):
                    print(f"{kind}: {name}: {number(value, places)}", flush=True)
                    columns.setdefault((name, places), []).append(value)
    rows = [["", "JVM", "native", "native ÷ JVM"]]
    for (name, places), (jvm, native) in columns.items():
        rows.append([name, number(jvm, places), number(native, places), number(measure.ratio(native, jvm), 2, "×")])
    text = f"{options.clients} clients, {options.seconds} s counted after {options.burn_in} s of burn-in."
    report.publish(options.page, "native", f"{report.origin(options.dir)} {text}\n\n{report.table(rows)}")
    print(builds())


if __name__ == "__main__":
    main()
