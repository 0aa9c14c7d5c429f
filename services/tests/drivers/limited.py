"""A cluster with TLS and the memory limit of the manifests. `ashlar dev` has neither, and restarts what has died."""

import argparse
import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import clusters
from clusters import ROOT, Ashlar

# As in the images. A native executable has these options built in.
JVM_OPTIONS = ["-XX:MaxRAMPercentage=40", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError"]
FORCED_COLLECTION = re.compile(r"Pause Full .*\((?:Heap Dump Initiated GC|Diagnostic Command)\).*->([\d.]+)M")


def own_cgroup() -> Path:
    """The memory cgroup of this process. In version 2 its parent, since a cgroup with processes limits no children."""
    paths = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    if "memory" in paths:
        return Path("/sys/fs/cgroup/memory" + paths["memory"])
    return Path("/sys/fs/cgroup" + os.path.dirname(paths[""]))


def limit_bytes(service: str) -> int:
    manifest = (ROOT / f"gitops/base/{service}/statefulset.yaml").read_text()
    return int(re.findall(r"limits:\s*\{?memory: (\d+)Mi", manifest)[0]) << 20


def jdk_tool(name: str) -> str:
    return subprocess.check_output([ROOT / "bin/find-jdk"], text=True).strip() + "/bin/" + name


def program(service: str, native: bool, heap_dump: Path) -> list[str]:
    """The command of a service, which logs its garbage collections."""
    target = ROOT / f"services/{service}/target"
    if native:
        executables = list(target.glob("*-runner")) or sys.exit("No native executables: run `make native-build`.")
        return [str(max(executables, key=os.path.getmtime)), "-XX:+PrintGC", f"-XX:HeapDumpPath={heap_dump}"]
    return [jdk_tool("java"), *JVM_OPTIONS, "-Xlog:gc", "-jar", str(target / "quarkus-app/quarkus-run.jar")]


class LimitedAshlar(Ashlar):
    """Three stores and their coordinators on the ports of `ashlar dev`, each in a cgroup below `options.cgroup`."""

    def __init__(self, options: argparse.Namespace, folder: Path, scheme: str = "https", coordinators: int = 1) -> None:
        self.scheme = scheme
        super().__init__(options, folder, coordinators=coordinators)
        self.options = options
        self.ca_file = folder / "tls/ca.crt"
        self.heap_dump = folder / "heap.hprof"
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.cgroups: list[Path] = []

    def spawn(self, **settings: str) -> None:
        if self.scheme == "https":
            script = ROOT / "gitops/components/tls/make-certificates"
            subprocess.run([script, self.ca_file.parent, "127.0.0.1"], check=True, stdout=subprocess.DEVNULL)
            clusters.TLS.load_verify_locations(self.ca_file)
            settings["ASHLAR_TLS_DIR"] = str(self.ca_file.parent)
        self.data.mkdir()
        offset = self.options.offset
        urls = [f"{self.scheme}://127.0.0.1:{8180 + offset + i}" for i in self.coordinators]
        settings["ASHLAR_COORDINATORS"] = ",".join(urls)
        expected = {"ASHLAR_EXPECT": len(self.coordinators), "ASHLAR_EXPECT_STORES": len(self.servers)}
        for i in self.coordinators:
            self.launch("coordinator", i, offset + 100 + i, **expected, **settings)
        for i in self.servers:
            self.launch("store", i, offset + i, ASHLAR_ETCD_PORT=2379 + offset + i, **settings)

    def start(self) -> None:
        self.spawn()
        self.await_start("a healthy cluster", self.is_healthy)

    def launch(self, service: str, ordinal: int, offset: int, **settings: object) -> None:
        name = f"{service}-{ordinal}"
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
        environment = os.environ | {key: str(value) for key, value in settings.items()}
        cgroup = self.create_cgroup(name, limit_bytes(service))
        command = ["sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', str(cgroup)]
        command += program(service, self.options.native, self.heap_dump)
        with self.log(name).open("w") as log:
            self.processes[name] = subprocess.Popen(command, env=environment, stdout=log, stderr=log)

    def create_cgroup(self, name: str, limit: int) -> Path:
        cgroup: Path = self.options.cgroup / f"ashlar-{os.getpid()}-{name}"
        try:
            cgroup.mkdir()
            self.cgroups.append(cgroup)
            is_version_2 = (cgroup / "memory.max").exists()
            with (cgroup / ("memory.max" if is_version_2 else "memory.limit_in_bytes")).open("r+") as setting:
                setting.write(str(limit))
        except OSError as error:
            sys.exit(f"Cannot limit the memory: {error}. Set --cgroup to a writable cgroup with the memory controller.")
        return cgroup

    def stop(self) -> None:
        for process in self.processes.values():
            process.kill()
            process.wait()
        while self.cgroups:
            self.cgroups.pop().rmdir()

    def pid_of(self, name: str) -> int:
        return self.processes[name].pid

    def log(self, name: str) -> Path:
        return self.folder / f"{name}.log"

    def live_heap_mib(self, name: str) -> float:
        """Forces a full collection. Young collections leave old garbage, and full ones may not occur for hours."""

        def readings() -> list[str]:
            return FORCED_COLLECTION.findall(self.log(name).read_text(errors="replace"))

        earlier = len(readings())
        if self.options.native:
            self.processes[name].send_signal(signal.SIGUSR1)  # A heap dump begins with a full collection.
        else:
            subprocess.run([jdk_tool("jcmd"), str(self.pid_of(name)), "GC.run"], check=True, capture_output=True)
        mib = clusters.until(f"a full collection in {name}", lambda: readings()[earlier:], 60)[0]
        self.heap_dump.unlink(missing_ok=True)
        return float(mib)

    def ended(self) -> list[str]:
        codes = {name: process.poll() for name, process in self.processes.items()}
        return [f"{name} has ended with code {code}" for name, code in codes.items() if code is not None]
