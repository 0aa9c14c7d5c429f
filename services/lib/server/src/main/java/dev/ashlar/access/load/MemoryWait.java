package dev.ashlar.access.load;

import java.util.concurrent.CompletableFuture;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/**
 * Lets a request wait until the process's memory budget has room for its body or response, without blocking an event
 * loop.
 */
public final class MemoryWait {
    private static final long RETRY_AFTER_MS = 1_000;

    private MemoryWait() {}

    /**
     * Reserves memory as soon as the budget has room. Must be called in a Vert.x context, and completes in the same
     * one. Fails with {@link #refusal} after {@link Limits#MEMORY_WAIT_MS}.
     */
    public static Future<Reservation> reserve(Account account, Resource resource, long amount) {
        CompletableFuture<Reservation> granted = account.reserve(resource, amount, Limits.MEMORY_WAIT_MS);
        if (granted.isDone() && !granted.isCompletedExceptionally()) {
            return Future.succeededFuture(granted.resultNow());
        }
        Context context = Vertx.currentContext();
        Promise<Reservation> result = Promise.promise();
        var unused = granted.whenComplete((reservation, late) -> context.runOnContext(now -> {
            if (late == null) {
                result.complete(reservation);
            } else {
                result.fail(refusal());
            }
        }));
        return result.future();
    }

    /** The 429 error for a request that does not fit into the memory budget. */
    public static ApiException refusal() {
        return new ApiException(
                ErrorCode.TOO_MANY_REQUESTS,
                "other requests use all the memory that this store has for clients. Nothing was changed; retry",
                RETRY_AFTER_MS);
    }
}
