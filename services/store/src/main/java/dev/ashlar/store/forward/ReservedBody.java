package dev.ashlar.store.forward;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/** Body of one response of another store, which is read only after its memory is reserved. Belongs to one event loop. */
final class ReservedBody implements AutoCloseable {
    /** The buffer, its bytes as an array, and their decoded form. */
    private static final int COPIES = 3;

    private final Account memory;
    private final long waitMs;
    private final boolean isOfWrite;
    private Optional<CompletableFuture<Reservation>> reservation = Optional.empty();

    /**
     * @param waitMs how long to wait for room; 0 counts the body at once, even beyond the budget
     * @param isOfWrite whether the body tells the outcome of a write. It waits only when the pool has no room
     */
    ReservedBody(Account memory, long waitMs, boolean isOfWrite) {
        this.isOfWrite = isOfWrite;
        this.memory = memory;
        this.waitMs = waitMs;
    }

    /** Reads the body. Fails when the connection breaks, or when the budget has no room in time. */
    Future<Buffer> read(HttpClientResponse response) {
        String length = response.getHeader(HttpHeaders.CONTENT_LENGTH);
        long bytes =
                length == null || response.request().getMethod().equals(HttpMethod.HEAD) ? 0 : Long.parseLong(length);
        if (bytes <= Budget.SMALL_BYTES) {
            return response.body();
        }
        if (waitMs == 0) {
            Reservation counted = memory.empty(Resource.RESPONSE_BYTES);
            counted.resize(COPIES * bytes);
            reservation = Optional.of(CompletableFuture.completedFuture(counted));
            return response.body();
        }
        reservation = isOfWrite
                ? memory.tryReserveOutOfTurn(Resource.RESPONSE_BYTES, COPIES * bytes)
                        .map(CompletableFuture::completedFuture)
                : Optional.empty();
        if (reservation.isPresent()) {
            return response.body();
        }
        Promise<Buffer> body = Promise.promise();
        response.pause().exceptionHandler(body::tryFail);
        CompletableFuture<Reservation> room = memory.reserve(Resource.RESPONSE_BYTES, COPIES * bytes, waitMs);
        reservation = Optional.of(room);
        Future.fromCompletionStage(room, Vertx.currentContext()).onComplete(reserved -> {
            if (reserved.succeeded()) {
                response.body().onComplete(body::tryComplete, body::tryFail);
            } else {
                // Without a reader the body is discarded. The connection may serve another request already.
                body.tryFail(reserved.cause());
            }
            response.resume();
        });
        return body.future();
    }

    @Override
    public void close() {
        reservation.ifPresent(room -> {
            if (!room.cancel(false)) {
                var unused = room.thenAccept(Reservation::close);
            }
        });
    }
}
