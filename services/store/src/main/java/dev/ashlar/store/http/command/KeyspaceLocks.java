package dev.ashlar.store.http.command;

import java.util.Optional;
import java.util.Set;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.http.KeyScope;
import dev.ashlar.store.http.LeaseCalls;
import dev.ashlar.store.http.command.LockQueue.Front;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.LockHolder;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.LockKeys;
import dev.ashlar.store.replica.Replicas;
import dev.ashlar.store.watch.KeyspaceWatches;

/**
 * Serves the requests of {@link LockRoute} in a keyspace, where a lock is a {@link LockQueue}.
 *
 * <ol>
 *   <li>An acquisition enters the queue, waits until no older entry and no {@code NAME.lock} exists, and claims the
 *       lock. It watches only the key directly before its own, so a release wakes one waiter.
 *   <li>The store renews a waiter's lease, and revokes it when the request ends. With {@code Ashlar-Keep-Place} the
 *       lease is left to expire, and the owner's next request continues at the same place, at any store.
 *   <li>A lock that was claimed as its client disconnected is left to expire, as in {@link LockRoute}.
 * </ol>
 *
 * <p>Runs on the event loop of the request.
 */
@Singleton
public class KeyspaceLocks {
    private static final int SHARD = Replicas.KEYSPACES;

    /** Interval at which a waiter's lease is renewed. The lease outlasts two renewals that fail. */
    private static final long STAY_MS = 1_500;

    private static final Set<ErrorCode> RETRIED = Set.of(ErrorCode.TIMEOUT, ErrorCode.NO_LEADER);

    private final Vertx vertx;
    private final RouteSupport calls;
    private final AccessRoute access;
    private final KeyspaceWatches watches;

    @Inject
    KeyspaceLocks(Vertx vertx, RouteSupport calls, AccessRoute access, KeyspaceWatches watches) {
        this.vertx = vertx;
        this.calls = calls;
        this.access = access;
        this.watches = watches;
    }

    void read(HttpServerRequest request, KeyScope scope, String name) {
        LockQueue queue = queue(request, scope, name);
        queue.front()
                .map(front -> front.filter(KeyspaceLocks::holds).orElseThrow(LockRoute::notHeld))
                .compose(hold -> queue.holder(hold)
                        .onSuccess(holder ->
                                calls.json(request, 200, SHARD, hold.token(), LockJson.holder(name, holder, hold))))
                .onFailure(failed -> fail(request, failed));
    }

    void acquire(
            HttpServerRequest request, KeyScope scope, LockJson.Acquisition acquisition, Optional<FencingToken> fence) {
        new Acquiring(request, scope, acquisition, fence).step();
    }

    /** Ends the owner's hold. Without a fence, an owner that only waits gives up its place instead. */
    void release(HttpServerRequest request, KeyScope scope, KvCommand.Unlock unlock, Optional<FencingToken> fence) {
        LockQueue queue = queue(request, scope, unlock.name());
        queue.front()
                .recover(failed -> noHoldOf(fence, failed))
                .compose(front -> {
                    Optional<Front> hold = front.filter(KeyspaceLocks::holds);
                    fence.ifPresent(given -> check(given, hold));
                    if (hold.isPresent() && hold.get().owner().equals(unlock.owner())) {
                        return queue.release(hold.get())
                                .map(revision -> revision.orElseThrow(() ->
                                        fence.map(given -> given.refusal(0)).orElseGet(LockRoute::notHeld)))
                                .onSuccess(revision -> calls.empty(request, 204, SHARD, revision))
                                .mapEmpty();
                    }
                    return (fence.isEmpty() ? queue.leave(unlock.owner()) : Future.succeededFuture())
                            .compose(_ -> queue.holder(hold.orElseThrow(LockRoute::notHeld)))
                            .onSuccess(holder -> LockRoute.locked(calls, request, SHARD, holder))
                            .mapEmpty();
                })
                .onFailure(failed -> fail(request, failed));
    }

    private static LockQueue queue(HttpServerRequest request, KeyScope scope, String name) {
        if (Keys.utf8Length(name) > LockKeys.NAME_BYTES_MAX) {
            throw new ApiException(
                    ErrorCode.KEY_TOO_LONG,
                    "the name of a lock in a keyspace has at most " + LockKeys.NAME_BYTES_MAX + " bytes");
        }
        return new LockQueue(LeaseCalls.outlasting(request, scope), name);
    }

    private static boolean holds(Front front) {
        return front.kind() != Front.Kind.WAITER;
    }

    /** A holder whose key was overwritten has lost the lock, and must learn that instead of {@code conflict}. */
    private static Future<Optional<Front>> noHoldOf(Optional<FencingToken> fence, Throwable failed) {
        return fence.isPresent() && LockQueue.is(failed, ErrorCode.CONFLICT)
                ? Future.succeededFuture(Optional.empty())
                : Future.failedFuture(failed);
    }

    /** Throws {@code fenced} unless the fence is that of the present hold. */
    private static void check(FencingToken fence, Optional<Front> hold) {
        if (hold.isEmpty() || !fence.isOf(hold.get().token(), hold.get().lease())) {
            throw fence.refusal(hold.map(Front::token).orElse(0L));
        }
    }

    private void fail(HttpServerRequest request, Throwable failed) {
        calls.guarded(request, () -> {
            if (!(failed instanceof ApiException problem)) {
                throw new IllegalStateException(failed);
            }
            calls.fail(request, SHARD, problem);
        });
    }

    /** The result of one step of an acquisition. */
    private sealed interface Step {
        /** The lock has changed, and must be read again. */
        record Again() implements Step {}

        record Held(LockQueue.Renewed renewed, boolean acquired) implements Step {}

        /** The request waits for a change of this key. */
        record Blocked(String key) implements Step {}

        /** The request waits no longer. */
        record Refused(LockHolder holder) implements Step {}
    }

    /** A request to acquire or renew a lock. Each step reads the lock, and makes at most one change. */
    private final class Acquiring {
        private final HttpServerRequest request;
        private final KeyScope scope;
        private final KvCommand.Lock lock;
        private final Optional<FencingToken> fence;
        private final LockQueue queue;
        private final boolean keepsPlace;
        private final long endNanos;

        /** As in {@link LockRoute}: the timeout of an earlier step, which may have claimed the lock. */
        private Optional<ApiException> unknown = Optional.empty();

        private String watched = "";
        private Runnable stopWatching = () -> {};
        private long stepTimer = -1;

        /** The timer that renews the waiter's lease; -1 until the owner may have a place. */
        private long stayTimer = -1;

        private boolean inFlight;
        private boolean again;
        private boolean over;

        Acquiring(
                HttpServerRequest request,
                KeyScope scope,
                LockJson.Acquisition acquisition,
                Optional<FencingToken> fence) {
            this.request = request;
            this.scope = scope;
            this.lock = acquisition.lock();
            this.fence = fence;
            this.queue = queue(request, scope, lock.name());
            this.keepsPlace = acquisition.keepsPlace();
            this.endNanos = System.nanoTime() + acquisition.waitMs() * 1_000_000;
            this.over = request.response().closed();
            request.response().closeHandler(gone -> {
                // A step in flight may still create the entry, so it gives up the place itself.
                if (!over && !inFlight) {
                    end(keepsPlace);
                }
                over = true;
            });
        }

        void step() {
            if (over) {
                return;
            }
            if (inFlight) {
                again = true;
                return;
            }
            // Authorize again: the bearer token may have been revoked while the request waited for the lock.
            Optional<ApiException> refused = access.refusalNow(request, request.path());
            if (refused.isPresent()) {
                refuse(refused.get());
                return;
            }
            inFlight = true;
            again = false;
            Future<Step> step = fence.isPresent()
                    ? queue.hold().recover(failed -> noHoldOf(fence, failed)).compose(this::renewFenced)
                    : queue.read(lock.owner()).compose(this::advance);
            step.onComplete(this::stepped);
        }

        private Future<Step> renewFenced(Optional<Front> hold) {
            check(fence.orElseThrow(), hold);
            return hold.orElseThrow().owner().equals(lock.owner())
                    ? renew(hold.get())
                    : queue.holder(hold.get()).map(Step.Refused::new);
        }

        private Future<Step> advance(LockQueue.State state) {
            if (over) {
                return Future.succeededFuture(new Step.Again());
            }
            Optional<Front> own = state.hold().filter(hold -> hold.owner().equals(lock.owner()));
            if (own.isPresent()) {
                return renew(own.get());
            }
            unknown = Optional.empty();
            Optional<String> blocker = state.blocker();
            boolean givesUp = blocker.isPresent() && leftMs() <= 0;
            if (state.place().isEmpty() && (keepsPlace || !givesUp)) {
                stay();
                return queue.enter(lock.owner()).map(new Step.Again());
            }
            if (state.place().isPresent() && stayTimer < 0) {
                // An earlier request has left this place, and its lease may end at any moment.
                stay();
                return queue.stay(lock.owner()).map(new Step.Again());
            }
            if (blocker.isEmpty()) {
                return queue.claim(lock.owner(), state.place().orElseThrow(), lock.ttlMs())
                        .map(claimed -> held(claimed, true));
            }
            if (!givesUp) {
                return Future.succeededFuture(new Step.Blocked(blocker.get()));
            }
            // The front may have changed since the read, and may be this owner by now.
            return queue.front(state)
                    .compose(front -> front.isEmpty() || isOwn(front.get())
                            ? Future.succeededFuture(new Step.Again())
                            : queue.holder(front.get()).<Step>map(Step.Refused::new));
        }

        private boolean isOwn(Front front) {
            return front.kind() != Front.Kind.ETCD && front.owner().equals(lock.owner());
        }

        private Future<Step> renew(Front hold) {
            return queue.renew(hold, lock.ttlMs()).map(renewed -> held(renewed, false));
        }

        private static Step held(Optional<LockQueue.Renewed> renewed, boolean acquired) {
            return renewed.isPresent() ? new Step.Held(renewed.get(), acquired) : new Step.Again();
        }

        /** Keeps the waiter's lease alive. If the lease has ended, the next step enters the queue again. */
        private void stay() {
            if (stayTimer < 0) {
                stayTimer = vertx.setPeriodic(
                        STAY_MS,
                        now -> queue.stay(lock.owner()).otherwise(false).onSuccess(stays -> {
                            if (!stays) {
                                step();
                            }
                        }));
            }
        }

        private void stepped(AsyncResult<Step> result) {
            inFlight = false;
            if (over) {
                end(keepsPlace);
            } else if (result.failed()) {
                failed(result.cause());
            } else {
                switch (result.result()) {
                    case Step.Again() -> {
                        if (leftMs() > -Limits.WRITE_TIMEOUT_MS) {
                            step();
                        } else {
                            refuse(new ApiException(
                                    ErrorCode.TOO_MANY_REQUESTS,
                                    "the lock changes faster than it can be read. It was not acquired; retry",
                                    1_000));
                        }
                    }
                    case Step.Held(LockQueue.Renewed renewed, boolean acquired) -> {
                        end(false);
                        calls.json(request, 200, SHARD, renewed.hold().token(), LockJson.held(lock, renewed, acquired));
                    }
                    case Step.Refused(LockHolder holder) ->
                        end(keepsPlace).onComplete(_ -> LockRoute.locked(calls, request, SHARD, holder));
                    case Step.Blocked(String key) -> awaitChange(key);
                }
            }
        }

        private void failed(Throwable failed) {
            if (!(failed instanceof ApiException problem) || !RETRIED.contains(problem.code())) {
                refuse(failed);
                return;
            }
            if (problem.code() == ErrorCode.TIMEOUT) {
                unknown = Optional.of(problem);
            }
            if (leftMs() > 0) {
                stepAfter(LockRoute.RETRY_MS);
            } else {
                refuse(problem);
            }
        }

        private void awaitChange(String key) {
            stepAfter(leftMs());
            if (!key.equals(watched)) {
                unwatch();
                watched = key;
                try {
                    // The key may have gone before the watch is ready, so that moment takes a step too.
                    stopWatching = watches.listen(
                            scope.keyspace(),
                            scope.backend().orElseThrow(),
                            key,
                            vertx.getOrCreateContext(),
                            () -> stepIfWatched(key),
                            () -> stepIfWatched(key),
                            () -> watchEnded(key));
                } catch (ApiException refused) {
                    refuse(refused);
                }
            } else if (again) {
                step();
            }
        }

        private void stepIfWatched(String key) {
            if (key.equals(watched)) {
                step();
            }
        }

        private void watchEnded(String key) {
            if (key.equals(watched)) {
                watched = "";
                stepAfter(LockRoute.RETRY_MS);
            }
        }

        private void unwatch() {
            watched = "";
            stopWatching.run();
            stopWatching = () -> {};
        }

        private void stepAfter(long afterMs) {
            vertx.cancelTimer(stepTimer);
            stepTimer = vertx.setTimer(Math.max(1, Math.min(afterMs, leftMs())), now -> step());
        }

        private long leftMs() {
            return (endNanos - System.nanoTime()) / 1_000_000;
        }

        private void refuse(Throwable failed) {
            end(keepsPlace).onComplete(_ -> fail(request, unknown.isPresent() ? unknown.get() : failed));
        }

        /** Stops waiting. The future completes when the next request can no longer meet this one's entry. */
        private Future<?> end(boolean isPlaceKept) {
            over = true;
            unwatch();
            vertx.cancelTimer(stepTimer);
            vertx.cancelTimer(stayTimer);
            return stayTimer < 0 || isPlaceKept ? Future.succeededFuture() : queue.leave(lock.owner());
        }
    }
}
