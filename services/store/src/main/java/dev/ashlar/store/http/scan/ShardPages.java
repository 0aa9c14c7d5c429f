package dev.ashlar.store.http.scan;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.access.load.MemoryWait;
import dev.ashlar.common.Limits;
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
 * Reads a linearizable page of any shard: from a local voter, or else from the leader. The page is limited to the
 * shard's share of a merged page. Must be called on an event loop.
 */
@Singleton
public class ShardPages {
    /** Media type of a binary page ({@link KvFrames#page}). Earlier releases ignore it, and respond with JSON. */
    static final String FRAMES = "application/vnd.ashlar.page";

    /** Errors by which a keyspace refuses a list. */
    private static final List<ErrorCode> CLOSED = List.of(ErrorCode.RESTORING, ErrorCode.FORBIDDEN, ErrorCode.CONFLICT);

    private final Vertx vertx;
    private final ClusterMap map;
    private final Replicas replicas;
    private final ScanThreads threads;
    private final Leaders leaders;
    private final LeaderChanges changes;
    private final Forwarder forwarder;
    private final Membership membership;
    private final ObjectMapper json;

    @Inject
    ShardPages(
            Vertx vertx,
            ClusterMap map,
            Replicas replicas,
            ScanThreads threads,
            Leaders leaders,
            LeaderChanges changes,
            Forwarder forwarder,
            Membership membership,
            ObjectMapper json) {
        this.vertx = vertx;
        this.map = map;
        this.replicas = replicas;
        this.threads = threads;
        this.leaders = leaders;
        this.changes = changes;
        this.forwarder = forwarder;
        this.membership = membership;
        this.json = json;
    }

    /**
     * Reads a page, and retries for up to {@code waitMsMax} while the shard has no leader. Expiry times are converted
     * to this process's wall clock ({@link #byWallClock}). Fails with {@link ApiException}.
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
            return local(replica, keyspace, request)
                    .thenApply(own -> byWallClock(own, OptionalLong.of(replica.nowMs())));
        }
        return replica != null && replica.mayAnswerReads()
                ? ofFollower(replica, keyspace, request, loop)
                : remote(shard, keyspace, request);
    }

    /**
     * Reads from a follower, and falls back to the leader if that fails or an item has a ttl. Only the leader knows the
     * shard's time.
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

    /** Reads a page of a shard that this store leads. Fails with {@code no_leader} for any other shard. */
    CompletableFuture<ScanPage> localPage(int shard, KeyspaceRef keyspace, ScanRequest request) {
        Replica replica = replicas.of(shard);
        return replica != null && replica.leads()
                ? local(replica, keyspace, request)
                : CompletableFuture.failedFuture(LeaderWait.noLeader(shard, "this store does not lead it"));
    }

    /** The time of a shard that this store leads, by which the items of {@link #localPage} expire. */
    OptionalLong shardTimeMs(int shard) {
        Replica replica = replicas.of(shard);
        return replica != null && replica.leads() ? OptionalLong.of(replica.nowMs()) : OptionalLong.empty();
    }

    /**
     * Converts a page's expiry times from the shard's clock to the wall clock, since a list merges shards with
     * different clocks. The expiry times are dropped if the leader is of an earlier release, which does not send its
     * time.
     */
    static ScanPage byWallClock(ScanPage page, OptionalLong shardTimeMs) {
        if (!hasTtl(page)) {
            return page;
        }
        long aheadMs = System.currentTimeMillis() - shardTimeMs.orElse(0);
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
                                        shardTimeMs.isPresent() ? item.expiresAtMs() + aheadMs : 0,
                                        item.isLeased()))
                        .toList(),
                page.more(),
                page.omits());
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
        return result.thenCompose(response -> threads.run(() -> read(shard, keyspace, response)));
    }

    private ScanPage read(int shard, KeyspaceRef keyspace, Forwarded result) {
        if (!(result instanceof Forwarded.Answered response)) {
            throw LeaderWait.noLeader(shard, "its leader did not respond");
        }
        if (response.status() == ErrorCode.TOO_MANY_REQUESTS.status()) {
            throw MemoryWait.refusal();
        }
        for (ErrorCode closed : keyspace.isKeyTable() ? List.of(ErrorCode.RESTORING) : CLOSED) {
            if (response.status() == closed.status()
                    && response.body().toString().contains("\"code\":\"" + closed.code() + "\"")) {
                throw new ApiException(closed, response.body().toJsonObject().getString("detail"));
            }
        }
        if (response.status() != 200) {
            throw LeaderWait.noLeader(shard, "leadership is moving");
        }
        return decode(shard, response.headers(), response.body().getBytes(), json);
    }

    /**
     * Decodes a page of keys from a shard's leader. A binary page lacks the header with the shard's clock only if its
     * sender, of release 0.5.0 or earlier, lost the leadership during the read. Its keys would seem to have no TTL, so
     * this method throws {@code no_leader} and the page is requested again.
     */
    static ScanPage decode(int shard, MultiMap headers, byte[] body, ObjectMapper json) {
        boolean isFramed = FRAMES.equals(headers.get(HttpHeaders.CONTENT_TYPE));
        String timeMs = headers.get(Headers.SHARD_TIME_MS);
        if (isFramed && timeMs == null) {
            throw LeaderWait.noLeader(shard, "leadership is moving");
        }
        try {
            ScanPage page = isFramed
                    ? KvFrames.readPage(body)
                            .orElseThrow(() -> new IllegalArgumentException("the response is not a valid page"))
                    : json.readValue(body, ScanPageWire.class).toPage();
            return byWallClock(page, timeMs == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(timeMs)));
        } catch (IOException | RuntimeException garbled) {
            throw new ApiException(ErrorCode.INTERNAL, "the leader of shard " + shard + " gave no valid page");
        }
    }
}
