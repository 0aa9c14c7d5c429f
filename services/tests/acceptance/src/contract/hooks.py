"""What the documents cannot say to schemathesis: limits for calls that last, rules beyond a schema, and what is counted."""

import atexit
import collections
import json
import os
import re
import urllib.error
import urllib.parse
import urllib.request

import schemathesis

DURATION = re.compile(r"[0-9]{1,12}(ms|s|m|h|d)")
KEYSPACE = "contract"
KEYSPACE_NAME = re.compile(r"[a-z]([-a-z0-9]{0,61}[a-z0-9])?")
LEASE = re.compile(r"[0-9a-fA-F]{1,16}")
PLAIN_NAME = re.compile(r"[A-Za-z0-9]([A-Za-z0-9/]|%2F){0,63}")
STORE = re.compile(r"[A-Za-z0-9_-]{1,63}")

# Requests that a schema permits and the contract does not: rules between parameters, and lengths in bytes. What is refused
# for another reason is a failure: the document promises too much.
BEYOND_SCHEMAS = [
    ("get|head", r"'max_staleness' needs consistency=stale"),
    ("get|head|put|renewTtl|transaction|batch|lock|grantLease", r"it must be from [0-9]+\w* to [0-9]+\w*"),
    ("get|head|put|delete|renewTtl|lock|unlock|lockHolder|transaction|batch", r"not valid Unicode|percent|UTF-8"),
    ("put|delete|renewTtl", r"with an Idempotency-Key a write takes one condition"),
    # schemathesis writes values of its own into headers, whatever their pattern.
    ("get|head|put|delete|renewTtl", r"If-(None-)?Match must be ETags"),
    ("put|delete|renewTtl|transaction|batch|lock|unlock", r"Ashlar-Fencing must be|Ashlar-Lease (must be|needs)"),
    ("put|delete|renewTtl|transaction|batch|deleteRange", r"Idempotency-Key (must have 1 to 128 bytes|was used for another)"),
    # To a JSON schema 1.0 is an integer.
    ("transaction|batch", r"must be a whole number"),
    # Client generators misread the schemas that could state these rules.
    ("transaction|batch", r"must have either 'value'|must be true, or be left out"),
    ("transaction", r"neither 'if' nor 'then' nor 'else'|is for put only"),
    ("batch", r"a delete has a key and perhaps a revision|'revision' and 'absent' exclude"),
    ("put", r"a put with a lease takes no Idempotency-Key"),
    ("batch", r"a streamed batch has no Idempotency-Key|batch with an Idempotency-Key ha|idempotency_key, but not"),
    ("deleteRange", r"give a prefix to delete"),
    ("scan|watch|deleteRange", r"must be valid UTF-8 of at most 1024 bytes"),
    ("scan", r"the cursor (is not|belongs|is too long)"),
    ("watch", r"cursor|'key' and 'prefix' exclude"),
    ("history", r"give a key, or a prefix|it must be from|UTF-8|must have 1 to"),
    ("history", r"'shard' is '[0-9]+'; it must be a number from 0 to|'after' continues within"),
    ("lock|unlock", r"owner must have 1 to 256 bytes"),
    # In the query or in the body: each may be missing, not both.
    ("unlock", r"name the owner in the query"),
    ("lock|unlock|lockHolder", r"leads out of /v1/locks/"),
    # Rows and steps have a form of their own.
    ("restoreRows", r"has no rows of a backup|'missing'"),
    ("backup", r"the keyspaces to exclude"),
    ("archiveEntries", r"'until' must be above 'after'"),
    ("copyStep", r"is no step of a migration|is not valid for this call"),
    ("putKeyspace|restoreRows|copyStep", r"Choose another name"),
    ("put", r"a ttl or a lease, not both"),
]
EXCUSES = {rule for _, rule in BEYOND_SCHEMAS}

counts = {"answers": collections.Counter(), "excused": collections.Counter(), "failures": collections.Counter()}


@schemathesis.hook
def before_load_schema(context, raw_schema):
    """Closes what is answered: a field that the document does not have is a failure. Clients are to bear new ones."""
    schemas = raw_schema["components"]["schemas"]
    answers = [raw_schema["components"]["responses"]]
    for path in raw_schema["paths"].values():
        answers += [call["responses"] for call in path.values() if isinstance(call, dict) and "responses" in call]
    seen, todo = set(), set(re.findall(r"#/components/schemas/(\w+)", json.dumps(answers)))
    while todo:
        name = todo.pop()
        seen.add(name)
        todo |= set(re.findall(r"#/components/schemas/(\w+)", json.dumps(schemas[name]))) - seen
        if "properties" in schemas[name]:
            schemas[name].setdefault("additionalProperties", False)


@schemathesis.hook
def before_call(context, case, kwargs):
    """Calls that last are cut short, and orders go to the store that contract.py names. What is not valid stays so."""
    # A wait may be two minutes.
    for part in (case.query, case.body):
        if isinstance(part, dict) and isinstance(part.get("wait"), str) and DURATION.fullmatch(part["wait"]):
            part["wait"] = "50ms"
    # A generated replay finds no response, and its 504 would count as an outage.
    for part in (case.query, case.body):
        replay = part.get("replay") if isinstance(part, dict) else None
        if replay is True or (part is case.query and replay in ("true", "")):
            del part["replay"]
    # A stream of events is silent until the next one: here it begins with the first there was.
    if case.operation.path == "/v1/events/stream":
        query, headers = case.query or {}, case.headers or {}
        given = [str(part[name]) for part, name in ((query, "after"), (headers, "Last-Event-ID")) if name in part]
        if all(re.fullmatch(r"[0-9]{1,19}", text) and int(text) < 1 << 63 for text in given):
            case.query = {**query, "after": "0"}
            if "Last-Event-ID" in headers:
                headers["Last-Event-ID"] = "0"
    # A generated name is that of no keyspace.
    operation = (case.operation.definition.raw or {}).get("operationId", "")
    if operation.endswith(("InKeyspace", "Lease")) or operation == "compactKeyspace":
        keyspace = "keyspace" if "/{keyspace}/" in case.operation.path else "name"
        if KEYSPACE_NAME.fullmatch(str(case.path_parameters.get(keyspace))):
            case.path_parameters[keyspace] = KEYSPACE
        # Half of the generated leases are replaced with ones that exist.
        for part, field in ((case.path_parameters, "id"), (case.query or {}, "lease")):
            if isinstance(part.get(field), str) and LEASE.fullmatch(part[field]) and int(part[field], 16) % 2 == 0:
                part[field] = prepare("POST", f"keyspaces/{KEYSPACE}/leases")["id"]
    create_subject(case, operation)
    if case.operation.path.startswith("/v1/archive"):
        address_archive_call(case)
    store = os.environ.get("CONTRACT_ORDERS_TO")
    if store:
        for part, field in ((case.path_parameters, "name"), (case.body, "to")):
            if isinstance(part, dict) and isinstance(part.get(field), str) and STORE.fullmatch(part[field]):
                part[field] = store


def create_subject(case, operation):
    """A generated key or lock seldom exists, so those with plain names are created first."""
    call = operation.removesuffix("InKeyspace")
    root = f"keyspaces/{KEYSPACE}/" if call != operation else ""
    key, name = (str((case.path_parameters or {}).get(field, "")) for field in ("key", "name"))
    if call == "renewTtl" and PLAIN_NAME.fullmatch(key):
        prepare("PUT", f"{root}kv/{key}?ttl=1h")
    elif root and call != "put" and PLAIN_NAME.fullmatch(key):
        prepare("PUT", f"{root}kv/{key}")
    elif call == "lockHolder" and PLAIN_NAME.fullmatch(name):
        try:
            prepare("POST", f"{root}locks/{name}", b'{"owner": "worker-1"}')
        except urllib.error.HTTPError as refused:
            if refused.code != 409:  # another owner holds it
                raise


def prepare(method, path, body=b"{}"):
    request = urllib.request.Request(f"{os.environ['CONTRACT_URL']}/v1/{path}", body,
                                     {"Authorization": "Bearer " + os.environ["CONTRACT_TOKEN"]}, method=method)
    with urllib.request.urlopen(request, timeout=30) as response:
        return json.load(response)


def address_archive_call(case):
    """Replaces a valid cluster ID and shard number with ones that exist."""
    cluster = (case.query or {}).get("cluster")
    if isinstance(cluster, str) and cluster:
        case.query["cluster"] = os.environ["CONTRACT_CLUSTER"]
    shard = str((case.path_parameters or {}).get("shard"))
    if re.fullmatch(r"[0-9]{1,3}", shard) and int(shard) < 256:
        case.path_parameters["shard"] = int(shard) % int(os.environ["CONTRACT_SHARDS"])


@schemathesis.hook
def after_call(context, case, response):
    counts["answers"][f"{case.operation.method.upper()} {case.operation.path} {response.status_code}"] += 1


def refused_unread(response):
    """An address of more than 16 KiB has an answer without a body, as the documents say."""
    return response.status_code == 414 and not response.content and len(response.request.url) > 16 << 10


@schemathesis.check
def refusals_say_when(ctx, response, case):
    """503 and 429 promise that nothing was changed and say when to come back; 504 that the outcome is unknown."""
    status = response.status_code
    if status in (429, 503):
        assert int(response.headers["retry-after"][0]) >= 1, "no Retry-After"
    if status >= 400 and case.method.upper() != "HEAD" and not refused_unread(response):
        problem = response.json()
        assert problem["status"] == status, problem
        if status == 504:
            assert problem["code"] == "timeout" and "unknown" in problem["detail"], problem


@schemathesis.hook
def filter_failure(context, failure, case, response):
    kind = type(failure).__name__
    operation = (case.operation.definition.raw or {}).get("operationId", "")
    excuse = excuse_of(failure, operation.removesuffix("InKeyspace"), case, response)
    if excuse:
        counts["excused"][excuse] += 1
    else:
        counts["failures"][f"{operation} {kind}"] += 1
    return not excuse


def has_bare_flag(case, response):
    """Whether a boolean parameter has no value, which the schema Flag permits only in its description."""
    query = urllib.parse.parse_qs(urllib.parse.urlsplit(response.request.url).query, keep_blank_values=True)
    return any(query.get(parameter["name"]) == [""] for parameter in case.operation.definition.raw.get("parameters", [])
               if parameter.get("schema", {}).get("$ref", "").endswith("/Flag"))


def excuse_of(failure, operation, case, response):
    """Why a finding is none; empty for one that is."""
    kind = type(failure).__name__
    if refused_unread(response):
        return "refused unread"
    # A value is answered with the Content-Type that it was written with, media type or not.
    if operation == "get" and response.status_code == 200 and kind in (
            "MalformedMediaType", "ContentDeserializationError", "UndefinedContentType"):
        return "the Content-Type of a value"
    # On a fast machine, the invalid tokens of this check exceed the limit on failed logins. They are still refused.
    # Only the failure has the status of that refusal: `response` belongs to the request with the valid token.
    if kind == "IgnoredAuth" and re.search(r"got `429 .*\(invalid credentials provided\)$", failure.message):
        return "throttled logins"
    if kind == "AcceptedNegativeData" and has_bare_flag(case, response):
        return "a bare flag is true"
    # What was not valid has no form in an address: an empty list of values, or what before_call has put in its place.
    if operation == "eventStream" and kind == "AcceptedNegativeData" and response.request.url.endswith("/stream?after=0"):
        return "no form in an address"
    if kind != "RejectedPositiveData":
        return ""
    detail = response.json().get("detail", "") if response.content else ""
    for calls, rule in BEYOND_SCHEMAS:
        if operation in calls.split("|") and (re.search(rule, detail) or case.method.upper() == "HEAD"):
            return rule
    return ""


@atexit.register
def write_counts():
    if "CONTRACT_COUNTS" in os.environ:
        with open(os.environ["CONTRACT_COUNTS"], "w") as out:
            json.dump(counts, out)
