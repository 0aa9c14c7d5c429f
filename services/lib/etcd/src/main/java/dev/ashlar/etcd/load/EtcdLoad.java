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
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.Keyspaces;

/** What etcd's port adds to a {@link Load}: the error "too many requests", and waits on event loops. */
public final class EtcdLoad {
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
        CompletableFuture<Reservation> granted = load.account().reserve(resource, amount, Limits.MEMORY_WAIT_MS);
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

    /** Requests a second that each store serves for a keyspace; 0 for no limit. */
    public static int requestsPerS(KeyspaceEntry keyspace) {
        boolean isSet = keyspace.getRequestsPerS() > 0 || keyspace.getNumber() == Keyspaces.DEFAULT;
        return isSet ? keyspace.getRequestsPerS() : Load.REQUESTS_PER_S;
    }

    /**
     * Runs a {@link Load#request} that has begun as soon as the concurrency limit has room. Refuses it only if it has queued for so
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
