# What the routes outside of quarkus-rest take and answer; the build adds the others, and what ApiDocument says. See docs/openapi.
# Client generators misread oneOf, anyOf, enums of booleans and */*, so rules between fields are in the descriptions.
# Generated clients take parameters by position, so a new parameter goes last.
openapi: 3.1.0
info:
  title: Ashlar store
  version: v1
  description: 'Served by every store; any store serves any key. Every error is application/problem+json with a stable code.'
servers:
  - url: http://{store}:{port}
    variables: {store: {default: localhost}, port: {default: '8080'}}
security:
  - token: []
paths:
  /v1/kv/{key}:
    parameters:
      - $ref: '#/components/parameters/key'
    get:
      operationId: get
      summary: Read a key, or wait until it has changed
      tags: [keys]
      parameters:
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/maxStaleness'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/have'
      responses:
        '200':
          description: The value, in the Content-Type that it was written with
          headers: {ETag: {$ref: '#/components/headers/revision'}, Ashlar-Shard: {$ref: '#/components/headers/shard'}, Ashlar-Revision: {$ref: '#/components/headers/shardRevision'}, Ashlar-Served-By: {$ref: '#/components/headers/servedBy'}, Ashlar-Consistency: {$ref: '#/components/headers/consistency'}, Ashlar-Expires-In-Ms: {$ref: '#/components/headers/expiresInMs'}, Ashlar-Lease: {$ref: '#/components/headers/lease'}}
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        '304': {description: Unchanged}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '412': {$ref: '#/components/responses/precondition'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
    head:
      operationId: head
      summary: As GET, without the value
      tags: [keys]
      parameters:
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/maxStaleness'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/have'
      responses:
        '200': {description: The key exists, headers: {ETag: {$ref: '#/components/headers/revision'}, Ashlar-Expires-In-Ms: {$ref: '#/components/headers/expiresInMs'}, Ashlar-Lease: {$ref: '#/components/headers/lease'}}}
        '304': {description: Unchanged}
        '400': {description: 'Invalid request; nothing was changed: invalid_argument'}
        '401': {description: 'No token, or one that is not valid: unauthenticated'}
        '403': {description: 'Not permitted, by the token or for a web page of another origin: forbidden'}
        '404': {description: 'Not found: not_found'}
        '405': {description: 'The path does not support this method: method_not_allowed'}
        '412': {description: 'If-Match does not hold: revision_mismatch'}
        '414': {description: 'The key is too long: key_too_long'}
        '429': {description: 'Temporarily refused; nothing was changed. Retry after Retry-After: too_many_requests'}
        '500': {description: 'A server error; its log has the cause: internal'}
        '503': {description: 'Temporarily refused; nothing was changed. Retry after Retry-After: no_leader, draining, disk_full, stale, restoring, login_unavailable'}
    put:
      operationId: put
      summary: Write a key
      tags: [keys]
      parameters:
        - {name: ttl, in: query, description: From 1s to 8760h, schema: {$ref: '#/components/schemas/Duration'}, example: 30s}
        - $ref: '#/components/parameters/ifNoneMatch'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/fencing'
        - $ref: '#/components/parameters/fencingLease'
        - $ref: '#/components/parameters/replay'
      requestBody:
        required: true
        description: At most 1 MiB. Any Content-Type is accepted, and stored with the value
        content:
          application/octet-stream: {schema: {type: string, format: binary}}
      responses:
        '200': {$ref: '#/components/responses/written'}
        '201': {$ref: '#/components/responses/written'}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '412': {$ref: '#/components/responses/precondition'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '415': {$ref: '#/components/responses/unsupported'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}
    delete:
      operationId: delete
      summary: Delete a key
      tags: [keys]
      parameters:
        - $ref: '#/components/parameters/ifNoneMatch'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/fencing'
        - $ref: '#/components/parameters/fencingLease'
        - $ref: '#/components/parameters/replay'
      responses:
        '204':
          description: Deleted
          headers: {Ashlar-Shard: {$ref: '#/components/headers/shard'}, Ashlar-Revision: {$ref: '#/components/headers/shardRevision'}, Ashlar-Served-By: {$ref: '#/components/headers/servedBy'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '412': {$ref: '#/components/responses/precondition'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/ttl/{key}:
    parameters:
      - $ref: '#/components/parameters/key'
    post:
      operationId: renewTtl
      summary: Restart the ttl of a key that has one
      tags: [keys]
      parameters:
        - {name: ttl, in: query, required: true, description: From 1s to 8760h, schema: {$ref: '#/components/schemas/Duration'}, example: 30s}
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/fencing'
        - $ref: '#/components/parameters/fencingLease'
        - $ref: '#/components/parameters/replay'
      responses:
        '200': {$ref: '#/components/responses/written'}
        '409': {$ref: '#/components/responses/conflict'}
        '412': {$ref: '#/components/responses/precondition'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/kv:
    get:
      operationId: scan
      summary: Keys in order, over all shards
      description: "With Accept application/x-ndjson, all keys are streamed, one per line. If a stream fails midway, its last line has code and detail instead of a key, and the response is aborted."
      tags: [keys]
      parameters:
        - {name: prefix, in: query, schema: {$ref: '#/components/schemas/Bound'}}
        - {name: from, in: query, description: First key, schema: {$ref: '#/components/schemas/Bound'}}
        - {name: to, in: query, description: End of the range (exclusive), schema: {$ref: '#/components/schemas/Bound'}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 100}}
        - {name: cursor, in: query, description: The cursor of the previous page, schema: {$ref: '#/components/schemas/Cursor'}}
        - {name: keys_only, in: query, schema: {$ref: '#/components/schemas/Flag'}}
        - {name: reverse, in: query, schema: {$ref: '#/components/schemas/Flag'}}
        - {name: restore, in: query, description: Also lists keys that a restore has closed, schema: {$ref: '#/components/schemas/Flag'}}
        - {name: snapshot, in: query, description: With false each page is read at its own instant, schema: {type: boolean}}
        - {name: skip, in: query, description: A stream passes over keys that it cannot return, schema: {$ref: '#/components/schemas/Flag'}}
        - {name: count, in: query, description: Pages have a count in place of items, schema: {$ref: '#/components/schemas/Flag'}}
      responses:
        '200':
          description: A page
          content:
            application/json: {schema: {$ref: '#/components/schemas/Page'}}
            application/x-ndjson: {schema: {type: string}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '410': {$ref: '#/components/responses/compacted'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
    delete:
      operationId: deleteRange
      summary: Delete all keys with a prefix; atomic per shard up to 10,000 of its keys
      description: A 400 for a reused Idempotency-Key may report that some keys were deleted.
      tags: [keys]
      parameters:
        - {name: prefix, in: query, schema: {$ref: '#/components/schemas/Bound'}}
        - {name: all, in: query, description: true stands for the empty prefix; either one is needed, schema: {type: boolean, default: false}}
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/replay'
      responses:
        '200':
          description: Deleted
          content:
            application/json: {schema: {$ref: '#/components/schemas/RangeDeleted'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/batch:
    post:
      operationId: batch
      summary: Many independent writes in one request
      description: 'One JSON document, or with application/x-ndjson a stream of items whose results are streamed back line by line, always with status 200.'
      tags: [keys]
      parameters:
        - $ref: '#/components/parameters/fencing'
        - $ref: '#/components/parameters/fencingLease'
        - $ref: '#/components/parameters/idempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Batch'}
            example: {items: [{op: put, key: b/1, text: one}, {op: put, key: b/2, value: dHdv, ttl: 1h}]}
          application/x-ndjson: {schema: {type: string}}
      responses:
        '200':
          description: All succeeded; or a stream, whose lines have a status each
          content:
            application/json: {schema: {$ref: '#/components/schemas/BatchAnswers'}}
            application/x-ndjson: {schema: {type: string}}
        '207':
          description: Some writes failed
          content:
            application/json: {schema: {$ref: '#/components/schemas/BatchAnswers'}}
            application/x-ndjson: {schema: {type: string}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '415': {$ref: '#/components/responses/unsupported'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/txn:
    post:
      operationId: transaction
      summary: Compares and steps on the keys of one shard, atomic
      tags: [keys]
      parameters:
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/fencing'
        - $ref: '#/components/parameters/fencingLease'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Transaction'}
            example: {if: [{key: '{acc}a', absent: true}], then: [{op: put, key: '{acc}a', text: '100'}], else: [{op: get, key: '{acc}a'}]}
      responses:
        '200':
          description: Done, whether the compares held or not
          content:
            application/json: {schema: {$ref: '#/components/schemas/TransactionAnswer'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '412': {$ref: '#/components/responses/precondition'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '415': {$ref: '#/components/responses/unsupported'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}
  /v1/watch:
    get:
      operationId: watch
      summary: Every put and delete from now on, or from a cursor, as server-sent events
      description: 'The first event is open; then put and delete; a comment and an id every 10 s. If the data of open has marks_complete, an event with complete leaves no transaction of its shard incomplete. The last event is resync when the history is compacted (code compacted) or the client is too slow (too_many_requests), and refused when its token is revoked.'
      tags: [watch]
      parameters:
        - {name: prefix, in: query, schema: {$ref: '#/components/schemas/Bound'}}
        - {name: key, in: query, description: One key instead of a prefix, schema: {$ref: '#/components/schemas/Key'}}
        - {name: from, in: query, description: 'A cursor, as Last-Event-ID', schema: {$ref: '#/components/schemas/Cursor'}}
        - {name: keys_only, in: query, schema: {$ref: '#/components/schemas/Flag'}}
        - {name: Last-Event-ID, in: header, description: Resume after the event with this id, schema: {$ref: '#/components/schemas/Cursor'}}
      responses:
        '200':
          description: An endless stream
          content:
            text/event-stream: {schema: {$ref: '#/components/schemas/WatchEvent'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '410': {$ref: '#/components/responses/compacted'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
  /v1/history:
    get:
      operationId: history
      summary: The latest changes of a key, or of the keys with a prefix
      description: As far back as a watch could go. An expiry is a delete. Give a key or a prefix.
      tags: [keys]
      parameters:
        - {name: key, in: query, schema: {$ref: '#/components/schemas/Key'}}
        - {name: prefix, in: query, description: Changes of all keys of a shard that begin with it, schema: {$ref: '#/components/schemas/Bound'}}
        - {name: deleted, in: query, description: 'With a prefix: deletions alone', schema: {$ref: '#/components/schemas/Flag'}}
        - {name: shard, in: query, description: 'With a prefix: the shard; 0 when it is left out', schema: {type: integer, minimum: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 20}}
        - {name: previous, in: query, description: Adds the value that each change replaced, schema: {$ref: '#/components/schemas/Flag'}}
        - {name: to, in: query, description: 'The newest revision that is wanted', schema: {type: integer, format: int64, minimum: 0}}
        - {name: after, in: query, description: 'Of revision `to`, only the keys above this one', schema: {$ref: '#/components/schemas/Bound'}}
      responses:
        '200':
          description: Newest first
          content:
            application/json: {schema: {$ref: '#/components/schemas/History'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
  /v1/locks:
    get:
      operationId: locks
      summary: The locks that are held
      tags: [locks]
      parameters:
        - {name: prefix, in: query, schema: {$ref: '#/components/schemas/Bound'}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
      responses:
        '200':
          description: In the order of their names
          content:
            application/json: {schema: {$ref: '#/components/schemas/Locks'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/locks/{name}:
    parameters:
      - {name: name, in: path, required: true, description: Encoded like a key, schema: {$ref: '#/components/schemas/Key'}, example: '{job-7}lock'}
    get:
      operationId: lockHolder
      summary: Who holds a lock
      tags: [locks]
      responses:
        '200':
          description: It is held
          content:
            application/json: {schema: {$ref: '#/components/schemas/LockHolder'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
    post:
      operationId: lock
      summary: 'Acquire a lock, or renew it'
      description: With this lock's Ashlar-Fencing, the request only renews the hold with that token.
      tags: [locks]
      parameters:
        - $ref: '#/components/parameters/fencing'
        - $ref: '#/components/parameters/fencingLease'
        - name: Ashlar-Keep-Place
          in: header
          description: In a keyspace, true keeps the owner's place in the queue for 3 s after a request that did not get the lock
          schema: {type: string, enum: ['true', 'false']}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LockRequest'}
            example: {owner: worker-1, ttl: 30s}
      responses:
        '200':
          description: Held; the token is larger for every later holder
          content:
            application/json: {schema: {$ref: '#/components/schemas/Lock'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '412': {$ref: '#/components/responses/precondition'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '415': {$ref: '#/components/responses/unsupported'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}
    delete:
      operationId: unlock
      summary: Release a lock
      description: 'The owner is given in the query, or in a body for programs that can send one with DELETE.'
      tags: [locks]
      parameters:
        - {name: owner, in: query, schema: {$ref: '#/components/schemas/Owner'}}
        - $ref: '#/components/parameters/fencing'
        - $ref: '#/components/parameters/fencingLease'
        - name: Ashlar-Force
          in: header
          description: Records the release as the event lock_forced
          schema: {type: string, enum: ['true', 'false']}
      requestBody:
        required: false
        content:
          application/json:
            schema: {type: object, required: [owner], additionalProperties: false, properties: {owner: {$ref: '#/components/schemas/Owner'}}}
            example: {owner: worker-1}
      responses:
        '204': {description: Released}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '412': {$ref: '#/components/responses/precondition'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '414': {$ref: '#/components/responses/keyTooLong'}
        '415': {$ref: '#/components/responses/unsupported'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/keyspaces/{name}/leases:
    parameters:
      - $ref: '#/components/parameters/keyspace'
    post:
      operationId: grantLease
      summary: Grant a lease, whose keys are deleted when it ends
      description: The leases are those of etcd's API. The keyspace default of a cluster with one shard has none over HTTP.
      tags: [leases]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LeaseRequest'}
            example: {ttl: 30s}
      responses:
        '201':
          description: Granted
          content:
            application/json: {schema: {$ref: '#/components/schemas/Lease'}}
        '409': {$ref: '#/components/responses/conflict'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupported'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}
  /v1/keyspaces/{name}/leases/{id}:
    parameters:
      - $ref: '#/components/parameters/keyspace'
      - $ref: '#/components/parameters/leaseId'
    get:
      operationId: getLease
      summary: The remaining time of a lease, and its keys
      tags: [leases]
      parameters:
        - {name: keys, in: query, description: Also lists the keys, schema: {$ref: '#/components/schemas/Flag'}}
      responses:
        '200':
          description: The lease exists
          content:
            application/json: {schema: {$ref: '#/components/schemas/Lease'}}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/conflict'}
        '503': {$ref: '#/components/responses/unavailable'}
    delete:
      operationId: revokeLease
      summary: End a lease, and delete its keys
      tags: [leases]
      responses:
        '204': {description: Revoked}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/conflict'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/keyspaces/{name}/leases/{id}/renew:
    parameters:
      - $ref: '#/components/parameters/keyspace'
      - $ref: '#/components/parameters/leaseId'
    post:
      operationId: renewLease
      summary: Give a lease its whole time to live again
      tags: [leases]
      responses:
        '200':
          description: Renewed
          content:
            application/json: {schema: {$ref: '#/components/schemas/Lease'}}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/conflict'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/backup:
    get:
      operationId: backup
      summary: All shards as one file
      tags: [cluster]
      parameters:
        - {name: compact, in: query, schema: {$ref: '#/components/schemas/Flag'}, description: 'Saves a key that both APIs share once, which release 0.1.0 cannot read'}
        - {name: exclude_keyspaces, in: query, schema: {type: string}, description: Comma-separated keyspaces that a partial backup leaves out}
      responses:
        '200':
          description: The file; a truncated body is not a valid backup
          content:
            application/vnd.ashlar.backup: {schema: {type: string, format: binary}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
  /v1/archive:
    put:
      operationId: reportArchive
      summary: For the archiver, which reports the recoverable period for the live view
      tags: [cluster]
      parameters:
        - {name: cluster, in: query, required: true, schema: {type: string, minLength: 1}, description: 'cluster_id of GET /v1/cluster'}
        - {name: from, in: query, schema: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991}, description: 'Start of the period, in milliseconds since 1970'}
        - {name: to, in: query, schema: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991}, description: 'End of the period'}
        - {name: gaps, in: query, schema: {type: integer, minimum: 0, maximum: 2147483647}, description: 'Gaps within the period'}
      responses:
        '200':
          description: The next heartbeat of this store has the period
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '429': {$ref: '#/components/responses/later'}
  /v1/archive/marks/{shard}:
    get:
      operationId: archiveMark
      summary: For the archiver, the last committed entry of a shard that this store leads
      tags: [cluster]
      parameters:
        - {name: now, in: query, schema: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991}, description: 'The clock of the archiver in milliseconds, which must not be 2 minutes ahead'}
        - {name: shard, in: path, required: true, schema: {type: integer, minimum: 0, maximum: 255}}
        - {name: cluster, in: query, required: true, schema: {type: string, minLength: 1}, description: 'cluster_id of GET /v1/cluster'}
      responses:
        '200':
          description: As docs/backup-format.md describes it
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
  /v1/archive/entries/{shard}:
    get:
      operationId: archiveEntries
      summary: For the archiver, a page of the committed entries of a replica on this store
      tags: [cluster]
      parameters:
        - {name: shard, in: path, required: true, schema: {type: integer, minimum: 0, maximum: 255}}
        - {name: cluster, in: query, required: true, schema: {type: string, minLength: 1}, description: 'cluster_id of GET /v1/cluster'}
        - {name: after, in: query, schema: {type: integer, format: int64, minimum: 0, maximum: 9007199254740991}, description: 'The index before the first entry'}
        - {name: until, in: query, schema: {type: integer, format: int64, minimum: 1, maximum: 9007199254740991}, description: 'The index of the last entry that is wanted'}
      responses:
        '200':
          description: As docs/backup-format.md describes it
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '410': {$ref: '#/components/responses/compacted'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
  /v1/archive/checkpoints/{shard}:
    get:
      operationId: archiveCheckpoint
      summary: For the archiver, a checkpoint of a replica on this store
      tags: [cluster]
      parameters:
        - {name: shard, in: path, required: true, schema: {type: integer, minimum: 0, maximum: 255}}
        - {name: cluster, in: query, required: true, schema: {type: string, minLength: 1}, description: 'cluster_id of GET /v1/cluster'}
        - {name: manifest, in: query, schema: {$ref: '#/components/schemas/Flag'}, description: 'For a backup, which needs no log reserve. The manifest of docs/backup-format.md follows'}
      responses:
        '200':
          description: As docs/backup-format.md describes it
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
  /v1/seed:
    get:
      operationId: seedState
      summary: Whether a new cluster waits for a restore, and how far its seeding is
      tags: [cluster]
      responses:
        '200':
          description: The state of the seeding, and the number of shards that the cluster has or will have
          content:
            application/json: {schema: {type: object, properties: {state: {type: string, description: 'forming, waiting, receiving, staged, copying, lost or formed'}, shards: {type: integer}, replicas: {type: integer, description: 'The voters that each shard should have; 0 if unknown'}, free_bytes: {type: integer, format: int64, description: 'Room for a seed on this store, while the cluster waits'}, revision: {type: integer, format: int64, description: 'The revision of the seed that a PUT has staged'}}, required: [state, shards]}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
    put:
      operationId: seed
      summary: Starts a waiting cluster from a checkpoint or empty, with its keys closed
      tags: [cluster]
      parameters:
        - {name: mark, in: query, schema: {type: string}, description: 'For the restore Job, the value of the key ashlar/restored'}
        - {name: empty, in: query, schema: {$ref: '#/components/schemas/Flag'}, description: 'For a logical restore. The body is then no checkpoint, but JSON with the keyspaces to close, each with name, backup, quota_bytes, requests_per_s and optionally retention'}
      requestBody:
        content:
          application/octet-stream: {schema: {type: string, format: binary}}
      responses:
        '200':
          description: The state of the seeding, and the number of shards that the cluster has or will have
          content:
            application/json: {schema: {type: object, properties: {state: {type: string, description: 'forming, waiting, receiving, staged, copying, lost or formed'}, shards: {type: integer}, replicas: {type: integer, description: 'The voters that each shard should have; 0 if unknown'}, free_bytes: {type: integer, format: int64, description: 'Room for a seed on this store, while the cluster waits'}, revision: {type: integer, format: int64, description: 'The revision of the seed that a PUT has staged'}}, required: [state, shards]}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
    delete:
      operationId: declineSeed
      summary: Lets a waiting cluster form empty
      tags: [cluster]
      responses:
        '200':
          description: The state of the seeding, and the number of shards that the cluster has or will have
          content:
            application/json: {schema: {type: object, properties: {state: {type: string, description: 'forming, waiting, receiving, staged, copying, lost or formed'}, shards: {type: integer}, replicas: {type: integer, description: 'The voters that each shard should have; 0 if unknown'}, free_bytes: {type: integer, format: int64, description: 'Room for a seed on this store, while the cluster waits'}, revision: {type: integer, format: int64, description: 'The revision of the seed that a PUT has staged'}}, required: [state, shards]}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
  /v1/revision:
    post:
      operationId: raiseRevision
      summary: Raise the revisions of a new cluster above those of a backup
      tags: [cluster]
      parameters:
        - {name: above, in: query, required: true, schema: {type: integer, format: int64, minimum: 0, maximum: 4503599627370496}}
      responses:
        '200':
          description: Later writes get higher revisions; entity tags and fencing tokens of the backup are not reused
          content:
            application/json: {schema: {type: object, properties: {above: {type: integer, format: int64}}, required: [above]}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/restore:
    put:
      operationId: closeKeys
      summary: Closes the keys to clients for a restore
      tags: [cluster]
      responses:
        '200':
          description: Requests for keys get 503 restoring until the keys are opened
          content:
            application/json: {schema: {type: object, properties: {closed: {type: boolean}, revision: {type: integer, format: int64}}, required: [closed]}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
    post:
      operationId: openKeys
      summary: Opens the keys to clients after a restore
      tags: [cluster]
      responses:
        '200':
          description: The keys are open
          content:
            application/json: {schema: {type: object, properties: {closed: {type: boolean}, revision: {type: integer, format: int64}}, required: [closed]}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/keyspaces/{name}/rows:
    parameters:
      - {$ref: '#/components/parameters/keyspace'}
    post:
      operationId: restoreRows
      summary: Keys of etcd's API from a backup, into a keyspace that nobody has changed
      description: 'Rows of the backup, each after its length in 4 bytes, with the revision last. With missing, the header Ashlar-Etcd-User may have NAME:PASSWORD of an etcd user in base64. From the first request to the last row the keyspace takes nothing else. Safe to retry.'
      tags: [cluster]
      parameters:
        - {name: backup, in: query, required: true, description: Identifies the backup, schema: {type: string, minLength: 1, maxLength: 100}}
        - {name: check, in: query, description: 'Only check whether the cluster would accept the rows; with missing, which keys exist', schema: {$ref: '#/components/schemas/Flag'}}
        - {name: end_leases, in: query, description: 'Ends the leases of clients that came early, and deletes their keys. Otherwise a lease refuses the restore', schema: {$ref: '#/components/schemas/Flag'}}
        - {name: missing, in: query, description: Creates up to 64 missing keys in a keyspace that is in use, schema: {$ref: '#/components/schemas/Flag'}}
        - {name: count, in: query, description: 'Only counts a page of keys, also in a closed keyspace. The page begins after the key of the first row', schema: {$ref: '#/components/schemas/Flag'}}
        - {name: number, in: query, description: 'The number of the keyspace; a keyspace with another number counts as missing', schema: {type: integer, minimum: 0, maximum: 2147483647}}
        - {name: ttls, in: query, description: 'Refuses the request unless the cluster restores the ttls of rows', schema: {$ref: '#/components/schemas/Flag'}}
      requestBody:
        required: false
        content:
          application/octet-stream: {schema: {type: string, format: binary}}
      responses:
        '200':
          description: 'With missing, a line for each key: CREATED, EXISTS, LEASE_GONE or TOO_LARGE. With count, JSON'
          content:
            text/plain: {schema: {type: string}}
            application/json: {schema: {type: object, properties: {keys: {type: integer, format: int64}, expiring_keys: {type: integer, format: int64}, backup: {type: string}, last_key: {type: string, description: In base64; empty on the last page}}, required: [keys, expiring_keys, last_key]}}
        '204': {description: The rows are restored}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupported'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}
  /v1/keyspaces/{name}/copy:
    parameters:
      - {$ref: '#/components/parameters/keyspace'}
    post:
      operationId: copyStep
      summary: One step of the migration of a running etcd
      description: The body is a CopyStep of state.proto. Safe to retry.
      tags: [cluster]
      parameters:
        - name: check
          in: query
          description: Run no step and report how the store would serve the keyspace
          schema: {type: boolean}
      requestBody:
        required: false
        content:
          application/octet-stream: {schema: {type: string, format: binary}}
      responses:
        '200':
          description: The CopyStatus after the step
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupported'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
  parameters:
    key:
      name: key
      in: path
      required: true
      description: '1 to 1024 bytes of UTF-8, percent-encoded; a slash needs no encoding. Of a key with {tag}, only the part in the first braces chooses the shard.'
      schema: {$ref: '#/components/schemas/Key'}
      example: app/db/url
    keyspace:
      name: name
      in: path
      required: true
      description: Name of a keyspace; clients of etcd select it by the first label of their host name
      schema: {type: string, pattern: '^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$'}
      example: team-a
    keyspaceOfLock:
      name: keyspace
      in: path
      required: true
      description: Name of a keyspace
      schema: {type: string, pattern: '^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$'}
      example: team-a
    leaseId:
      name: id
      in: path
      required: true
      schema: {$ref: '#/components/schemas/LeaseId'}
    lease:
      name: lease
      in: query
      description: Attaches the key to this lease. Such a put stores no Content-Type, and takes no Idempotency-Key
      schema: {$ref: '#/components/schemas/LeaseId'}
    consistency:
      name: consistency
      in: query
      schema: {type: string, enum: [linearizable, stale], default: linearizable}
    maxStaleness:
      name: max_staleness
      in: query
      description: Only with consistency=stale
      schema: {$ref: '#/components/schemas/Duration'}
      example: 5s
    wait:
      name: wait
      in: query
      description: 'Long poll, at most 2m: responds when the revision differs from If-None-Match or, without that header, when the key exists. After the wait it returns the current state'
      schema: {$ref: '#/components/schemas/Duration'}
      example: 1s
    have:
      name: If-None-Match
      in: header
      description: ETags; 304 when the key is still at one of them
      schema: {$ref: '#/components/schemas/ETags'}
    ifNoneMatch:
      name: If-None-Match
      in: header
      description: '* only when there is no such key; ETags, only when it is at none of them'
      schema: {$ref: '#/components/schemas/ETags'}
    ifMatch:
      name: If-Match
      in: header
      description: ETags, only when the key is still at one of them; * only when there is such a key. A weak one never matches. With an Idempotency-Key at most one
      schema: {$ref: '#/components/schemas/ETags'}
    replay:
      name: replay
      in: query
      description: Asks only for the response that is stored for the Idempotency-Key. Never writes; 504 if there is none
      schema: {$ref: '#/components/schemas/Flag'}
    idempotencyKey:
      name: Idempotency-Key
      in: header
      description: A retry with the same key within a minute is applied once and gets the original response. A batch takes it if it is JSON with up to 256 items that have no idempotency_key
      schema: {type: string, minLength: 1, maxLength: 128}
    fencing:
      name: Ashlar-Fencing
      in: header
      description: name=token of a lock of the same shard; refused unless it is held under that token. A name that is not plain ASCII begins with UTF-8'' and is percent-encoded
      schema: {type: string, pattern: '^.+=[1-9][0-9]{0,17}$'}
    fencingLease:
      name: Ashlar-Lease
      in: header
      description: >-
        With Ashlar-Fencing in a keyspace, the lease of the lock; refused unless it is held under that lease. Without
        Ashlar-Fencing, the call gets 400
      schema: {$ref: '#/components/schemas/LeaseId'}
  headers:
    revision:
      description: The revision of the key, in quotes
      schema: {type: string, pattern: '^"[0-9]+"$'}
    shard:
      description: The shard of the key
      schema: {type: integer, minimum: 0}
    shardRevision:
      description: The revision of the shard that was read, or that of the change; the only place with that of a deletion
      schema: {type: integer, format: int64, minimum: 0}
    servedBy:
      description: 'The store that served the request, or to which it was forwarded'
      schema: {type: string}
    consistency:
      description: How it was read
      schema: {type: string, enum: [linearizable, stale]}
    expiresInMs:
      description: "What is left of the key's time to live, in milliseconds; absent if it has none"
      schema: {type: integer, format: int64}
    lease:
      description: The lease of the key; absent if it has none
      schema: {$ref: '#/components/schemas/LeaseId'}
    retryAfter:
      description: Seconds after which a retry may succeed
      schema: {type: integer, minimum: 1}
  responses:
    written:
      description: Written
      headers: {ETag: {$ref: '#/components/headers/revision'}, Ashlar-Shard: {$ref: '#/components/headers/shard'}, Ashlar-Revision: {$ref: '#/components/headers/shardRevision'}, Ashlar-Served-By: {$ref: '#/components/headers/servedBy'}}
      content:
        application/json: {schema: {$ref: '#/components/schemas/Written'}}
    invalid:
      description: 'Invalid request; nothing was changed: invalid_argument'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    unauthenticated:
      description: 'No token, or one that is not valid: unauthenticated'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    forbidden:
      description: 'Not permitted, by the token or for a web page of another origin: forbidden'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    notFound:
      description: 'Not found: not_found, lease_not_found'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    notAllowed:
      description: 'The path does not support this method: method_not_allowed'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    conflict:
      description: 'Not possible in the current state: cross_shard, locked, conflict'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    compacted:
      description: 'The history does not reach back to the cursor: compacted'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    precondition:
      description: 'A condition does not hold: revision_mismatch, exists, fenced'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    tooLarge:
      description: 'Too many bytes: value_too_large'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    unsupported:
      description: 'The body has a Content-Encoding: unsupported_media_type'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    keyTooLong:
      description: 'The key is too long: key_too_long. An address of more than 16 KiB is refused unread, without a body'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    later:
      description: 'Temporarily refused; nothing was changed. Retry after Retry-After: too_many_requests'
      headers: {Retry-After: {$ref: '#/components/headers/retryAfter'}}
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    internal:
      description: 'A server error; its log has the cause: internal'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    unavailable:
      description: 'Temporarily refused; nothing was changed. Retry after Retry-After: no_leader, draining, disk_full, stale, restoring, login_unavailable'
      headers: {Retry-After: {$ref: '#/components/headers/retryAfter'}}
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    full:
      description: 'The keyspace has reached its quota; nothing was changed: keyspace_full'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    unknown:
      description: 'The outcome is unknown, the write may take effect or not: timeout'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
  schemas:
    ETags:
      type: string
      description: '* or a list. Those of this API are revisions in quotes'
      pattern: '^(\*|(W/)?"[!#-~]*"( *, *(W/)?"[!#-~]*")*)$'
    Key:
      type: string
      description: At most 1024 bytes of UTF-8
      minLength: 1
      maxLength: 1024
    Flag:
      type: boolean
      description: False when it is left out; the bare name is true
    Bound:
      type: string
      description: At most 1024 bytes of UTF-8
      maxLength: 1024
    Cursor:
      type: string
      description: Opaque to clients; empty means no cursor
      pattern: '^[A-Za-z0-9_-]*$'
    Duration:
      type: string
      description: A whole number and a unit
      pattern: '^[0-9]{1,12}(ms|s|m|h|d)$'
    Base64:
      type: string
      contentEncoding: base64
      pattern: '^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/][AQgw]==|[A-Za-z0-9+/]{2}[AEIMQUYcgkosw048]=)?$'
    ContentType:
      type: string
      description: 'Returned unchanged, whether it is a media type or not'
      pattern: '^[ -~]{1,256}$'
    Owner:
      type: string
      description: At most 256 bytes of UTF-8
      minLength: 1
      maxLength: 256
    Revision:
      type: integer
      format: int64
      minimum: 1
      maximum: 9223372036854775807
    Problem:
      type: object
      required: [type, title, status, detail, code]
      properties:
        type: {type: string, format: uri}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        code:
          type: string
          enum: [invalid_argument, unauthenticated, forbidden, not_found, method_not_allowed, cross_shard, locked, conflict, compacted, revision_mismatch, exists, fenced, key_too_long, value_too_large, unsupported_media_type, too_many_requests, internal, no_leader, draining, disk_full, stale, restoring, timeout, keyspace_full, lease_not_found, login_unavailable]
        owner: {type: string, description: Who holds the lock; with locked}
        fencing_token: {type: integer, format: int64, description: 'Of the holder, with locked; 0 for a waiter whose turn comes first'}
        expires_in_ms: {type: integer, format: int64, description: When it becomes free at the latest; with locked}
    Written:
      type: object
      required: [key, revision, shard]
      properties:
        key: {type: string}
        revision: {type: integer, format: int64}
        shard: {type: integer}
    Page:
      type: object
      required: [items, cursor]
      properties:
        items:
          type: array
          items: {$ref: '#/components/schemas/Item'}
        cursor: {type: [string, 'null'], description: For the next page; null on the last}
        count: {type: integer, format: int64, description: The keys up to the cursor; only with count}
        snapshot: {type: boolean, description: True when all pages so far are one snapshot; otherwise absent}
        omitted: {type: boolean, description: "True when the page passed over keys of etcd's API that a list cannot return; otherwise absent"}
    Item:
      type: object
      required: [key, revision, content_type]
      properties:
        key: {type: string}
        value: {type: string, contentEncoding: base64, description: Not with keys_only}
        revision: {type: integer, format: int64}
        content_type: {type: string}
        expires_in_ms: {type: integer, format: int64, description: What is left of its time to live; absent if it has none}
        lease_expires_in_ms: {type: integer, format: int64, description: "What is left of its lease; absent if it has none"}
    RangeDeleted:
      type: object
      required: [deleted, atomic]
      properties:
        deleted: {type: integer, format: int64}
        atomic: {type: boolean, description: Whether each shard was done in one step}
    Step:
      type: object
      required: [op, key]
      additionalProperties: false
      description: A put has either value or text; a get or a delete has only op and key
      properties:
        op: {type: string, enum: [put, get, delete]}
        key: {$ref: '#/components/schemas/Key'}
        value: {$ref: '#/components/schemas/Base64'}
        text: {type: string, description: Instead of value}
        content_type: {$ref: '#/components/schemas/ContentType'}
        ttl: {$ref: '#/components/schemas/Duration'}
    Compare:
      type: object
      required: [key]
      additionalProperties: false
      description: The key and exactly one other field
      minProperties: 2
      maxProperties: 2
      properties:
        key: {$ref: '#/components/schemas/Key'}
        revision: {$ref: '#/components/schemas/Revision'}
        absent: {type: boolean, description: Only true}
        exists: {type: boolean, description: Only true}
        value: {$ref: '#/components/schemas/Base64'}
        text: {type: string}
    Transaction:
      type: object
      additionalProperties: false
      description: With at least one compare or step
      properties:
        replay:
          type: boolean
          description: Asks only for the response that is stored for the Idempotency-Key. Never writes; 504 if there is none
        if: {type: array, maxItems: 128, items: {$ref: '#/components/schemas/Compare'}}
        then: {type: array, maxItems: 128, items: {$ref: '#/components/schemas/Step'}}
        else: {type: array, maxItems: 128, items: {$ref: '#/components/schemas/Step'}}
    TransactionAnswer:
      type: object
      required: [succeeded, results, revision]
      properties:
        succeeded: {type: boolean}
        results: {type: array, items: {$ref: '#/components/schemas/StepAnswer'}}
        revision: {type: integer, format: int64}
    StepAnswer:
      type: object
      required: [op, key]
      properties:
        op: {type: string, enum: [put, get, delete]}
        key: {type: string}
        found: {type: boolean, description: Of a get}
        value: {type: string, contentEncoding: base64, description: Of a get that found it}
        content_type: {type: string, description: Of a get that found it}
        created: {type: boolean, description: Of a put}
        deleted: {type: boolean, description: Of a delete}
        revision: {type: integer, format: int64, description: Not when there was nothing to get or delete}
    Batch:
      type: object
      required: [items]
      additionalProperties: false
      properties:
        replay:
          type: boolean
          description: Asks only for the response that is stored for the Idempotency-Key. Never writes; 504 if there is none
        items: {type: array, maxItems: 10000, items: {$ref: '#/components/schemas/BatchItem'}}
    BatchItem:
      type: object
      required: [op, key]
      additionalProperties: false
      description: A put has either value or text, and not both revision and absent; a delete may have revision and idempotency_key
      properties:
        op: {type: string, enum: [put, delete]}
        key: {$ref: '#/components/schemas/Key'}
        value: {$ref: '#/components/schemas/Base64'}
        text: {type: string, description: Instead of value}
        content_type: {$ref: '#/components/schemas/ContentType'}
        ttl: {$ref: '#/components/schemas/Duration'}
        revision: {$ref: '#/components/schemas/Revision', description: Only if the key still has this revision}
        absent: {type: boolean, description: 'Only true: a put if there is no such key'}
        idempotency_key: {type: string, minLength: 1, maxLength: 128}
    BatchAnswers:
      type: object
      required: [items, failed]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/BatchAnswer'}}
        failed: {type: integer, description: How many of them have a status of 400 or above}
    BatchAnswer:
      type: object
      required: [status]
      properties:
        status: {type: integer, description: The status that this write would get as a single request}
        line: {type: integer, format: int64, description: Of a problem in a stream; from 1}
        key: {type: string}
        revision: {type: integer, format: int64}
        code: {type: string, description: Of a problem}
        detail: {type: string, description: Of a problem}
    WatchEvent:
      type: object
      description: One event of the stream
      required: [data]
      properties:
        event: {type: string, enum: [open, put, delete, resync, refused]}
        id: {type: string, description: The cursor after this event}
        retry: {type: integer, description: In milliseconds}
        data: {type: string, contentMediaType: application/json}
    LeaseId:
      type: string
      description: Hexadecimal, as etcdctl shows it
      pattern: '^[0-9a-fA-F]{1,16}$'
    LeaseRequest:
      type: object
      additionalProperties: false
      properties:
        ttl: {$ref: '#/components/schemas/Duration', description: 'From 1s to 8760h; 30s when it is left out. Rounded up to whole seconds, and to at least 2s'}
    Lease:
      type: object
      required: [id, ttl_ms]
      properties:
        id: {$ref: '#/components/schemas/LeaseId'}
        ttl_ms: {type: integer, format: int64, description: The granted time to live}
        expires_in_ms: {type: integer, format: int64, description: 'Of a read: the remaining time, rounded down to seconds'}
        keys: {type: array, items: {type: string}, description: 'With keys: the first 1,000'}
        more: {type: boolean, description: 'With keys: whether the lease has others'}
    LockRequest:
      type: object
      required: [owner]
      additionalProperties: false
      properties:
        owner: {$ref: '#/components/schemas/Owner'}
        ttl: {$ref: '#/components/schemas/Duration', description: From 1s to 1h; 30s when it is left out}
        wait: {$ref: '#/components/schemas/Duration', description: How long to wait for it; at most 2m}
    Lock:
      type: object
      required: [name, owner, fencing_token, acquired, ttl_ms, shard]
      properties:
        name: {type: string}
        owner: {type: string}
        fencing_token: {type: integer, format: int64}
        acquired: {type: boolean, description: 'False for a renewal. True after a renewal that came too late, with a new fencing_token'}
        ttl_ms: {type: integer, format: int64}
        shard: {type: integer}
        lease: {$ref: '#/components/schemas/LeaseId', description: In a keyspace; for Ashlar-Lease}
        key: {type: string, description: 'In a keyspace: the key that stands for the lock'}
        text: {type: string, description: 'In a keyspace: the value of that key'}
    History:
      type: object
      required: [items, more, since_ms, shard]
      properties:
        key: {type: string, description: The one that was asked for}
        prefix: {type: string, description: The one that was asked for}
        shards: {type: integer, description: 'With a prefix: the number of shards; query each one separately'}
        items:
          type: array
          items:
            type: object
            required: [revision, at_ms, event]
            properties:
              key: {type: string, description: In a response for a prefix}
              revision: {type: integer, format: int64}
              at_ms: {type: integer, format: int64, description: 'By the clock of the shard, since 1970'}
              event: {type: string, enum: [put, delete]}
              value: {$ref: '#/components/schemas/Base64'}
              content_type: {type: string}
              previous: {$ref: '#/components/schemas/ReplacedValue'}
        more: {type: boolean, description: Whether older changes are remembered}
        since_ms: {type: integer, format: int64, description: Time of the oldest remembered change}
        shard: {type: integer}
    ReplacedValue:
      type: object
      description: Absent if the change created the key, or a compaction has deleted the value
      required: [revision, value, content_type]
      properties:
        revision: {type: integer, format: int64}
        value: {$ref: '#/components/schemas/Base64'}
        content_type: {type: string}
    Locks:
      type: object
      required: [items, more]
      properties:
        items:
          type: array
          items:
            type: object
            required: [name, owner, fencing_token, expires_in_ms]
            properties:
              name: {type: string}
              owner: {type: string}
              fencing_token: {type: integer, format: int64}
              expires_in_ms: {type: integer, format: int64, description: Remaining time}
        more: {type: boolean, description: Whether there are more}
    LockHolder:
      type: object
      required: [name, owner, fencing_token, expires_in_ms, shard]
      properties:
        name: {type: string}
        owner: {type: string}
        fencing_token: {type: integer, format: int64}
        expires_in_ms: {type: integer, format: int64, description: 'Remaining time, unless it is renewed'}
        shard: {type: integer}
        lease: {$ref: '#/components/schemas/LeaseId', description: In a keyspace}
        key: {type: string, description: 'In a keyspace: the key that stands for the lock'}
        text: {type: string, description: 'In a keyspace: the value of that key, unless the holder uses the API of etcd'}
    ClusterView:
      required: [cluster_id, source, authoritative, map_epoch, shards, stores, coordinators, health, problems, auth]
    ShardInfo:
      required: [shard, epoch, replicas, preferred_leader, leader_replica, term, revision]
    ReplicaInfo:
      required: [store, replica, kind]
    StoreInfo:
      required: [name, disk_id, zone, state, incarnation, http_address, peer_address, version, last_seen_ms_ago, leaders, replicas, data_bytes, alarms]
    StoreLoad:
      properties:
        keyspaces: {type: [array, 'null'], description: The busiest keyspaces; null if the load is not known}
    CoordinatorInfo:
      required: [name, http_address, leader]
