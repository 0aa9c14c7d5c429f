"""The options and the load generator of the benchmarks that `make bench` runs."""

import argparse
import contextlib
import math
import operator
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import astuple, dataclass
from pathlib import Path

import clusters
from clusters import ROOT, Etcd
from direct import DirectAshlar

PORTS_PER_CLUSTER = 200  # a multiple of it is no distance between two ports of one cluster

Servers = DirectAshlar | Etcd


def numbers(text: str) -> list[int]:
    return [positive(each) for each in text.split(",")]


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text} is not positive")
    return int(text)


def new_parser(description: str | None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--dir", type=Path, default=ROOT / ".ashlar", help="the parent of the temporary data")
    parser.add_argument("--page", default=str(ROOT / "docs/benchmarks.md"), help="gets the table, unless it is none")
    parser.add_argument("--coordinators", type=int, choices=[1, 3], default=3, help="of each cluster")
    return parser


def parse_options(parser: argparse.ArgumentParser) -> argparse.Namespace:
    options = clusters.parse_options(parser, offset=10_000)
    if options.only:
        parser.error("this benchmark has no --only")
    return options


@contextlib.contextmanager
def work_folder(options: argparse.Namespace) -> Iterator[Path]:
    """A temporary folder below --dir. TMPDIR may be in memory, where fsync costs nothing."""
    options.dir.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="bench-", dir=options.dir) as folder:
        yield Path(folder).resolve()


def beside(options: argparse.Namespace, position: int) -> argparse.Namespace:
    """The options with the ports of another cluster."""
    shift = position * PORTS_PER_CLUSTER
    return clusters.changed(options, offset=options.offset + shift, etcd_port=options.etcd_port + shift)


def server_pids(cluster: Servers) -> list[int]:
    """The processes that hold the data."""
    return [cluster.pid(server) for server in cluster.servers]


def ratio(a: float, b: float) -> float:
    return a / b if b else math.nan


@dataclass(frozen=True)
class Result:
    """What a cluster did under one load. Results of several rounds add up."""

    rounds: int = 0
    seconds: float = 0
    operations: int = 0
    failed: int = 0
    p99_ms_sum: float = 0
    cpu_seconds: float = 0  # of all processes, coordinators included
    allocated_bytes: float = 0

    def __add__(self, other: "Result") -> "Result":
        return Result(*map(operator.add, astuple(self), astuple(other)))

    def per_second(self) -> float:
        return ratio(self.operations, self.seconds)

    def p99_ms(self) -> float:
        return ratio(self.p99_ms_sum, self.rounds)

    def cpu_us(self) -> float:
        return ratio(self.cpu_seconds * 1e6, self.operations)

    def allocated_kib(self) -> float:
        return ratio(self.allocated_bytes / 1024, self.operations)


@dataclass(frozen=True)
class Generator:
    """The Go program in clients/. It uses etcd's own client, as most programs on etcd do."""

    program: str
    keys: int = 20_000
    key_bytes: int = 24
    value_bytes: int = 256

    def command(self, cluster: Servers, workload: str, clients: int) -> list[str]:
        endpoints = cluster.endpoints
        if workload.startswith(("http-", "proxied-")):
            if isinstance(cluster, Etcd):
                workload = workload.split("-")[1]  # etcd gets the same operation by gRPC.
            else:
                endpoints = [url.split("//")[1] for url in cluster.urls]
        flags = {"workload": workload, "clients": clients, "endpoints": ",".join(endpoints), "keys": self.keys}
        flags |= {"key-bytes": self.key_bytes, "value-bytes": self.value_bytes}
        flags |= {"ca": cluster.ca_file} if cluster.scheme == "https" else {}
        return [self.program, *(f"-{name}={value}" for name, value in flags.items())]

    def fill(self, cluster: Servers, workload: str = "fill") -> None:
        """Writes every key once."""
        subprocess.run(self.command(cluster, workload, 12), check=True)

    def run(self, cluster: Servers, workload: str, clients: int, warm_up: int, seconds: int, rate: int = 0) -> Result:
        """With a `rate` of requests in a second, a latency counts from the planned start of its request."""
        times = [f"-warm-up={warm_up}s", f"-counted={seconds}s", f"-rate={rate}"]
        with clusters.client_process(self.command(cluster, workload, clients) + times) as client:
            assert client.stdout
            client.stdout.readline()
            cpu, allocated = clusters.cpu_seconds(cluster.pids()), cluster.allocated_bytes()
            counts = client.stdout.readline().split()
            cpu = clusters.cpu_seconds(cluster.pids()) - cpu
        ended = cluster.ended() if isinstance(cluster, DirectAshlar) else []
        if ended or len(counts) != 3:
            sys.exit("\n".join([f"The workload {workload} has failed; see its message above.", *ended]))
        operations, failed, p99_ns = map(int, counts)
        return Result(1, seconds, operations, failed, p99_ns / 1e6, cpu, cluster.allocated_bytes() - allocated)
