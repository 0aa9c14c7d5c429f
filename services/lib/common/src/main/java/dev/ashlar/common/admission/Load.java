package dev.ashlar.common.admission;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import dev.ashlar.common.Limits;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/**
 * Admission of the clients of one keyspace to this store: their rate limit, their {@link ConcurrencyLimit}, and their
 * {@link Account} in the budget. Both ports use it. A method whose name begins with "try" returns a refusal; the others
 * throw it. Thread-safe.
 */
public final class Load {
    /**
     * Default rate limit of a keyspace, in requests a second. It does not apply to the keyspace {@code default}, which
     * is unlimited unless it has a limit of its own.
     */
    public static final int REQUESTS_PER_S = 5_000;

    /**
     * Number of {@link #extraKeepAlives} permits: twice the commands that the log takes for each sync. The keep-alives
     * of three stores still fit the command queue of the leader.
     */
    public static final int EXTRA_KEEP_ALIVES = 4 * Limits.BATCH_COMMANDS_MAX;

    /** Copies of a request in memory: the message, and the command made from it. */
    public static final int REQUEST_COPIES = 2;
    /**
     * Copies that a waiting call such as Lock keeps in memory: its request, its own key, and the preceding key, once in
     * a request and once in a watch.
     */
    private static final int WAITER_COPIES = 4;

    private static final int WAITER_BYTES = 2 << 10;

    private final Budget budget;
    private final Account account;
    private final ConcurrencyLimits limits;
    private final ConcurrencyLimit concurrency;
    private final Supplier<RuntimeException> refusal;
    private final Load strangers;
    private final Reservation watches;
    private final Rate rate = new Rate(System.nanoTime());
    private final Rate keepAliveRate = new Rate(System.nanoTime());
    private final Semaphore extraKeepAlives = new Semaphore(EXTRA_KEEP_ALIVES);
    private final LongAdder begun = new LongAdder();
    private final LongAdder refused = new LongAdder();

    /** @param strangers the load of unauthorized clients; null when this instance is that load */
    private Load(
            Budget budget,
            Account account,
            ConcurrencyLimits limits,
            ConcurrencyLimit concurrency,
            Supplier<RuntimeException> refusal,
            Load strangers) {
        this.refusal = refusal;
        this.limits = limits;
        this.concurrency = concurrency;
        this.budget = budget;
        this.account = account;
        this.strangers = strangers == null ? this : strangers;
        this.watches = account.empty(Resource.WATCHES);
    }

    /**
     * Creates the store's load for clients whose keyspace is not known. The load of each keyspace is derived from it
     * with {@link #ofKeyspace}.
     *
     * @param refusal creates the exception for a client that is beyond a limit
     */
    public static Load ofStore(Budget budget, ConcurrencyLimits limits, Supplier<RuntimeException> refusal) {
        return new Load(budget, budget.anonymous(), limits, limits.anonymous(), refusal, null);
    }

    /** The load of a keyspace. Loads of the same keyspace share their account, but not their rate limit. */
    public Load ofKeyspace(int number) {
        return new Load(budget, budget.account(number), limits, limits.of(number), refusal, strangers);
    }

    /** The load of all clients that may not use their keyspace. Together they have the limits of one keyspace. */
    public Load strangers() {
        return strangers;
    }

    public Account account() {
        return account;
    }

    /** Reserves an amount now, or throws. */
    public Reservation take(Resource resource, long amount) {
        Reservation reservation = account.empty(resource);
        check(reservation.tryGrow(amount));
        return reservation;
    }

    /** @param requestsPerS 0 for no limit */
    public void limit(int requestsPerS) {
        rate.limit(requestsPerS);
        keepAliveRate.limit(requestsPerS == 0 ? 0 : Math.max(requestsPerS, REQUESTS_PER_S));
    }

    /** Counts a request of etcd's port against the rate. The caller reserves its resources. */
    public void countRequest() {
        check(rate.take(System.nanoTime()));
        begun.increment();
    }

    /**
     * Begins a request of the HTTP API for keys, which is refused beyond the concurrency limit. Returns the callback
     * that ends the request.
     *
     * @param latencyNanos supplies at the end how long the request took after it had arrived completely
     */
    public Optional<Runnable> tryHttpRequest(LongSupplier latencyNanos) {
        if (!count(rate.take(System.nanoTime()) && concurrency.tryBegin(false))) {
            return Optional.empty();
        }
        return Optional.of(() -> concurrency.ended(latencyNanos.getAsLong(), System.nanoTime()));
    }

    /** Begins a request of the HTTP API that waits or streams. Returns the callback that ends the request. */
    public Optional<Runnable> tryHttpStream() {
        Reservation one = account.empty(Resource.STREAMS);
        return count(rate.take(System.nanoTime()) && one.tryGrow(1)) ? Optional.of(one::close) : Optional.empty();
    }

    public ConcurrencyLimit concurrency() {
        return concurrency;
    }

    /**
     * Begins a request that waits for other clients, such as Lock, and reserves memory for a message of {@code size}
     * bytes. Returns the callback that ends the request.
     */
    public Runnable waiter(long size) {
        check(rate.take(System.nanoTime()));
        Reservation request = take(Resource.STREAMS, 1);
        Reservation bytes = account.empty(Resource.SESSION_BYTES);
        if (!bytes.tryGrow(WAITER_BYTES + WAITER_COPIES * size)) {
            request.close();
            check(false);
        }
        begun.increment();
        return () -> {
            bytes.close();
            request.close();
        };
    }

    /**
     * Counts a further write of an admitted batch against the rate limit. Returns false when the write exceeds the
     * limit.
     */
    public boolean tryWrite() {
        return count(rate.take(System.nanoTime()));
    }

    /** Counts further writes of an admitted batch that cannot be refused in part. Later requests pay for an excess. */
    public void chargeWrites(int writes) {
        rate.charge(writes, System.nanoTime());
        begun.add(writes);
    }

    private boolean count(boolean isAdmitted) {
        (isAdmitted ? begun : refused).increment();
        return isAdmitted;
    }

    /** Begins a stream. Returns the callback that ends the stream. */
    public Runnable stream() {
        check(rate.take(System.nanoTime()));
        return begin(Resource.STREAMS);
    }

    /**
     * Begins a stream of keep-alives. Such streams have their own rate limit and count, so that a flood of other calls
     * cannot make a lease expire. Returns the callback that ends the stream.
     */
    public Runnable keepAliveStream() {
        check(keepAliveRate.take(System.nanoTime()));
        return begin(Resource.KEEP_ALIVE_STREAMS);
    }

    /**
     * Permits for keep-alives in flight through the log. Each stream may have a few in flight without a permit; all
     * streams share these for the rest.
     */
    public Semaphore extraKeepAlives() {
        return extraKeepAlives;
    }

    private Runnable begin(Resource resource) {
        Reservation one = take(resource, 1);
        begun.increment();
        return one::close;
    }

    /**
     * Begins a keep-alive, which may wait for earlier ones of its stream. Returns the callback that ends the
     * keep-alive.
     */
    public Runnable keepAlive() {
        check(keepAliveRate.take(System.nanoTime()));
        return begin(Resource.KEEP_ALIVES);
    }

    /** Counts a new watch, or refuses it at the limit. */
    public void watch() {
        check(watches.tryGrow(1));
    }

    /** Stops counting watches that have ended. */
    public void unwatch(int count) {
        watches.release(count);
    }

    private void check(boolean free) {
        if (!free) {
            throw refuse();
        }
    }

    /** Counts a refusal, and returns its exception. */
    public RuntimeException refuse() {
        refused.increment();
        return refusal.get();
    }

    /** Number of requests and streams admitted so far. */
    public long begun() {
        return begun.sum();
    }

    /** Requests, streams and watches that were refused so far. */
    public long refused() {
        return refused.sum();
    }

    /** Number of open watches. */
    public long watches() {
        return watches.amount();
    }
}
