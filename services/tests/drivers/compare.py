#!/usr/bin/env python3
"""Measures three stores and three members of etcd under equal conditions, on the same disk in the same run.

All clusters start first and stay up, and one is under load at a time. Each gets the same keys, and then every load for
a share of the burn-in. In a round, every load runs on every cluster in turn. Every second round has the opposite order,
so that a drift of the machine affects both sides alike. Fails if a request has failed.
"""

import argparse
import contextlib
import math
import re
import subprocess
import sys
from collections.abc import Callable
from itertools import product, takewhile
from pathlib import Path

import clusters
import measure
import report
from clusters import ROOT, Etcd
from direct import DirectAshlar
from measure import Generator, Result, Servers, ratio
from report import number

PUBLISHED = (
    "put,list:16,update:64,objects:16,get:64,connect:16,watch:100,watched-put:1,count:1,last:1,"
    "http-put:64,http-get:64,proxied-get:64"
)
WORKLOADS = [*re.findall("[a-z-]+", PUBLISHED), "mixed", "txn", "lock", "http-mixed", "http-txn", "http-lock"]
# The name, the value, its decimal places, and whether more is better.
FIGURES: list[tuple[str, Callable[[Result], float], int, bool]] = [
    ("ops/s", Result.per_second, 0, True),
    ("p99, ms", Result.p99_ms, 1, False),
    ("CPU, µs", Result.cpu_us, 0, False),
    ("KiB", Result.allocated_kib, 1, False),
]
# With so many rounds, chance alone makes a figure of equal builds worse in one of 252 runs. With two, in one of six.
ROUNDS_MIN = 5

Rounds = dict[str, dict[str, list[Result]]]  # by row, and by target


def words(pattern: str, advice: str) -> Callable[[str], list[str]]:
    def parse(text: str) -> list[str]:
        for word in text.split(","):
            if not re.fullmatch(pattern, word):
                raise argparse.ArgumentTypeError(f"'{word}' is not {advice}")
        return list(dict.fromkeys(text.split(",")))

    return parse


WORKLOAD_HELP = "WORKLOAD:CLIENTS, or a workload for each of --clients. The workloads are: " + ", ".join(WORKLOADS)
TARGET_HELP = "native, jvm or etcd; native@COMMIT and jvm@COMMIT are earlier releases"
parse_workloads = words(f"({'|'.join(WORKLOADS)})" + r"(:[1-9]\d{0,3})?", WORKLOAD_HELP)
parse_targets = words(r"etcd|(native|jvm)(@\w[\w.-]*)?", TARGET_HELP)


def loads_of(workloads: list[str], clients: list[int]) -> list[tuple[str, int]]:
    parts = (each.partition(":") for each in workloads)
    return [(name, count) for name, _, own in parts for count in ([int(own)] if own else clients)]


def totals(row: dict[str, list[Result]]) -> dict[str, Result]:
    return {target: sum(results, Result()) for target, results in row.items()}


def ratios(rounds: Rounds, others: list[str]) -> list[list[str]]:
    """Throughput, p99 and CPU time divided by etcd's, and the allocation for an operation."""
    rows = [["workload, clients", "etcd, ops/s", "KiB"]]
    rows[0] += [cell for target in others for cell in (f"{target} ops/s", "p99", "CPU", "KiB")]
    for label, row in rounds.items():
        total = totals(row)
        rows.append([label, number(total["etcd"].per_second()), number(total["etcd"].allocated_kib(), 1)])
        for target in others:
            rows[-1] += [number(ratio(of(total[target]), of(total["etcd"])), 2, "×") for _, of, _, _ in FIGURES[:3]]
            rows[-1].append(number(total[target].allocated_kib(), 1))
    return rows


def beside_documented(rows: list[list[str]], documented: list[list[str]]) -> list[list[str]]:
    """Adds the documented figure in parentheses, as far as the columns are the same."""
    old = {row[0]: row for row in documented}
    same = len(list(takewhile(lambda pair: pair[0] == pair[1], zip(rows[0], old.get(rows[0][0], [])))))
    return rows[:1] + [
        [f"{cell} ({old[row[0]][i]})" if row[0] in old and 0 < i < same else cell for i, cell in enumerate(row)]
        for row in rows[1:]
    ]


def beside_release(rounds: Rounds, current: str, earlier: str) -> str:
    """A figure differs if the ranges of its rounds do not overlap."""
    rows, worse = [["workload, clients", "figure", current, earlier, "in every round"]], []
    for label, row in rounds.items():
        for name, of, places, more_is_better in FIGURES:
            now, before = (sorted(map(of, row[target])) for target in (current, earlier))
            if math.isnan(sum(now + before)):
                continue
            is_higher, is_lower = now[0] > before[-1], now[-1] < before[0]
            verdict = "" if not (is_higher or is_lower) else "better" if is_higher == more_is_better else "worse"
            ranges = [f"{number(each[0], places)}–{number(each[-1], places)}" for each in (now, before)]
            rows.append([label, name, *ranges, verdict])
            worse += [f"{label} ({name})"] if verdict == "worse" else []
    text = f"\nThe lowest and the highest round of each figure:\n\n{report.table(rows)}\n"
    text += f"Worse than {earlier} in every round: {'; '.join(worse) or 'nothing'}.\n"
    is_few = any(len(row[current]) < ROUNDS_MIN for row in rounds.values())
    return text + (f"So few rounds often differ by chance. Repeat with --rounds {ROUNDS_MIN}.\n" if is_few else "")


def picture(rounds: Rounds, others: list[str]) -> str:
    series = [*others, "etcd"]

    def percent(of: Callable[[Result], float]) -> dict[str, list[float]]:
        rows = {label: totals(row) for label, row in rounds.items()}
        return {label: [100 * of(row[target]) / of(row["etcd"]) for target in series] for label, row in rows.items()}

    panels = {"Throughput, % of etcd's (more is better)": percent(Result.per_second)}
    return report.chart(series, panels | {"CPU per operation, % of etcd's (less is better)": percent(Result.cpu_us)})


def publish(options: argparse.Namespace, suffix: str, rounds: Rounds, failed: int, memory: dict[str, float]) -> None:
    others = [target for target in options.targets if target != "etcd"]
    rows, name = ratios(rounds, others), "compare" + suffix
    documented = "".join(report.marked(name).findall((ROOT / "docs/benchmarks.md").read_text()))
    version = report.output(options.etcd, "--version").replace("Version: ", "")
    text = (
        f"{report.origin(options.dir, version)} {options.rounds} rounds of {options.seconds} s, each after"
        f" {options.warm_up} s of warm-up, and {options.burn_in} s of burn-in before all. {options.keys:,} keys of"
        f" {options.key_bytes} bytes, values of {options.value_bytes} random bytes. Failed requests: {failed}.\n\n"
        f"{report.table(rows)}\nHighest resident memory of the three servers, in MiB: "
    )
    print("\nWith TLS." if suffix else "\nWithout TLS.")
    report.publish(options.page, name, text + ", ".join(f"{each} {mib:,.0f}" for each, mib in memory.items()) + ".\n")
    print("Measured, and in parentheses as docs/benchmarks.md has it:\n")
    print(report.table(beside_documented(rows, report.rows_of(documented))))
    if options.page != "none":
        Path(options.page).with_name(f"benchmarks{suffix}.svg").write_text(picture(rounds, others))


def new_cluster(target: str, options: argparse.Namespace, folder: Path, scheme: str) -> Servers:
    if target == "etcd":
        return Etcd(options, folder, "--snapshot-count=100000", scheme=scheme)
    kind, _, release = target.partition("@")
    options = clusters.changed(options, native=kind == "native")
    if release:
        build = [str(ROOT / "bin/build-release"), release, *(["--native"] if options.native else [])]
        options.home = subprocess.check_output(build, text=True).strip()
    return DirectAshlar(options, folder, scheme, options.coordinators)


def compare(options: argparse.Namespace, scheme: str, folder: Path) -> int:
    """Returns the number of failed requests."""
    program = clusters.build_go(clusters.BENCHMARK_CLIENTS, folder)
    generator = Generator(program, options.keys, options.key_bytes, options.value_bytes)
    loads = loads_of(options.workloads, options.clients)
    targets = {
        target: new_cluster(target, measure.beside(options, position), folder / target, scheme)
        for position, target in enumerate(options.targets)
    }
    rounds: Rounds = {}
    memory, failed = dict.fromkeys(targets, 0.0), 0
    with contextlib.ExitStack() as running:
        for cluster in targets.values():
            running.enter_context(cluster.running())
        for target, cluster in targets.items():
            print(f"{target}: writing {options.keys:,} keys, then {options.burn_in} s of load", flush=True)
            generator.fill(cluster)
            if any(workload.endswith("txn") for workload, _ in loads):
                generator.fill(cluster, "fill-txn")
            for workload, clients in loads if options.burn_in else []:
                generator.run(cluster, workload, clients, 0, math.ceil(options.burn_in / len(loads)))
        for round_, (workload, clients) in product(range(1, options.rounds + 1), loads):
            label = f"{workload}, {clients}"
            for target in targets if round_ % 2 else reversed(targets):
                result = generator.run(targets[target], workload, clients, options.warm_up, options.seconds)
                rounds.setdefault(label, {}).setdefault(target, []).append(result)
                resident = sum(clusters.memory_mib(pid, "VmRSS") for pid in measure.server_pids(targets[target]))
                memory[target], failed = max(memory[target], resident), failed + result.failed
                figures = "  ".join(f"{name} {number(of(result), places):>7}" for name, of, places, _ in FIGURES)
                print(f"round {round_}  {label:16} {target:15} {figures}  failed {result.failed}", flush=True)
    if "etcd" in targets and len(targets) > 1:
        publish(options, "-tls" if scheme == "https" else "", rounds, failed, memory)
    for earlier in targets:
        current, _, release = earlier.partition("@")
        if release and current in targets:
            print(beside_release(rounds, current, earlier))
    return failed


def main() -> None:
    parser = measure.new_parser(__doc__)
    parser.add_argument("--workloads", type=parse_workloads, default=PUBLISHED, help=WORKLOAD_HELP)
    parser.add_argument("--clients", type=measure.numbers, default="1,16,64,256", help="requests in flight")
    parser.add_argument("--targets", type=parse_targets, default="native,jvm,etcd", help=TARGET_HELP)
    parser.add_argument("--transports", type=words("plain|tls", "plain or tls"), default="plain", help="plain, tls")
    parser.add_argument("--rounds", type=measure.positive, default=2, help="of each load on each target")
    parser.add_argument("--seconds", type=measure.positive, default=10, help="of a round")
    parser.add_argument("--warm-up", type=int, default=5, help="seconds before each round")
    parser.add_argument("--burn-in", type=int, default=20, help="seconds of load on each target before all rounds")
    parser.add_argument("--keys", type=measure.positive, default=20_000, help="number of keys")
    parser.add_argument("--key-bytes", type=measure.positive, default=24, help="size of a key")
    parser.add_argument("--value-bytes", type=int, default=256, help="size of a value")
    options = measure.parse_options(parser)
    if options.native:
        options.targets = ["native", "etcd"]
    if "etcd" in options.targets and not options.etcd:
        parser.error("no etcd: set ETCD to its path, or put it on the PATH")
    failed = 0
    for transport in options.transports:
        with measure.work_folder(options) as folder:
            failed += compare(options, "https" if transport == "tls" else "http", folder)
    if failed:
        sys.exit(f"{failed} requests have failed.")


if __name__ == "__main__":
    main()
