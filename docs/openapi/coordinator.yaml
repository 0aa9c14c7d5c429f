---
openapi: 3.1.0
info:
  title: Ashlar coordinator
  version: v1
  description: Placement and administration. Any coordinator serves any call. Every
    error is application/problem+json with a stable code.
servers:
- url: "http://{coordinator}:{port}"
  variables:
    coordinator:
      default: localhost
    port:
      default: "8180"
security:
- token: []
paths:
  /v1/cluster:
    get:
      operationId: cluster
      summary: The cluster as the leader of the coordinators knows it
      tags:
      - cluster
      responses:
        "400":
          $ref: "#/components/responses/invalid"
        "401":
          $ref: "#/components/responses/unauthenticated"
        "405":
          $ref: "#/components/responses/notAllowed"
        "429":
          $ref: "#/components/responses/later"
        "500":
          $ref: "#/components/responses/internal"
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterView"
      parameters:
      - description: With the timeline of the last 15 minutes
        schema:
          $ref: "#/components/schemas/Flag"
        name: timeline
        in: query
  /v1/events:
    get:
      operationId: events
      summary: "What happened in the cluster, oldest first"
      tags:
      - cluster
      responses:
        "400":
          $ref: "#/components/responses/invalid"
        "401":
          $ref: "#/components/responses/unauthenticated"
        "405":
          $ref: "#/components/responses/notAllowed"
        "429":
          $ref: "#/components/responses/later"
        "500":
          $ref: "#/components/responses/internal"
        "503":
          $ref: "#/components/responses/unavailable"
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EventPage"
      parameters:
      - description: Return only the events after this id
        schema:
          type: integer
          format: int64
          minimum: 0
        name: after
        in: query
      - schema:
          type: integer
          default: 100
          maximum: 1000
          minimum: 1
        name: limit
        in: query
  /v1/events/stream:
    get:
      operationId: eventStream
      summary: "The same as server-sent events, from now on or after Last-Event-ID"
      tags:
      - cluster
      parameters:
      - name: after
        in: query
        description: The number of an event
        schema:
          type: integer
          format: int64
          minimum: 0
      - name: Last-Event-ID
        in: header
        description: Resume after the event with this id
        schema:
          type: integer
          format: int64
          minimum: 0
      responses:
        "200":
          description: An endless stream
          content:
            text/event-stream:
              schema:
                $ref: "#/components/schemas/StreamedEvent"
        "400":
          $ref: "#/components/responses/invalid"
        "401":
          $ref: "#/components/responses/unauthenticated"
        "405":
          $ref: "#/components/responses/notAllowed"
        "429":
          $ref: "#/components/responses/later"
        "500":
          $ref: "#/components/responses/internal"
        "503":
          $ref: "#/components/responses/unavailable"
  /v1/gate:
    get:
      operationId: gate
      summary: Whether a pod of a StatefulSet could stop now
      tags:
      - cluster
      parameters:
      - name: statefulset
        in: query
        required: true
        schema:
          type: string
          enum:
          - store
          - coordinator
      - name: ordinal
        in: query
        required: true
        schema:
          type: integer
          maximum: 9999
          minimum: 0
      responses:
        "200":
          description: What the leader of the coordinators decides
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GateAnswer"
        "400":
          $ref: "#/components/responses/invalid"
        "401":
          $ref: "#/components/responses/unauthenticated"
        "404":
          $ref: "#/components/responses/notFound"
        "405":
          $ref: "#/components/responses/notAllowed"
        "429":
          $ref: "#/components/responses/later"
        "500":
          $ref: "#/components/responses/internal"
        "503":
          $ref: "#/components/responses/unavailable"
        "504":
          $ref: "#/components/responses/unknown"
  /v1/backup:
    get:
      operationId: backup
      summary: "All shards as one file, passed on from a store"
      tags:
      - cluster
      parameters:
      - name: compact
        in: query
        schema:
          $ref: "#/components/schemas/Flag"
        description: "Saves a key that both APIs share once, which release 0.1.0 cannot\
          \ read"
      - name: exclude_keyspaces
        in: query
        schema:
          type: string
        description: Comma-separated keyspaces that a partial backup leaves out
      responses:
        "200":
          description: The file; a truncated body is not a valid backup
          content:
            application/vnd.ashlar.backup:
              schema:
                type: string
                format: binary
        "400":
          $ref: "#/components/responses/invalid"
        "401":
          $ref: "#/components/responses/unauthenticated"
        "403":
          $ref: "#/components/responses/forbidden"
        "405":
          $ref: "#/components/responses/notAllowed"
        "429":
          $ref: "#/components/responses/later"
        "500":
          $ref: "#/components/responses/internal"
        "503":
          $ref: "#/components/responses/unavailable"
  /v1/stores/{name}/drain:
    post:
      operationId: drain
      summary: Move the leaderships away from a store
      tags:
      - orders
      parameters:
      - $ref: "#/components/parameters/store"
      responses:
        "200":
          description: "Accepted, or already done"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AdminAnswer"
        "400":
          $ref: "#/components/responses/invalid"
        "401":
          $ref: "#/components/responses/unauthenticated"
        "403":
          $ref: "#/components/responses/forbidden"
        "404":
          $ref: "#/components/responses/notFound"
        "405":
          $ref: "#/components/responses/notAllowed"
        "409":
          $ref: "#/components/responses/conflict"
        "413":
          $ref: "#/components/responses/tooLarge"
        "429":
          $ref: "#/components/responses/later"
        "500":
          $ref: "#/components/responses/internal"
        "503":
          $ref: "#/components/responses/unavailable"
        "504":
          $ref: "#/components/responses/unknown"
  /v1/stores/{name}/undrain:
    post:
      operationId: undrain
      summary: Cancel the drain or decommission of a store
      tags:
      - orders
      parameters:
      - $ref: "#/components/parameters/store"
      responses:
        "200":
          description: "Accepted, or already done"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AdminAnswer"
        "400":
          $ref: "#/components/responses/invalid"
        "401":
          $ref: "#/components/responses/unauthenticated"
        "403":
          $ref: "#/components/responses/forbidden"
        "404":
          $ref: "#/components/responses/notFound"
        "405":
          $ref: "#/components/responses/notAllowed"
        "409":
          $ref: "#/components/responses/conflict"
        "413":
          $ref: "#/components/responses/tooLarge"
        "429":
          $ref: "#/components/responses/later"
        "500":
          $ref: "#/components/responses/internal"
        "503":
          $ref: "#/components/responses/unavailable"
        "504":
          $ref: "#/components/responses/unknown"
  /v1/stores/{name}/decommission:
    post:
      operationId: decommission
      summary: Move all replicas away from a store permanently
      tags:
      - orders
      parameters:
      - $ref: "#/components/parameters/store"
      responses:
        "200":
          description: "Accepted, or already done"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AdminAnswer"
        "400":
          $ref: "#/components/responses/invalid"
        "401":
          $ref: "#/components/responses/unauthenticated"
        "403":
          $ref: "#/components/responses/forbidden"
        "404":
          $ref: "#/components/responses/notFound"
        "405":
          $ref: "#/components/responses/notAllowed"
        "409":
          $ref: "#/components/responses/conflict"
        "413":
          $ref: "#/components/responses/tooLarge"
        "429":
          $ref: "#/components/responses/later"
        "500":
          $ref: "#/components/responses/internal"
        "503":
          $ref: "#/components/responses/unavailable"
        "504":
          $ref: "#/components/responses/unknown"
  /v1/shards/{id}/transfer:
    post:
      operationId: transfer
      summary: Transfer the leadership of a shard to a store with a voter
      tags:
      - orders
      parameters:
      - $ref: "#/components/parameters/shard"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TransferRequest"
      responses:
        "200":
          description: "Accepted, or already done"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AdminAnswer"
        "400":
          $ref: "#/components/responses/invalid"
        "401":
          $ref: "#/components/responses/unauthenticated"
        "403":
          $ref: "#/components/responses/forbidden"
        "404":
          $ref: "#/components/responses/notFound"
        "405":
          $ref: "#/components/responses/notAllowed"
        "409":
          $ref: "#/components/responses/conflict"
        "413":
          $ref: "#/components/responses/tooLarge"
        "429":
          $ref: "#/components/responses/later"
        "500":
          $ref: "#/components/responses/internal"
        "503":
          $ref: "#/components/responses/unavailable"
        "504":
          $ref: "#/components/responses/unknown"
  /v1/finalize:
    get:
      operationId: beforeFinalize
      summary: What the end of an upgrade would change now
      tags:
      - orders
      responses:
        "200":
          description: "The present data format, and the next one"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AdminAnswer"
        "400":
          $ref: "#/components/responses/invalid"
        "401":
          $ref: "#/components/responses/unauthenticated"
        "403":
          $ref: "#/components/responses/forbidden"
        "405":
          $ref: "#/components/responses/notAllowed"
        "409":
          $ref: "#/components/responses/conflict"
        "429":
          $ref: "#/components/responses/later"
        "500":
          $ref: "#/components/responses/internal"
        "503":
          $ref: "#/components/responses/unavailable"
        "504":
          $ref: "#/components/responses/unknown"
    post:
      operationId: finalize
      summary: End an upgrade once every process runs the new version
      tags:
      - orders
      responses:
        "200":
          description: "Accepted, or already done"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AdminAnswer"
        "400":
          $ref: "#/components/responses/invalid"
        "401":
          $ref: "#/components/responses/unauthenticated"
        "403":
          $ref: "#/components/responses/forbidden"
        "404":
          $ref: "#/components/responses/notFound"
        "405":
          $ref: "#/components/responses/notAllowed"
        "409":
          $ref: "#/components/responses/conflict"
        "413":
          $ref: "#/components/responses/tooLarge"
        "429":
          $ref: "#/components/responses/later"
        "500":
          $ref: "#/components/responses/internal"
        "503":
          $ref: "#/components/responses/unavailable"
        "504":
          $ref: "#/components/responses/unknown"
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
      schema:
        $ref: "#/components/schemas/StoreName"
    shard:
      name: id
      in: path
      required: true
      description: The number of a shard
      schema:
        type: integer
        maximum: 255
        minimum: 0
  headers:
    retryAfter:
      description: Seconds after which a retry may succeed
      schema:
        type: integer
        minimum: 1
  responses:
    invalid:
      description: "Invalid request; nothing was changed: invalid_argument"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    unauthenticated:
      description: "No token, or one that is not valid: unauthenticated"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    forbidden:
      description: "The token does not permit it: forbidden"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    notFound:
      description: "Not found: not_found"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    notAllowed:
      description: "The path does not support this method: method_not_allowed"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    conflict:
      description: "Not possible in the current state: cross_shard, locked, conflict"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    tooLarge:
      description: "Too many bytes: value_too_large"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    later:
      description: "Temporarily refused; nothing was changed. Retry after Retry-After:\
        \ too_many_requests"
      headers:
        Retry-After:
          $ref: "#/components/headers/retryAfter"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    internal:
      description: "A server error; its log has the cause: internal"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    unavailable:
      description: "Temporarily refused; nothing was changed. Retry after Retry-After:\
        \ no_leader, draining, disk_full, stale"
      headers:
        Retry-After:
          $ref: "#/components/headers/retryAfter"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    unknown:
      description: "The outcome is unknown, the write may take effect or not: timeout"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
  schemas:
    Flag:
      type: boolean
      description: False when it is left out; the bare name is true
    Problem:
      type: object
      required:
      - type
      - title
      - status
      - detail
      - code
      properties:
        type:
          type: string
          format: uri
        title:
          type: string
        status:
          type: integer
        detail:
          type: string
        code:
          type: string
          enum:
          - invalid_argument
          - unauthenticated
          - forbidden
          - not_found
          - method_not_allowed
          - cross_shard
          - locked
          - conflict
          - compacted
          - revision_mismatch
          - exists
          - fenced
          - key_too_long
          - value_too_large
          - unsupported_media_type
          - too_many_requests
          - internal
          - no_leader
          - draining
          - disk_full
          - stale
          - restoring
          - timeout
          - keyspace_full
          - login_unavailable
    StoreName:
      type: string
      pattern: "^[A-Za-z0-9_-]{1,63}$"
    AdminAnswer:
      type: object
      required:
      - subject
      - state
      - changed
      properties:
        subject:
          type: string
          description: What it is about
        state:
          type: string
          description: Its state from now on
        changed:
          type: boolean
          description: false if nothing had to change
    GateAnswer:
      type: object
      required:
      - verdict
      - reasons
      properties:
        verdict:
          type: string
          enum:
          - proceed
          - hold
        reasons:
          type: array
          items:
            type: string
          description: Empty if the verdict is proceed
    TransferRequest:
      type: object
      required:
      - to
      additionalProperties: false
      properties:
        to:
          $ref: "#/components/schemas/StoreName"
          description: The store that shall lead
    StreamedEvent:
      type: object
      required:
      - data
      description: One event of the stream
      properties:
        event:
          type: string
          description: Its kind
        id:
          type: string
          description: Its number
        data:
          type: string
          contentMediaType: application/json
          description: As in EventPage
    EventPage:
      type: object
      required:
      - events
      - newest
      properties:
        events:
          type: array
          items:
            $ref: "#/components/schemas/Event"
        newest:
          type: integer
          format: int64
    Event:
      type: object
      required:
      - id
      - at_ms
      - kind
      - subject
      - reason
      properties:
        id:
          type: integer
          format: int64
        at_ms:
          type: integer
          format: int64
        kind:
          type: string
        subject:
          type: string
        reason:
          type: string
    ClusterView:
      type: object
      required:
      - cluster_id
      - source
      - authoritative
      - map_epoch
      - shards
      - stores
      - coordinators
      - health
      - problems
      - auth
      properties:
        cluster_id:
          type: string
        source:
          type: string
        authoritative:
          type: boolean
        map_epoch:
          type: integer
          format: int64
        shards:
          type: array
          items:
            $ref: "#/components/schemas/ShardInfo"
        stores:
          type: array
          items:
            $ref: "#/components/schemas/StoreInfo"
        coordinators:
          type: array
          items:
            $ref: "#/components/schemas/CoordinatorInfo"
        health:
          type: string
        problems:
          type: array
          items:
            type: string
        auth:
          type: boolean
        timeline:
          $ref: "#/components/schemas/Timeline"
        summary:
          $ref: "#/components/schemas/ClusterSummary"
        archive:
          $ref: "#/components/schemas/ArchiveStatus"
        warnings:
          type: array
          items:
            type: string
        backup:
          $ref: "#/components/schemas/BackupStatus"
    ShardInfo:
      type: object
      required:
      - shard
      - epoch
      - replicas
      - preferred_leader
      - leader_replica
      - term
      - revision
      properties:
        shard:
          type: integer
          format: int32
        epoch:
          type: integer
          format: int64
        replicas:
          type: array
          items:
            $ref: "#/components/schemas/ReplicaInfo"
        preferred_leader:
          type: integer
          format: int64
        leader_replica:
          type: integer
          format: int64
        term:
          type: integer
          format: int32
        revision:
          type: integer
          format: int64
        data:
          $ref: "#/components/schemas/ShardFormat"
    ReplicaInfo:
      type: object
      required:
      - store
      - replica
      - kind
      properties:
        store:
          type: string
        replica:
          type: integer
          format: int64
        kind:
          type: string
    StoreInfo:
      type: object
      required:
      - name
      - disk_id
      - zone
      - state
      - incarnation
      - http_address
      - peer_address
      - version
      - last_seen_ms_ago
      - leaders
      - replicas
      - data_bytes
      - alarms
      properties:
        name:
          type: string
        disk_id:
          type: string
        zone:
          type: string
        state:
          type: string
        incarnation:
          type: integer
          format: int64
        http_address:
          type: string
        peer_address:
          type: string
        version:
          type: string
        last_seen_ms_ago:
          type: integer
          format: int64
        leaders:
          type: integer
          format: int32
        replicas:
          type: integer
          format: int32
        data_bytes:
          type: integer
          format: int64
        alarms:
          type: array
          items:
            type: string
        load:
          $ref: "#/components/schemas/StoreLoad"
        phase:
          type: string
        phase_reason:
          type: string
        lag_entries:
          type: integer
          format: int64
        capacity_bytes:
          type: integer
          format: int64
        intent:
          type: string
    StoreLoad:
      type: object
      properties:
        keyspaces:
          type:
          - array
          - "null"
          items:
            $ref: "#/components/schemas/KeyspaceLoad"
          description: The busiest keyspaces; null if the load is not known
        reads_per_s:
          type: number
          format: double
        writes_per_s:
          type: number
          format: double
        failed_per_s:
          type: number
          format: double
        p99_ms:
          type: integer
          format: int64
        requests_total:
          type: integer
          format: int64
        failed_total:
          type: integer
          format: int64
        latency_ms_total:
          type: integer
          format: int64
    CoordinatorInfo:
      type: object
      required:
      - name
      - http_address
      - leader
      properties:
        name:
          type: string
        http_address:
          type: string
        leader:
          type: boolean
        silent:
          type: boolean
        version:
          type: string
        incarnation:
          type: integer
          format: int64
        phase:
          type: string
        phase_reason:
          type: string
    ArchiveStatus:
      type: object
      properties:
        enabled:
          type: boolean
        from_ms:
          type: integer
          format: int64
        to_ms:
          type: integer
          format: int64
        gaps:
          type: integer
          format: int32
        warnings:
          type: array
          items:
            type: string
    BackupStatus:
      type: object
      properties:
        scheduled_since_ms:
          type: integer
          format: int64
        last_success_ms:
          type: integer
          format: int64
    ClusterSummary:
      type: object
      properties:
        text:
          type: string
        progressing:
          type: boolean
        fault_tolerance:
          type: integer
          format: int32
    KeyspaceLoad:
      type: object
      properties:
        number:
          type: integer
          format: int32
        requests_per_s:
          type: number
          format: double
        refused_per_s:
          type: number
          format: double
    PhaseChange:
      type: object
      properties:
        at_ms:
          type: integer
          format: int64
        process:
          type: string
        phase:
          type: string
        version:
          type: string
        planned:
          type: boolean
    Sample:
      type: object
      properties:
        at_ms:
          type: integer
          format: int64
        requests_per_s:
          type: number
          format: double
        failed:
          type: integer
          format: int64
        p99_ms:
          type: integer
          format: int64
        restarts:
          type: integer
          format: int32
        leader_changes:
          type: integer
          format: int32
    ShardFormat:
      type: object
      properties:
        format:
          type: integer
          format: int32
        migration:
          type: string
    Timeline:
      type: object
      properties:
        from_ms:
          type: integer
          format: int64
        to_ms:
          type: integer
          format: int64
        step_ms:
          type: integer
          format: int64
        samples:
          type: array
          items:
            $ref: "#/components/schemas/Sample"
        changes:
          type: array
          items:
            $ref: "#/components/schemas/PhaseChange"
        events:
          type: array
          items:
            $ref: "#/components/schemas/Event"
