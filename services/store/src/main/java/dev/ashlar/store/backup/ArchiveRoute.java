package dev.ashlar.store.backup;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.Access;
import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.common.Limits;
import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.ArchiveWarning;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.audit.AuditLog;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.forward.LeaderWait;
import dev.ashlar.store.forward.Leaders;
import dev.ashlar.store.membership.ArchiveReport;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.membership.MigrationGate;
import dev.ashlar.store.replica.LoginGate;
import dev.ashlar.store.replica.Pace;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * The routes of the archiver and of {@code ashlar backup --checkpoint}, below {@code /v1/archive}.
 * A store responds from its own replica and forwards nothing.
 * Each request names its cluster, so that an archive never mixes two clusters that had the same addresses.
 */
@Singleton
public class ArchiveRoute {

    private static final String CLUSTER = "cluster";
    private static final String MANIFEST = "manifest";

    /** The largest number that every JSON parser reads exactly. */
    private static final long NUMBER_MAX = (1L << 53) - 1;

    /** Enough for two archivers, which overlap during a rollout. */
    private static final int PAGES_MAX = 16;

    /** Marks never go back, and the retention counts from the newest one. So a mark from the future would do lasting harm. */
    private static final long AHEAD_MS_MAX = 120_000;

    private static final long AUDIT_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final int READERS_MAX = 100;

    private final ClusterMap map;
    private final Replicas replicas;
    private final Leaders leaders;
    private final Membership membership;
    private final AuditLog audit;
    private final Access access;
    private final LoginGate logins;
    private final MigrationGate gate;
    private final ArchiveReport report;
    private final StoreConfig config;
    private final ArchiveReads reads;
    private final StreamedResponses pages;
    private final StreamedResponses checkpoints;

    /** When the audit trail last named each reader of entries. */
    private final Map<String, Long> readerNanos = new HashMap<>();

    @Inject
    ArchiveRoute(
            Vertx vertx,
            ClusterMap map,
            Replicas replicas,
            Leaders leaders,
            Membership membership,
            AuditLog audit,
            ArchiveReport report,
            StoreConfig config,
            StoreMemory memory,
            Access access,
            AccessRoute filter,
            LoginGate logins,
            MigrationGate gate) {
        this.gate = gate;
        this.access = access;
        this.logins = logins;
        this.map = map;
        this.replicas = replicas;
        this.leaders = leaders;
        this.membership = membership;
        this.audit = audit;
        this.report = report;
        this.config = config;
        this.reads = new ArchiveReads(
                replicas,
                memory.budget().peers(),
                Path.of(config.dataDir()),
                2 * config.minFreeBytes() + config.walSegmentBytes());
        this.pages = new StreamedResponses(vertx, filter::onRevocation, "page", PAGES_MAX, Limits.STALLED_CLIENT_MS);
        // A checkpoint holds files that compaction would delete, so it does not wait as long as a backup.
        this.checkpoints = new StreamedResponses(
                vertx, filter::onRevocation, "checkpoint", Limits.BACKUPS_MAX, Limits.STALLED_CLIENT_MS);
    }

    void register(@Observes Router router) {
        route(router, HttpCall.ARCHIVE_REPORT, Set.of(CLUSTER, "from", "to", "gaps"), this::report);
        route(router, HttpCall.ARCHIVE_MARK, Set.of(CLUSTER, "now"), this::mark);
        route(router, HttpCall.ARCHIVE_ENTRIES, Set.of(CLUSTER, "after", "until"), this::entries);
        route(router, HttpCall.ARCHIVE_CHECKPOINT, Set.of(CLUSTER, MANIFEST), this::checkpoint);
    }

    @PreDestroy
    void stop() {
        pages.close();
        checkpoints.close();
    }

    private void route(
            Router router, HttpCall call, Set<String> parameters, BiConsumer<RoutingContext, QueryString> handler) {
        CallPath path = CallPath.of(call);
        router.route(path.route()).order(RouteSupport.ORDER).handler(routing -> {
            HttpServerRequest request = routing.request();
            try {
                RouteSupport.checkMethod(request, path, path.template());
                QueryString query = QueryString.parse(request.query(), parameters);
                checkCluster(query.text(CLUSTER), query.flag(MANIFEST));
                request.response().putHeader(Headers.SERVED_BY, membership.name());
                handler.accept(routing, query);
            } catch (ApiException refused) {
                AccessFilter.refuse(routing, refused);
            }
        });
    }

    private void checkCluster(String named, boolean isBackup) {
        if (named.isEmpty()) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "parameter 'cluster' must have the id of the cluster");
        }
        if (!isBackup && !config.logReserve()) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "this store keeps no entries for an archiver: set ASHLAR_LOG_RESERVE=true on all stores");
        }
        if (!named.equals(map.state().clusterId())) {
            throw new ApiException(ErrorCode.CONFLICT, "this store is not a member of that cluster");
        }
    }

    private void report(RoutingContext routing, QueryString query) {
        String warnings = Objects.requireNonNullElse(routing.request().getHeader(ArchiveWarning.HEADER), "");
        report.set(new ArchiveStatus(
                true,
                query.number("from", 0, NUMBER_MAX, 0),
                query.number("to", 0, NUMBER_MAX, 0),
                query.number("gaps", 0, Integer.MAX_VALUE, 0),
                List.of(warnings.split(",", -1))));
        ProblemAnswer.discardBody(routing.vertx(), routing.request());
        routing.response()
                .putHeader(ArchiveWarning.CLOCK_HEADER, Long.toString(System.currentTimeMillis()))
                .end();
    }

    private void mark(RoutingContext routing, QueryString query) {
        long aheadMs = query.number("now", 0, NUMBER_MAX, 0) - System.currentTimeMillis();
        if (aheadMs > AHEAD_MS_MAX) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "the archiver's clock is " + aheadMs / 1_000
                            + " s ahead of this store's: correct the one that is wrong");
        }
        Replica replica = replica(routing);
        if (!replica.leads()) {
            String leader = leaders.address(replica.shard());
            if (!leader.isEmpty()) {
                routing.response().putHeader("Ashlar-Leader", leader);
            }
            throw LeaderWait.noLeader(replica.shard(), "this store does not lead it");
        }
        send(routing, pages, _ -> {}, out -> out.write(reads.mark(replica).encode()));
    }

    private void entries(RoutingContext routing, QueryString query) {
        long after = query.number("after", 0, NUMBER_MAX, 0);
        long until = query.number("until", 1, NUMBER_MAX, Long.MAX_VALUE);
        if (until <= after) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "parameter 'until' must be above 'after'");
        }
        Replica replica = replica(routing);
        auditReader(audit.actor(routing.request()));
        send(routing, pages, _ -> {}, out -> reads.writeEntries(replica, after, until, out));
    }

    /** Entries have all values, so their readers are audited, each once an hour. */
    private synchronized void auditReader(Actor actor) {
        long now = System.nanoTime();
        readerNanos.values().removeIf(since -> now - since >= AUDIT_NANOS);
        if (readerNanos.size() < READERS_MAX && readerNanos.putIfAbsent(actor.words(), now) == null) {
            audit.event("entries_sent", actor, "entries of the log are being sent; this is recorded once an hour");
        }
    }

    private void checkpoint(RoutingContext routing, QueryString query) {
        Replica replica = replica(routing);
        Actor actor = audit.actor(routing.request());
        boolean isBackup = query.flag(MANIFEST);
        send(routing, checkpoints, new Pace(config.backupBytesPerSecond().orElse(Long.MAX_VALUE)), out -> {
            long index = reads.writeCheckpoint(replica, isBackup, out);
            // The alerts and the dashboard take the last backup_sent for the newest complete backup.
            audit.event(
                    isBackup && replica.shard() == map.shards() - 1 ? "backup_sent" : "checkpoint_sent",
                    actor,
                    "a checkpoint of shard " + replica.shard() + " at index " + index + " was sent");
        });
    }

    private static void send(
            RoutingContext routing, StreamedResponses responses, LongConsumer pace, StreamedResponses.Body body) {
        routing.response().putHeader(HttpHeaders.CONTENT_TYPE, "application/octet-stream");
        responses.send(routing, pace, body);
    }

    private Replica replica(RoutingContext routing) {
        int shard = BackupRoute.shard(routing.pathParam("shard"), map);
        Replica replica = replicas.of(shard);
        if (replica == null || replica.stopped()) {
            throw LeaderWait.noLeader(shard, "this store has no replica of it");
        }
        gate.check(replica);
        logins.checkCopy(replica, List.of(), access.isOfAdmin(routing.request()));
        return replica;
    }
}
