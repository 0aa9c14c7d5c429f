"""election.py NAME TTL_SECONDS: of all processes that run this, only the leader can write job/state."""

import sys
import time

from keyspace import Refused, call, lease, request

KEY = "job/leader"


def campaign(name: str, lease_id: str) -> int:
    """Waits until the election key has this lease. Returns its revision, which is higher for each later leader."""
    while True:
        try:
            request("PUT", f"/kv/{KEY}?lease={lease_id}", name, {"If-None-Match": "*"})
        except Refused as refused:
            if refused.code != "exists":
                raise
        # A retry gets "exists" if its first attempt has won, so the lease of the key decides.
        try:
            headers, _ = request("GET", f"/kv/{KEY}")
            if headers["Ashlar-Lease"] == lease_id:
                return int(headers["ETag"].removeprefix("W/").strip('"'))
            time.sleep(1)
        except Refused as refused:
            if refused.code != "not_found":
                raise


def write_as_leader(term: int, state: str) -> bool:
    """A fenced write. A process can be paused beyond its lease at any moment, so the store has to check the term."""
    fenced = {"if": [{"key": KEY, "revision": term}], "then": [{"op": "put", "key": "job/state", "text": state}]}
    return bool(call("POST", "/txn", fenced)["succeeded"])


while True:
    with lease(int(sys.argv[2])) as (own_lease, _):
        own_term = campaign(sys.argv[1], own_lease)
        print("elected in term", own_term, flush=True)
        while write_as_leader(own_term, f"written in term {own_term}"):
            time.sleep(0.5)
        print("deposed in term", own_term, flush=True)
