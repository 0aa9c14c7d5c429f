package dev.ashlar.store.http;

import java.util.Optional;
import java.util.function.Consumer;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.load.ConnectionMemory;
import dev.ashlar.access.load.MemoryWait;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.store.api.Fences;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.forward.Deadlines;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.forward.LeaderClient;
import dev.ashlar.store.forward.Protocol;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KeyspaceRef;

/**
 * A request for a key that gets exactly one response. A later attempt to respond, such as a result after the deadline,
 * does nothing. Confined to the connection's event loop; only {@link #onLoop} may be called from other threads.
 */
final class PendingRequest extends Deadlines.Entry {
    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Context context;
    private final KeyspaceRef keyspace;
    private final String key;
    private final int shard;
    private Optional<WaitingRead> waiting = Optional.empty();
    /**
     * Reservation in the memory budget for a large response. Released once the response is sent, or once a long poll
     * discards the response to wait for a change.
     */
    private Optional<Reservation> memory = Optional.empty();

    private boolean responded;

    PendingRequest(HttpServerRequest request, Context context, KeyspaceRef keyspace, String key, int shard) {
        this.request = request;
        this.response = request.response();
        this.context = context;
        this.keyspace = keyspace;
        this.key = key;
        this.shard = shard;
    }

    HttpServerRequest request() {
        return request;
    }

    HttpMethod method() {
        return request.method();
    }

    KeyspaceRef keyspace() {
        return keyspace;
    }

    String key() {
        return key;
    }

    int shard() {
        return shard;
    }

    /**
     * Whether another store forwarded the request, which must then not be forwarded again. The header
     * {@code Ashlar-Forwarded} is trusted only if the sender authenticated as a node of the cluster, or if
     * authentication is off.
     */
    boolean isForwarded() {
        return request.headers().contains(Headers.FORWARDED) && AccessFilter.isPeer(request);
    }

    Optional<String> idempotencyKey() {
        return Optional.ofNullable(request.getHeader(Headers.IDEMPOTENCY_KEY));
    }

    /** The fencing token of the request. Throws if its header is not valid. */
    Optional<FencingToken> fence() {
        return Fences.of(request);
    }

    /** Runs a task on the event loop of the connection. May be called from any thread. */
    void onLoop(Runnable task) {
        context.runOnContext(now -> task.run());
    }

    boolean hasResponded() {
        return responded;
    }

    /** Whether the request already has a response, or its client has disconnected. */
    boolean isCancelled() {
        return responded || response.closed();
    }

    /**
     * Returns a fresh copy of this request, for a long poll's next read of its key. Each instance can respond only
     * once, and suspending the poll ({@link #parks}) counts as its response.
     */
    PendingRequest again() {
        return new PendingRequest(request, context, keyspace, key, shard);
    }

    void waits(WaitingRead read) {
        waiting = Optional.of(read);
    }

    /**
     * Suspends a long poll until its key changes or its wait times out, if the response about to be sent has the status
     * 304 (still unchanged) or 404 (still missing). Returns true if suspended: the caller must then send nothing, and a
     * copy of this request ({@link #again}) responds later.
     */
    boolean parks(int status) {
        if (responded || waiting.isEmpty() || !waiting.get().parks(status)) {
            return false;
        }
        responded = true;
        done();
        memory.ifPresent(room -> onLoop(room::close));
        return true;
    }

    /**
     * Reserves memory for a response with a value of this size, and returns true if the response can be sent now. On
     * false, the caller must drop the value: {@code again} repeats the read once the memory is reserved, or the request
     * gets an error if the wait for memory fails.
     */
    boolean hasRoomOrWaits(int valueBytes, Runnable again) {
        if (valueBytes <= Budget.UNRESERVED_BYTES || memory.isPresent() || method().equals(HttpMethod.HEAD)) {
            return true;
        }
        Future<Reservation> reserved =
                MemoryWait.reserve(ConnectionMemory.of(request).account(), Resource.RESPONSE_BYTES, 2L * valueBytes);
        boolean hasRoom = reserved.succeeded();
        reserved.onFailure(late -> fail(MemoryWait.refusal())).onSuccess(room -> {
            if (responded) {
                room.close();
                return;
            }
            memory = Optional.of(room);
            if (!hasRoom) {
                again.run();
            }
        });
        return hasRoom;
    }

    /** Claims the right to respond. False if the request already has a response, or its client has disconnected. */
    boolean claim() {
        if (responded) {
            return false;
        }
        responded = true;
        done();
        memory.ifPresent(room -> onLoop(room::close));
        waiting.ifPresent(WaitingRead::close);
        return !response.closed() && !response.ended();
    }

    /**
     * Sets the HTTP response's status, and its headers for the shard, the serving store and the revision. That is a
     * write's own revision, or for a read the current revision of the shard or keyspace; omitted if negative.
     */
    HttpServerResponse head(int status, CharSequence servedBy, long revision) {
        response.setStatusCode(status);
        response.headers().set(Headers.SHARD, Integer.toString(shard)).set(Headers.SERVED_BY, servedBy);
        if (revision >= 0) {
            response.headers().set(Headers.REVISION, Long.toString(revision));
        }
        return response;
    }

    /** Ends the response with a body. A response to HEAD gets only the Content-Length. */
    void end(byte[] body) {
        response.headers().set(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length));
        if (method().equals(HttpMethod.HEAD)) {
            end();
        } else {
            response.end(Buffer.buffer(body));
        }
    }

    void end() {
        response.end();
    }

    /**
     * Executes a request locally if this store can serve it, and otherwise forwards it to the shard's leader. A request
     * that another store has already forwarded fails with {@code no_leader} instead of being forwarded again.
     *
     * @return the result, which also arrives if the client has disconnected
     */
    <Q, R> Future<Result<R>> send(
            LeaderClient leader, Protocol<Q, R> protocol, Q request, Consumer<Result.Served<R>> served) {
        boolean isForwarded = isForwarded();
        Future<Result<R>> result = isForwarded
                ? leader.serve(protocol, shard, request)
                : leader.send(protocol, shard, request, this::isCancelled);
        return result.onSuccess(last -> {
            switch (last) {
                case Result.Served<R> value -> served.accept(value);
                case Result.Failed<R>(Failure failure) -> {
                    if (isForwarded && !responded && failure.kind() == Failure.Kind.NO_LEADER) {
                        response.putHeader(Headers.NOT_LEADER, leader.leaderOf(shard));
                    }
                    fail(failure.httpError());
                }
            }
        });
    }

    /** Sends an error response, unless the request already has a response. */
    void fail(ApiException problem) {
        if (claim()) {
            response.headers().set(Headers.SHARD, Integer.toString(shard));
            ProblemAnswer.send(request, problem);
        }
    }

    void fail(ErrorCode code, String detail) {
        fail(new ApiException(code, detail));
    }

    /**
     * Fails a read whose deadline has passed. Writes are timed out by the {@link LeaderClient} instead, which knows
     * whether the write was sent and so may have been applied.
     */
    @Override
    protected void expired() {
        fail(Failure.expired(shard).httpError());
    }
}
