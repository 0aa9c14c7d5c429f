package dev.ashlar.store.http.command;

import java.util.Optional;
import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.api.StoreStart;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.http.KeyScope;
import dev.ashlar.store.http.KeyScopes;
import dev.ashlar.store.http.LeaderReads;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.LockHolder;
import dev.ashlar.store.kv.row.LockKeys;
import dev.ashlar.store.watch.Feed;
import dev.ashlar.store.watch.Listener;

/**
 * {@code GET}, {@code POST} and {@code DELETE /v1/locks/{name}}, also in a keyspace. This class parses every request,
 * and serves the locks of the shards; {@link KeyspaceLocks} serves those of a keyspace.
 *
 * <ol>
 *   <li>Acquiring is idempotent: the current owner renews the lock, and keeps its fencing token.
 *   <li>A waiting request retries whenever the lock is released or expires, until its wait ends. It waits at the store
 *       that the client called, so it survives a change of leaders. Waiting requests are not served in order.
 *   <li>If {@code Ashlar-Fencing} carries a fencing token of this lock, a renewal or release applies only while the
 *       lock is held under that token. The fencing token of another lock is ignored, because a holder may send it with
 *       all its requests.
 *   <li>A GET reads the holder from the leader's state, and writes nothing.
 *   <li>Retries end when the client disconnects. A lock that was acquired at that moment is left to expire, since the
 *       same owner may have reconnected and hold it under the same token.
 * </ol>
 */
@Singleton
public class LockRoute {
    static final long RETRY_MS = 300;

    private static final CallPath PATH = CallPath.of(HttpCall.GET_LOCK);
    private static final String NOT_HELD = "nobody holds the lock";
    private static final int BODY_BYTES_MAX = 4_096;
    private static final long AFTER_EXPIRY_MS = 20;

    private final Vertx vertx;
    private final KeyScopes scopes;
    private final StoreStart start;
    private final KeyspaceLocks inKeyspaces;
    private final Commands commands;
    private final Feed feed;
    private final Bodies bodies;
    private final RouteSupport calls;
    private final LeaderReads reads;
    private final AccessRoute access;

    @Inject
    LockRoute(
            Vertx vertx,
            KeyScopes scopes,
            StoreStart start,
            KeyspaceLocks inKeyspaces,
            Commands commands,
            Feed feed,
            Bodies bodies,
            RouteSupport calls,
            LeaderReads reads,
            AccessRoute access) {
        this.vertx = vertx;
        this.scopes = scopes;
        this.start = start;
        this.inKeyspaces = inKeyspaces;
        this.commands = commands;
        this.feed = feed;
        this.bodies = bodies;
        this.calls = calls;
        this.reads = reads;
        this.access = access;
    }

    void register(@Observes Router router) {
        calls.under(router, PATH.prefix(), this::handle);
    }

    private void handle(HttpServerRequest request, String name) {
        RouteSupport.checkMethod(request, PATH, "a lock");
        boolean acquire = request.method().equals(HttpMethod.POST);
        boolean release = request.method().equals(HttpMethod.DELETE);
        QueryString query = QueryString.parse(request.query(), release ? Set.of("owner") : Set.of());
        boolean keepsPlace = RouteSupport.flag(request, Headers.KEEP_PLACE);
        Optional<FencingToken> fence = acquire || release
                ? RouteSupport.fence(request).filter(given -> given.lock().equals(name))
                : Optional.empty();
        scopes.enter(request, KeyspacePath.of(request.path()), acquire && fence.isPresent(), scope -> {
            requireFormat(start, scope);
            if (!acquire && !release) {
                read(request, scope, name);
            } else if (query.has("owner")) {
                release(request, scope, new KvCommand.Unlock(name, query.text("owner")), fence);
            } else {
                bodies.read(
                        request,
                        BODY_BYTES_MAX,
                        body -> calls.guarded(request, () -> {
                            if (acquire) {
                                acquire(request, scope, LockJson.acquire(name, body, keepsPlace), fence);
                            } else {
                                release(request, scope, LockJson.release(name, body), fence);
                            }
                        }),
                        refused -> calls.fail(request, refused));
            }
        });
    }

    /** Refuses the locks of a keyspace while a store of 0.7.0, which could not renew or fence them, may serve. */
    static void requireFormat(StoreStart start, KeyScope scope) {
        if (!scope.keyspace().isKeyTable()) {
            start.requireFormat(DataDirectory.FORMAT_5, "a lock in a keyspace");
        }
    }

    private void read(HttpServerRequest request, KeyScope scope, String name) {
        if (!scope.keyspace().isKeyTable()) {
            inKeyspaces.read(request, scope, name);
            return;
        }
        int shard = ShardHash.shardOf(name, scope.shards());
        LeaderReads.Query holder = replica ->
                replica.kv().lockHolder(name, replica.nowMs()).map(held -> LockJson.holder(name, held, shard));
        reads.read(request, name, shard, holder, NOT_HELD);
    }

    private void acquire(
            HttpServerRequest request, KeyScope scope, LockJson.Acquisition acquisition, Optional<FencingToken> fence) {
        if (scope.keyspace().isKeyTable()) {
            int shard = ShardHash.shardOf(acquisition.lock().name(), scope.shards());
            new Acquiring(request, shard, acquisition, fence).attempt();
        } else {
            inKeyspaces.acquire(request, scope, acquisition, fence);
        }
    }

    private void release(
            HttpServerRequest request, KeyScope scope, KvCommand.Unlock unlock, Optional<FencingToken> fence) {
        if (!scope.keyspace().isKeyTable()) {
            inKeyspaces.release(request, scope, unlock, fence);
            return;
        }
        int shard = ShardHash.shardOf(unlock.name(), scope.shards());
        commands.submit(shard, new CommandCall(unlock, Optional.empty(), fence), outcome -> {
            switch (outcome) {
                case Outcome.Applied(KvResult.Deleted deleted) -> calls.empty(request, 204, shard, deleted.revision());
                case Outcome.Applied(KvResult.NotFound notFound) -> calls.fail(request, shard, notHeld());
                case Outcome.Applied(KvResult.LockRefused refused) -> locked(request, shard, refused);
                case Outcome.Applied(KvResult.Rejected(ErrorCode code, String detail)) ->
                    calls.fail(request, shard, new ApiException(code, detail));
                case Outcome.Applied(KvResult other) -> throw new IllegalStateException("a release became " + other);
                case Outcome.Failed(ApiException problem) -> calls.fail(request, shard, problem);
            }
        });
    }

    static ApiException notHeld() {
        return new ApiException(ErrorCode.NOT_FOUND, NOT_HELD);
    }

    private void locked(HttpServerRequest request, int shard, KvResult.LockRefused refused) {
        locked(calls, request, shard, new LockHolder(refused.owner(), refused.token(), refused.leftMs()));
    }

    /** Responds {@code locked}. A holder without a token is a waiter whose turn comes first. */
    static void locked(RouteSupport calls, HttpServerRequest request, int shard, LockHolder holder) {
        String detail = holder.token() == 0
                ? "the lock goes to '" + holder.owner() + "', who has waited longer"
                : "the lock is held by '" + holder.owner() + "' for at most " + (holder.leftMs() + 999) / 1_000
                        + " s more";
        calls.fail(
                request,
                shard,
                new ApiException(ErrorCode.LOCKED, detail, Math.max(1, holder.leftMs())),
                LockJson.holder(holder));
    }

    /** A request to acquire a lock, with its retries. Confined to its event loop. */
    private final class Acquiring {
        private final HttpServerRequest request;
        private final int shard;
        private final KvCommand.Lock lock;
        private final Optional<FencingToken> fence;
        private final long endNanos;
        private final Context context = vertx.getOrCreateContext();
        private Optional<Listener> listener = Optional.empty();

        /**
         * The timeout error of an earlier attempt to acquire the lock, which may in fact have succeeded. It is reported
         * instead of later failures, which would wrongly imply that the client does not hold the lock. Cleared when
         * another owner is found to hold the lock, since that ends the doubt.
         */
        private Optional<ApiException> unknown = Optional.empty();

        private long timer = -1;
        private boolean inFlight;
        private boolean again;
        private boolean over;

        Acquiring(
                HttpServerRequest request, int shard, LockJson.Acquisition acquisition, Optional<FencingToken> fence) {
            this.request = request;
            this.shard = shard;
            this.lock = acquisition.lock();
            this.fence = fence;
            this.endNanos = System.nanoTime() + acquisition.waitMs() * 1_000_000;
            request.response().closeHandler(gone -> over());
        }

        void attempt() {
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
                finish(() -> calls.fail(request, refused.get()));
                return;
            }
            inFlight = true;
            again = false;
            commands.submit(shard, new CommandCall(lock, Optional.empty(), fence), () -> over, outcome -> {
                inFlight = false;
                onOutcome(outcome);
            });
        }

        private void onOutcome(Outcome outcome) {
            switch (outcome) {
                case Outcome.Applied(KvResult.LockHeld held) -> held(held);
                case Outcome.Applied(KvResult.LockRefused refused) -> {
                    unknown = Optional.empty();
                    if (leftMs() <= 0) {
                        finish(() -> locked(request, shard, refused));
                    } else {
                        // The release by a client of etcd's API is no event of this lock.
                        retryAfter(
                                LockKeys.isEtcdOwner(refused.owner()) ? RETRY_MS : refused.leftMs() + AFTER_EXPIRY_MS);
                    }
                }
                case Outcome.Applied(KvResult.Rejected(ErrorCode code, String detail)) ->
                    finish(() -> calls.fail(request, shard, new ApiException(code, detail)));
                case Outcome.Applied(KvResult other) ->
                    finish(() ->
                            calls.fail(request, shard, new ApiException(ErrorCode.INTERNAL, "a lock became " + other)));
                case Outcome.Failed(ApiException problem) -> {
                    if (problem.code() == ErrorCode.TIMEOUT) {
                        unknown = Optional.of(problem);
                    }
                    // An attempt that timed out may have acquired the lock. Retrying is still safe, since acquiring is
                    // idempotent for one owner.
                    if (leftMs() <= 0) {
                        finish(() -> calls.fail(request, shard, unknown.orElse(problem)));
                    } else {
                        retryAfter(RETRY_MS);
                    }
                }
            }
        }

        private void held(KvResult.LockHeld held) {
            finish(() -> calls.json(request, 200, shard, held.token(), LockJson.held(lock, held, shard)));
        }

        private void retryAfter(long afterMs) {
            if (over) {
                return;
            }
            if (listener.isEmpty()) {
                // Subscribe to the lock's changes, and try to acquire it again once the subscription is active, since
                // the lock may have been released before then.
                calls.guarded(
                        request,
                        () -> listener =
                                Optional.of(feed.listen(lock.name(), true, context, this::attempt, this::attempt)));
                if (listener.isEmpty()) {
                    // Subscribing to the lock's changes failed, and an error response was already sent. Stop retrying,
                    // or the lock could be acquired without the client knowing.
                    over();
                    return;
                }
            }
            vertx.cancelTimer(timer);
            timer = vertx.setTimer(Math.max(1, Math.min(afterMs, leftMs())), now -> attempt());
            if (again) {
                attempt();
            }
        }

        private long leftMs() {
            return (endNanos - System.nanoTime()) / 1_000_000;
        }

        private void finish(Runnable respond) {
            if (!over) {
                over();
                respond.run();
            }
        }

        private void over() {
            over = true;
            vertx.cancelTimer(timer);
            listener.ifPresent(Listener::close);
        }
    }
}
