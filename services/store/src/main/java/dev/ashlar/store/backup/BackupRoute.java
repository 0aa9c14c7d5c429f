package dev.ashlar.store.backup;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.audit.Actor;
import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.ShardSummary;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.Connections;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.audit.AuditLog;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Pace;

/**
 * {@code GET /v1/backup}, and {@code GET /internal/v1/shards/{id}/backup} for other stores.
 *
 * <ol>
 *   <li>Shard after shard, each as it is when its turn comes; nothing is promised between shards.
 *   <li>What fails before the first byte is a problem like every other. Later the connection is broken off, and what
 *       the client has lacks its end: no reader takes it for a backup.
 * </ol>
 */
@Singleton
public class BackupRoute {
    private static final Logger LOG = Logger.getLogger(BackupRoute.class);
    private static final String MEDIA_TYPE = "application/vnd.ashlar.backup";
    private static final int SECTIONS_MAX = 8;

    private final Vertx vertx;
    private final ClusterMap map;
    private final Membership membership;
    private final ShardSections sections;
    private final AuditLog audit;
    private final String version;
    private final long bytesPerSecond;
    private final Semaphore backups = new Semaphore(Limits.BACKUPS_MAX);
    private final Semaphore asked = new Semaphore(SECTIONS_MAX);
    private final ExecutorService threads = new ThreadPoolExecutor(
            0,
            Limits.BACKUPS_MAX + SECTIONS_MAX,
            10,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().daemon().name("backup-", 0).factory());

    @Inject
    BackupRoute(
            Vertx vertx,
            ClusterMap map,
            Membership membership,
            ShardSections sections,
            AuditLog audit,
            StoreConfig config,
            @ConfigProperty(name = "quarkus.application.version", defaultValue = "0") String version) {
        this.vertx = vertx;
        this.map = map;
        this.membership = membership;
        this.sections = sections;
        this.audit = audit;
        this.bytesPerSecond = config.backupBytesPerSecond().orElse(Long.MAX_VALUE);
        this.version = version;
    }

    void register(@Observes Router router) {
        router.route("/v1/backup").handler(routing -> {
            Actor actor = audit.actor(routing.request());
            checked(routing, backups, (out, compact) -> backup(out, compact, actor));
        });
        router.route("/internal/v1/shards/:shard/backup").handler(routing -> {
            String shard = routing.pathParam("shard");
            checked(routing, asked, (out, compact) -> section(shard, compact, out));
        });
    }

    @PreDestroy
    void stop() {
        threads.shutdownNow();
    }

    /** Writes a body. Blocks. */
    @FunctionalInterface
    private interface Body {
        void write(ResponseStream out, boolean compact) throws IOException;
    }

    private void checked(RoutingContext routing, Semaphore places, Body body) {
        HttpServerRequest request = routing.request();
        boolean compact;
        try {
            compact = QueryString.findFlag(request.query(), "compact");
        } catch (ApiException invalid) {
            ProblemAnswer.send(request, invalid);
            return;
        }
        boolean head = request.method().equals(HttpMethod.HEAD);
        if (!head && !request.method().equals(HttpMethod.GET)) {
            request.response().putHeader(HttpHeaders.ALLOW, "GET, HEAD");
            ProblemAnswer.send(
                    request,
                    new ApiException(
                            ErrorCode.METHOD_NOT_ALLOWED,
                            "method " + request.method() + " is not supported for backups"));
        } else if (map.shards() == 0) {
            ProblemAnswer.send(
                    request, new ApiException(ErrorCode.NO_LEADER, "this store has not been registered yet", 1_000));
        } else if (head) {
            begin(request);
            request.response().end();
        } else if (!places.tryAcquire()) {
            ProblemAnswer.send(
                    request,
                    new ApiException(
                            ErrorCode.TOO_MANY_REQUESTS,
                            "this store is already sending as many backups as it can",
                            10_000));
        } else {
            run(request, compact, places, body);
        }
    }

    private void begin(HttpServerRequest request) {
        request.response()
                .headers()
                .set(HttpHeaders.CONTENT_TYPE, MEDIA_TYPE)
                .set(Headers.SERVED_BY, membership.name());
    }

    private void run(HttpServerRequest request, boolean compact, Semaphore places, Body body) {
        Context context = vertx.getOrCreateContext();
        begin(request);
        request.response().setChunked(true);
        Connections.keepOpenUntilEnd(request);
        ResponseStream out = new ResponseStream(request.response(), context, new Pace(bytesPerSecond));
        try {
            threads.execute(() -> {
                try {
                    body.write(out, compact);
                    out.finish();
                } catch (ApiException refused) {
                    context.runOnContext(now -> fail(request, out, refused));
                } catch (IOException | RuntimeException failed) {
                    LOG.warnf("%s ended early: %s", request.path(), failed.getMessage());
                    context.runOnContext(now -> fail(
                            request,
                            out,
                            new ApiException(ErrorCode.INTERNAL, "the backup failed: " + failed.getMessage())));
                } finally {
                    places.release();
                }
            });
        } catch (java.util.concurrent.RejectedExecutionException stopping) {
            places.release();
            fail(request, out, new ApiException(ErrorCode.DRAINING, "the store is stopping", 1_000));
        }
    }

    private static void fail(HttpServerRequest request, ResponseStream out, ApiException problem) {
        if (out.begun()) {
            Connections.cut(request);
        } else {
            request.response().setChunked(false);
            ProblemAnswer.send(request, problem);
        }
    }

    private void backup(ResponseStream out, boolean compact, Actor actor) throws IOException {
        BackupHeader header =
                new BackupHeader(map.state().clusterId(), System.currentTimeMillis(), version, map.shards());
        BackupWriter backup = new BackupWriter(out, header);
        long startNanos = System.nanoTime();
        for (int shard = 0; shard < header.shards(); shard++) {
            sections.write(shard, compact, backup);
        }
        long items = backup.finish().stream().mapToLong(ShardSummary::items).sum();
        audit.event(
                "backup_sent",
                actor,
                "a backup of " + header.shards() + (header.shards() == 1 ? " shard" : " shards") + " and " + items
                        + (items == 1 ? " key" : " keys") + " was sent in "
                        + (System.nanoTime() - startNanos) / 1_000_000 + " ms");
    }

    private void section(String text, boolean compact, ResponseStream out) throws IOException {
        if (!text.matches("\\d{1,4}") || Integer.parseInt(text) >= map.shards()) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "there is no shard '" + text + "'");
        }
        var unused = sections.writeLed(Integer.parseInt(text), compact, out);
    }
}
