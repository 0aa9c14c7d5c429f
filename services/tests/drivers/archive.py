#!/usr/bin/env python3
"""Measures the loss, the cost and the replay rate of continuous backup. WEED names the program of SeaweedFS.

Two clusters with TLS get the same updates at the same time, so that the noise of the machine affects both alike. One
has the log reserve and an archiver. At the end, that cluster and its archiver are killed, and `latest` is recovered.
"""

import argparse
import contextlib
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from datetime import datetime
from pathlib import Path

import clusters
import measure
import report
from direct import DirectAshlar, program
from measure import Generator

CLIENTS = 32
ARCHIVER_HEAP, RECOVERY_HEAP = "-Xmx102m", "-Xmx307m"  # 40 % of the manifests' limits, as in the images
PRECISION_S = 2  # The end of the recoverable period lies this much after the last poll.
# SeaweedFS takes its administrator from the same variables as the clients.
CREDENTIALS = {"AWS_ACCESS_KEY_ID": "bench", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_EC2_METADATA_DISABLED": "true"}


@contextlib.contextmanager
def started(command: Sequence[str], settings: dict[str, str], log: Path) -> Iterator["subprocess.Popen[bytes]"]:
    with log.open("w") as out, subprocess.Popen(command, env=os.environ | settings, stdout=out, stderr=out) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def bucket(folder: Path, first_port: int) -> Iterator[str]:
    """Runs SeaweedFS on eight ports of the loopback, and yields the URL of a bucket."""
    folder.mkdir()
    command = [os.environ.get("WEED") or "weed", "server", f"-dir={folder}", "-ip=127.0.0.1", "-master.peers=none"]
    command += ["-master.telemetry=false", "-master.volumeSizeLimitMB=256", "-volume.max=100", "-volume.minFreeSpace=0"]
    ports = [f"-{part}.{name}" for part in ("master", "volume", "filer", "s3") for name in ("port.grpc", "port")]
    command += ["-s3", "-s3.port.iceberg=0", *(f"{flag}={first_port + i}" for i, flag in enumerate(ports))]
    url = f"http://127.0.0.1:{first_port + 7}/bench"
    create = ["curl", "-fs", "-m", "10", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", "bench:secret"]
    with started(command, CREDENTIALS, folder / "log"):
        clusters.until("the bucket", lambda: subprocess.run([*create, "-X", "PUT", url]).returncode == 0, 120)
        yield url


def recover(options: argparse.Namespace, settings: dict[str, str], folder: Path) -> float:
    """Returns the Unix time of the recovered state."""
    command = [*program(options, "store", [RECOVERY_HEAP]), "recover", "--at", "latest", str(folder / "recovered")]
    with started(command, settings, folder / "recover.log") as recovery:
        code = recovery.wait(max(600, options.seconds))
    log = (folder / "recover.log").read_text()
    if code or not (state := re.search(r"the state of (\S+)Z,", log)):
        sys.exit("The recovery has failed:\n" + log)
    return datetime.fromisoformat(state[1] + "+00:00").timestamp()


def measure_archive(options: argparse.Namespace, folder: Path, running: contextlib.ExitStack) -> list[list[str]]:
    generator = Generator(clusters.build_go(clusters.BENCHMARK_CLIENTS, folder), options.keys, value_bytes=2048)
    both = [DirectAshlar(measure.beside(options, i), folder / str(i), "https", options.coordinators) for i in (0, 1)]
    both[1].environment["ASHLAR_LOG_RESERVE"] = "true"
    for cluster in both:
        running.enter_context(cluster.running())
        generator.fill(cluster)
    port, log = options.etcd_port, folder / "archive.log"
    settings = CREDENTIALS | {"ASHLAR_S3_URL": running.enter_context(bucket(folder / "s3", port + 1))}
    settings |= {"ASHLAR_STORE_URL": both[1].urls[0], "ASHLAR_CA_FILE": str(both[1].ca_file)}
    settings |= {"ASHLAR_MANAGEMENT_HOST": "127.0.0.1", "ASHLAR_MANAGEMENT_PORT": str(port)}
    archiver = running.enter_context(started([*program(options, "store", [ARCHIVER_HEAP]), "archive"], settings, log))

    def recoverable_until() -> float:
        if archiver.poll() is not None:
            sys.exit("The archiver has ended:\n" + log.read_text()[-2000:])
        page = clusters.fetch(f"http://127.0.0.1:{port}/q/metrics")
        return clusters.metric(page, "ashlar_archive_end_timestamp_seconds ")

    clusters.until("the first base", lambda: recoverable_until() > 0, 300)
    print(f"{options.seconds} s of updates", flush=True)
    groups = [*map(measure.server_pids, both), [archiver.pid]]
    before, unarchived_s = list(map(clusters.cpu_seconds, groups)), 0.0
    threads = ThreadPoolExecutor()  # Not closed: after Ctrl-C, it must not delay the end of the servers.
    loads = [threads.submit(generator.run, each, "put", CLIENTS, 0, options.seconds, options.rate) for each in both]
    while wait(loads, timeout=0.2).not_done:
        unarchived_s = max(unarchived_s, time.time() - recoverable_until() + PRECISION_S)
    cpu = [clusters.cpu_seconds(pids) - earlier for pids, earlier in zip(groups, before)]
    peak_mib, killed = clusters.memory_mib(archiver.pid, "VmHWM"), time.time()
    archiver.kill()
    for cluster in reversed(both):
        cluster.stop()

    plain, archived = (load.result() for load in loads)
    began = time.monotonic()
    lost_s = killed - recover(options, settings, folder)
    recovery_s = time.monotonic() - began
    without_ms, with_ms = 1e3 * cpu[0] / plain.operations, 1e3 * cpu[1] / archived.operations
    title = f"{archived.per_second():.0f} updates of 2 KiB a second for {options.seconds} s, on {options.keys:,} keys"
    return [
        [title, "measured"],
        ["longest time that was not in the bucket", f"{unarchived_s:.1f} s"],
        ["lost when stores and archiver were killed", f"{lost_s:.1f} s"],
        ["CPU of the stores for an update, without an archiver", f"{without_ms:.3f} ms"],
        ["the same with an archiver", f"{with_ms:.3f} ms, {100 * (with_ms / without_ms - 1):+.1f} %"],
        ["p99 of the updates, without and with", f"{plain.p99_ms():.1f} ms, {archived.p99_ms():.1f} ms"],
        ["failed updates", str(plain.failed + archived.failed)],
        ["CPU of the archiver", f"{100 * cpu[2] / options.seconds:.1f} % of a core"],
        ["peak memory of the archiver", f"{peak_mib:,.0f} MiB"],
        ["recovery, with base, export and verification", f"{recovery_s:.1f} s"],
        ["its speed against the writes", f"{(options.seconds - lost_s) / recovery_s:.0f} times"],
    ]


def main() -> None:
    parser = measure.new_parser(__doc__)
    parser.add_argument("--seconds", type=measure.positive, default=300, help="length of the load")
    parser.add_argument("--rate", type=measure.positive, default=300, help="updates in a second")
    parser.add_argument("--keys", type=measure.positive, default=50_000, help="keys of 2 KiB")
    options = measure.parse_options(parser)
    with measure.work_folder(options) as folder, contextlib.ExitStack() as running:
        rows = measure_archive(options, folder, running)
    report.publish(options.page, "archive", f"{report.origin(options.dir)}\n\n{report.table(rows)}")


if __name__ == "__main__":
    main()
