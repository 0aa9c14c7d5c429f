#!/usr/bin/env python3
"""Loads one shard with much data, and measures updates, compactions, a backup, restarts and a restore.

The updates have a fixed rate. Like Kubernetes' API server, they compact once a period, up to the revision of one period
before. A size needs about five times its values on the disk.
"""

import argparse
import contextlib
import math
import shutil
import signal
import subprocess
import sys
import time
import urllib.request
from collections import defaultdict
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from urllib.error import HTTPError

import clusters
import measure
import report
from clusters import timed
from direct import DirectAshlar
from limited import LimitedAshlar
from measure import Generator, Result
from report import number

WINDOW_S, CLIENTS, LIMIT_S = 10, 32, 3600
COMPACTION_SHARE = 5  # One minute of five counts as the time of the period's compaction.
IDLE_SAMPLE_S, IDLE_CORES = 5, 0.25

Figures = Iterator[tuple[str, str]]


def memory_mib(cluster: DirectAshlar, line: str) -> float:
    """That of the store that needs most."""
    return max(clusters.memory_mib(pid, line) for pid in measure.server_pids(cluster))


def disk_mib(cluster: DirectAshlar) -> float:
    """That of the store that needs most. du counts hard links once, and fails if a file vanishes meanwhile."""
    folders = (cluster.data / f"store-{i}" for i in cluster.servers)
    return max(int(report.output("du", "-sb", str(folder)).split()[0]) for folder in folders) / 2**20


def by_thirds(sizes: list[float]) -> str:
    thirds = (sizes[i * len(sizes) // 3 : (i + 1) * len(sizes) // 3] for i in range(3))
    return " / ".join(number(max(third)) for third in thirds) if len(sizes) >= 3 else "–"


def is_idle(cluster: DirectAshlar) -> bool:
    before = clusters.cpu_seconds(measure.server_pids(cluster))
    time.sleep(IDLE_SAMPLE_S)
    return clusters.cpu_seconds(measure.server_pids(cluster)) - before < IDLE_CORES * IDLE_SAMPLE_S


def compact(cluster: DirectAshlar, revision: str) -> bool:
    try:
        return bool(cluster.call(0, "kv/compaction", revision=revision))
    except HTTPError as error:  # The stores may have compacted further on their own, or for an earlier attempt.
        return b"has been compacted" in error.read()


@dataclass
class Size:
    """The measurements with one amount of data."""

    options: argparse.Namespace
    generator: Generator
    folder: Path
    peaks: list[float] = field(default_factory=list)

    def figures(self) -> Figures:
        backup = str(self.folder / "backup")
        with self.cluster() as cluster:
            yield "load in random order, s", number(timed(lambda: self.generator.fill(cluster)), 1)
            # RocksDB goes on compacting, which would raise the p99 that the other phases are compared with.
            clusters.until("idle stores", lambda: is_idle(cluster), LIMIT_S)
            yield from self.updates(cluster, backup)
            yield "list all keys, s", number(timed(lambda: self.check_count(cluster)), 1)
            self.end(cluster, "store-0", signal.SIGTERM)
            yield "start after a stop, s", number(cluster.launch_until_ready("store-0"), 1)
            self.end(cluster, "store-1", signal.SIGKILL)
            yield "start after kill -9, s", number(cluster.launch_until_ready("store-1"), 1)
            yield "rebuild a lost disk, s", number(timed(lambda: self.rebuild(cluster)), 1)
        seconds = math.nan
        if self.generator.keys * self.generator.value_bytes <= self.options.restore_mib_max * 2**20:
            with self.cluster() as cluster:
                seconds = self.ashlar(cluster, "restore", backup)
                self.check_count(cluster)
        yield "restore, s", number(seconds, 1)
        yield "peak memory of a store, MiB", number(max(self.peaks))

    @contextlib.contextmanager
    def cluster(self) -> Iterator[DirectAshlar]:
        kind = LimitedAshlar if self.options.cgroup else DirectAshlar
        cluster = kind(self.options, self.folder / "cluster", "http", self.options.coordinators)
        with cluster.running():
            yield cluster
            self.peaks.append(memory_mib(cluster, "VmHWM"))
        shutil.rmtree(cluster.folder)

    def updates(self, cluster: DirectAshlar, backup: str) -> Figures:
        results: dict[str, Result] = defaultdict(Result)

        def window(phase: str) -> tuple[float, float]:
            result = self.generator.run(cluster, "churn", CLIENTS, 0, WINDOW_S, self.options.rate)
            results[phase] += result
            disk, memory = disk_mib(cluster), memory_mib(cluster, "VmRSS")
            sizes = f"disk {disk:,.0f} MiB  memory {memory:,.0f} MiB"
            print(f"{phase:20} p99 {result.p99_ms():7.1f} ms  failed {result.failed}  {sizes}", flush=True)
            return disk, memory

        period, revision, sizes = math.ceil(self.options.compact_every / WINDOW_S), "", []
        for i in range(math.ceil(self.options.hold / WINDOW_S)):
            if i % period == 0:
                if revision:
                    clusters.until("a compaction", partial(compact, cluster, revision), 60)
                found = clusters.until("the revision", lambda: cluster.call(0, "kv/range", key="YQ=="), 60)
                revision = found["header"]["revision"]
            is_compacting = i >= period and i % period * COMPACTION_SHARE < period
            sizes.append(window("after a compaction" if is_compacting else "of updates"))
        with ThreadPoolExecutor() as threads:
            backup_seconds = threads.submit(self.ashlar, cluster, "backup", backup)
            while not backup_seconds.done():
                window("during the backup")
        yield "disk in each third of the updates, MiB", by_thirds([disk for disk, _ in sizes])
        yield "memory in each third of the updates, MiB", by_thirds([memory for _, memory in sizes])
        for phase in "of updates", "after a compaction", "during the backup":
            yield f"p99 {phase}, ms", number(results[phase].p99_ms(), 1)
        yield "failed updates", number(sum(result.failed for result in results.values()))
        yield "backup, s", number(backup_seconds.result(), 1)

    def end(self, cluster: DirectAshlar, name: str, sent: int) -> None:
        self.peaks.append(memory_mib(cluster, "VmHWM"))
        cluster.end(name, sent)

    def rebuild(self, cluster: DirectAshlar) -> None:
        """Ends when the coordinators would let another store restart, which needs all replicas."""
        self.end(cluster, "store-2", signal.SIGKILL)
        cluster.wipe(2)
        cluster.restart(2)
        gate = cluster.coordinator_url + "/v1/gate?statefulset=store&ordinal=0"
        clusters.until("all replicas", lambda: cluster.is_healthy() and '"proceed"' in clusters.fetch(gate), LIMIT_S)

    def check_count(self, cluster: DirectAshlar) -> None:
        url = cluster.urls[-1] + "/v1/kv?keys_only=true&prefix=bench/"
        request = urllib.request.Request(url, headers={"Accept": "application/x-ndjson"})
        with clusters.WITHOUT_PROXY.open(request, timeout=600) as lines:
            count = sum(line.startswith(b'{"key"') for line in lines)
        if count != self.generator.keys:
            sys.exit(f"A list has {count} keys instead of {self.generator.keys}.")

    def ashlar(self, cluster: DirectAshlar, *arguments: str) -> float:
        return timed(lambda: subprocess.run([self.options.ashlar, "-e", cluster.urls[-1], *arguments], check=True))


def main() -> None:
    parser = measure.new_parser(__doc__)
    parser.add_argument("--gib", type=measure.numbers, default="1,10", help="sizes of the values")
    parser.add_argument("--mib", type=measure.numbers, help="sizes of the values, in place of --gib")
    parser.add_argument("--value-bytes", type=measure.positive, default=2048, help="size of a value")
    parser.add_argument("--hold", type=int, default=1200, help="seconds of updates before the backup")
    parser.add_argument("--rate", type=measure.positive, default=300, help="updates in a second")
    parser.add_argument("--compact-every", type=measure.positive, default=300, help="seconds")
    parser.add_argument("--restore-mib-max", type=float, default=math.inf, help="larger sizes skip the restore")
    parser.add_argument("--cgroup", type=Path, help="a writable cgroup, for the memory limits of the manifests")
    options = measure.parse_options(parser)
    limit = "the manifests' memory limit" if options.cgroup else "no memory limit"
    head = [f"{'native' if options.native else 'JVM'} stores, {limit}"]
    rows: dict[str, list[str]] = {}
    for mib in options.mib or [gib << 10 for gib in options.gib]:
        head.append(f"{mib:,} MiB")
        with measure.work_folder(options) as folder:
            program = clusters.build_go(clusters.BENCHMARK_CLIENTS, folder)
            generator = Generator(program, (mib << 20) // options.value_bytes, value_bytes=options.value_bytes)
            for name, cell in Size(options, generator, folder).figures():
                print(f"{name}: {cell}", flush=True)
                rows.setdefault(name, [name]).append(cell)
    text = (
        f"{report.origin(options.dir)} Values of {options.value_bytes} random bytes. {options.rate} updates a second"
        f" for {options.hold} s, and a compaction every {options.compact_every} s.\n\n"
    )
    report.publish(options.page, "large", text + report.table([head, *rows.values()]))


if __name__ == "__main__":
    main()
