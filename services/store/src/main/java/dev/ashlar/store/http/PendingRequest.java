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
 * One request for a key, on its way to exactly one answer: whoever comes second (a result after its deadline, a
 * deadline after the client went away) finds it answered and does nothing. On the event loop of its connection; only
 * {@link #onLoop} may be called from elsewhere.
 */
final class PendingRequest extends Deadlines.Entry {
    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Context context;
    private final KeyspaceRef keyspace;
    private final String key;
    private final int shard;
    private Optional<WaitingRead> waiting = Optional.empty();
    /** Room for a large response, after a wait for it. */
    private Optional<Reservation> memory = Optional.empty();

    private boolean answered;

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
     * Whether another store sent it: then it must be answered here. The word of a client is not taken for it; while no
     * tokens are asked for, everybody's is.
     */
    boolean isForwarded() {
        return request.headers().contains(Headers.FORWARDED) && AccessFilter.isPeer(request);
    }

    Optional<String> idempotencyKey() {
        return Optional.ofNullable(request.getHeader(Headers.IDEMPOTENCY_KEY));
    }

    /** The lock that the writer says it holds; throws when its header is not valid. */
    Optional<FencingToken> fence() {
        return Fences.of(request);
    }

    /** Runs on the event loop of the connection. From any thread. */
    void onLoop(Runnable task) {
        context.runOnContext(now -> task.run());
    }

    boolean isAnswered() {
        return answered;
    }

    /** Whether nobody waits for a result any more. */
    boolean isCancelled() {
        return answered || response.closed();
    }

    /** The same request once more, for a read that waited. */
    PendingRequest again() {
        return new PendingRequest(request, context, keyspace, key, shard);
    }

    void waits(WaitingRead read) {
        waiting = Optional.of(read);
    }

    /** Whether the answer is held back since it would tell a waiting client nothing new; it is over then. */
    boolean parks(int status) {
        if (answered || waiting.isEmpty() || !waiting.get().parks(status)) {
            return false;
        }
        answered = true;
        done();
        memory.ifPresent(room -> onLoop(room::close));
        return true;
    }

    /**
     * Whether the budget has room for a response with a value of this size. If not, the caller drops the value, and
     * {@code again} runs once there is room, unless the request is refused first.
     */
    boolean hasRoomOrWaits(int valueBytes, Runnable again) {
        if (valueBytes <= Budget.UNRESERVED_BYTES || memory.isPresent() || method().equals(HttpMethod.HEAD)) {
            return true;
        }
        Future<Reservation> reserved =
                MemoryWait.reserve(ConnectionMemory.of(request).account(), Resource.RESPONSE_BYTES, 2L * valueBytes);
        boolean hasRoom = reserved.succeeded();
        reserved.onFailure(late -> fail(MemoryWait.refusal())).onSuccess(room -> {
            if (answered) {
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

    /** Takes the right to answer. False when somebody has, or nobody waits any more. */
    boolean claim() {
        if (answered) {
            return false;
        }
        answered = true;
        done();
        memory.ifPresent(room -> onLoop(room::close));
        waiting.ifPresent(WaitingRead::close);
        return !response.closed() && !response.ended();
    }

    /** Sets the headers of every answer of a shard. */
    HttpServerResponse head(int status, CharSequence servedBy, long revision) {
        response.setStatusCode(status);
        response.headers().set(Headers.SHARD, Integer.toString(shard)).set(Headers.SERVED_BY, servedBy);
        if (revision >= 0) {
            response.headers().set(Headers.REVISION, Long.toString(revision));
        }
        return response;
    }

    /** Ends the answer; for HEAD, with the length of the body alone. */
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

    /** Has the leader execute a request. One that another store has forwarded is never forwarded again. */
    <Q, R> void send(LeaderClient leader, Protocol<Q, R> protocol, Q request, Consumer<Result.Served<R>> served) {
        boolean isForwarded = isForwarded();
        Future<Result<R>> result = isForwarded
                ? leader.serve(protocol, shard, request)
                : leader.send(protocol, shard, request, this::isCancelled);
        result.onSuccess(last -> {
            switch (last) {
                case Result.Served<R> value -> served.accept(value);
                case Result.Failed<R>(Failure failure) -> {
                    if (isForwarded && !answered && failure.kind() == Failure.Kind.NO_LEADER) {
                        response.putHeader(Headers.NOT_LEADER, leader.leaderOf(shard));
                    }
                    fail(failure.httpError());
                }
            }
        });
    }

    /** Answers with a problem, unless it has been answered. */
    void fail(ApiException problem) {
        if (claim()) {
            response.headers().set(Headers.SHARD, Integer.toString(shard));
            ProblemAnswer.send(request, problem);
        }
    }

    void fail(ErrorCode code, String detail) {
        fail(new ApiException(code, detail));
    }

    /** Only reads have this deadline. The {@link LeaderClient} limits a write, since it knows whether it was sent. */
    @Override
    protected void expired() {
        fail(Failure.expired(shard).httpError());
    }
}
