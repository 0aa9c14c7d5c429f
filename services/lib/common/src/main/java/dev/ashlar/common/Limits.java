package dev.ashlar.common;

/**
 * Every limit of the product, in one place. A name ends with its unit. An error code in a comment is the one that a
 * request gets when it exceeds the limit.
 */
public final class Limits {
    /** A key, in bytes of UTF-8 after percent-decoding. Beyond it: {@code key_too_long}. */
    public static final int KEY_BYTES_MAX = 1024;

    /** A value, in bytes (setting {@code ashlar.value-bytes-max} may lower it). Beyond it: {@code value_too_large}. */
    public static final int VALUE_BYTES_MAX = 1 << 20;

    /** Bytes of a value that a read may find: etcd's API writes larger values than {@code /v1/kv} does. */
    public static final int STORED_VALUE_BYTES_MAX = 3 << 19;

    /** A Content-Type that is stored with a value, in bytes. Beyond it: {@code invalid_argument}. */
    public static final int CONTENT_TYPE_BYTES_MAX = 256;

    /** An Idempotency-Key, in bytes. Beyond it: {@code invalid_argument}. */
    public static final int IDEMPOTENCY_KEY_BYTES_MAX = 128;

    /**
     * Responses stored for idempotency keys, per shard. Beyond it the oldest are dropped, unless they are younger than
     * {@link #IDEMPOTENCY_YOUNG_MS}.
     */
    public static final int IDEMPOTENCY_KEYS_PER_SHARD_MAX = 100_000;

    /**
     * A stored response counts as one more towards {@link #IDEMPOTENCY_KEYS_PER_SHARD_MAX} for each this many bytes of
     * its size, so a shard stores about 100 MiB of responses at most.
     */
    public static final int IDEMPOTENCY_PLACE_BYTES = 1 << 10;

    /** How long a response is stored for its idempotency key, in milliseconds. */
    public static final long IDEMPOTENCY_WINDOW_MS = 3_600_000;

    /**
     * Age of a stored response below which no load evicts it, in milliseconds. Part of data format 5. It must exceed
     * the sum of {@link #KEYED_WRITE_AGE_MS_MAX} and the 30 s in which the clients retry.
     */
    public static final long IDEMPOTENCY_YOUNG_MS = 60_000;

    /** Budget for the young responses of a shard, in bytes. Near it: {@code too_many_requests}. */
    public static final long IDEMPOTENCY_YOUNG_BYTES_MAX = 128L << 20;

    /** Time in stores after which a write with an idempotency key is not forwarded or proposed, in milliseconds. */
    public static final long KEYED_WRITE_AGE_MS_MAX = 20_000;

    /** Items of a batch with an Idempotency-Key, whose values may have {@link #TXN_BYTES_MAX}. Part of data format 5. */
    public static final int KEYED_BATCH_ITEMS_MAX = 256;

    /** A time to live, in milliseconds: from {@link #TTL_MS_MIN} to a year of 365 days. */
    public static final long TTL_MS_MAX = 365L * 24 * 3600 * 1000;

    /** The shortest time to live, in milliseconds. */
    public static final long TTL_MS_MIN = 1_000;

    /** The longest {@code wait} of a long poll, in milliseconds. */
    public static final long WAIT_MS_MAX = 120_000;

    /**
     * How long a request waits for a shard to have a leader, in milliseconds: longer than an election takes. Beyond it:
     * {@code no_leader}.
     */
    public static final long LEADER_WAIT_MS = 3_000;

    /**
     * {@link #LEADER_WAIT_MS} for a streamed list and a backup, which would have to start again. Beyond it the stream
     * is aborted.
     */
    public static final long STREAM_LEADER_WAIT_MS = 15_000;

    /** Items on one page of a scan. A higher limit: {@code invalid_argument}. */
    public static final int SCAN_LIMIT_MAX = 10_000;

    /** Items on one page of a scan that names no limit. */
    public static final int SCAN_LIMIT_DEFAULT = 100;

    /** Bytes of keys and values on one page of a scan; a page ends early when it is reached. */
    public static final int SCAN_PAGE_BYTES_MAX = 4 << 20;

    /**
     * Shards that one list request reads concurrently. Together they return the bytes of one page, or one item each.
     */
    public static final int SCAN_SHARDS_AT_ONCE_MAX = 8;

    /** How long the client of a list may read nothing, in milliseconds. Then its connection is closed. */
    public static final long STALLED_CLIENT_MS = 60_000;

    /**
     * {@link #STALLED_CLIENT_MS} for a backup, whose client reads nothing while it retries a request to its
     * destination.
     */
    public static final long STALLED_BACKUP_MS = 30 * 60_000L;

    /** How long a request waits for memory, in milliseconds. Then it gets {@code too_many_requests}. */
    public static final long MEMORY_WAIT_MS = 8_000;

    /** How long a request waits for admission on etcd's port, whose clients do not retry, in milliseconds. */
    public static final long ADMISSION_WAIT_MS = 30_000;

    /**
     * How long a request body waits for memory while its connection keeps delivering earlier bodies, in milliseconds.
     */
    public static final long UPLOAD_WAIT_MS = 300_000;

    /** Compares of one transaction, and steps of each of its branches. More: {@code invalid_argument}. */
    public static final int TXN_OPS_MAX = 128;

    /**
     * Values in one transaction, of compares and of both branches together, in bytes. Beyond it:
     * {@code value_too_large}.
     */
    public static final int TXN_BYTES_MAX = 1 << 20;

    /**
     * Values that one transaction reads, for its compares too, in bytes. Beyond it nothing is done:
     * {@code value_too_large}.
     */
    public static final int TXN_READ_BYTES_MAX = 4 << 20;

    /**
     * Values in a response that is stored for an Idempotency-Key, in bytes. Beyond it nothing is done:
     * {@code value_too_large}.
     */
    public static final int TXN_KEPT_READ_BYTES_MAX = 64 << 10;

    /**
     * Values that the transactions of one Raft log entry read together, in bytes. A transaction that would exceed the
     * limit does nothing: {@code too_many_requests}. Not below {@link #TXN_READ_BYTES_MAX}, so that the first
     * transaction of an entry always fits.
     */
    public static final int ENTRY_READ_BYTES_MAX = 4 << 20;

    /** Keys that one log entry of a range deletion scans. Up to this many keys are deleted atomically. */
    public static final int RANGE_DELETE_KEYS_MAX = 10_000;

    /** Bytes of keys that one log entry of a range deletion scans; the entry stops at this limit. */
    public static final int RANGE_DELETE_BYTES_MAX = 2 << 20;

    /** Bytes of stored values that one log entry of a range deletion scans; the entry stops at this limit. */
    public static final int RANGE_DELETE_ROW_BYTES_MAX = 4 << 20;

    /** A JSON body: a transaction, a batch that is no stream, in bytes. Beyond it: {@code value_too_large}. */
    public static final int JSON_BODY_BYTES_MAX = 2 << 20;

    /** Items of a batch that is one JSON document; a stream has no such limit. */
    public static final int BATCH_ITEMS_MAX = 10_000;

    /** Commands that one store sends to another in one request, in bytes. */
    public static final int COMMANDS_BODY_BYTES_MAX = 8 << 20;

    /** Locks in the response to a request that lists the held locks. */
    public static final int LOCKS_LISTED_MAX = 1_000;

    /** Changes in the response to a request for the history of a key. */
    public static final int KEY_CHANGES_MAX = 100;

    /**
     * Highest revision above which a restored cluster can be told to begin: JSON numbers are exact up to this value.
     */
    public static final long RAISED_REVISION_MAX = 1L << 52;

    /** Events that the history of a shard keeps for watches. */
    public static final int HISTORY_EVENTS_MAX = 100_000;

    /** Bytes that the history of a shard keeps. */
    public static final long HISTORY_BYTES_MAX = 64L << 20;

    /** How long the history of a shard keeps an event, in milliseconds; longer while nothing is written. */
    public static final long HISTORY_WINDOW_MS = 3_600_000;

    /** Watches and waiting reads of one store. Beyond it: {@code too_many_requests}. */
    public static final int WATCHES_MAX = 10_000;

    /**
     * Unsent events of all watches of one store together, in bytes; an eighth of the heap when that is less. Beyond it
     * the watches whose clients have read nothing for the longest time end with {@code resync}.
     */
    public static final long WATCH_UNSENT_BYTES_MAX = 64L << 20;

    /** Leases of one keyspace of etcd's API. The leader refuses further grants. */
    public static final int LEASES_MAX = 100_000;

    /** The owner of a lock, in bytes. Beyond it: {@code invalid_argument}. */
    public static final int LOCK_OWNER_BYTES_MAX = 256;

    /**
     * The longest time to live of a lock, in milliseconds: an hour. An owner that needs the lock for longer renews it.
     */
    public static final long LOCK_TTL_MS_MAX = 3_600_000;

    /** Commands in one Raft log entry. */
    public static final int BATCH_COMMANDS_MAX = 512;

    /** Bytes of commands in one Raft log entry; a single larger command gets an entry of its own. */
    public static final int BATCH_BYTES_MAX = 1 << 20;

    /**
     * Approximate number of rows that the commands of one Raft log entry look up or change; an entry ends with the
     * command that reaches the limit. A command that exceeds the limit by itself, a range deletion, is the last of its
     * entry.
     */
    public static final int ENTRY_ROWS_MAX = 2_048;

    /**
     * Memory for the rows of one Raft log entry that depend on stored data, in bytes; an entry ends with the command
     * that reaches the limit. A command that needs more by itself is alone in its entry.
     */
    public static final long ENTRY_MEMORY_BYTES_MAX = 16 << 20;

    /** Commands of one shard that wait to be proposed. Beyond it: {@code too_many_requests}. */
    public static final int SHARD_QUEUE_COMMANDS_MAX = 8_192;

    /** Bytes of commands of one shard that wait to be proposed. Beyond it: {@code too_many_requests}. */
    public static final long SHARD_QUEUE_BYTES_MAX = 64L << 20;

    /** Shards of one cluster. */
    public static final int SHARDS_MAX = 256;

    /** Replicas of one shard. */
    public static final int REPLICATION_FACTOR_MAX = 7;

    /** Disks that are registered as stores. Beyond it a new one is refused: {@code too_many_requests}. */
    public static final int STORES_MAX = 1_000;

    /** Coordinators of one cluster. */
    public static final int COORDINATORS_MAX = 9;

    /**
     * A name, zone, version or address that a process reports about itself, in characters. Beyond it:
     * {@code invalid_argument}.
     */
    public static final int IDENTITY_CHARS_MAX = 255;

    /** Alarms, and results of orders, in one heartbeat. Beyond it: {@code invalid_argument}. */
    public static final int HEARTBEAT_ITEMS_MAX = 4_096;

    /** The reason of an event, in characters; longer ones are cut. */
    public static final int EVENT_REASON_CHARS_MAX = 500;

    /** Events on one page of {@code GET /v1/events}. A higher limit: {@code invalid_argument}. */
    public static final int EVENTS_LIMIT_MAX = 1_000;

    /** One frame between peers, in bytes; a longer one closes the connection. */
    public static final int PEER_FRAME_BYTES_MAX = 64 << 20;

    /** Bytes that wait to be sent to one peer; beyond it messages are dropped (Raft sends again). */
    public static final long PEER_QUEUE_BYTES_MAX = 64L << 20;

    /** How long a write waits for its outcome before {@code timeout}, in milliseconds. */
    public static final long WRITE_TIMEOUT_MS = 10_000;

    /** Events the coordinator remembers; the oldest go first. */
    public static final int EVENTS_MAX = 10_000;

    /**
     * Entries a replica may lack and still count as caught up for the rollout gate ({@code GET /v1/gate}); about two
     * seconds of writes.
     */
    public static final long GATE_LAG_ENTRIES_MAX = 5_000;

    /** Open {@code GET /v1/events/stream}, per coordinator. Beyond it: {@code too_many_requests}. */
    public static final int EVENT_STREAMS_MAX = 256;

    /**
     * Notices (a store's events for the coordinators' journal) in one heartbeat. Beyond it: {@code invalid_argument}.
     */
    public static final int NOTICES_MAX = 16;

    /** Warnings in one heartbeat, and refused peers in the status. Further peers are refused without being named. */
    public static final int WARNINGS_MAX = 16;

    /** One frame of a backup, in bytes: the largest item, or a few hundred KiB of smaller ones. */
    public static final int BACKUP_FRAME_BYTES_MAX = 2 << 20;

    /** Backups that a store sends at the same time. Beyond it: {@code too_many_requests}. */
    public static final int BACKUPS_MAX = 2;

    /** Tokens in the token file. A file with more is rejected. */
    public static final int TOKENS_MAX = 10_000;

    /** Grants of one token. A token file with more is rejected. */
    public static final int GRANTS_PER_TOKEN_MAX = 100;

    /**
     * A token from Kubernetes or an OIDC provider, in characters. It holds 200 groups, and leaves a browser 2 KiB of the
     * request's headers. Beyond it: {@code unauthenticated}.
     */
    public static final int TOKEN_CHARS_MAX = 14_000;

    /**
     * Tokens that a process is verifying or whose signature it has just refused, and also the requests that wait for a
     * verification. Twice as many for addresses that have logged in. Beyond it: {@code too_many_requests} for new tokens.
     */
    public static final int VERIFICATIONS_MAX = 1_024;

    /** The share of those tokens for one client address. */
    public static final int VERIFICATIONS_PER_ADDRESS_MAX = 32;

    /** The share of those requests for one client address. */
    public static final int WAITING_LOGINS_PER_ADDRESS_MAX = 256;

    /** The share of those tokens, of those requests, and of the queued reviews of Secrets' tokens for one team. */
    public static final int VERIFICATIONS_PER_TEAM_MAX = 256;

    /**
     * Memory for verified tokens, in bytes, and at most 1/32 of the heap. Beyond it, the least recently used tokens must
     * be verified again.
     */
    public static final int LOGIN_CACHE_BYTES_MAX = 16 << 20;

    /** Peer tokens that are valid at once. A file with more is rejected. */
    public static final int PEER_TOKENS_MAX = 4;

    /** A token file, in bytes. A larger file is rejected. */
    public static final int TOKEN_FILE_BYTES_MAX = 4 << 20;

    /**
     * Invalid tokens that one address may send in a burst; after that, one a second. Beyond it:
     * {@code too_many_requests}.
     */
    public static final int BAD_TOKENS_PER_ADDRESS_MAX = 20;

    /** Client addresses whose login attempts are remembered; the least recently active is dropped first. */
    public static final int ATTEMPT_ADDRESSES_MAX = 10_000;

    /**
     * Lower bound of the adaptive concurrency limit: requests for keys that a store serves at once, however long they
     * take.
     */
    public static final int CONCURRENCY_MIN = 32;

    /** Threads of a store that serve connections (setting {@code ASHLAR_EVENT_LOOPS}). */
    public static final int EVENT_LOOPS_MAX = 64;

    /**
     * Connections of one address to one port (setting {@code ASHLAR_CONNECTIONS_PER_CLIENT_MAX}). Further ones are
     * closed.
     */
    public static final int CONNECTIONS_PER_CLIENT_MAX = 4_096;

    /** File descriptors that incoming connections leave free, unless a third of the process's limit is less. */
    public static final int DESCRIPTORS_RESERVED_MAX = 8_192;

    /** Quota of a new keyspace whose creation names none. */
    public static final long KEYSPACE_QUOTA_BYTES = 128 << 20;

    /** Retention of a new keyspace whose creation names none. A quota alone would stop a client that never compacts. */
    public static final String KEYSPACE_RETENTION = "1h";

    private Limits() {}
}
