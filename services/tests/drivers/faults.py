"""The faults of robustness.py."""

import os
import random
import signal
import time
from collections.abc import Sequence

from clusters import Ashlar, Cluster, process_stat, until

OF_THREE_SERVERS = [
    "kill-leader", "freeze-leader", "stop-leader", "kill-follower", "freeze-follower", "wipe-follower", "stutter",
    "stop-follower", "wipe-leader", "kill-all", "transfer",
]
WITH_SPARE_STORES = ["move-leader", "move-follower", "move-and-kill", "freeze-leader", "kill-leader"]


def inject(cluster: Cluster, fault: str) -> int:
    """Returns the number of single faults."""
    kind, _dash, role = fault.partition("-")
    match kind:
        case "none":
            time.sleep(8)
            return 0
        case "kill" | "wipe" | "stop":
            servers = cluster.servers if role == "all" else [choose(cluster, role)]
            restart(cluster, servers, signal.SIGTERM if kind == "stop" else signal.SIGKILL, wipe=kind == "wipe")
            return 1
        case "freeze":
            for _ in range(2):
                freeze(cluster, role, random.uniform(3, 7))
                time.sleep(3)
            return 2
        case "stutter":  # pauses near the election timeout
            for _ in range(6):
                freeze(cluster, random.choice(["leader", "leader", "follower"]), random.uniform(0.3, 2.5))
                time.sleep(1.5)
            return 6
        case "transfer":
            for _ in range(6):
                until("a transfer", lambda: transfer(cluster))
                time.sleep(2)
            return 6
        case "move" if isinstance(cluster, Ashlar):
            move(cluster, choose(cluster, role), kill=role == "and-kill")
            return 2 if role == "and-kill" else 1
    raise ValueError(f"this cluster has no fault {fault}")


def choose(cluster: Cluster, role: str) -> int:
    leader, followers = until("a leader", cluster.roles)
    return random.choice(followers) if role == "follower" else leader


def has_ended(pid: int) -> bool:
    try:
        return process_stat(pid)[0] == "Z"
    except OSError:
        return True


def restart(cluster: Cluster, servers: Sequence[int], sent: signal.Signals, wipe: bool = False) -> None:
    pids = [cluster.pid(server) for server in servers]
    for pid in pids:
        os.kill(pid, sent)
    until("the end of a process", lambda: all(map(has_ended, pids)))
    for server in servers:
        if wipe:
            cluster.wipe(server)
        cluster.restart(server)


def freeze(cluster: Cluster, role: str, seconds: float) -> None:
    pid = cluster.pid(choose(cluster, role))
    os.kill(pid, signal.SIGSTOP)
    try:
        time.sleep(seconds)
    finally:
        os.kill(pid, signal.SIGCONT)


def transfer(cluster: Cluster) -> bool:
    leader, followers = cluster.roles()
    cluster.transfer(leader, random.choice(followers))
    return True


def move(cluster: Ashlar, server: int, kill: bool) -> None:
    store, follower = f"store-{server}", choose(cluster, "follower")
    cluster.order(f"stores/{store}/decommission")
    if kill:
        time.sleep(random.uniform(0.5, 3))
        restart(cluster, [follower], signal.SIGKILL)
    until("an empty store", lambda: all(each["store"].split(".")[0] != store for each in cluster.shard()["replicas"]))
    time.sleep(3)
    cluster.order(f"stores/{store}/undrain")
