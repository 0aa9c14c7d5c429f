package dev.ashlar.etcd.load;

import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.Keyspaces;

/**
 * What clients use of this store at the moment, within limits: those of one keyspace, or all of them. Beyond a limit an
 * {@link dev.ashlar.etcd.state.EtcdException} refuses the client. Any thread.
 *
 * <p>The limits of a keyspace are far below those of the store, and those of all stores together below what the queue of
 * the leader holds. So one keyspace never takes the last place.
 */
public final class Load {
    /** Requests a second of a keyspace without a limit of its own. The keyspace {@code default} has none then. */
    static final int REQUESTS_PER_S = 5_000;

    private static final int REQUESTS_MAX = 1_000;
    private static final long BYTES_MAX = 16 << 20;
    private static final int STREAMS_MAX = 5_000;
    private static final int WATCHES_MAX = 20_000;
    private static final int KEEP_ALIVES_MAX = 50_000;

    private static final int STORE_REQUESTS_MAX = 8_192;
    private static final long STORE_BYTES_MIN = 2 * BYTES_MAX;
    private static final long STORE_BYTES_SHARE = 8;
    private static final int STORE_STREAMS_MAX = 20_000;
    private static final int STORE_WATCHES_MAX = 60_000;
    private static final int STORE_KEEP_ALIVES_MAX = 200_000;

    private final Optional<Load> strangers;
    private final Places requests;
    private final Places bytes;
    private final Places streams;
    private final Places watches;
    private final Places keepAlives;
    private final Rate rate = new Rate(System.nanoTime());
    private final Rate keepAliveRate = new Rate(System.nanoTime());
    private final LongAdder begun = new LongAdder();
    private final LongAdder refused = new LongAdder();

    private Load() {
        requests = Places.of(STORE_REQUESTS_MAX);
        bytes = Places.of(Math.max(STORE_BYTES_MIN, Runtime.getRuntime().maxMemory() / STORE_BYTES_SHARE));
        streams = Places.of(STORE_STREAMS_MAX);
        watches = Places.of(STORE_WATCHES_MAX);
        keepAlives = Places.of(STORE_KEEP_ALIVES_MAX);
        strangers = Optional.of(new Load(this, Optional.empty()));
    }

    /** A part of a store's load. */
    private Load(Load store, Optional<Load> strangers) {
        this.requests = store.requests.part(REQUESTS_MAX);
        this.bytes = store.bytes.part(BYTES_MAX);
        this.streams = store.streams.part(STREAMS_MAX);
        this.watches = store.watches.part(WATCHES_MAX);
        this.keepAlives = store.keepAlives.part(KEEP_ALIVES_MAX);
        this.strangers = strangers;
    }

    /** The load of a whole store. */
    public static Load ofStore() {
        return new Load();
    }

    /** The load of one more keyspace, as a part of this one. */
    public Load ofKeyspace() {
        return new Load(this, strangers);
    }

    /** The load of all clients that may not use their keyspace. Together they have the limits of one keyspace. */
    public Load strangers() {
        return strangers.orElse(this);
    }

    /** Requests a second that each store serves for a keyspace; 0 for no limit. */
    public static int requestsPerS(KeyspaceEntry keyspace) {
        boolean isSet = keyspace.getRequestsPerS() > 0 || keyspace.getNumber() == Keyspaces.DEFAULT;
        return isSet ? keyspace.getRequestsPerS() : REQUESTS_PER_S;
    }

    /** @param requestsPerS 0 for no limit */
    public void limit(int requestsPerS) {
        rate.limit(requestsPerS);
        keepAliveRate.limit(requestsPerS == 0 ? 0 : Math.max(requestsPerS, REQUESTS_PER_S));
    }

    /** Begins a request that waits for nobody. Returns what ends it. */
    public Runnable request(long size) {
        check(rate.take(System.nanoTime()));
        check(requests.take(1));
        if (!bytes.take(size)) {
            requests.free(1);
            check(false);
        }
        begun.increment();
        return () -> {
            bytes.free(size);
            requests.free(1);
        };
    }

    /** Begins a stream, or a request that waits for other clients. Returns what ends it. */
    public Runnable stream() {
        return stream(rate);
    }

    /** Begins a stream of signs of life for leases. They have a rate of their own, so that other requests end no lease. */
    public Runnable keepAliveStream() {
        return stream(keepAliveRate);
    }

    private Runnable stream(Rate limit) {
        check(limit.take(System.nanoTime()));
        check(streams.take(1));
        begun.increment();
        return () -> streams.free(1);
    }

    /** Begins a sign of life, which may wait for earlier ones of its stream. Returns what ends it. */
    public Runnable keepAlive() {
        check(keepAliveRate.take(System.nanoTime()));
        check(keepAlives.take(1));
        begun.increment();
        return () -> keepAlives.free(1);
    }

    /** Begins a watch. */
    public void watch() {
        check(watches.take(1));
    }

    /** Ends watches. */
    public void unwatch(int count) {
        watches.free(count);
    }

    private void check(boolean free) {
        if (!free) {
            refused.increment();
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
    }

    /** Requests and streams so far. */
    public long begun() {
        return begun.sum();
    }

    /** Requests, streams and watches that were refused so far. */
    public long refused() {
        return refused.sum();
    }

    /** Watches at the moment. */
    public long watches() {
        return watches.taken();
    }
}
