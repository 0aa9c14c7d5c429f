package dev.ashlar.store.etcd.local;

import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;
import io.vertx.core.Promise;

import dev.ashlar.access.load.MemoryWait;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.NoRoomException;

/**
 * Reserves the memory of an etcd response before the response is made. The reservation ends when the listeners of the result
 * have returned: by then the connection counts what it could not send. On event loops.
 */
final class ResponseMemory {
    /** A response exists as a message, encoded, and in the frame of its protocol. */
    private static final int COPIES = 3;

    private ResponseMemory() {}

    /** Runs a command whose response has about {@code bytes}. Without room it fails, and the command has not run. */
    static Future<ByteString> ofCommand(
            Account account, long bytes, boolean mayWait, Supplier<Future<ByteString>> command) {
        if (bytes <= Budget.UNRESERVED_BYTES) {
            return command.get();
        }
        Future<Reservation> reserved = mayWait
                ? await(account, COPIES * bytes)
                : account.tryReserveOutOfTurn(Resource.RESPONSE_BYTES, COPIES * bytes)
                        .map(Future::succeededFuture)
                        .orElseGet(() -> Future.failedFuture(MemoryWait.refusal()));
        return holding(reserved, memory -> command.get());
    }

    /**
     * Runs a read that grows its reservation as it goes. When it fails with a {@link NoRoomException}, it releases everything,
     * waits for the larger amount, and runs again. So it never waits while it holds memory.
     *
     * @param mayWait false for a read in another store's batch. Without room it gets {@link EtcdError#NO_LEADER}, on which that
     *     store sends it again, alone
     */
    static Future<ByteString> ofRead(Account account, boolean mayWait, Function<Reservation, Future<ByteString>> read) {
        Future<ByteString> first = holding(Future.succeededFuture(account.empty(Resource.RESPONSE_BYTES)), read);
        if (mayWait) {
            return retrying(account, first, read);
        }
        return first.recover(failure ->
                Future.failedFuture(failure instanceof NoRoomException ? EtcdError.NO_LEADER.exception() : failure));
    }

    /** For a read of one key, whose size is known only afterwards. Throws unless the reservation can hold the response. */
    static void fit(Reservation memory, long bytes) {
        long missing = COPIES * bytes - memory.amount();
        if (bytes > Budget.UNRESERVED_BYTES && missing > 0 && !memory.tryGrow(missing)) {
            throw new NoRoomException(COPIES * bytes);
        }
    }

    private static Future<ByteString> retrying(
            Account account, Future<ByteString> attempt, Function<Reservation, Future<ByteString>> read) {
        return attempt.recover(failure -> failure instanceof NoRoomException noRoom
                ? retrying(account, holding(await(account, noRoom.retryBytes()), read), read)
                : Future.failedFuture(failure));
    }

    private static Future<Reservation> await(Account account, long bytes) {
        return MemoryWait.reserve(account, Resource.RESPONSE_BYTES, bytes);
    }

    private static Future<ByteString> holding(
            Future<Reservation> reserved, Function<Reservation, Future<ByteString>> work) {
        Promise<ByteString> response = Promise.promise();
        reserved.onFailure(late -> response.fail(EtcdError.TOO_MANY_REQUESTS.exception()))
                .onSuccess(memory -> reserved.compose(work).onComplete(result -> {
                    try {
                        if (result.failed()) {
                            memory.close();
                        }
                        response.handle(result);
                    } finally {
                        if (memory.amount() > 0) {
                            memory.close();
                        }
                    }
                }));
        return response.future();
    }
}
