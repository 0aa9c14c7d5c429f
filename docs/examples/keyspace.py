"""What the examples share: requests with retries, lists, watches and leases. Needs only Python 3.9 or later.

ASHLAR_ENDPOINT has the URLs of the stores, separated by commas. ASHLAR_KEYSPACE names a keyspace that exists.
ASHLAR_TOKEN is needed in a cluster with tokens.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import os
import re
import sys
import threading
import time
from collections import deque
from collections.abc import Iterator
from email.message import Message
from http.client import HTTPException
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import Request, urlopen

STORES = deque(os.environ.get("ASHLAR_ENDPOINT", "http://localhost:8080").split(","))
BASE = "/v1/keyspaces/" + os.environ["ASHLAR_KEYSPACE"]
TOKEN = {"Authorization": "Bearer " + os.environ["ASHLAR_TOKEN"]} if "ASHLAR_TOKEN" in os.environ else {}


class Refused(Exception):
    """An error that a retry would not fix."""

    def __init__(self, response: HTTPError) -> None:
        # The error page of a proxy is not JSON.
        problem = json.load(response) if response.headers.get_content_type() == "application/problem+json" else {}
        super().__init__(problem.get("detail", str(response)))
        self.code = problem.get("code")


@contextlib.contextmanager
def attempt() -> Iterator[str]:
    """Yields the URL of the keyspace at a store. Reports a temporary failure, and moves on to the next store."""
    store = STORES[0]
    try:
        yield store + BASE
    except (OSError, HTTPException) as failure:
        if isinstance(failure, HTTPError) and failure.code not in (429, 502, 503, 504):
            raise Refused(failure) from None
        sys.stderr.write(f"retrying after a failure at {store}: {failure!r}\n")
        if STORES[0] == store:
            STORES.rotate()
        time.sleep(int(failure.headers.get("Retry-After", 1)) if isinstance(failure, HTTPError) else 0.1)


def request(
    method: str, path: str, body: str | None = None, headers: dict[str, str] | None = None, within_s: float = 60
) -> tuple[Message, bytes]:
    """Also retries after an unknown outcome, so the request must be safe to repeat."""
    deadline = time.monotonic() + within_s
    data = None if body is None else body.encode()
    while (left_s := deadline - time.monotonic()) > 0:
        with attempt() as url:
            message = Request(url + path, data, TOKEN | (headers or {}), method=method)
            with urlopen(message, timeout=min(left_s, within_s / 3, 5)) as response:
                return response.headers, response.read()
    raise TimeoutError(f"no store has served {method} {path}; its outcome is unknown")


def call(method: str, path: str, body: object = None) -> Any:
    """A request and a response in JSON."""
    return json.loads(request(method, path, None if body is None else json.dumps(body))[1])


def text(item: dict[str, str]) -> str:
    return base64.b64decode(item["value"]).decode(errors="backslashreplace")


def is_lock(item: dict[str, str]) -> bool:
    """Whether a key belongs to a lock: NAME.lock of its holder, or NAME/HEX of a place in its queue."""
    name, _, last = item["key"].rpartition("/")
    if last.endswith(".lock"):
        return bool(re.fullmatch(r'\{"owner":".*","id":"[0-9a-f-]{36}"\}', text(item)))
    digest = hashlib.sha256(f"{name}\0{text(item)}".encode()).digest()
    return last == f"{int.from_bytes(digest[:8], 'big') >> 1 | 1:x}"


def values(prefix: str) -> dict[str, str]:
    """All pages of a list, without the keys of locks."""
    found: dict[str, str] = {}
    cursor: str | None = ""
    while cursor is not None:
        page = call("GET", "/kv?" + urlencode({"prefix": prefix, "cursor": cursor}))
        found |= {item["key"]: text(item) for item in page["items"] if not is_lock(item)}
        cursor = page["cursor"]
    return found


def watch() -> Iterator[tuple[str, Any]]:
    """The name and the data of each event. Resumes at another store after a failure, or after a missing heartbeat."""
    cursor = ""
    while True:
        with attempt() as url, urlopen(Request(f"{url}/watch?from={cursor}", headers=TOKEN), timeout=15) as stream:
            fields: dict[str, str] = {}
            for line in stream:
                if line != b"\n":
                    name, _, value = line.decode(errors="replace").rstrip("\n").partition(": ")
                    fields[name] = value
                    continue
                # Only the empty line proves that the event has arrived whole.
                cursor = fields.get("id", cursor)
                if fields.get("event") == "open" and not json.loads(fields["data"]).get("marks_complete"):
                    raise RuntimeError(f"{url} does not mark the end of a transaction: upgrade it")
                if fields.get("event") in ("open", "put", "delete"):
                    yield fields["event"], json.loads(fields["data"])
                fields = {}
            # If the reason lasts, such as a compaction, the next request is refused with it.
            raise ConnectionError("the store has ended the watch")


@contextlib.contextmanager
def lease(ttl_s: int) -> Iterator[tuple[str, threading.Event]]:
    """Yields the ID of a lease that is renewed in the background, and an event that is set when it may have ended."""
    began = time.monotonic()
    lease_id = call("POST", "/leases", {"ttl": f"{ttl_s}s"})["id"]
    lost = threading.Event()

    def renew(renewed: float) -> None:
        try:
            with contextlib.suppress(Refused, TimeoutError):
                while not lost.wait(renewed + ttl_s / 3 - time.monotonic()):
                    sent = time.monotonic()  # The TTL may start as soon as the request is sent.
                    request("POST", f"/leases/{lease_id}/renew", within_s=renewed + ttl_s - sent)
                    renewed = sent
        finally:
            lost.set()

    threading.Thread(target=renew, args=(began,), daemon=True).start()
    try:
        yield lease_id, lost
    except Refused as refused:
        if refused.code != "lease_not_found":
            raise
    finally:
        lost.set()
        with contextlib.suppress(Refused, TimeoutError):  # Then the lease expires.
            request("DELETE", f"/leases/{lease_id}", within_s=ttl_s)
