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
 * A linearizable page of any shard: from the local replica when it votes, else from the leader. Whoever reads it keeps
 * to the share of the shard. Call on an event loop.
 */
@Singleton
public class ShardPages {
    /** The type of a page as bytes ({@link KvFrames#page}). Earlier versions answer JSON whatever is asked for. */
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
     * A page of a shard that has a leader, now or within {@code waitMsMax}: a page changes nothing, and can be asked
     * for anywhere. Its items expire by the wall clock of this process ({@link #byWallClock}). Fails with
     * {@link ApiException}.
     */
    CompletableFuture<ScanPage> page(int shard, KeyspaceRef keyspace, ScanRequest request, long waitMsMax) {
        CompletableFuture<ScanPage> page = new CompletableFuture<>();
        ask(shard, keyspace, request, new LeaderWait(changes, shard, waitMsMax), vertx.getOrCreateContext(), page);
        return page;
    }

    private void ask(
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
                            || !wait.retry(() -> ask(shard, keyspace, request, wait, loop, page))) {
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

    /** Asks the leader when this replica cannot answer, or an item has a ttl: only the leader knows the shard's time. */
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

    /** The page of a shard that this store leads; no leader otherwise. */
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
     * The same page with items that expire by the wall clock: each shard has a time of its own, and a list merges
     * several. When the time of the shard is not known, since its leader is of an earlier version, nothing is said of
     * when items expire.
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
        return result.thenCompose(answer -> threads.run(() -> read(shard, keyspace, answer)));
    }

    private ScanPage read(int shard, KeyspaceRef keyspace, Forwarded result) {
        if (!(result instanceof Forwarded.Answered answer)) {
            throw LeaderWait.noLeader(shard, "its leader did not respond");
        }
        if (answer.status() == ErrorCode.TOO_MANY_REQUESTS.status()) {
            throw MemoryWait.refusal();
        }
        for (ErrorCode closed : keyspace.isKeyTable() ? List.of(ErrorCode.RESTORING) : CLOSED) {
            if (answer.status() == closed.status()
                    && answer.body().toString().contains("\"code\":\"" + closed.code() + "\"")) {
                throw new ApiException(closed, answer.body().toJsonObject().getString("detail"));
            }
        }
        if (answer.status() != 200) {
            throw LeaderWait.noLeader(shard, "leadership is moving");
        }
        return decode(shard, answer.headers(), answer.body().getBytes(), json);
    }

    /**
     * Decodes a leader's page. Every version that sends frames also sends the shard's time, unless it has lost the
     * leadership during the read, as stores up to 0.5.0 can. That page is requested again, since its keys would seem to
     * have no TTL.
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
