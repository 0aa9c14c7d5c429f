package dev.ashlar.store.http.scan;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.access.load.MemoryWait;
import dev.ashlar.common.Limits;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.forward.Forwarded;
import dev.ashlar.store.forward.Forwarder;
import dev.ashlar.store.forward.LeaderChanges;
import dev.ashlar.store.forward.LeaderWait;
import dev.ashlar.store.forward.Leaders;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvFrames;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Reads one page of a linearizable key scan from one shard: from this store's voting replica if possible, and otherwise
 * from the shard's leader. The pages of all shards are merged into one response, so the shards divide its size limit
 * among them. Must be called on an event loop.
 */
@Singleton
public class ShardPages {
    /**
     * Media type of scan results between stores ({@link KvFrames#page}). A store of 0.7.0 sends this form only if
     * {@code Accept} names it.
     */
    static final String FRAMES = "application/vnd.ashlar.page";

    /**
     * Errors with which the leader refuses to list a keyspace's keys because the keyspace is being restored, requires
     * an etcd login, was deleted, or no longer has the revision. They are passed on to the client instead of being
     * retried.
     */
    private static final List<ErrorCode> CLOSED =
            List.of(ErrorCode.RESTORING, ErrorCode.FORBIDDEN, ErrorCode.CONFLICT, ErrorCode.COMPACTED);

    private static final List<ErrorCode> KEY_TABLE_CLOSED =
            List.of(ErrorCode.RESTORING, ErrorCode.FORBIDDEN, ErrorCode.COMPACTED);

    private final Vertx vertx;
    private final ClusterMap map;
    private final Replicas replicas;
    private final ScanThreads threads;
    private final Leaders leaders;
    private final LeaderChanges changes;
    private final Forwarder forwarder;
    private final Membership membership;

    @Inject
    ShardPages(
            Vertx vertx,
            ClusterMap map,
            Replicas replicas,
            ScanThreads threads,
            Leaders leaders,
            LeaderChanges changes,
            Forwarder forwarder,
            Membership membership) {
        this.vertx = vertx;
        this.map = map;
        this.replicas = replicas;
        this.threads = threads;
        this.leaders = leaders;
        this.changes = changes;
        this.forwarder = forwarder;
        this.membership = membership;
    }

    /** Whether every store accepts a {@link ScanRequest#revision}, and a cursor that has revisions. */
    boolean readsRevisions() {
        return replicas.format() >= DataDirectory.FORMAT_5;
    }

    /**
     * Reads a page of keys from one shard, and retries for up to {@code waitMsMax} while the shard has no leader. The
     * keys' expiry times are converted to wall-clock time ({@link #byWallClock}) from the shard's TTL clock, which
     * pauses between leaders. Fails with {@link ApiException}.
     */
    CompletableFuture<ScanPage> page(int shard, KeyspaceRef keyspace, ScanRequest request, long waitMsMax) {
        CompletableFuture<ScanPage> page = new CompletableFuture<>();
        attempt(shard, keyspace, request, new LeaderWait(changes, shard, waitMsMax), vertx.getOrCreateContext(), page);
        return page;
    }

    private void attempt(
            int shard,
            KeyspaceRef keyspace,
            ScanRequest request,
            LeaderWait wait,
            Context loop,
            CompletableFuture<ScanPage> page) {
        long beganNanos = System.nanoTime();
        Replica replica = replicas.of(shard);
        page(replica, shard, keyspace, request, loop).whenComplete((read, failed) -> {
            if (failed == null) {
                page.complete(read);
            } else {
                loop.runOnContext(now -> {
                    boolean timedOut = (System.nanoTime() - beganNanos) / 1_000_000 >= Limits.WRITE_TIMEOUT_MS;
                    if (timedOut
                            || !isLeaderless(failed)
                            || !wait.retry(() -> attempt(shard, keyspace, request, wait, loop, page))) {
                        page.completeExceptionally(failed);
                    }
                });
            }
        });
    }

    private CompletableFuture<ScanPage> page(
            Replica replica, int shard, KeyspaceRef keyspace, ScanRequest request, Context loop) {
        if (replica != null && replica.leads()) {
            return local(replica, keyspace, request).thenApply(own -> byWallClock(own, replica.nowMs()));
        }
        return replica != null && replica.mayAnswerReads()
                ? ofFollower(replica, keyspace, request, loop)
                : remote(shard, keyspace, request);
    }

    /**
     * Reads a page of keys from the local follower replica. Asks the leader instead if that read fails or a key has a
     * TTL, since only the leader has the clock against which keys expire.
     */
    private CompletableFuture<ScanPage> ofFollower(
            Replica replica, KeyspaceRef keyspace, ScanRequest request, Context loop) {
        return local(replica, keyspace, request)
                .handleAsync(
                        (own, failed) -> failed == null && !hasTtl(own)
                                ? CompletableFuture.completedFuture(own)
                                : remote(replica.shard(), keyspace, request),
                        task -> loop.runOnContext(now -> task.run()))
                .thenCompose(Function.identity());
    }

    private static boolean hasTtl(ScanPage page) {
        return page.items().stream().anyMatch(item -> item.expiresAtMs() != 0);
    }

    private static boolean isLeaderless(Throwable failed) {
        Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
        return cause instanceof ApiException problem && problem.code() == ErrorCode.NO_LEADER;
    }

    /** Reads a page of keys from a shard that this store leads. Fails with {@code no_leader} for any other shard. */
    CompletableFuture<ScanPage> localPage(int shard, KeyspaceRef keyspace, ScanRequest request) {
        Replica replica = replicas.of(shard);
        return replica != null && replica.leads()
                ? local(replica, keyspace, request)
                : CompletableFuture.failedFuture(LeaderWait.noLeader(shard, "this store does not lead it"));
    }

    /**
     * Returns the time in milliseconds on the clock against which the shard's keys expire. That clock starts at the
     * Unix time when the shard is new, but pauses while it has no leader. Empty unless this store leads the shard.
     */
    OptionalLong shardTimeMs(int shard) {
        Replica replica = replicas.of(shard);
        return replica != null && replica.leads() ? OptionalLong.of(replica.nowMs()) : OptionalLong.empty();
    }

    /**
     * Converts the expiry times of listed keys from their shard's TTL clock to this store's wall clock, so that shards
     * can be merged. TTL clocks differ because each pauses while its shard has no leader.
     *
     * @param shardTimeMs the TTL clock's current time
     */
    static ScanPage byWallClock(ScanPage page, long shardTimeMs) {
        if (!hasTtl(page)) {
            return page;
        }
        long aheadMs = System.currentTimeMillis() - shardTimeMs;
        return new ScanPage(
                page.items().stream()
                        .map(item -> item.expiresAtMs() == 0
                                ? item
                                : new Item(
                                        item.key(),
                                        item.value(),
                                        item.contentType(),
                                        item.revision(),
                                        item.createRevision(),
                                        Math.max(1, item.expiresAtMs() + aheadMs), // 0 means no expiry.
                                        item.isLeased()))
                        .toList(),
                page.more(),
                page.omits(),
                page.revision(),
                page.counted());
    }

    private CompletableFuture<ScanPage> local(Replica replica, KeyspaceRef keyspace, ScanRequest request) {
        return threads.page(
                replica, keyspace, request, ShardsMerge.shareBytes(keyspace.isKeyTable() ? map.shards() : 1));
    }

    private CompletableFuture<ScanPage> remote(int shard, KeyspaceRef keyspace, ScanRequest request) {
        String address = leaders.address(shard);
        if (address.isEmpty()) {
            return CompletableFuture.failedFuture(LeaderWait.noLeader(shard, "it may be electing one"));
        }
        CompletableFuture<Forwarded> result = new CompletableFuture<>();
        forwarder.send(
                shard,
                address,
                HttpMethod.GET,
                (keyspace.isKeyTable() ? "/internal/v1/shards/" + shard : "/internal/v1/keyspaces/" + keyspace.number())
                        + "/scan?" + ScanParameters.format(request),
                MultiMap.caseInsensitiveMultiMap()
                        .set(Headers.FORWARDED, membership.name())
                        .set(HttpHeaders.ACCEPT, FRAMES),
                null,
                result::complete);
        return result.thenCompose(response -> threads.run(keyspace, () -> read(shard, keyspace, response)));
    }

    private ScanPage read(int shard, KeyspaceRef keyspace, Forwarded result) {
        if (!(result instanceof Forwarded.Answered response)) {
            throw LeaderWait.noLeader(shard, "its leader did not respond");
        }
        if (response.status() == ErrorCode.TOO_MANY_REQUESTS.status()) {
            throw MemoryWait.refusal();
        }
        for (ErrorCode closed : keyspace.isKeyTable() ? KEY_TABLE_CLOSED : CLOSED) {
            if (response.status() == closed.status()
                    && response.body().toString().contains("\"code\":\"" + closed.code() + "\"")) {
                throw new ApiException(closed, response.body().toJsonObject().getString("detail"));
            }
        }
        if (response.status() == ErrorCode.NO_LEADER.status()
                && response.body().toString().contains(ClusterView.MIGRATING)) {
            throw new ApiException(
                    ErrorCode.NO_LEADER, response.body().toJsonObject().getString("detail"), 1_000);
        }
        if (response.status() != 200) {
            throw LeaderWait.noLeader(shard, "leadership is moving");
        }
        return decode(shard, response.headers(), response.body().getBytes());
    }

    /** Decodes a page of keys from a shard's leader. The keys' TTLs are relative to {@code Ashlar-Shard-Time-Ms}. */
    static ScanPage decode(int shard, MultiMap headers, byte[] body) {
        try {
            return byWallClock(
                    KvFrames.readPage(body).orElseThrow(), Long.parseLong(headers.get(Headers.SHARD_TIME_MS)));
        } catch (RuntimeException garbled) {
            throw new ApiException(ErrorCode.INTERNAL, "the leader of shard " + shard + " gave no valid page");
        }
    }
}
