package dev.ashlar.etcd.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.common.Limits;
import dev.ashlar.common.admission.ConcurrencyLimit;
import dev.ashlar.common.admission.ConcurrencyLimits;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.Keyspaces;

/**
 * Admission of the clients of one keyspace to this store: their rate limit, their {@link ConcurrencyLimit}, and their
 * {@link Account} in the budget. A refusal is an {@link dev.ashlar.mvcc.EtcdException} with "too many requests". Thread-safe.
 */
public final class Load {
    /** Requests a second of a keyspace without a limit of its own. The keyspace {@code default} has none then. */
    static final int REQUESTS_PER_S = 5_000;

    /** A request exists as a message and as a command. */
    private static final int REQUEST_COPIES = 2;
    /** A waiter keeps its request, its own key, and the key before it in a request and in a watch. */
    private static final int WAITER_COPIES = 4;

    private static final int WAITER_BYTES = 2 << 10;

    private final Budget budget;
    private final Account account;
    private final ConcurrencyLimits limits;
    private final ConcurrencyLimit concurrency;
    private final Load strangers;
    private final Reservation watches;
    private final Rate rate = new Rate(System.nanoTime());
    private final Rate keepAliveRate = new Rate(System.nanoTime());
    private final LongAdder begun = new LongAdder();
    private final LongAdder refused = new LongAdder();

    /** @param strangers null for the load of the strangers itself */
    private Load(
            Budget budget, Account account, ConcurrencyLimits limits, ConcurrencyLimit concurrency, Load strangers) {
        this.limits = limits;
        this.concurrency = concurrency;
        this.budget = budget;
        this.account = account;
        this.strangers = strangers == null ? this : strangers;
        this.watches = account.empty(Resource.WATCHES);
    }

    /** The load from which those of the keyspaces are made. It admits clients whose keyspace is not known. */
    public static Load ofStore(Budget budget, ConcurrencyLimits limits) {
        return new Load(budget, budget.anonymous(), limits, limits.anonymous(), null);
    }

    /** The same with concurrency limits that do not adapt. */
    public static Load ofStore(Budget budget) {
        return ofStore(budget, ConcurrencyLimits.fixed(budget));
    }

    /** The load of a keyspace. Loads of the same keyspace share their account, but not their rate limit. */
    public Load ofKeyspace(int number) {
        return new Load(budget, budget.account(number), limits, limits.of(number), strangers);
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

    /**
     * Reserves an amount as soon as there is room. See {@link Resource} for who may wait. Must be called on an event loop, and
     * completes on the same one. Fails when the wait was too long.
     *
     * @param gone ends the wait. It keeps a listener for each wait, so it should not live much longer than one request
     */
    public Future<Reservation> reserve(Resource resource, long amount, Future<Void> gone) {
        CompletableFuture<Reservation> granted = account.reserve(resource, amount, Limits.MEMORY_WAIT_MS);
        if (granted.state() == java.util.concurrent.Future.State.SUCCESS) {
            return Future.succeededFuture(granted.resultNow());
        }
        Context context = Vertx.currentContext();
        Promise<Reservation> result = Promise.promise();
        gone.onComplete(left -> granted.cancel(false));
        var unused = granted.whenComplete((reservation, failure) -> context.runOnContext(now -> {
            if (failure == null) {
                result.complete(reservation);
            } else {
                refused.increment();
                result.fail(EtcdError.TOO_MANY_REQUESTS.exception());
            }
        }));
        return result.future();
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

    /** Begins a request that waits for nobody, by the size of its message. Returns what ends it. */
    public Runnable request(long size) {
        // Short responses are not reserved in advance, so no request begins while unsent ones fill the account.
        check(account.hasRoom(Resource.RESPONSE_BYTES));
        return begin(Resource.REQUESTS, Resource.REQUEST_BYTES, REQUEST_COPIES * size);
    }

    /** Begins a request of the HTTP API for keys, which is refused beyond the concurrency limit. Returns what ends it. */
    public Runnable httpRequest() {
        long sinceNanos = System.nanoTime();
        check(rate.take(sinceNanos) && concurrency.tryBegin(false));
        begun.increment();
        return () -> {
            long nowNanos = System.nanoTime();
            concurrency.ended(nowNanos - sinceNanos, nowNanos);
        };
    }

    /**
     * Runs a {@link #request} that has begun as soon as the concurrency limit has room. Refuses it only if it has queued for so
     * long that it would have timed out anyway. Must be called on an event loop, and runs the work on the same one.
     */
    public <T> Future<T> withinLimit(Supplier<Future<T>> work) {
        if (concurrency.tryEnter()) {
            return runEntered(work);
        }
        Context context = Vertx.currentContext();
        long queuedNanos = System.nanoTime();
        Promise<Void> admitted = Promise.promise();
        concurrency.enqueue(() -> context.runOnContext(admitted::complete));
        return admitted.future()
                .compose(_ -> runEntered(() -> {
                    check(System.nanoTime() - queuedNanos < TimeUnit.MILLISECONDS.toNanos(Limits.WRITE_TIMEOUT_MS));
                    return work.get();
                }));
    }

    private <T> Future<T> runEntered(Supplier<Future<T>> work) {
        long sinceNanos = System.nanoTime();
        Future<T> result;
        try {
            result = work.get();
        } catch (RuntimeException failed) {
            result = Future.failedFuture(failed);
        }
        return result.onComplete(_ -> {
            long nowNanos = System.nanoTime();
            concurrency.left(nowNanos - sinceNanos, nowNanos);
        });
    }

    /** The concurrency limit at the moment. */
    public int concurrencyLimit() {
        return concurrency.limit();
    }

    /** Begins a request that waits for other clients, such as Lock, by the size of its message. Returns what ends it. */
    public Runnable waiter(long size) {
        return begin(Resource.STREAMS, Resource.SESSION_BYTES, WAITER_BYTES + WAITER_COPIES * size);
    }

    private Runnable begin(Resource counted, Resource memory, long size) {
        check(rate.take(System.nanoTime()));
        Reservation request = take(counted, 1);
        Reservation bytes = account.empty(memory);
        if (!bytes.tryGrow(size)) {
            request.close();
            check(false);
        }
        begun.increment();
        return () -> {
            bytes.close();
            request.close();
        };
    }

    /** Counts a further write of a batch that has begun against the rate. Returns false when the write is beyond it. */
    public boolean tryWrite() {
        boolean isWithin = rate.take(System.nanoTime());
        (isWithin ? begun : refused).increment();
        return isWithin;
    }

    /** Begins a stream. Returns what ends it. */
    public Runnable stream() {
        return stream(rate);
    }

    /** Begins a stream of keep-alives. They have a rate of their own, so that other requests end no lease. */
    public Runnable keepAliveStream() {
        return stream(keepAliveRate);
    }

    private Runnable stream(Rate limit) {
        check(limit.take(System.nanoTime()));
        return begin(Resource.STREAMS);
    }

    private Runnable begin(Resource resource) {
        Reservation one = take(resource, 1);
        begun.increment();
        return one::close;
    }

    /** Begins a keep-alive, which may wait for earlier ones of its stream. Returns what ends it. */
    public Runnable keepAlive() {
        check(keepAliveRate.take(System.nanoTime()));
        return begin(Resource.KEEP_ALIVES);
    }

    /** Begins a watch. */
    public void watch() {
        check(watches.tryGrow(1));
    }

    /** Ends watches. */
    public void unwatch(int count) {
        watches.release(count);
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
        return watches.amount();
    }
}
