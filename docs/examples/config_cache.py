"""config_cache.py PREFIX: prints the keys below a prefix after each change, and never half a transaction.

In a cluster with tokens, the token must be allowed to read the whole keyspace.
"""

import json
import sys
from collections.abc import Iterator

from keyspace import Refused, call, is_lock, text, values, watch


def revision() -> int:
    """The revision of the keyspace, from a transaction that only reads."""
    return int(call("POST", "/txn", {"if": [{"key": "any", "exists": True}]})["revision"])


def states(prefix: str) -> Iterator[dict[str, str]]:
    # The pages of a list are read at different revisions, so the cache is consistent only when the watch has passed
    # the last of them. A watch of the whole keyspace sees every revision, and can tell when that is.
    events = watch()
    next(events)
    first = revision()
    cache = values(prefix)
    last = revision()
    if first == last:
        yield dict(cache)
    changed = first != last
    for name, event in events:
        if name == "open" or event["revision"] <= first:
            continue
        if event["key"].startswith(prefix):
            if name == "put" and not is_lock(event):
                cache[event["key"]] = text(event)
                changed = True
            elif cache.pop(event["key"], None) is not None:
                changed = True
        if changed and event.get("complete") and event["revision"] >= last:
            changed = False
            yield dict(cache)


while True:
    try:
        for state in states(sys.argv[1]):
            print(json.dumps(state), flush=True)
    except Refused as refused:
        if refused.code != "compacted":
            raise
