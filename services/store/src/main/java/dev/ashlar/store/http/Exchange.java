package dev.ashlar.store.http;

import java.util.Optional;

import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.forward.LeaderWait;
import dev.ashlar.store.kv.FencingToken;

/**
 * One request for a key, on its way to exactly one answer: whoever comes second (a result after its deadline, a
 * deadline after the client went away) finds it answered and does nothing. On the event loop of its connection; only
 * {@link #onLoop} may be called from elsewhere.
 */
final class Exchange extends Deadlines.Entry {
    static final String NOT_CONFIRMED = "the write was not confirmed in time";

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Context context;
    private final String key;
    private final int shard;
    private Optional<WaitingRead> waiting = Optional.empty();
    private boolean answered;
    private boolean sentElsewhere;
    /** An earlier try got no answer, and may have been applied. */
    private boolean perhapsDone;

    private final LeaderWait leaderWait;

    Exchange(HttpServerRequest request, Context context, String key, int shard) {
        this.request = request;
        this.response = request.response();
        this.context = context;
        this.key = key;
        this.shard = shard;
        this.leaderWait = new LeaderWait(context.owner());
    }

    HttpServerRequest request() {
        return request;
    }

    HttpMethod method() {
        return request.method();
    }

    boolean isWrite() {
        return method().equals(HttpMethod.PUT) || method().equals(HttpMethod.DELETE);
    }

    String key() {
        return key;
    }

    int shard() {
        return shard;
    }

    /**
     * Begins a write anew that may have been applied, when that is safe: under an idempotency key the shard applies it
     * once, and gives the first answer again.
     *
     * @return false when the write has no such key, or has waited as long as it may; then nothing will run
     */
    boolean repeats(Runnable again) {
        if (idempotencyKey().isEmpty()) {
            return false;
        }
        perhapsDone = true;
        return waitsForLeader(again);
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

    /** The same request once more, for a read that waited. */
    Exchange again() {
        return new Exchange(request, context, key, shard);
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
        return true;
    }

    /** Notes that a write has left for the log or another store: from now on its outcome may be unknown. */
    void markSent() {
        sentElsewhere = true;
    }

    /** Notes that what left was turned away, and nothing was changed. */
    void markTurnedAway() {
        sentElsewhere = false;
    }

    /**
     * Runs a task when there may be a leader, unless the request is answered by then; false when there is no time left.
     */
    boolean waitsForLeader(Runnable again) {
        return leaderWait.retry(() -> {
            if (!answered) {
                again.run();
            }
        });
    }

    /** Takes the right to answer. False when somebody has, or nobody waits any more. */
    boolean claim() {
        if (answered) {
            return false;
        }
        answered = true;
        done();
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

    /** Whether an answer with this code says that nothing was done, which is true of the last try alone. */
    boolean hidesAnEarlierTry(int status) {
        return perhapsDone && (status == 429 || status == 503);
    }

    /** Answers with a problem, unless it has been answered. */
    void fail(ApiException cause) {
        ApiException problem = hidesAnEarlierTry(cause.code().status())
                ? unknownOutcome("an earlier try of the write got no answer, and now " + cause.getMessage())
                : cause;
        if (claim()) {
            response.headers().set(Headers.SHARD, Integer.toString(shard));
            ProblemAnswer.send(request, problem);
        }
    }

    void fail(ErrorCode code, String detail) {
        fail(new ApiException(code, detail));
    }

    /** The text of a timeout: a client must know whether it may simply try again. */
    ApiException unknownOutcome(String why) {
        return unknownOutcome(why, idempotencyKey().isPresent());
    }

    static ApiException unknownOutcome(String why, boolean hasIdempotencyKey) {
        String retry = hasIdempotencyKey
                ? "A retry with the same Idempotency-Key is safe."
                : "Read the key before writing again, or use an Idempotency-Key to make retries safe.";
        return new ApiException(
                ErrorCode.TIMEOUT, why + "; the outcome is unknown: the write may take effect, or not. " + retry);
    }

    @Override
    protected void expired() {
        if (isWrite() && (sentElsewhere || perhapsDone)) {
            fail(unknownOutcome(NOT_CONFIRMED));
        } else {
            fail(new ApiException(ErrorCode.NO_LEADER, "no leader of shard " + shard + " answered in time", 1_000));
        }
    }
}
