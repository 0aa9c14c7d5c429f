package dev.ashlar.store.forward;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;

/**
 * One family of requests for the {@link LeaderClient}: how this store executes them, and their form between stores. A
 * protocol only translates; it never waits or retries. Every list of results is in the order of its requests. Called on
 * event loops.
 *
 * @param <Q> type of a request
 * @param <R> type of its result
 */
public interface Protocol<Q, R> {
    /** What a request does, which decides whether it may be sent again after its response was lost. */
    enum Effect {
        READ,
        /** A write with an idempotency key: the shard applies it once, however often it arrives. */
        IDEMPOTENT_WRITE,
        WRITE
    }

    /**
     * HTTP request to another store.
     *
     * @param body null when there is none
     * @param holdsMemory whether the response must not wait for memory: the caller has reserved it, or it is a batch
     * @param writes whether the request may have changed something, so that its response goes ahead of those of reads
     */
    record Message(HttpMethod method, String uri, MultiMap headers, Buffer body, boolean holdsMemory, boolean writes) {
        public Message(HttpMethod method, String uri, MultiMap headers, Buffer body, boolean holdsMemory) {
            this(method, uri, headers, body, holdsMemory, false);
        }

        public Message(HttpMethod method, String uri, MultiMap headers, Buffer body) {
            this(method, uri, headers, body, false);
        }

        /**
         * The small calls of a batch must not wait for the memory of a large one. The leader has reserved that response,
         * and few batches are in flight.
         */
        Message sentAs(boolean isBatch, boolean isWrite) {
            return new Message(method, uri, headers, body, holdsMemory || isBatch, isWrite);
        }
    }

    Effect effect(Q request);

    /**
     * Executes requests on this store, and completes on the caller's event loop. Empty when only another store can
     * execute them. A read has to limit its own time.
     */
    Optional<Future<List<Result<R>>>> executeHere(int shard, List<Q> requests);

    /**
     * Approximate size of a request that may share a message with others. Empty for a request that may take long, since
     * all requests of a message get their responses together.
     */
    OptionalInt batchBytes(Q request);

    /** Number of the keyspace of a request. Requests of different keyspaces share no message and no queue. */
    int keyspace(Q request);

    /** Whether a request must not wait behind others. Such requests have batches of their own, which stay small. */
    default boolean isUrgent(Q request) {
        return false;
    }

    /** Whether a request has spent so long in stores that it must not be executed or sent any more. */
    default boolean isTooOld(Q request) {
        return false;
    }

    /** Encodes requests. Those without {@link #batchBytes} come only with the others of the same call. */
    Message encode(int shard, List<Q> requests);

    /**
     * Decodes the response of another store. Empty when it is not of this protocol; the HTTP status then decides.
     *
     * @param store name of the store that responded
     */
    Optional<List<Result<R>>> decode(int shard, List<Q> requests, Forwarded.Answered response, String store);
}
