#!/usr/bin/env python3
"""A quiet client beside a noisy neighbour, on three stores and on three members of etcd.

Fails if Ashlar has an election or a restart, if it serves no request of the neighbour, or if its quiet client has a
failed request, loses its lease, or waits much longer than it does alone.
"""

import argparse
import json
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Any

import clusters
from clusters import Ashlar, Cluster, Etcd

ROW = "{:10} {:7} {:>9} {:>6} {:>6} {:>10} {:>5} {:>10} {:>6} {:>10}  {}"
ALONE_S = 3
# On a fast machine, this is three times the longest quiet request on Ashlar, and half of that on etcd.
DELAY_MS_MAX = 1500


def read_line(client: "subprocess.Popen[str]", seconds: int) -> str:
    assert client.stdout
    timeout = threading.Timer(seconds, client.kill)
    timeout.daemon = True
    timeout.start()
    line: str = client.stdout.readline()
    timeout.cancel()
    if not line:
        raise OSError("a client gave up on the servers")
    return line


def proceed(client: "subprocess.Popen[str]") -> None:
    print(file=client.stdin, flush=True)


def slow_turns(cluster: Cluster) -> int:
    pages = map(clusters.fetch, cluster.metrics_urls if isinstance(cluster, Ashlar) else [])
    return sum(int(float(re.findall(r"\nashlar_engine_slow_turns_total\S* (\S+)", page)[0])) for page in pages)


def longest_alone_ms(cluster: Cluster, program: str) -> int:
    """Returns the longest request of the quiet client without a neighbour."""
    with clusters.client_process([program, "-eps", ",".join(cluster.endpoints), "-role", "quiet"]) as quiet:
        read_line(quiet, 120)
        proceed(quiet)
        time.sleep(ALONE_S)
        proceed(quiet)
        return int(json.loads(read_line(quiet, 120))["longest_ms"])


def excess(longest_ms: int, alone_ms: int, heavy_done: int) -> list[str]:
    """Judges the quiet client's delay. Its limit grows on a machine on which that client is slow alone.

    >>> excess(504, 10, 8), excess(2000, 200, 8)
    ([], [])
    >>> excess(2819, 10, 8), excess(10, 10, 0)
    (['the limit is 1530 ms'], ['the neighbour was not served'])
    """
    limit_ms = DELAY_MS_MAX + 3 * alone_ms
    problems = [f"the limit is {limit_ms} ms"] if longest_ms > limit_ms else []
    return problems if heavy_done else [*problems, "the neighbour was not served"]


def measure(cluster: Cluster, program: str, workload: str, seconds: int) -> tuple[Any, Any, int]:
    """Returns the results of the quiet client and of the neighbour, and the slow turns of the engines meanwhile."""
    command, limit = [program, "-d", f"{seconds}s", "-eps", ",".join(cluster.endpoints), "-role"], seconds + 120
    with clusters.client_process([*command, workload]) as heavy:
        read_line(heavy, limit)
        with clusters.client_process([*command, "quiet"]) as quiet:
            read_line(quiet, limit)
            before = slow_turns(cluster)
            proceed(quiet)
            proceed(heavy)
            requests = json.loads(read_line(heavy, limit))
            proceed(quiet)
            return json.loads(read_line(quiet, limit)), requests, slow_turns(cluster) - before


def is_undisturbed(cluster: Cluster, program: str, workload: str, seconds: int) -> bool:
    """Runs a workload on a new cluster, and prints its row."""
    system = "Ashlar" if isinstance(cluster, Ashlar) else "etcd"
    try:
        with cluster.running():
            if isinstance(cluster, Ashlar):
                for keyspace in "quiet", "heavy":
                    clusters.fetch(f"{cluster.urls[0]}/v1/keyspaces/{keyspace}?quota_bytes=0", "PUT")
                time.sleep(clusters.SETTLE_S)
            pids = cluster.pids()
            alone_ms = longest_alone_ms(cluster, program) if system == "Ashlar" else 0
            quiet, heavy, turns = measure(cluster, program, workload, seconds)
            restarted = pids != cluster.pids()
    except OSError as error:
        print(f"{workload:10} {system:7} BROKEN: {error}", flush=True)
        return False
    notes = [f"{who}: {seen['error'][:70]}" for who, seen in (("quiet", quiet), ("heavy", heavy)) if seen["error"]]
    problems = excess(quiet["longest_ms"], alone_ms, heavy["done"]) if system == "Ashlar" else []
    problems += ["a process has ended"] if restarted else []
    cells = [quiet[name] for name in ("elections", "failed", "p99_ms", "longest_ms")]
    cells += ["kept" if quiet["lease"] else "LOST", heavy["done"], heavy["failed"], turns if system == "Ashlar" else ""]
    print(ROW.format(workload, system, *cells, "; ".join(notes + problems)).rstrip(), flush=True)
    return bool(quiet["lease"]) and not (quiet["elections"] or quiet["failed"] or problems)


def main(work: Path) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("workloads", nargs="*", help="default: all")
    parser.add_argument("--list", action="store_true", help="describe the workloads")
    parser.add_argument("--seconds", type=int, default=10, help="of each workload")
    parser.add_argument("--logs", type=Path, help="a folder that gets the logs of the stores")
    options = clusters.parse_options(parser, offset=8300)
    program = clusters.build_go(clusters.BENCHMARK_CLIENTS / "neighbour", work)
    described = subprocess.check_output([program], text=True)
    known = [line.split()[0] for line in described.splitlines()]
    if options.list:
        print(described, end="")
        return 0
    if not set(options.workloads) <= set(known):
        parser.error("the workloads are: " + " ".join(known))

    systems, failed = clusters.systems(options), []
    print("workload   servers elections failed p99 ms longest ms lease heavy done failed slow turns", flush=True)
    for workload in options.workloads or known:
        for system in systems:
            cluster = Ashlar(options, work / system) if system == "ashlar" else Etcd(options, work / system)
            if not is_undisturbed(cluster, program, workload, options.seconds) and system == "ashlar":
                failed.append(workload)
            if options.logs and system == "ashlar":
                shutil.copytree(cluster.data / "logs", options.logs / workload, dirs_exist_ok=True)
            shutil.rmtree(cluster.folder)
    print("failed:", " ".join(failed) or "none")
    return 1 if failed else 0


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="neighbour-") as folder:
        sys.exit(main(Path(folder)))
