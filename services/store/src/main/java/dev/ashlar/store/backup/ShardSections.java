package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;

import dev.ashlar.access.Access;
import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.backup.ShardSummary;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.raft.Scope;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.forward.LeaderWait;
import dev.ashlar.store.forward.Leaders;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.membership.MigrationGate;
import dev.ashlar.store.replica.LoginGate;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * The sections of a backup.
 *
 * <ol>
 *   <li>A shard that is led here: confirm the leadership (read barrier), so that every acknowledged write is in it, and
 *       read a view.
 *   <li>One that is led elsewhere: ask its leader for the section, and check its frames on the way.
 *   <li>Without a leader, or when the leader cannot be reached: try again for a while, as long as nothing of the
 *       section has been written. After that a fault ends the backup.
 * </ol>
 *
 * <p>Blocks; platform threads only.
 */
@Singleton
public class ShardSections {
    private static final long RETRY_MS = 200;
    private static final long ANSWER_TIMEOUT_MS = 5_000;
    private static final int CONNECT_TIMEOUT_MS = 2_000;
    private static final int PROBLEM_BYTES_MAX = 64 << 10;

    private final Vertx vertx;
    private final Replicas replicas;
    private final Leaders leaders;
    private final Membership membership;
    private final Access access;
    private final HttpClient http;
    private final boolean servesEtcd;
    private final LoginGate logins;
    private final MigrationGate gate;

    @Inject
    ShardSections(
            Vertx vertx,
            Replicas replicas,
            Leaders leaders,
            Membership membership,
            Access access,
            StoreConfig config,
            LoginGate logins,
            MigrationGate gate) {
        this.gate = gate;
        this.logins = logins;
        this.servesEtcd = config.etcdPort() != 0;
        this.vertx = vertx;
        this.replicas = replicas;
        this.leaders = leaders;
        this.membership = membership;
        this.access = access;
        this.http = access.client(
                vertx,
                new HttpClientOptions()
                        .setConnectTimeout(CONNECT_TIMEOUT_MS)
                        .setKeepAlive(false)
                        .setMaxChunkSize(RemoteSection.CHUNK_BYTES_MAX));
    }

    /**
     * A request for a backup.
     *
     * @param isAdmin see {@link LoginGate#checkCopy}
     */
    record Wanted(boolean compact, ExcludedKeyspaces excluded, boolean isAdmin) {}

    /** Writes the section of a shard into a backup. */
    void write(int shard, Wanted wanted, BackupWriter backup) throws IOException {
        long deadlineNanos = System.nanoTime() + Limits.STREAM_LEADER_WAIT_MS * 1_000_000;
        while (true) {
            try {
                Replica replica = replicas.of(shard);
                if (replica != null && replica.leads()) {
                    try (KvView view = led(replica, wanted)) {
                        backup.shard(out -> ShardExport.write(view, shard, form(wanted), out));
                    }
                } else {
                    try (RemoteSection section = remote(shard, wanted)) {
                        backup.shard(shard, section);
                    }
                }
                return;
            } catch (ApiException notYet) {
                if (notYet.code() != ErrorCode.NO_LEADER || System.nanoTime() - deadlineNanos > 0) {
                    throw notYet;
                }
                pause();
            }
        }
    }

    /** Writes the section of a shard that this store leads; fails with {@code no_leader} otherwise. */
    ShardSummary writeLed(int shard, Wanted wanted, OutputStream out) throws IOException {
        Replica replica = replicas.of(shard);
        if (replica == null || !replica.leads()) {
            throw LeaderWait.noLeader(shard, "this store does not lead it");
        }
        try (KvView view = led(replica, wanted)) {
            return ShardExport.write(view, shard, form(wanted), out);
        }
    }

    private ShardExport.Form form(Wanted wanted) {
        return new ShardExport.Form(wanted.compact(), servesEtcd, wanted.excluded());
    }

    private KvView led(Replica replica, Wanted wanted) throws IOException {
        confirm(replica, Scope.ALL);
        gate.check(replica);
        logins.checkCopy(replica, wanted.excluded().names(), wanted.isAdmin());
        return replica.kv().view();
    }

    /** Waits for a read barrier. Fails with {@code no_leader} when the leadership cannot be confirmed. */
    static void confirm(Replica replica, int scope) throws IOException {
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        replica.group().readBarrier(scope, () -> confirmed.complete(true), failure -> confirmed.complete(false));
        if (!await(confirmed, replica.shard())) {
            throw LeaderWait.noLeader(replica.shard(), "leadership could not be confirmed");
        }
    }

    private RemoteSection remote(int shard, Wanted wanted) throws IOException {
        String address = leaders.address(shard);
        if (address.isEmpty()) {
            throw LeaderWait.noLeader(shard, "it may be electing one");
        }
        int colon = address.lastIndexOf(':');
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.GET)
                .setHost(address.substring(0, colon))
                .setPort(Integer.parseInt(address, colon + 1, address.length(), 10))
                .setURI("/internal/v1/shards/" + shard + "/backup?compact=" + wanted.compact()
                        + wanted.excluded().inQuery())
                .putHeader(Headers.FORWARDED, membership.name());
        CompletableFuture<RemoteSection> opened = new CompletableFuture<>();
        Context context = vertx.getOrCreateContext();
        context.runOnContext(now -> access.request(http, options)
                .compose(request -> {
                    if (!wanted.isAdmin()) {
                        // The peer token would lend the client its rights.
                        request.headers().remove(HttpHeaders.AUTHORIZATION);
                    }
                    return request.send();
                })
                .map(response -> new RemoteSection(response, context))
                .onComplete(answer -> {
                    if (answer.failed()) {
                        opened.completeExceptionally(answer.cause());
                    } else if (!opened.complete(answer.result())) {
                        answer.result().close();
                    }
                }));
        RemoteSection section = await(opened, shard);
        if (section.status() != 200) {
            try (section) {
                for (ErrorCode refusal : List.of(ErrorCode.CONFLICT, ErrorCode.FORBIDDEN)) {
                    if (section.status() == refusal.status()) {
                        throw new ApiException(
                                refusal,
                                new JsonObject(Buffer.buffer(section.readNBytes(PROBLEM_BYTES_MAX)))
                                        .getString("detail"));
                    }
                }
                throw LeaderWait.noLeader(shard, address + " responds with status " + section.status());
            }
        }
        return section;
    }

    private static <T> T await(CompletableFuture<T> future, int shard) throws IOException {
        try {
            return future.get(ANSWER_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw LeaderWait.noLeader(
                    shard, "the leader cannot be reached: " + failed.getCause().getMessage());
        } catch (TimeoutException late) {
            future.cancel(false);
            throw LeaderWait.noLeader(shard, "the leader does not respond");
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the store is stopping");
        }
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(RETRY_MS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the store is stopping");
        }
    }
}
