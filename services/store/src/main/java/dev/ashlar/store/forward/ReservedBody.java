package dev.ashlar.store.forward;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.common.Limits;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/** Body of one response of another store, which is read only after its memory is reserved. Belongs to one event loop. */
final class ReservedBody implements AutoCloseable {
    /** The buffer, its bytes as an array, and their decoded form. */
    private static final int COPIES = 3;

    private final Account memory;
    private final boolean mayWait;
    private Optional<CompletableFuture<Reservation>> reservation = Optional.empty();

    /**
     * @param mayWait false for a batch, whose small calls must not wait for the memory of a large one. Its response is counted
     *     at once: the leader has reserved it, and few batches are in flight
     */
    ReservedBody(Account memory, boolean mayWait) {
        this.mayWait = mayWait;
        this.memory = memory;
    }

    /** Reads the body. Fails when the connection breaks, or when the budget has no room within the write timeout. */
    Future<Buffer> read(HttpClientResponse response) {
        Future<Buffer> body = response.body();
        String length = response.getHeader(HttpHeaders.CONTENT_LENGTH);
        long bytes =
                length == null || response.request().getMethod().equals(HttpMethod.HEAD) ? 0 : Long.parseLong(length);
        if (bytes > Budget.SMALL_BYTES && !mayWait) {
            Reservation counted = memory.empty(Resource.RESPONSE_BYTES);
            counted.resize(COPIES * bytes);
            reservation = Optional.of(CompletableFuture.completedFuture(counted));
        } else if (bytes > Budget.SMALL_BYTES) {
            Context context = Vertx.currentContext();
            response.pause();
            CompletableFuture<Reservation> room =
                    memory.reserve(Resource.RESPONSE_BYTES, COPIES * bytes, Limits.WRITE_TIMEOUT_MS);
            reservation = Optional.of(room);
            Future.fromCompletionStage(room, context).onComplete(reserved -> {
                if (reserved.succeeded()) {
                    response.resume();
                } else {
                    response.request().connection().close();
                }
            });
        }
        return body;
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
