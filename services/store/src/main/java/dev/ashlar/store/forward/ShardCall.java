package dev.ashlar.store.forward;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.jboss.logging.Logger;

import dev.ashlar.common.Limits;
import dev.ashlar.store.forward.Protocol.Effect;

/**
 * Requests of one client for one shard, from their first attempt to their results: the retry loop of the store.
 *
 * <ol>
 *   <li>An attempt executes the requests on this store if it can, and forwards them otherwise.
 *   <li>Requests that found no leader are attempted again, as long as the {@link LeaderWait} allows. So a request
 *       outlives an election (S6).
 *   <li>Requests with an unknown outcome are attempted again only if all of them are reads or have idempotency keys (S4).
 *   <li>Requests for which the leader had no room are attempted again in the first half of their time.
 *   <li>Only the last requests of the list are ever repeated, so that the order holds.
 *   <li>Once a write may have been applied, its every failure is {@link Failure.Kind#UNKNOWN}.
 * </ol>
 *
 * <p>Belongs to one event loop.
 */
final class ShardCall<Q, R> extends Deadlines.Entry {
    private static final Logger LOG = Logger.getLogger(ShardCall.class);

    /** A later attempt would likely turn a refusal into an unknown outcome. */
    private static final long OVERLOAD_RETRY_LEFT_NANOS = TimeUnit.MILLISECONDS.toNanos(Limits.WRITE_TIMEOUT_MS / 2);

    private enum State {
        /** In a queue, or waiting for a leader. */
        WAITING,
        EXECUTING_HERE,
        IN_FLIGHT,
        FINISHED
    }

    private final Protocol<Q, R> protocol;
    private final int shard;
    private final BooleanSupplier isCancelled;
    private final LeaderWait leaderWait;
    private final Consumer<ShardCall<Q, R>> forward;
    private final Promise<List<Result<R>>> promise = Promise.promise();
    private final List<Result<R>> results;

    /** The requests that have no result yet. */
    private List<Q> pending;

    private State state = State.WAITING;
    private boolean isExpired;
    private boolean wasSent;
    private boolean foundNoRoom;

    /** Whether an earlier attempt of the pending requests has an unknown outcome. */
    private boolean mayBeApplied;

    /** @param forward sends the pending requests to another store, and ends the attempt with {@link #ended} */
    ShardCall(
            Protocol<Q, R> protocol,
            int shard,
            List<Q> requests,
            BooleanSupplier isCancelled,
            LeaderWait leaderWait,
            Consumer<ShardCall<Q, R>> forward) {
        this.protocol = protocol;
        this.shard = shard;
        this.pending = requests;
        this.results = new ArrayList<>(requests.size());
        this.isCancelled = isCancelled;
        this.leaderWait = leaderWait;
        this.forward = forward;
    }

    Protocol<Q, R> protocol() {
        return protocol;
    }

    int shard() {
        return shard;
    }

    List<Q> pending() {
        return pending;
    }

    Future<List<Result<R>>> results() {
        return promise.future();
    }

    /** Whether the leader may have turned the call away for lack of memory, for which only a message of its own can wait. */
    boolean needsOwnMessage() {
        return (wasSent && readsOnly()) || (foundNoRoom && !protocol.isUrgent(pending.getFirst()));
    }

    /** Whether the call only reads and nobody waits for it, so that the leader may stop working on it. */
    boolean isAbandonedRead() {
        return (state == State.FINISHED || isCancelled.getAsBoolean()) && readsOnly();
    }

    void attempt() {
        if (!goesOn()) {
            return;
        }
        state = State.EXECUTING_HERE;
        Optional<Future<List<Result<R>>>> here = protocol.executeHere(shard, pending);
        if (here.isEmpty()) {
            forward();
            return;
        }
        here.get().onComplete(attempt -> {
            if (attempt.failed()) {
                LOG.errorf(attempt.cause(), "a request for shard %d failed", shard);
                failed(Failure.unknown("the request failed; see the log of the store"));
            } else if (state != State.FINISHED && foundNoLeader(attempt.result())) {
                // Leadership has just moved, or a follower could not catch up. The leader may be known.
                forward();
            } else {
                ended(attempt.result());
            }
        });
    }

    private void forward() {
        state = State.WAITING;
        forward.accept(this);
    }

    /** Notes that the pending requests are about to be sent. Returns false when they must not be sent any more. */
    boolean departs() {
        if (!goesOn()) {
            return false;
        }
        state = State.IN_FLIGHT;
        wasSent = true;
        return true;
    }

    /** Ends an attempt that has sent nothing, because the leader seems frozen. */
    void hold() {
        leaderWait.hold(this::attempt);
    }

    /** Notes that another store has turned the pending requests away without executing any. */
    void turnedAway() {
        if (state != State.FINISHED) {
            state = State.WAITING;
        }
    }

    /** Ends an attempt with the same failure for all pending requests. */
    void failed(Failure failure) {
        ended(all(failure));
    }

    /** Ends an attempt with a result for each pending request. */
    void ended(List<Result<R>> attempt) {
        if (state == State.FINISHED) {
            return;
        }
        state = State.WAITING;
        int settled = attempt.size();
        while (settled > 0 && mayRetry(attempt.get(settled - 1))) {
            settled--;
        }
        if (settled == attempt.size() || !leaderWait.retry(this::attempt)) {
            finish(attempt);
            return;
        }
        settle(attempt.subList(0, settled));
        foundNoRoom |= is(attempt.getLast(), Failure.Kind.OVERLOADED);
        mayBeApplied |=
                attempt.subList(settled, attempt.size()).stream().anyMatch(one -> is(one, Failure.Kind.UNKNOWN));
    }

    @Override
    protected void expired() {
        isExpired = true;
        if (state == State.WAITING) {
            finish(all(Failure.expired(shard)));
        } else if (!readsOnly()) {
            finish(all(Failure.unknown("the write was not confirmed in time")));
        } else if (state == State.IN_FLIGHT) {
            finish(all(Failure.expired(shard)));
        }
    }

    /** Finishes a call between two attempts when nobody waits for it any more. Returns whether it goes on. */
    private boolean goesOn() {
        if (state != State.FINISHED && (isExpired || isCancelled.getAsBoolean() || isTooOld())) {
            finish(all(Failure.expired(shard)));
        }
        return state != State.FINISHED;
    }

    /** After a freeze, an attempt may run before the timer that expires the call. */
    private boolean isTooOld() {
        for (int i = 0; i < pending.size(); i++) {
            if (protocol.isTooOld(pending.get(i))) {
                return true;
            }
        }
        return false;
    }

    private boolean mayRetry(Result<R> result) {
        return is(result, Failure.Kind.NO_LEADER)
                || is(result, Failure.Kind.REVOKING)
                || (is(result, Failure.Kind.OVERLOADED) && leftNanos(leaderWait.nowNanos()) > OVERLOAD_RETRY_LEFT_NANOS)
                || (is(result, Failure.Kind.UNKNOWN)
                        && pending.stream().noneMatch(request -> protocol.effect(request) == Effect.WRITE));
    }

    private boolean foundNoLeader(List<Result<R>> attempt) {
        for (Result<R> result : attempt) {
            if (!is(result, Failure.Kind.NO_LEADER)) {
                return false;
            }
        }
        return true;
    }

    boolean readsOnly() {
        for (Q request : pending) {
            if (protocol.effect(request) != Effect.READ) {
                return false;
            }
        }
        return true;
    }

    private static boolean is(Result<?> result, Failure.Kind kind) {
        return result instanceof Result.Failed<?>(Failure failure) && failure.kind() == kind;
    }

    private List<Result<R>> all(Failure failure) {
        return Collections.nCopies(pending.size(), new Result.Failed<>(failure));
    }

    private void finish(List<Result<R>> last) {
        state = State.FINISHED;
        done();
        // The requests stay pending: a message in flight still asks whether they only read.
        report(last);
        try {
            promise.complete(results);
        } catch (RuntimeException bug) {
            // The other calls of the same message must still get their results.
            LOG.errorf(bug, "the result of a request for shard %d could not be handled", shard);
        }
    }

    private void settle(List<Result<R>> first) {
        report(first);
        pending = pending.subList(first.size(), pending.size());
    }

    /** Adds the final results of the first pending requests. */
    private void report(List<Result<R>> first) {
        for (int i = 0; i < first.size(); i++) {
            results.add(
                    first.get(i) instanceof Result.Failed<R>(Failure failure)
                            ? new Result.Failed<>(forClient(failure, protocol.effect(pending.get(i))))
                            : first.get(i));
        }
    }

    private Failure forClient(Failure failure, Effect effect) {
        boolean isUnknown = failure.kind() == Failure.Kind.UNKNOWN;
        if (effect == Effect.READ) {
            return isUnknown ? Failure.noLeader(shard, "the leader gave no response") : failure;
        }
        if (!isUnknown && !mayBeApplied) {
            return failure;
        }
        Failure unknown = isUnknown ? failure : Failure.unknown("an earlier attempt of the write got no response");
        String advice = effect == Effect.IDEMPOTENT_WRITE
                ? " A retry with the same Idempotency-Key is safe within a minute."
                : " Read the key before writing again, or use an Idempotency-Key to make retries safe.";
        return new Failure(Failure.Kind.UNKNOWN, unknown.detail() + advice);
    }
}
