#!/usr/bin/env python3
"""How long clients wait when something fails, on three stores and on three members of etcd.

Prints a table, and then the same figures as JSON. Fails if a cluster does not serve again, or if a restored value
differs. Times are only reported.
"""

import argparse
import contextlib
import json
import os
import shlex
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import clusters
from clusters import Ashlar, Etcd, timed
from limited import LimitedAshlar, own_cgroup

PARTS = ["quiet", "failover", "recovery", "checkpoint"]
# A lost node is a frozen process whose kernel is silent too.
FAULTS = {"killed": signal.SIGKILL, "lost": signal.SIGSTOP, "frozen": signal.SIGSTOP, "stopped": signal.SIGTERM}
TIMEOUT_S = 7200  # of a load, a backup or a restore

Figures = Iterator[tuple[str, float]]


class LeaderMoved(Exception):
    """The signal would have reached a follower."""


def process_number(pid: int, file: str, name: str) -> int:
    """The number in the line `name:` of /proc/PID/FILE."""
    return int(Path(f"/proc/{pid}/{file}").read_text().split(f"\n{name}:")[1].split()[0])


@dataclass
class Outage:
    """The measurements on one cluster. Each of PARTS is a method."""

    cluster: Ashlar | Etcd
    program: str
    options: argparse.Namespace
    command_line: Any = field(default=None, init=False)  # resource usage of the last `ashlar` command
    is_loaded: bool = field(default=False, init=False)

    def quiet(self) -> Figures:
        before, seconds = self.cpu_seconds(), self.options.seconds
        time.sleep(seconds)
        idle = self.cpu_seconds()
        yield "idle: CPU, % of a core", 100 * (idle - before) / seconds
        for kind, line in ("resident", "VmRSS"), ("anonymous", "RssAnon"), ("file-backed", "RssFile"):
            yield f"idle: {kind} memory, MiB", sum(clusters.memory_mib(pid, line) for pid in self.cluster.pids())
        seen = self.probed(lambda: time.sleep(seconds - 1))
        yield "100 puts a second: CPU, % of a core", 100 * (self.cpu_seconds() - idle) / seconds
        yield "100 puts a second: p50, ms", seen["p50"]
        yield "100 puts a second: p99, ms", seen["p99"]

    def failover(self) -> Figures:
        for fault in self.options.fault or FAULTS:
            if fault == "lost" and not clusters.can_drop_packets():
                print("SKIPPED: the loss of the leader's node needs root, nftables and iproute2.", file=sys.stderr)
                continue
            rounds = [self.fail_leader(fault) for _ in range(self.options.rounds)]
            print(fault, rounds, file=sys.stderr)
            yield f"leader {fault}: no write for, ms", statistics.median(each["pause"] for each in rounds)
            yield f"leader {fault}: failed writes", statistics.median(each["failed"] for each in rounds)

    def recovery(self) -> Figures:
        keys, file = str(self.options.mib * 512), self.cluster.folder / "backup"
        yield from self.load(keys)
        yield "before the backup: p99, ms", self.probed(lambda: time.sleep(10))["p99"]
        seen = self.probed(lambda: self.backup(str(file)))
        yield "backup, s", seen["seconds"]
        yield "during the backup: p99, ms", seen["p99"]
        yield "backup, MiB", file.stat().st_size / 2**20
        yield from self.peaks("load and backup")
        self.lose_disks()
        yield "from empty disks to three serving replicas, s", timed(lambda: self.restore(str(file)))
        yield from self.peaks("restore")
        if self.command_line:
            yield "restore: CPU of the command line, s", self.command_line.ru_utime + self.command_line.ru_stime
            yield "restore: CPU of the cluster, s", self.cpu_seconds()
            written = sum(process_number(pid, "io", "write_bytes") for pid in self.cluster.pids())
            yield "restore: written by the cluster, MiB", written / 2**20
        yield "read and compare every value, s", timed(lambda: self.run("check", "-keys", keys))
        yield "the same as one list in pages of 500, s", timed(lambda: self.run("list", "-keys", keys))
        file.unlink()

    def checkpoint(self) -> Figures:
        """`backup --checkpoint` and its restore. etcd has only one kind of backup."""
        keys, file = str(self.options.mib * 512), self.cluster.folder / "checkpoint"
        yield from self.load(keys)
        for _ in range(self.options.repeat):
            file.unlink(missing_ok=True)
            os.sync()
            before = self.cpu_seconds()
            seen = self.probed(lambda: self.backup(str(file), "--checkpoint"))
            yield "checkpoint: backup, s", seen["seconds"]
            yield "checkpoint: backup: p99, ms", seen["p99"]
            yield "checkpoint: backup: CPU of the cluster, s", self.cpu_seconds() - before
        yield "checkpoint, MiB", file.stat().st_size / 2**20
        yield from self.peaks("checkpoint")
        for _ in range(self.options.repeat):
            self.lose_disks()
            with clusters.client_process(self.client("served", ["-keys", keys])) as reader:
                began = time.time()
                replicated = timed(lambda: self.restore(str(file), seeds=True))
                yield "seeding: until keys are served, s", float(reader.communicate(timeout=60)[0]) - began
            yield "seeding: empty disks to three replicas, s", replicated
            yield "seeding: CPU of the cluster, s", self.cpu_seconds()
            if self.command_line:
                yield "seeding: CPU of the command line, s", self.command_line.ru_utime + self.command_line.ru_stime
            yield from self.peaks("seeding")
        yield "seeding: read and compare every value, s", timed(lambda: self.run("check", "-keys", keys))
        file.unlink()

    def load(self, keys: str) -> Figures:
        """Writes the values, unless an earlier part has written and restored them."""
        if not self.is_loaded:
            yield "load, s", timed(lambda: self.run("fill", "-keys", keys))
            self.is_loaded = True
        time.sleep(20)

    def lose_disks(self) -> None:
        self.cluster.stop()
        shutil.rmtree(self.cluster.data)
        os.sync()  # so that the restore does not wait for the write-back of the backup

    def peaks(self, phase: str) -> Figures:
        """The highest resident memory of each process since its start. That of etcd includes its mapped file."""
        servers = len(self.cluster.servers)
        for i, pid in enumerate(self.cluster.pids()):
            name = f"server {i}" if i < servers else f"coordinator {i - servers}"
            yield f"{phase}: peak of {name}, MiB", process_number(pid, "status", "VmHWM") / 1024
        if self.command_line:
            yield f"{phase}: peak of the command line, MiB", self.command_line.ru_maxrss / 1024

    def fail_leader(self, fault: str) -> Any:
        for _ in range(3):
            if seen := self.fail_stable_leader(fault):
                return seen
        sys.exit("The leadership keeps moving, so no failover was measured.")

    def fail_stable_leader(self, fault: str) -> Any:
        """None if the leadership moves before the signal, as it does when the preferred leader has returned."""
        leader = int(self.run("leader"))
        pid, sent = self.cluster.pid(leader), FAULTS[fault]

        def strike() -> None:
            if int(self.run("leader")) != leader:
                raise LeaderMoved
            with clusters.dropping_packets(self.cluster.ports(leader)) if fault == "lost" else contextlib.nullcontext():
                os.kill(pid, sent)
                time.sleep(5)

        try:
            seen = self.probed(strike, without=leader)
        except LeaderMoved:
            return None
        finally:
            if sent == signal.SIGSTOP:
                os.kill(pid, signal.SIGCONT)
        if sent != signal.SIGSTOP:
            self.cluster.restart(leader)
        self.cluster.await_healthy()
        time.sleep(5)
        return seen

    def backup(self, file: str, *options: str) -> None:
        if isinstance(self.cluster, Ashlar):
            self.ashlar("-e", self.cluster.urls[0], "backup", *options, *shlex.split(self.options.backup_args), file)
        else:
            command = [self.options.etcd + "ctl", "--endpoints", self.cluster.endpoints[0], "snapshot", "save", file]
            subprocess.run(command, check=True, stdout=sys.stderr, timeout=TIMEOUT_S)

    def restore(self, file: str, seeds: bool = False) -> None:
        """Returns when the cluster's status shows three voters, which may be after the command has ended."""
        cluster = self.cluster
        if isinstance(cluster, Ashlar):
            start = cluster.start_waiting if seeds else cluster.start
            print(f"the empty cluster has started in {timed(start):.1f} s", file=sys.stderr)
            self.ashlar("-e", cluster.urls[0], "restore", file)
            cluster.await_healthy()
            return
        members = [[f"m{i}", f"{cluster.data}/m{i}", cluster.peers[i]] for i in cluster.servers]
        restores = [subprocess.Popen(self.client("restore", [file, *m, cluster.initial_cluster])) for m in members]
        if [restore for restore in restores if restore.wait(TIMEOUT_S)]:
            sys.exit("The restore of etcd has failed.")
        cluster.start()

    def ashlar(self, *arguments: str) -> None:
        command = [*shlex.split(self.options.cli or shlex.quote(self.options.ashlar)), *arguments]
        with subprocess.Popen(command, stdout=sys.stderr) as process:
            deadline = threading.Timer(TIMEOUT_S, process.kill)
            deadline.start()
            try:
                _, status, self.command_line = os.wait4(process.pid, 0)
            finally:
                deadline.cancel()
                process.kill()
        if status:
            raise subprocess.CalledProcessError(os.waitstatus_to_exitcode(status), command)

    def client(self, mode: str, arguments: Sequence[str] = (), without: int = -1) -> list[str]:
        endpoints = [endpoint for i, endpoint in enumerate(self.cluster.endpoints) if i != without]
        return [self.program, "-mode", mode, "-eps", ",".join(endpoints), *arguments]

    def run(self, mode: str, *arguments: str) -> str:
        return subprocess.check_output(self.client(mode, arguments), text=True, timeout=TIMEOUT_S)

    def probed(self, action: Callable[[], object], without: int = -1) -> Any:
        """What a client with 100 puts a second sees, from one second before the action until its end."""
        with clusters.client_process(self.client("probe", without=without)) as probe:
            time.sleep(1)
            seconds = timed(action)
            return json.loads(probe.communicate(timeout=60)[0]) | {"seconds": seconds}

    def cpu_seconds(self) -> float:
        return clusters.cpu_seconds(self.cluster.pids())


def new_cluster(system: str, options: argparse.Namespace, folder: Path) -> Ashlar | Etcd:
    if system == "etcd":
        return Etcd(options, folder)
    return LimitedAshlar(options, folder, "http", coordinators=3) if options.limit_memory else Ashlar(options, folder)


def options_of_last_release(parser: argparse.ArgumentParser, options: argparse.Namespace) -> argparse.Namespace:
    """The same options, with the same kind of `ashlar` command and the servers from the other checkout."""
    command = Path(options.ashlar).resolve()
    if options.cli or options.limit_memory or not command.is_relative_to(clusters.ROOT):
        parser.error("--last-release needs an --ashlar of this checkout, and neither --cli nor --limit-memory")
    released = options.last_release.resolve() / command.relative_to(clusters.ROOT)
    if not released.is_file():
        parser.error(f"{released} does not exist: build it, or choose another --ashlar")
    return clusters.changed(options, ashlar=str(released), home=str(options.last_release.resolve()))


def main(work: Path) -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parts", nargs="*", help="default: " + " ".join(PARTS))
    parser.add_argument("--cli", help="another command for backup and restore, such as the native command line")
    parser.add_argument("--mib", type=int, default=1024, help="size of the values in recovery and checkpoint")
    parser.add_argument("--fault", action="append", choices=list(FAULTS), help="of failover; default: all")
    parser.add_argument("--seconds", type=int, default=15, help="of each measurement in quiet")
    parser.add_argument("--rounds", type=int, default=3, help="of each fault; the median counts")
    parser.add_argument("--runs", type=int, default=1, help="of the parts, each on a new cluster; the median counts")
    parser.add_argument("--repeat", type=int, default=1, help="backups and restores in checkpoint, of one load")
    parser.add_argument("--limit-memory", action="store_true", help="of Ashlar's servers, as the manifests do")
    parser.add_argument("--cgroup", type=Path, default=own_cgroup(), help="a writable cgroup, for --limit-memory")
    parser.add_argument("--backup-args", default="", help="further options of `ashlar backup`")
    parser.add_argument("--last-release", type=Path, help="a built checkout to measure too; see bin/build-release")
    options = clusters.parse_options(parser, offset=8500)
    if not set(options.parts) <= set(PARTS):
        parser.error("the parts are: " + " ".join(PARTS))
    if min(options.rounds, options.runs, options.repeat, options.seconds) < 1:
        parser.error("--rounds, --runs, --repeat and --seconds must be at least 1")
    systems = dict.fromkeys(clusters.systems(options), options)
    if options.last_release:
        systems["release"] = options_of_last_release(parser, options)
    program = clusters.build_go(clusters.BENCHMARK_CLIENTS / "outage", work)

    samples: dict[str, dict[str, list[float]]] = {}
    for system in list(systems) * options.runs:
        cluster = new_cluster(system, systems[system], work / system)
        outage = Outage(cluster, program, systems[system])
        with cluster.running():
            time.sleep(clusters.SETTLE_S)
            for part in options.parts or PARTS:
                for name, figure in getattr(outage, part)():
                    samples.setdefault(name, {}).setdefault(system, []).append(figure)
                    print(f"{system}: {name}: {figure:.1f}", file=sys.stderr, flush=True)
        shutil.rmtree(cluster.folder)
    figures = {
        name: {system: round(statistics.median(runs), 1) for system, runs in row.items()}
        for name, row in samples.items()
    }
    columns = {"ashlar": "Ashlar", "etcd": "etcd"} | ({"release": "release"} if options.last_release else {})
    print(" " * 48 + "".join(f"{title:>9}" for title in columns.values()))
    for name, row in figures.items():
        print(f"{name:48}" + "".join(f"{row.get(system, '-'):>9}" for system in columns))
    print(json.dumps(figures))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="outage-") as folder:
        main(Path(folder))
