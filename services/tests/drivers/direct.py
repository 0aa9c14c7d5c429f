"""A cluster whose processes the driver starts itself. `ashlar dev` has no TLS, and restarts what has died."""

import argparse
import os
import re
import subprocess
import sys
from collections.abc import Callable, Sequence
from functools import cache, partial
from pathlib import Path

import clusters
from clusters import ROOT, Ashlar

# As in `ashlar dev`; see JvmFlags.
HEAP = {"store": "-Xmx256m", "coordinator": "-Xmx128m"}
JVM_FLAGS = ["-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError", "-XX:MetaspaceSize=64m"]
JVM_FLAG_OF = {"store": "-XX:TargetSurvivorRatio=90", "coordinator": "-XX:TieredStopAtLevel=1"}
COLLECTION = re.compile(r"([\d.]+)M->([\d.]+)M")


@cache
def jdk_tool(name: str) -> str:
    return subprocess.check_output([ROOT / "bin/find-jdk"], text=True).strip() + "/bin/" + name


def program(options: argparse.Namespace, service: str, flags: Sequence[str]) -> list[str]:
    """The command of a service, from the checkout `options.home` or else from this one."""
    target = Path(getattr(options, "home", ROOT)) / f"services/{service}/target"
    if options.native:
        executables = list(target.glob("*-runner")) or sys.exit("No native executables: run `make native-build`.")
        return [str(max(executables, key=os.path.getmtime)), *flags]
    return [jdk_tool("java"), *flags, "-jar", str(target / "quarkus-app/quarkus-run.jar")]


def allocated_bytes(log: Path, metrics: Callable[[], str]) -> float:
    """What the logged collections have freed, and what the heap holds now. A native executable has no counter for this.

    A collection between the two readings would count twice, so they are repeated. If every attempt meets one, the
    collections are so frequent that the error is small.
    """

    def freed() -> float:
        return sum(float(a) - float(b) for a, b in COLLECTION.findall(log.read_text(errors="replace"))) * 2**20

    after = freed()
    for _ in range(3):
        before, used = after, clusters.metric(metrics(), 'jvm_memory_used_bytes{area="heap"')
        after = freed()
        if after == before:
            break
    return after + used


class DirectAshlar(Ashlar):
    """Three stores with one shard, and their coordinators, with the ports and the heaps of `ashlar dev`."""

    def __init__(self, options: argparse.Namespace, folder: Path, scheme: str = "http", coordinators: int = 3) -> None:
        self.scheme = scheme
        super().__init__(options, folder, coordinators=coordinators)
        self.options = options
        self.environment = {}  # further settings of all processes
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.settings: dict[str, dict[str, str]] = {}  # of each process

    def spawn(self, **settings: str) -> None:
        settings = self.environment | settings
        if self.scheme == "https":
            settings["ASHLAR_TLS_DIR"] = str(self.ca_file.parent)
        self.data.mkdir()
        offset = self.options.offset
        urls = [f"{self.scheme}://127.0.0.1:{8180 + offset + i}" for i in self.coordinators]
        settings["ASHLAR_COORDINATORS"] = ",".join(urls)
        expected = {"ASHLAR_EXPECT": len(self.coordinators), "ASHLAR_EXPECT_STORES": len(self.servers)}
        for i in self.coordinators:
            self.configure(f"coordinator-{i}", offset + 100 + i, **expected, **settings)
        for i in self.servers:
            self.configure(f"store-{i}", offset + i, ASHLAR_ETCD_PORT=2379 + offset + i, **settings)
        for name in self.settings:
            self.launch(name)

    def start(self) -> None:
        self.spawn()
        self.await_start("a healthy cluster", self.is_healthy)

    def configure(self, name: str, offset: int, **settings: object) -> None:
        hosts = ["ASHLAR_ADVERTISE_HOST", "ASHLAR_PEER_HOST", "QUARKUS_HTTP_HOST", "QUARKUS_MANAGEMENT_HOST"]
        settings.update(
            dict.fromkeys(hosts, "127.0.0.1"),
            ASHLAR_NAME=name,
            ASHLAR_DATA_DIR=self.data / name,
            ASHLAR_AUTH="on" if "ASHLAR_AUTH_TOKENS_FILE" in settings else "off",
            ASHLAR_PEER_PORT=8090 + offset,
            QUARKUS_HTTP_PORT=8080 + offset,
            QUARKUS_MANAGEMENT_PORT=9000 + offset,
            MALLOC_ARENA_MAX=2,
        )
        self.settings[name] = {key: str(value) for key, value in settings.items()}

    def command_of(self, name: str, service: str) -> list[str]:
        """A process logs its collections. BENCH_STORE_JVM and BENCH_COORDINATOR_JVM add options to a JVM."""
        more = os.environ.get(f"BENCH_{service.upper()}_JVM", "").split()
        flags = ["-XX:+PrintGC"] if self.options.native else [*JVM_FLAGS, JVM_FLAG_OF[service], "-Xlog:gc", *more]
        return program(self.options, service, [HEAP[service], *flags])

    def launch(self, name: str) -> None:
        command = self.command_of(name, name.split("-")[0])
        with self.log(name).open("a") as log:
            environment = os.environ | self.settings[name]
            self.processes[name] = subprocess.Popen(command, env=environment, stdout=log, stderr=log)

    def restart(self, server: int) -> None:
        self.processes[f"store-{server}"].wait(120)
        self.launch(f"store-{server}")

    def end(self, name: str, sent: int) -> None:
        self.processes[name].send_signal(sent)
        self.processes[name].wait(120)

    def launch_until_ready(self, name: str) -> float:
        """Starts a process that has ended, and returns the seconds until it is ready."""
        url = f"http://127.0.0.1:{self.settings[name]['QUARKUS_MANAGEMENT_PORT']}/q/health/ready"

        def start() -> None:
            self.launch(name)
            clusters.until(f"{name} to be ready", lambda: self.ended() or clusters.fetch(url), 3600, poll_s=0.02)

        seconds = clusters.timed(start)
        self.await_start("a healthy cluster", self.is_healthy)
        return seconds

    def stop(self) -> None:
        for process in self.processes.values():
            process.kill()
            process.wait()

    def pid_of(self, name: str) -> int:
        return self.processes[name].pid

    def log(self, name: str) -> Path:
        return self.folder / f"{name}.log"

    def allocated_bytes(self) -> float:
        """The heap that the stores have allocated since their start, garbage included."""
        return sum(
            allocated_bytes(self.log(f"store-{i}"), partial(clusters.fetch, url))
            for i, url in enumerate(self.metrics_urls)
        )

    def ended(self) -> list[str]:
        return [
            f"{name} has ended with code {process.returncode}:\n" + self.log(name).read_text(errors="replace")[-2000:]
            for name, process in self.processes.items()
            if process.poll() is not None
        ]
