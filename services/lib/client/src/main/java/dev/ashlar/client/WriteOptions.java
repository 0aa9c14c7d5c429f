package dev.ashlar.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.IdempotencyKeys;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;

/**
 * The conditions and attributes of a write. Instances are immutable: begin with {@link #NONE}, and each method returns
 * a changed copy. A method, or the write, throws {@code invalid_argument} for an option that does not fit.
 */
public final class WriteOptions {
    /** No condition, no time to live, and the default content type. */
    public static final WriteOptions NONE = new WriteOptions(Map.of(), Optional.empty(), Optional.empty());

    private static final String IF_MATCH = "If-Match";
    private static final String IF_NONE_MATCH = "If-None-Match";
    private static final String CONTENT_TYPE = "Content-Type";
    static final String FENCING = "Ashlar-Fencing";
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    private final Map<String, String> headers;
    private final Optional<Duration> ttl;
    private final Optional<String> lease;

    private WriteOptions(Map<String, String> headers, Optional<Duration> ttl, Optional<String> lease) {
        this.headers = headers;
        this.ttl = ttl;
        this.lease = lease;
    }

    /** Applies a put or deletion only if the key has this {@linkplain Entry#revision revision}. */
    public WriteOptions ifRevision(long revision) {
        if (revision < 1 || headers.containsKey(IF_NONE_MATCH)) {
            throw wrong("a condition is one revision from 1, or absence, not both");
        }
        return with(IF_MATCH, "\"" + revision + "\"");
    }

    /** Applies a put only if the key does not exist. */
    public WriteOptions ifAbsent() {
        if (headers.containsKey(IF_MATCH)) {
            throw wrong("a condition is one revision from 1, or absence, not both");
        }
        return with(IF_NONE_MATCH, "*");
    }

    /** Gives the key of a put a time to live, from 1 s to 365 days. */
    public WriteOptions ttl(Duration ttl) {
        if (ttl.toMillis() < Limits.TTL_MS_MIN || ttl.toMillis() > Limits.TTL_MS_MAX) {
            throw wrong("a ttl is 1 s to 365 days, not " + ttl);
        }
        return new WriteOptions(headers, Optional.of(ttl), lease);
    }

    /**
     * Attaches the key to the lease with this {@linkplain HeldLease#id ID}. For puts without a ttl, a content type and
     * an idempotency key. Such a put is not retried after an unknown outcome. The client reads the key instead, and
     * reports success if the key has this lease and this value; {@link Written#created} is then true only with
     * {@link #ifAbsent}.
     */
    public WriteOptions lease(String id) {
        return new WriteOptions(headers, ttl, Optional.of(Leases.canonical(id)));
    }

    /** Sets the content type of a put, of up to 256 bytes. The default is {@code application/octet-stream}. */
    public WriteOptions contentType(String contentType) {
        return with(CONTENT_TYPE, contentType);
    }

    /**
     * Fences a put, deletion or transaction: the cluster refuses it with the code {@code fenced} unless the lock is
     * still held when the write is applied.
     *
     * <p>In {@code /v1/kv} of a cluster with several shards, the lock and the keys need the same {@code {tag}}.
     */
    public WriteOptions holding(HeldLock lock) {
        return lock.lease().map(id -> holding(lock.fence(), id)).orElseGet(() -> holding(lock.fence()));
    }

    /**
     * Fences a write as {@link #holding(HeldLock)} does, with a fence that the lock's holder has passed to this
     * process. Only the token is compared, so a fence must not outlive its cluster or keyspace: a new one gives out
     * the same tokens again.
     */
    public WriteOptions holding(Fence fence) {
        return fenced(Map.of(FENCING, fence.header()));
    }

    /**
     * As {@link #holding(Fence)} in a keyspace, but also compares the {@linkplain HeldLock#lease lease of the lock},
     * which no other hold has.
     *
     * @since 0.8.0
     */
    public WriteOptions holding(Fence fence, String lockLease) {
        return fenced(Map.of(FENCING, fence.header(), Leases.HEADER, Leases.canonical(lockLease)));
    }

    private WriteOptions fenced(Map<String, String> fencing) {
        Map<String, String> changed = new LinkedHashMap<>(headers);
        changed.remove(Leases.HEADER);
        changed.putAll(fencing);
        return new WriteOptions(changed, ttl, lease);
    }

    /**
     * Sets the idempotency key. Calls with the same key within a minute are applied once, whatever the load. By default
     * each call has a random key, which covers its own retries.
     *
     * <p>A random key from an {@link dev.ashlar.client.error.UnknownOutcomeException} contains its time, and a call with
     * it is never applied twice: after 30 s it only asks for the stored response.
     *
     * @param key 1 to 128 visible ASCII characters
     */
    public WriteOptions idempotencyKey(String key) {
        if (key.isEmpty()
                || key.length() > Limits.IDEMPOTENCY_KEY_BYTES_MAX
                || key.chars().anyMatch(c -> c < 0x21 || c > 0x7e)) {
            throw wrong("an idempotency key has 1 to " + Limits.IDEMPOTENCY_KEY_BYTES_MAX
                    + " visible ASCII characters without spaces");
        }
        WriteOptions keyed = this;
        for (Map.Entry<String, String> header : IdempotencyKeys.headers(key).entrySet()) {
            keyed = keyed.with(header.getKey(), header.getValue());
        }
        return keyed;
    }

    private WriteOptions with(String name, String value) {
        Map<String, String> changed = new LinkedHashMap<>(headers);
        changed.put(name, value);
        return new WriteOptions(changed, ttl, lease);
    }

    /**
     * Returns the headers for one call, with a random idempotency key unless one is set. Throws for an option that this
     * kind of call does not accept.
     */
    Map<String, String> headers(String what, boolean conditions, boolean values) {
        if (!values && (ttl.isPresent() || headers.containsKey(CONTENT_TYPE) || headers.containsKey(IF_NONE_MATCH))) {
            throw wrong(what + " takes no ttl, no content type and no absence");
        }
        if (!conditions && headers.containsKey(IF_MATCH)) {
            throw wrong(what + " takes no revision");
        }
        if (lease.isPresent()) {
            throw wrong(what + " takes no lease");
        }
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.computeIfAbsent(IDEMPOTENCY_KEY, none -> IdempotencyKeys.next());
        return all;
    }

    /** The headers of a put with a lease. */
    Map<String, String> leasedHeaders() {
        if (ttl.isPresent() || headers.containsKey(CONTENT_TYPE) || headers.containsKey(IDEMPOTENCY_KEY)) {
            throw wrong("a put with a lease takes no ttl, no content type and no idempotency key");
        }
        return headers;
    }

    boolean isCreateOnly() {
        return headers.containsKey(IF_NONE_MATCH);
    }

    /** Whether the write is conditional on this revision. */
    boolean replaces(long revision) {
        return ("\"" + revision + "\"").equals(headers.get(IF_MATCH));
    }

    Optional<String> contentType() {
        return Optional.ofNullable(headers.get(CONTENT_TYPE));
    }

    Optional<String> lease() {
        return lease;
    }

    Optional<Duration> ttl() {
        return ttl;
    }

    private static AshlarException wrong(String detail) {
        return AshlarException.notSent(ErrorCode.INVALID_ARGUMENT, detail);
    }
}
