package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import org.eclipse.microprofile.config.inject.ConfigProperty;

import dev.ashlar.access.Access;
import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.api.KeyspaceDirectory;
import dev.ashlar.store.audit.AuditLog;
import dev.ashlar.store.backup.ShardSections.Wanted;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Pace;

/**
 * {@code GET /v1/backup}, and {@code GET /internal/v1/shards/{id}/backup} for other stores.
 *
 * <p>Shard after shard, each as it is when its turn comes; nothing is promised between shards.
 */
@Singleton
public class BackupRoute {

    private static final String MEDIA_TYPE = "application/vnd.ashlar.backup";
    private static final int SECTIONS_MAX = 8;

    private final ClusterMap map;
    private final Membership membership;
    private final ShardSections sections;
    private final KeyspaceDirectory directory;
    private final AuditLog audit;
    private final Access access;
    private final String version;
    private final long bytesPerSecond;
    private final StreamedResponses backups;
    private final StreamedResponses asked;

    @Inject
    BackupRoute(
            Vertx vertx,
            ClusterMap map,
            Membership membership,
            ShardSections sections,
            KeyspaceDirectory directory,
            AuditLog audit,
            Access access,
            AccessRoute filter,
            StoreConfig config,
            @ConfigProperty(name = "quarkus.application.version", defaultValue = "0") String version) {
        this.backups = new StreamedResponses(
                vertx, filter::onRevocation, "backup", Limits.BACKUPS_MAX, Limits.STALLED_BACKUP_MS);
        this.asked =
                new StreamedResponses(vertx, filter::onRevocation, "section", SECTIONS_MAX, Limits.STALLED_BACKUP_MS);
        this.map = map;
        this.membership = membership;
        this.sections = sections;
        this.directory = directory;
        this.audit = audit;
        this.access = access;
        this.bytesPerSecond = config.backupBytesPerSecond().orElse(Long.MAX_VALUE);
        this.version = version;
    }

    void register(@Observes Router router) {
        router.route(HttpCall.BACKUP.path()).handler(routing -> {
            Actor actor = audit.actor(routing.request());
            checked(routing, backups, this::existing, (out, wanted) -> backup(out, wanted, actor));
        });
        router.route("/internal/v1/shards/:shard/backup").handler(routing -> {
            String shard = routing.pathParam("shard");
            checked(routing, asked, Future::succeededFuture, (out, wanted) -> section(shard, wanted, out));
        });
    }

    @PreDestroy
    void stop() {
        backups.close();
        asked.close();
    }

    /** Writes a body. Blocks. */
    @FunctionalInterface
    private interface Body {
        void write(OutputStream out, Wanted wanted) throws IOException;
    }

    /** Drops the names that no keyspace has. A name that cannot be looked up now stays excluded. */
    private Future<ExcludedKeyspaces> existing(ExcludedKeyspaces excluded) {
        List<Future<String>> found = excluded.names().stream()
                .map(name -> directory
                        .find(name)
                        .map(name)
                        .otherwise(
                                failed -> failed instanceof ApiException refused && refused.code() == ErrorCode.CONFLICT
                                        ? ""
                                        : name))
                .toList();
        return Future.all(found).map(all -> excluded.among(all.list()));
    }

    private void checked(
            RoutingContext routing,
            StreamedResponses responses,
            Function<ExcludedKeyspaces, Future<ExcludedKeyspaces>> narrow,
            Body body) {
        HttpServerRequest request = routing.request();
        boolean head = request.method().equals(HttpMethod.HEAD);
        if (!head && !request.method().equals(HttpMethod.GET)) {
            request.response().putHeader(HttpHeaders.ALLOW, "GET, HEAD");
            ProblemAnswer.send(
                    request,
                    new ApiException(
                            ErrorCode.METHOD_NOT_ALLOWED,
                            "method " + request.method() + " is not supported for backups"));
            return;
        }
        boolean compact;
        ExcludedKeyspaces excluded;
        try {
            QueryString query = QueryString.parse(request.query(), Set.of("compact", ExcludedKeyspaces.PARAMETER));
            compact = query.flag("compact");
            excluded = ExcludedKeyspaces.parse(query.text(ExcludedKeyspaces.PARAMETER));
        } catch (ApiException invalid) {
            ProblemAnswer.send(request, invalid);
            return;
        }
        if (map.shards() == 0) {
            ProblemAnswer.send(
                    request, new ApiException(ErrorCode.NO_LEADER, "this store has not been registered yet", 1_000));
        } else if (head) {
            begin(request);
            request.response().end();
        } else {
            begin(request);
            narrow.apply(excluded).onSuccess(lacking -> {
                if (!request.response().closed()) {
                    Wanted wanted = new Wanted(compact, lacking, access.isOfAdmin(request));
                    responses.send(routing, new Pace(bytesPerSecond), out -> body.write(out, wanted));
                }
            });
        }
    }

    private void begin(HttpServerRequest request) {
        request.response()
                .headers()
                .set(HttpHeaders.CONTENT_TYPE, MEDIA_TYPE)
                .set(Headers.SERVED_BY, membership.name());
    }

    private void backup(OutputStream out, Wanted wanted, Actor actor) throws IOException {
        ExcludedKeyspaces excluded = wanted.excluded();
        BackupHeader header = new BackupHeader(
                map.state().clusterId(), System.currentTimeMillis(), excluded.after(version), map.shards());
        BackupWriter backup = new BackupWriter(out, header);
        long startNanos = System.nanoTime();
        for (int shard = 0; shard < header.shards(); shard++) {
            sections.write(shard, wanted, backup);
        }
        backup.finish();
        // The alerts and the dashboard take the last backup_sent for the newest complete backup.
        audit.event(
                excluded.isEmpty() ? "backup_sent" : "partial_backup_sent",
                actor,
                "a backup of " + header.shards() + (header.shards() == 1 ? " shard" : " shards")
                        + " and the keyspaces was sent in " + (System.nanoTime() - startNanos) / 1_000_000 + " ms"
                        + (excluded.isEmpty() ? "" : ", without " + excluded.words()));
    }

    private void section(String text, Wanted wanted, OutputStream out) throws IOException {
        var unused = sections.writeLed(shard(text, map), wanted, out);
    }

    /** The number of a shard in a path. */
    static int shard(String text, ClusterMap map) {
        if (!text.matches("\\d{1,4}") || Integer.parseInt(text) >= map.shards()) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "there is no shard '" + text + "'");
        }
        return Integer.parseInt(text);
    }
}
