"""Uses the generated Python client. calls.go and calls.ts make the same calls."""

import base64
import os

import openapi_client as api

PREFIX = "generated/{python}/"
KEY = PREFIX + "a b/50%/ü"
VALUE = bytes(range(256))
BASE64 = base64.b64encode(VALUE).decode()


def status_of(call):
    try:
        call()
    except api.ApiException as refused:
        return refused.status
    raise AssertionError("the call was not refused")


client = api.ApiClient(api.Configuration(host=os.environ["ASHLAR_ENDPOINT"], access_token=os.environ["ASHLAR_TOKEN"]))
keys = api.KeysApi(client)

first = keys.put(KEY, VALUE)
assert first.key == KEY
assert keys.get(KEY) == VALUE

second = keys.put(KEY, VALUE, if_match=f'"{first.revision}"')
assert status_of(lambda: keys.put(KEY, b"late", if_match=f'"{first.revision}"')) == 412

done = keys.transaction(api.Transaction.from_dict({
    "if": [{"key": KEY, "revision": second.revision}, {"key": PREFIX + "b", "absent": True}],
    "then": [{"op": "put", "key": PREFIX + "b", "value": BASE64}, {"op": "get", "key": KEY}],
}))
assert done.succeeded and done.results[1].value == BASE64, done

put = {"op": "put", "key": PREFIX + "c", "text": "{}", "content_type": "application/json"}
assert keys.batch(api.Batch.from_dict({"items": [put]})).failed == 0
assert keys.get(PREFIX + "c") == b"{}"

page = keys.scan(prefix=PREFIX, limit=2)
assert [(item.key, item.value) for item in page.items] == [(KEY, BASE64), (PREFIX + "b", BASE64)], page
page = keys.scan(prefix=PREFIX, limit=2, cursor=page.cursor, keys_only=True)
assert [item.key for item in page.items] == [PREFIX + "c"] and page.cursor is None, page
assert keys.history(key=KEY, previous=True).items[0].previous.revision == first.revision

locks = api.LocksApi(client)
assert locks.lock(KEY, api.LockRequest(owner="one", ttl="1h")).acquired
assert status_of(lambda: locks.lock(KEY, api.LockRequest(owner="two"))) == 409
locks.unlock(KEY, owner="one")

keyspace, leases = os.environ["ASHLAR_KEYSPACE"], api.LeasesApi(client)
lease = leases.grant_lease(keyspace, api.LeaseRequest(ttl="1h")).id
api.KeyspacesApi(client).put_in_keyspace(keyspace, KEY, VALUE, lease=lease)
leases.renew_lease(keyspace, lease)
assert leases.get_lease(keyspace, lease, keys=True).keys == [KEY]
leases.revoke_lease(keyspace, lease)
