# What the resources do not say of themselves, and the routes outside of quarkus-rest; the build adds the rest. See docs/openapi.
openapi: 3.1.0
info:
  title: Ashlar coordinator
  version: v1
  description: 'Placement and administration. Any coordinator serves any call. Every error is application/problem+json with a stable code.'
servers:
  - url: http://{coordinator}:{port}
    variables: {coordinator: {default: localhost}, port: {default: '8180'}}
security:
  - token: []
paths:
  /v1/cluster:
    get:
      operationId: cluster
      summary: The cluster as the leader of the coordinators knows it
      tags: [cluster]
      responses:
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
  /v1/events:
    get:
      operationId: events
      summary: What happened in the cluster, oldest first
      tags: [cluster]
      responses:
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
  /v1/events/stream:
    get:
      operationId: eventStream
      summary: 'The same as server-sent events, from now on or after Last-Event-ID'
      tags: [cluster]
      parameters:
        - {name: after, in: query, description: The number of an event, as Last-Event-ID, schema: {type: integer, format: int64, minimum: 0}}
        - {name: Last-Event-ID, in: header, description: Resume after the event with this id, schema: {type: integer, format: int64, minimum: 0}}
      responses:
        '200':
          description: An endless stream
          content:
            text/event-stream: {schema: {$ref: '#/components/schemas/StreamedEvent'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
  /v1/gate:
    get:
      operationId: gate
      summary: Whether a pod of a StatefulSet could stop now
      tags: [cluster]
      parameters:
        - {name: statefulset, in: query, required: true, schema: {type: string, enum: [store, coordinator]}}
        - {name: ordinal, in: query, required: true, schema: {type: integer, minimum: 0, maximum: 9999}}
      responses:
        '200':
          description: What the leader of the coordinators decides
          content:
            application/json: {schema: {$ref: '#/components/schemas/GateAnswer'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/backup:
    get:
      operationId: backup
      summary: All shards as one file, passed on from a store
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
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
  /v1/stores/{name}/drain:
    post:
      operationId: drain
      summary: Move the leaderships away from a store
      tags: [orders]
      parameters:
        - $ref: '#/components/parameters/store'
      responses:
        '200':
          description: 'Accepted, or already done'
          content:
            application/json: {schema: {$ref: '#/components/schemas/AdminAnswer'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/stores/{name}/undrain:
    post:
      operationId: undrain
      summary: Cancel the drain or decommission of a store
      tags: [orders]
      parameters:
        - $ref: '#/components/parameters/store'
      responses:
        '200':
          description: 'Accepted, or already done'
          content:
            application/json: {schema: {$ref: '#/components/schemas/AdminAnswer'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/stores/{name}/decommission:
    post:
      operationId: decommission
      summary: Move all replicas away from a store permanently
      tags: [orders]
      parameters:
        - $ref: '#/components/parameters/store'
      responses:
        '200':
          description: 'Accepted, or already done'
          content:
            application/json: {schema: {$ref: '#/components/schemas/AdminAnswer'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/shards/{id}/transfer:
    post:
      operationId: transfer
      summary: Transfer the leadership of a shard to a store with a voter
      tags: [orders]
      parameters:
        - $ref: '#/components/parameters/shard'
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/TransferRequest'}}
      responses:
        '200':
          description: 'Accepted, or already done'
          content:
            application/json: {schema: {$ref: '#/components/schemas/AdminAnswer'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '429': {$ref: '#/components/responses/later'}
        '500': {$ref: '#/components/responses/internal'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
  /v1/finalize:
    get:
      operationId: beforeFinalize
      summary: What the end of an upgrade would change now
      tags: [orders]
      responses:
        '200':
          description: The present data format, and the next one
          content:
            application/json: {schema: {$ref: '#/components/schemas/AdminAnswer'}}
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
      operationId: finalize
      summary: End an upgrade once every process runs the new version
      tags: [orders]
      responses:
        '200':
          description: 'Accepted, or already done'
          content:
            application/json: {schema: {$ref: '#/components/schemas/AdminAnswer'}}
        '400': {$ref: '#/components/responses/invalid'}
        '401': {$ref: '#/components/responses/unauthenticated'}
        '403': {$ref: '#/components/responses/forbidden'}
        '404': {$ref: '#/components/responses/notFound'}
        '405': {$ref: '#/components/responses/notAllowed'}
        '409': {$ref: '#/components/responses/conflict'}
        '413': {$ref: '#/components/responses/tooLarge'}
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
    store:
      name: name
      in: path
      required: true
      description: The name of a store
      schema: {$ref: '#/components/schemas/StoreName'}
    shard:
      name: id
      in: path
      required: true
      description: The number of a shard
      schema: {type: integer, minimum: 0, maximum: 255}
  headers:
    retryAfter:
      description: Seconds after which a retry may succeed
      schema: {type: integer, minimum: 1}
  responses:
    invalid:
      description: 'Invalid request; nothing was changed: invalid_argument'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    unauthenticated:
      description: 'No token, or one that is not valid: unauthenticated'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    forbidden:
      description: 'The token does not permit it: forbidden'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    notFound:
      description: 'Not found: not_found'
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
    tooLarge:
      description: 'Too many bytes: value_too_large'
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
      description: 'Temporarily refused; nothing was changed. Retry after Retry-After: no_leader, draining, disk_full, stale'
      headers: {Retry-After: {$ref: '#/components/headers/retryAfter'}}
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
    unknown:
      description: 'The outcome is unknown, the write may take effect or not: timeout'
      content:
        application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
  schemas:
    Flag:
      type: boolean
      description: False when it is left out; the bare name is true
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
          enum: [invalid_argument, unauthenticated, forbidden, not_found, method_not_allowed, cross_shard, locked, conflict, compacted, revision_mismatch, exists, fenced, key_too_long, value_too_large, unsupported_media_type, too_many_requests, internal, no_leader, draining, disk_full, stale, restoring, timeout, keyspace_full, login_unavailable]
    StoreName:
      type: string
      pattern: '^[A-Za-z0-9_-]{1,63}$'
    AdminAnswer:
      type: object
      required: [subject, state, changed]
      properties:
        subject: {type: string, description: What it is about}
        state: {type: string, description: Its state from now on}
        changed: {type: boolean, description: false if nothing had to change}
    GateAnswer:
      type: object
      required: [verdict, reasons]
      properties:
        verdict: {type: string, enum: [proceed, hold]}
        reasons: {type: array, items: {type: string}, description: Empty if the verdict is proceed}
    TransferRequest:
      type: object
      required: [to]
      additionalProperties: false
      properties:
        to: {$ref: '#/components/schemas/StoreName', description: The store that shall lead}
    StreamedEvent:
      type: object
      description: One event of the stream
      required: [data]
      properties:
        event: {type: string, description: Its kind}
        id: {type: string, description: Its number}
        data: {type: string, contentMediaType: application/json, description: As in EventPage}
    EventPage:
      required: [events, newest]
    Event:
      required: [id, at_ms, kind, subject, reason]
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
