package dev.ashlar.etcd.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.common.Limits;
import dev.ashlar.common.admission.ConcurrencyLimit;
import dev.ashlar.common.admission.ConcurrencyLimits;
import dev.ashlar.common.admission.Load;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.Keyspaces;

/** What etcd's port adds to a {@link Load}: the error "too many requests", and waits on event loops. */
public final class EtcdLoad {
    /** A surplus of a body's reservation up to this size is not worth the lock of the pool. */
    private static final int SURPLUS_BYTES = 256;

    private EtcdLoad() {}

    /** See {@link Load#ofStore}. */
    public static Load ofStore(Budget budget, ConcurrencyLimits limits) {
        return Load.ofStore(budget, limits, EtcdError.TOO_MANY_REQUESTS::exception);
    }

    /** The same with concurrency limits that do not adapt. */
    public static Load ofStore(Budget budget) {
        return ofStore(budget, ConcurrencyLimits.fixed(budget));
    }

    /**
     * Reserves an amount as soon as there is room. See {@link Resource} for who may wait. Must be called on an event loop, and
     * completes on the same one. Fails when the wait was too long.
     *
     * @param gone ends the wait. It keeps a listener for each wait, so it should not live much longer than one request
     */
    public static Future<Reservation> reserve(Load load, Resource resource, long amount, Future<Void> gone) {
        return reserve(load, resource, amount, gone, Limits.MEMORY_WAIT_MS);
    }

    private static Future<Reservation> reserve(
            Load load, Resource resource, long amount, Future<Void> gone, long waitMs) {
        CompletableFuture<Reservation> granted = load.account().reserve(resource, amount, waitMs);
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
                result.fail(load.refuse());
            }
        }));
        return result.future();
    }

    /** Runs the work of a request once the request is {@linkplain #admit admitted}. */
    public static <T> Future<T> request(
            Load load, long size, Reservation memory, Future<Void> gone, Supplier<Future<T>> work) {
        Future<Reservation> admitted = admit(load, size, memory, gone);
        return admitted.compose(_ -> work.get()).onComplete(_ -> admitted.onSuccess(Reservation::close));
    }

    /** The same for a call that needs no login, and so takes nothing from the clients of the keyspace. */
    public static <T> Future<T> strangersRequest(Load load, long size, Future<Void> gone, Supplier<Future<T>> work) {
        Reservation memory = load.strangers().account().empty(Resource.REQUEST_BYTES);
        return Future.succeededFuture()
                .compose(_ -> request(load.strangers(), size, memory, gone, work))
                .onComplete(_ -> memory.close());
    }

    /**
     * Admits a request that waits for no other client, as soon as the budget has room. Throws when the request is beyond the rate,
     * or when the queue is full. Must be called on an event loop, and completes on the same one.
     *
     * @param memory what the body has reserved so far. It is adjusted to the size of the message, and the caller closes it
     * @return the reservation of one request in flight
     */
    static Future<Reservation> admit(Load load, long size, Reservation memory, Future<Void> gone) {
        load.countRequest();
        long bytes = Load.REQUEST_COPIES * size;
        if (memory.amount() > bytes + SURPLUS_BYTES) {
            memory.resize(bytes);
        }
        boolean hasBytes = memory.amount() >= bytes || memory.tryGrow(bytes - memory.amount());
        Account account = load.account();
        Reservation request = account.empty(Resource.REQUESTS);
        // Short responses are not reserved in advance, so no request begins while unsent ones fill the account.
        if (hasBytes && account.hasRoom(Resource.RESPONSE_BYTES) && request.tryGrow(1)) {
            return Future.succeededFuture(request);
        }
        Reservation queued = account.tryReserveQueued(Budget.QUEUED_REQUEST_BYTES + (hasBytes ? 0 : size))
                .orElseThrow(load::refuse);
        Future<?> reserved = Future.succeededFuture();
        if (!hasBytes) {
            memory.resize(0);
            reserved = reserve(load, Resource.REQUEST_BYTES, bytes, gone, Limits.ADMISSION_WAIT_MS)
                    .onSuccess(memory::absorb);
        }
        return reserved.compose(_ -> reserve(load, Resource.REQUESTS, 1, gone, Limits.ADMISSION_WAIT_MS))
                .onSuccess(request::absorb)
                .compose(_ -> reserve(load, Resource.RESPONSE_BYTES, 1, gone))
                .onComplete(Reservation::close, _ -> request.close())
                .onComplete(_ -> queued.close())
                .map(request);
    }

    /** Requests a second that each store serves for a keyspace; 0 for no limit. */
    public static int requestsPerS(KeyspaceEntry keyspace) {
        boolean isSet = keyspace.getRequestsPerS() > 0 || keyspace.getNumber() == Keyspaces.DEFAULT;
        return isSet ? keyspace.getRequestsPerS() : Load.REQUESTS_PER_S;
    }

    /**
     * Runs an {@linkplain #admit admitted} request as soon as the concurrency limit has room. Refuses it only if it has queued for so
     * long that it would have timed out anyway. Must be called on an event loop, and runs the work on the same one.
     */
    public static <T> Future<T> withinLimit(Load load, Supplier<Future<T>> work) {
        ConcurrencyLimit concurrency = load.concurrency();
        if (concurrency.tryEnter()) {
            return runEntered(concurrency, work);
        }
        Context context = Vertx.currentContext();
        long queuedNanos = System.nanoTime();
        Promise<Void> admitted = Promise.promise();
        concurrency.enqueue(() -> context.runOnContext(admitted::complete));
        return admitted.future()
                .compose(_ -> runEntered(concurrency, () -> {
                    if (System.nanoTime() - queuedNanos >= TimeUnit.MILLISECONDS.toNanos(Limits.WRITE_TIMEOUT_MS)) {
                        throw load.refuse();
                    }
                    return work.get();
                }));
    }

    private static <T> Future<T> runEntered(ConcurrencyLimit concurrency, Supplier<Future<T>> work) {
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
}
