"""registry.py SERVICE ADDRESS TTL_SECONDS: keeps an address registered for as long as this process runs.

registry.py SERVICE: prints the registered addresses. To follow them, run config_cache.py services/SERVICE/.
"""

import signal
import sys
from urllib.parse import quote

from keyspace import lease, request, values


def register(key: str, address: str, ttl_s: int) -> None:
    # An orderly exit revokes the lease, which deletes the key at once. After a crash, the lease expires.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    while True:
        with lease(ttl_s) as (lease_id, lost):
            request("PUT", f"/kv/{quote(key, safe='')}?lease={lease_id}", address)
            print("registered with lease", lease_id, flush=True)
            lost.wait()


prefix = f"services/{sys.argv[1]}/"
if len(sys.argv) == 2:
    print(*values(prefix).values(), sep="\n")
else:
    register(prefix + sys.argv[2], sys.argv[2], int(sys.argv[3]))
