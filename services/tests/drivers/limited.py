"""A cluster with the memory limit of the manifests."""

import argparse
import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import clusters
from clusters import ROOT
from direct import DirectAshlar, jdk_tool, program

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


class LimitedAshlar(DirectAshlar):
    """Each process is in a cgroup below `options.cgroup`."""

    def __init__(self, options: argparse.Namespace, folder: Path, scheme: str = "https", coordinators: int = 1) -> None:
        super().__init__(options, folder, scheme, coordinators)
        self.heap_dump = folder / "heap.hprof"
        self.cgroups: set[Path] = set()

    def command_of(self, name: str, service: str) -> list[str]:
        cgroup = self.create_cgroup(name, limit_bytes(service))
        flags = ["-XX:+PrintGC", f"-XX:HeapDumpPath={self.heap_dump}"]
        command = program(self.options, service, flags if self.options.native else [*JVM_OPTIONS, "-Xlog:gc"])
        return ["sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', str(cgroup), *command]

    def create_cgroup(self, name: str, limit: int) -> Path:
        cgroup: Path = self.options.cgroup / f"ashlar-{os.getpid()}-{name}"
        try:
            cgroup.mkdir(exist_ok=True)
            self.cgroups.add(cgroup)
            is_version_2 = (cgroup / "memory.max").exists()
            with (cgroup / ("memory.max" if is_version_2 else "memory.limit_in_bytes")).open("r+") as setting:
                setting.write(str(limit))
        except OSError as error:
            sys.exit(f"Cannot limit the memory: {error}. Set --cgroup to a writable cgroup with the memory controller.")
        return cgroup

    def stop(self) -> None:
        super().stop()
        while self.cgroups:
            self.cgroups.pop().rmdir()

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
