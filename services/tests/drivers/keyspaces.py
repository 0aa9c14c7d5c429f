#!/usr/bin/env python3
"""Compares keyspaces in one cluster with as many etcds: memory and CPU time for teams that use theirs little.

A team has 100 keys and a watch, and puts and reads a key every 5 s, by the JSON gateway. The etcds have one member
each, so unlike the keyspaces they survive no failure.
"""

import argparse
import base64
import contextlib
import json
import random
import resource
import sys
import threading
import time
from http.client import HTTPConnection, HTTPException, HTTPResponse
from pathlib import Path

import clusters
import measure
import report
from clusters import Etcd
from direct import DirectAshlar

KEYS, EVERY_S, VALUE_BYTES = 100, 5, 256

Team = tuple[str, str]  # the address of its server, and the host name that selects its keys


def key(number: int) -> dict[str, str]:
    return {"key": base64.b64encode(f"key/{number}".encode()).decode()}


def put(number: int) -> dict[str, str]:
    return key(number) | {"value": base64.b64encode(random.randbytes(VALUE_BYTES)).decode()}


def post(connection: HTTPConnection, host: str, call: str, body: object) -> HTTPResponse:
    connection.request("POST", "/v3/" + call, json.dumps(body), {"Host": host})
    response = connection.getresponse()
    if response.status != 200:
        sys.exit(f"{call} at {host} has failed: {response.status} {response.read()!r}")
    return response


def collect(watch: HTTPResponse, events: list[bytes]) -> None:
    with contextlib.suppress(OSError, HTTPException):  # The measurement is over, or fails for the lack of events.
        for line in watch:
            if b'"events"' in line:
                events.append(line)


def row(name: str, teams: list[Team], pids: list[int], seconds: int) -> list[str]:
    print(f"{name}: writing keys, then {seconds} s of traffic", flush=True)
    connections = {server: HTTPConnection(server, timeout=60) for server, _ in teams}
    events: list[bytes] = []
    for server, host in teams:
        post(connections[server], host, "kv/txn", {"success": [{"request_put": put(i)} for i in range(KEYS)]}).read()
        everything = {"create_request": {"key": "AA==", "range_end": "AA=="}}
        watch = post(HTTPConnection(server, timeout=3600), host, "watch", everything)
        watch.readline()  # The watch is created.
        threading.Thread(target=collect, args=(watch, events), daemon=True).start()
    puts, cpu, began = len(teams) * seconds // EVERY_S, clusters.cpu_seconds(pids), time.monotonic()
    for i in range(puts):
        time.sleep(max(0, began + seconds * i / puts - time.monotonic()))
        server, host = teams[i % len(teams)]
        post(connections[server], host, "kv/put", put(random.randrange(KEYS))).read()
        post(connections[server], host, "kv/range", key(random.randrange(KEYS))).read()
    clusters.until("an event for each put", lambda: len(events) == puts, 30)
    percent = 100 * (clusters.cpu_seconds(pids) - cpu) / (time.monotonic() - began)
    memory = sum(clusters.memory_mib(pid, "VmRSS") for pid in pids)
    return [name, *map(report.number, [memory, max(clusters.memory_mib(pid, "VmHWM") for pid in pids), percent])]


def of_etcds(options: argparse.Namespace, folder: Path) -> list[str]:
    ports = range(options.etcd_port, options.etcd_port + 2 * options.etcds, 2)
    etcds = [Etcd(clusters.changed(options, etcd_port=port), folder / f"etcd-{port}", size=1) for port in ports]
    with contextlib.ExitStack() as running:
        for etcd in etcds:
            running.enter_context(etcd.running())
        teams = [(etcd.endpoints[0], "localhost") for etcd in etcds]
        return row(f"{len(etcds)} etcds of one member", teams, [etcd.pid(0) for etcd in etcds], options.seconds)


def of_keyspaces(options: argparse.Namespace, folder: Path, count: int) -> list[str]:
    cluster = DirectAshlar(options, folder, coordinators=options.coordinators)
    with cluster.running():
        teams = [(cluster.endpoints[i % 3], f"team-{i}") for i in range(count)]
        for _, host in teams:
            clusters.fetch(f"{cluster.urls[0]}/v1/keyspaces/{host}?quota_bytes=0", "PUT")
        name = f"{count:,} keyspaces in one {'native' if options.native else 'JVM'} cluster"
        return row(name, teams, cluster.pids(), options.seconds)


def main() -> None:
    parser = measure.new_parser(__doc__)
    parser.add_argument("--etcds", type=measure.positive, default=50, help="number of etcds")
    parser.add_argument("--keyspaces", type=measure.numbers, default="50,1000", help="a cluster for each number")
    parser.add_argument("--seconds", type=measure.positive, default=30, help="of each measurement")
    options = measure.parse_options(parser)
    if not options.etcd:
        parser.error("no etcd: set ETCD to its path, or put it on the PATH")
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))  # Each watch has a connection.
    with measure.work_folder(options) as folder:
        rows = [["", "memory, MiB", "largest process, MiB", "CPU, % of a core"], of_etcds(options, folder)]
        rows += [of_keyspaces(options, folder / str(i), count) for i, count in enumerate(options.keyspaces)]
    report.publish(options.page, "keyspaces", f"{report.origin(options.dir)}\n\n{report.table(rows)}")


if __name__ == "__main__":
    main()
