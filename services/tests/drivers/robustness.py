#!/usr/bin/env python3
"""Rounds of etcd's robustness traffic and validator, with a fault in each round. Fails unless every round is valid."""

import argparse
import json
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path
from typing import Any

import clusters
import faults
from clusters import Ashlar, Cluster, Etcd

PROFILES = ["lease", "kubernetes", "put", "create-delete", "lease", "kubernetes", "delete"]
COMPACTIONS = ["2s", "200ms", "0s"]
ETCD_FLAGS = ["--strict-reconfig-check=false", "--snapshot-count=500", "--snapshot-catchup-entries=100"]
EARLY_EXPIRY = "a lease of"
# Each lie of the proxy, and a text of the problem that the checker must report.
LIES = {
    "stale-read": "linearization",
    "lost-event": "Reliable",
    "half-txn": "Reliable",
    "lost-keepalive": EARLY_EXPIRY,
    "double-delete": "confirmed two writes",
}
VALIDATION_S = 1800


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rounds", type=int, nargs="?", default=len(faults.OF_THREE_SERVERS))
    parser.add_argument("--stores", type=int, default=3, help="with more than 3, the faults move replicas")
    parser.add_argument("--faults", help="separated by commas; default: " + ", ".join(faults.OF_THREE_SERVERS))
    parser.add_argument("--lies", action="store_true", help="one round for each lie of a proxy; all must be found")
    parser.add_argument("--qps", default="200", help="limit of the requests a second")
    parser.add_argument("--progress", default="50ms", help="time between progress requests of watches; 0 for none")
    parser.add_argument("--waive", default="", help="checks to leave out: early-progress,no-leader,backward-progress")
    parser.add_argument("--keep", help="folder for data, logs and invalid histories; default: kept only on failure")
    options = clusters.parse_options(parser, offset=3000)
    usual = faults.OF_THREE_SERVERS if options.stores == 3 else faults.WITH_SPARE_STORES
    options.faults = options.faults.split(",") if options.faults else usual
    if unknown := set(options.faults) - {"none", *faults.OF_THREE_SERVERS, *usual}:
        parser.error(f"{options.stores} stores have no fault {unknown.pop()}")
    if options.rounds < 1:
        parser.error("at least one round is needed")
    return options


def plan(options: argparse.Namespace) -> list[tuple[str, list[str]]]:
    """The fault and the checker's arguments of each round."""
    if options.lies:
        lies = [lie for lie in LIES if options.only != "etcd" or lie != "double-delete"]  # etcd has no /v1/kv
        return [("none", ["-profile", "put", "-lie", lie]) for lie in lies]
    return [
        (
            options.faults[i % len(options.faults)],
            ["-profile", PROFILES[i % len(PROFILES)], "-compact", COMPACTIONS[i % len(COMPACTIONS)]],
        )
        for i in range(options.rounds)
    ]


def run_round(cluster: Cluster, command: list[str], fault: str) -> Any:
    with clusters.client_process(command) as checker:
        assert checker.stdout
        if checker.stdout.readline() != "traffic\n":
            raise ChildProcessError("the load did not begin")
        time.sleep(2)
        injected = faults.inject(cluster, fault)
        time.sleep(1)
        clusters.until("a healthy cluster", cluster.is_healthy)
        time.sleep(2)
        lines = checker.communicate("", VALIDATION_S)[0].splitlines()
    if checker.returncode not in (0, 1) or not lines:
        raise ChildProcessError(f"the checker has ended with exit code {checker.returncode} and no result")
    for line in lines[:-1][:40]:
        print(line, file=sys.stderr)
    result = json.loads(lines[-1])
    result["counts"]["faults"] = injected
    return result


def verdict_on(result: Any, lie: str, excuses_early_expiry: bool) -> str:
    problems = result["problems"] or []
    if lie:
        return "found" if any(LIES[lie] in problem for problem in problems) else "MISSED"
    if any(not (excuses_early_expiry and problem.startswith(EARLY_EXPIRY)) for problem in problems):
        return "INVALID"
    return "UNDECIDED" if result["undecided"] else "valid"


def run_rounds(cluster: Cluster, program: str, options: argparse.Namespace) -> bool:
    command = [program, "-endpoints", ",".join(cluster.endpoints), "-qps", options.qps]
    command += ["-progress", options.progress, "-waive", options.waive]
    command += ["-stores", ",".join(cluster.urls)] if isinstance(cluster, Ashlar) else []
    totals, errors, verdicts = Counter[str](), Counter[str](), Counter[str]()
    for number, (fault, arguments) in enumerate(plan(options)):
        began = time.monotonic()
        result = run_round(cluster, [*command, "-keep", f"{cluster.folder}/round-{number}", *arguments], fault)
        # A leader of etcd that was frozen can revoke a lease that the new leader has just renewed.
        excused = isinstance(cluster, Etcd) and fault in ("freeze-leader", "stutter")
        verdict = verdict_on(result, arguments[-1] if options.lies else "", excused)
        counts = Counter[str](result["counts"])
        totals["max ms late"] = max(totals["max ms late"], counts.pop("max ms late", 0))
        totals.update(counts)
        errors.update(result["errors"])
        verdicts[verdict] += 1
        summary = f"{number} {fault} {' '.join(arguments)}: {verdict}, {counts['operations']} operations, "
        summary += f"{counts['failed operations']} failed, {counts['events']} events, {time.monotonic() - began:.0f} s"
        print(summary, *(result["problems"] or []), *(result["undecided"] or []), sep="\n    ", flush=True)
    print("errors:", json.dumps(dict(errors.most_common(15))))
    print("counts:", json.dumps(totals))
    print("rounds:", ", ".join(f"{count} {verdict}" for verdict, count in verdicts.items()))
    return set(verdicts) <= {"valid", "found"}


def main() -> int:
    options = parse_options()
    folder = Path(options.keep or tempfile.mkdtemp(prefix="robustness-")).resolve()
    on_etcd = options.only == "etcd"
    cluster = Etcd(options, folder, *ETCD_FLAGS) if on_etcd else Ashlar(options, folder, options.stores, coordinators=1)
    program = clusters.build_go(Path(__file__).resolve().parent / "checker", folder)
    passed = False
    try:
        with cluster.running():
            passed = run_rounds(cluster, program, options)
    except (OSError, subprocess.TimeoutExpired, KeyboardInterrupt) as error:
        print("aborted:", error)
    if passed and not options.keep:
        shutil.rmtree(folder)
    else:
        print("kept:", folder)
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
