"""Clusters of Ashlar and of etcd on 127.0.0.1, and the Go clients, for the drivers in this folder."""

import argparse
import contextlib
import json
import math
import os
import shutil
import signal
import ssl
import subprocess
import sys
import time
import urllib.request
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator, Sequence
from http.client import HTTPException
from pathlib import Path
from typing import Any, TypeVar

ROOT = Path(__file__).resolve().parents[3]
BENCHMARK_CLIENTS = ROOT / "services/tests/drivers/clients"
SETTLE_S = 14  # a new cluster may move its leader once
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=TLS))

T = TypeVar("T")


def parse_options(parser: argparse.ArgumentParser, offset: int) -> argparse.Namespace:
    """Adds the options of all drivers. From here on, SIGTERM stops the servers as Ctrl-C does."""
    parser.add_argument("--ashlar", default=str(ROOT / "bin/ashlar"), help="the command of a build or of the archive")
    parser.add_argument("--native", action="store_true", help="use the native executables of the build")
    parser.add_argument("--etcd", default=os.environ.get("ETCD") or shutil.which("etcd"), help="default: ETCD, or PATH")
    parser.add_argument("--only", choices=["ashlar", "etcd"], help="run on this system alone")
    parser.add_argument("--offset", type=int, default=offset, help="port offset of `ashlar dev`")
    parser.add_argument("--etcd-port", type=int, default=20000 + offset, help="first of the ports for etcd")
    options = parser.parse_intermixed_args()
    if options.only == "etcd" and not options.etcd:
        parser.error("no etcd: set ETCD to its path, or put it on the PATH")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    return options


def changed(options: argparse.Namespace, **changes: object) -> argparse.Namespace:
    return argparse.Namespace(**vars(options) | changes)


def systems(options: argparse.Namespace) -> list[str]:
    """The systems to compare."""
    if options.only:
        return [options.only]
    if not options.etcd:
        print("No etcd to compare with: set ETCD to its path, or put it on the PATH.", file=sys.stderr)
        return ["ashlar"]
    return ["ashlar", "etcd"]


def build_go(package: Path, folder: Path) -> str:
    if not shutil.which("go"):
        sys.exit("This driver needs Go for its client: put go on the PATH.")
    program = str(folder / package.name)
    subprocess.run(["go", "build", "-buildvcs=false", "-o", program, "."], cwd=package, check=True)
    return program


@contextlib.contextmanager
def client_process(command: Sequence[str]) -> Iterator["subprocess.Popen[str]"]:
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def can_drop_packets() -> bool:
    return os.geteuid() == 0 and all(map(shutil.which, ["nft", "ss"]))


@contextlib.contextmanager
def dropping_packets(ports: Sequence[int]) -> Iterator[None]:
    """Silently drops the loopback's TCP packets to and from these ports."""
    table, listed = f"inet ashlar_driver_{os.getpid()}", ", ".join(map(str, ports))
    rules = "; ".join(f"iif lo tcp {side} {{ {listed} }} drop" for side in ("dport", "sport"))
    chain = f"chain lost {{ type filter hook input priority 0; {rules}; }}"
    subprocess.run(["nft", f"table {table} {{ {chain}; }}"], check=True)
    try:
        yield
    finally:
        subprocess.run(["nft", f"delete table {table}"], check=True)


def fetch(url: str, method: str = "GET", body: bytes | None = None) -> str:
    request = urllib.request.Request(url, body, {"Content-Type": "application/json"} if body else {}, method=method)
    with WITHOUT_PROXY.open(request, timeout=10) as response:
        return str(response.read().decode())


def post(url: str, **fields: object) -> Any:
    return json.loads(fetch(url, "POST", json.dumps(fields).encode()))


def until(what: str, condition: Callable[[], T], seconds: int = 240, poll_s: float = 0.1) -> T:
    """Returns the first true result. A failed request or an incomplete response counts as false."""
    deadline, reason = time.monotonic() + seconds, ""
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except (OSError, HTTPException, LookupError, ValueError) as error:
            reason = f" ({error!r})"
        time.sleep(poll_s)
    raise TimeoutError(f"waited {seconds} s for {what}{reason}")


def timed(action: Callable[[], object]) -> float:
    began = time.monotonic()
    action()
    return time.monotonic() - began


def metric(page: str, series: str) -> float:
    """The sum of the metrics that begin with `series`. NaN without one, since that is no measurement."""
    values = [float(line.split()[-1]) for line in page.splitlines() if line.startswith(series)]
    return sum(values) if values else math.nan


def cpu_seconds(pids: Iterable[int]) -> float:
    """Reads Linux's CPU clock of each process, as clock_getcpuclockid(3) names it. /proc counts only in 10 ms."""
    return sum(time.clock_gettime(~pid << 3 | 2) for pid in pids)


def process_stat(pid: int) -> list[str]:
    """The fields of /proc/PID/stat from the state on."""
    return Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()


def memory_mib(pid: int, field: str) -> float:
    """A size in /proc/PID/status."""
    fields = dict(line.split(":", 1) for line in Path(f"/proc/{pid}/status").read_text().splitlines())
    return int(fields[field].split()[0]) / 1024


class Cluster(ABC):
    """Servers of etcd's API, numbered from 0. Their data is in `folder/data`, and their logs are below `folder`."""

    scheme = "http"

    def __init__(self, folder: Path, first_port: int, size: int) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        self.folder = folder
        self.data = folder / "data"
        self.servers = range(size)
        self.endpoints = [f"127.0.0.1:{first_port + i}" for i in self.servers]
        self.gateways = self.endpoints  # of the JSON gateway
        self.ca_file = folder / "tls/ca.crt"
        if self.scheme == "https":
            script = ROOT / "gitops/components/tls/make-certificates"
            subprocess.run([script, "--offline", self.ca_file.parent, "127.0.0.1"], check=True)
            TLS.load_verify_locations(self.ca_file)

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        try:
            self.start()
            yield
        finally:
            self.stop()

    def call(self, server: int, path: str, **fields: object) -> Any:
        return post(f"{self.scheme}://{self.gateways[server]}/v3/{path}", **fields)

    def is_healthy(self) -> bool:
        return all(self.call(server, "kv/range", key="eA==") for server in self.servers)

    def await_healthy(self) -> None:
        until("a linearizable read at every server", self.is_healthy, 600)

    def pids(self) -> list[int]:
        """All processes of the cluster."""
        return [self.pid(server) for server in self.servers]

    def ports(self, server: int) -> list[int]:
        """The TCP ports on which a server listens."""
        pid = self.pid(server)
        sockets = subprocess.check_output(["ss", "-Hltnp"], text=True).splitlines()
        return [int(line.split()[3].rsplit(":", 1)[1]) for line in sockets if f"pid={pid}," in line]

    @abstractmethod
    def start(self) -> None:
        """Returns when the cluster is healthy."""

    @abstractmethod
    def stop(self) -> None: ...

    @abstractmethod
    def pid(self, server: int) -> int: ...

    @abstractmethod
    def restart(self, server: int) -> None:
        """Starts a server again after a signal has ended it."""

    @abstractmethod
    def wipe(self, server: int) -> None:
        """Deletes the data of a server that has ended."""

    @abstractmethod
    def roles(self) -> tuple[int, list[int]]:
        """The leader and the followers."""

    @abstractmethod
    def transfer(self, leader: int, to: int) -> None: ...


class Ashlar(Cluster):
    """The cluster of `ashlar dev`."""

    def __init__(self, options: argparse.Namespace, folder: Path, stores: int = 3, coordinators: int = 3) -> None:
        super().__init__(folder, 2379 + options.offset, stores)
        self.urls = [f"{self.scheme}://127.0.0.1:{8080 + options.offset + i}" for i in self.servers]
        self.metrics_urls = [f"http://127.0.0.1:{9000 + options.offset + i}/q/metrics" for i in self.servers]
        self.coordinator_url = f"{self.scheme}://127.0.0.1:{8180 + options.offset}"
        self.coordinators = range(coordinators)
        self.command = [options.ashlar, "dev", "--etcd", "--port-offset", str(options.offset), "--data", str(self.data)]
        self.command += ["--stores", str(stores), "--coordinators", str(coordinators)]
        self.command += ["--native"] if options.native else []
        # Otherwise a native `ashlar` starts the servers of the working directory's checkout.
        self.environment = {"ASHLAR_HOME": options.home} if "home" in options else {}
        self.dev: subprocess.Popen[bytes] | None = None

    def spawn(self, **settings: str) -> None:
        """Starts the processes with these environment variables, and does not wait for them."""
        with (self.folder / "dev.log").open("w") as output:
            environment = os.environ | self.environment | settings
            self.dev = subprocess.Popen(self.command, env=environment, stdout=output, stderr=output)

    def ended(self) -> list[str]:
        """A message for each process that has ended."""
        has_ended = self.dev and self.dev.poll() is not None
        return ["`ashlar dev` has ended:\n" + (self.folder / "dev.log").read_text()] if has_ended else []

    def await_start(self, what: str, condition: Callable[[], object]) -> None:
        until(what, lambda: self.ended() or condition(), 600)
        if self.ended():
            sys.exit("\n".join(self.ended()))

    def start(self) -> None:
        self.spawn()
        self.await_start("the start of `ashlar dev`", lambda: "Ready after" in (self.folder / "dev.log").read_text())
        self.await_healthy()

    def start_waiting(self) -> None:
        """Starts a new cluster that forms no shard, and returns when it takes a checkpoint."""
        self.spawn(ASHLAR_AWAIT_RESTORE="true")
        seed = self.urls[0] + "/v1/seed"
        self.await_start("a cluster that waits for a restore", lambda: json.loads(fetch(seed))["state"] == "waiting")

    def stop(self) -> None:
        if self.dev:
            self.dev.terminate()
            self.dev.wait(120)

    def pid_of(self, name: str) -> int:
        return int((self.data / f"run/{name}.pid").read_text().split()[0])

    def pid(self, server: int) -> int:
        return self.pid_of(f"store-{server}")

    def pids(self) -> list[int]:
        return super().pids() + [self.pid_of(f"coordinator-{i}") for i in self.coordinators]

    def restart(self, server: int) -> None:
        """`ashlar dev` restarts the store by itself."""

    def wipe(self, server: int) -> None:
        shutil.rmtree(self.data / f"store-{server}")

    def shard(self) -> Any:
        return json.loads(fetch(self.coordinator_url + "/v1/cluster"))["shards"][0]

    def roles(self) -> tuple[int, list[int]]:
        shard = self.shard()
        stores = {r["replica"]: int(r["store"].split(".")[0].removeprefix("store-")) for r in shard["replicas"]}
        return stores.pop(shard["leader_replica"]), list(stores.values())

    def is_healthy(self) -> bool:
        kinds = [replica["kind"].lower() for replica in self.shard()["replicas"]]
        return kinds == ["voter"] * 3 and super().is_healthy()

    def order(self, path: str, **fields: object) -> None:
        until(path, lambda: post(f"{self.coordinator_url}/v1/{path}", **fields), 60)

    def transfer(self, leader: int, to: int) -> None:
        self.order("shards/0/transfer", to=f"store-{to}")


class Etcd(Cluster):
    """The members of a stock etcd. With https, clients use TLS and peers mutual TLS."""

    def __init__(
        self, options: argparse.Namespace, folder: Path, *flags: str, size: int = 3, scheme: str = "http"
    ) -> None:
        self.scheme = scheme
        super().__init__(folder, options.etcd_port, size)
        self.peers = [f"{scheme}://127.0.0.1:{options.etcd_port + size + i}" for i in self.servers]
        self.initial_cluster = ",".join(f"m{i}={url}" for i, url in enumerate(self.peers))
        self.command = [options.etcd, f"--initial-cluster={self.initial_cluster}", f"--quota-backend-bytes={64 << 30}"]
        self.command += ["--log-level=error", *flags]
        self.members: dict[int, subprocess.Popen[bytes]] = {}
        if scheme == "https":
            # With another port for HTTP, etcd serves gRPC over TLS by its faster server.
            self.gateways = [f"127.0.0.1:{options.etcd_port + 2 * size + i}" for i in self.servers]
            self.command += [f"--peer-trusted-ca-file={self.ca_file}", "--peer-client-cert-auth"]
            for side in "", "peer-":
                self.command += [f"--{side}cert-file={folder}/tls/tls.crt", f"--{side}key-file={folder}/tls/tls.key"]

    def start_member(self, server: int, state: str) -> None:
        url, peer = f"{self.scheme}://{self.endpoints[server]}", self.peers[server]
        flags = [f"--name=m{server}", f"--data-dir={self.data}/m{server}", f"--initial-cluster-state={state}"]
        flags += [f"--listen-client-urls={url}", f"--advertise-client-urls={url}"]
        flags += [f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}"]
        flags += [f"--listen-client-http-urls=https://{self.gateways[server]}"] if self.scheme == "https" else []
        with (self.folder / f"m{server}.log").open("a") as log:
            self.members[server] = subprocess.Popen(self.command + flags, stdout=log, stderr=subprocess.STDOUT)

    def start(self) -> None:
        for server in self.servers:
            self.start_member(server, "new")
        self.await_healthy()

    def stop(self) -> None:
        for member in self.members.values():
            member.kill()
            member.wait()

    def pid(self, server: int) -> int:
        return self.members[server].pid

    def restart(self, server: int) -> None:
        self.members[server].wait(120)
        self.start_member(server, "existing")

    def wipe(self, server: int) -> None:
        shutil.rmtree(self.data / f"m{server}")
        other, urls = (server + 1) % 3, [self.peers[server]]

        def ids() -> list[str]:
            members = self.call(other, "cluster/member/list")["members"]
            return [each["ID"] for each in members if each["peerURLs"] == urls]

        until("the removal", lambda: not ids() or not self.call(other, "cluster/member/remove", ID=ids()[0]))
        until("the new member", lambda: ids() or self.call(other, "cluster/member/add", peerURLs=urls))

    def allocated_bytes(self) -> float:
        """The heap that the members have allocated since their start, garbage included."""
        pages = (fetch(f"{self.scheme}://{gateway}/metrics") for gateway in self.gateways)
        return sum(metric(page, "go_memstats_alloc_bytes_total ") for page in pages)

    def member_id(self, server: int) -> Any:
        return self.call(server, "maintenance/status")["header"]["member_id"]

    def roles(self) -> tuple[int, list[int]]:
        leader = [self.member_id(i) for i in self.servers].index(self.call(0, "maintenance/status")["leader"])
        return leader, [i for i in self.servers if i != leader]

    def transfer(self, leader: int, to: int) -> None:
        self.call(leader, "maintenance/transfer-leadership", targetID=self.member_id(to))
