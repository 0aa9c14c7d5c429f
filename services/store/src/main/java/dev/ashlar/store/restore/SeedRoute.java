package dev.ashlar.store.restore;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import org.jboss.logging.Logger;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.audit.LogLine;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.backup.BackupException;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.disk.FreeSpace;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.raft.transport.NoDiskSpaceException;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.Connections;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.audit.AuditLog;
import dev.ashlar.store.backup.BlockingBody;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replicas;
import dev.ashlar.store.replica.Seed;

/**
 * {@code /v1/seed}: the start of a new cluster that waits for a restore (ADR 011). {@code GET} reports the progress.
 * {@code PUT} stages a seed on this store: the checkpoint in its body, or with {@code empty=true} a closed one without
 * keys. {@code DELETE} lets the cluster form empty and open.
 */
@Singleton
public class SeedRoute {
    private static final Logger LOG = Logger.getLogger(SeedRoute.class);

    /** The server delivers chunks of up to 8 KiB. */
    private static final int WINDOW_CHUNKS = 256;

    private final Vertx vertx;
    private final ClusterMap map;
    private final Replicas replicas;
    private final Membership membership;
    private final RouteSupport calls;
    private final Bodies bodies;
    private final AuditLog audit;
    private final Path dataDirectory;
    private final long freeBytesMin;

    @Inject
    SeedRoute(
            Vertx vertx,
            ClusterMap map,
            Replicas replicas,
            Membership membership,
            RouteSupport calls,
            Bodies bodies,
            AuditLog audit,
            StoreConfig config) {
        this.vertx = vertx;
        this.map = map;
        this.replicas = replicas;
        this.membership = membership;
        this.calls = calls;
        this.bodies = bodies;
        this.audit = audit;
        this.dataDirectory = Path.of(config.dataDir());
        this.freeBytesMin = 2 * config.minFreeBytes() + config.walSegmentBytes();
    }

    void register(@Observes Router router) {
        calls.on(router, HttpCall.SEED, (request, _) -> {
            boolean isPut = request.method().equals(HttpMethod.PUT);
            QueryString query = QueryString.parse(request.query(), isPut ? Set.of("mark", "empty") : Set.of());
            if (isPut) {
                receive(
                        request,
                        query.flag("empty"),
                        Optional.of(query.text("mark")).filter(mark -> !mark.isEmpty()));
            } else if (request.method().equals(HttpMethod.DELETE)) {
                decline(request);
            } else {
                respond(request, OptionalLong.empty());
            }
        });
    }

    /** The state of the cluster, which may not have heard of this store's seed yet. */
    private SeedState state() {
        SeedState own = replicas.seedState();
        return map.state().map().isEmpty() && (own == SeedState.RECEIVING || own == SeedState.STAGED)
                ? own
                : map.seeding();
    }

    /** @param revision of the seed that this request has staged */
    private void respond(HttpServerRequest request, OptionalLong revision) {
        calls.json(request, 200, JsonText.object(json -> {
            json.writeStringField("state", state().word());
            json.writeNumberField("shards", map.shards());
            json.writeNumberField("replicas", map.replicasWanted());
            if (revision.isPresent()) {
                json.writeNumberField("revision", revision.getAsLong());
            } else if (state() == SeedState.WAITING) {
                json.writeNumberField("free_bytes", Math.max(0, FreeSpace.of(dataDirectory) - freeBytesMin));
            }
        }));
    }

    private Seed awaitedSeed() {
        SeedState state = state();
        if (state != SeedState.WAITING) {
            throw new ApiException(
                    map.state().map().isEmpty() ? ErrorCode.NO_LEADER : ErrorCode.CONFLICT,
                    "the cluster is not waiting for a seed (" + state.word()
                            + "). Nothing was changed; repeat `ashlar restore`");
        }
        return replicas.seed().orElseThrow();
    }

    private void decline(HttpServerRequest request) {
        Seed seed = awaitedSeed();
        Actor actor = audit.actor(request);
        run(request, () -> {
            seed.decline();
            audit.event("seed_declined", actor, "let the cluster form empty");
            return OptionalLong.empty();
        });
    }

    private void receive(HttpServerRequest request, boolean isEmpty, Optional<String> mark) {
        bodies.check(request);
        Seed seed = awaitedSeed();
        Actor actor = audit.actor(request);
        Connections.keepOpenUntilEnd(request);
        BlockingBody body = new BlockingBody(request, vertx.getOrCreateContext(), "the client", WINDOW_CHUNKS);
        bodies.sendContinue(request);
        run(request, () -> {
            try {
                return OptionalLong.of(stage(seed, body, isEmpty, mark, actor));
            } catch (IOException | ApiException failed) {
                // Most clients read a response only after they have sent their request.
                body.transferTo(OutputStream.nullOutputStream());
                throw failed;
            }
        });
    }

    private long stage(Seed seed, InputStream body, boolean isEmpty, Optional<String> mark, Actor actor)
            throws IOException {
        seed.begin();
        try {
            membership.reportSeed();
            SeedStaging staging = new SeedStaging(seed, map.shards(), freeBytesMin);
            SeedStaging.Staged staged = isEmpty
                    ? staging.empty(body, mark, map::isBelowFormat)
                    : staging.checkpoint(body, mark, map::isBelowFormat);
            seed.commit();
            audit.event(
                    "restore_started",
                    actor,
                    (isEmpty ? "form the cluster closed, for backup " : "seed the cluster from checkpoint ")
                            + LogLine.escape(staged.restoreId()));
            return staged.revision();
        } finally {
            if (seed.state() == SeedState.RECEIVING) {
                seed.abort();
            }
        }
    }

    @FunctionalInterface
    private interface Task {
        /** Returns the revision of the seed that it has staged. */
        OptionalLong run() throws IOException;
    }

    /** Runs a task on a thread that may block, and responds. */
    private void run(HttpServerRequest request, Task task) {
        Context context = vertx.getOrCreateContext();
        Thread.ofPlatform().daemon().name("seed").start(() -> {
            try {
                OptionalLong revision = task.run();
                context.runOnContext(_ -> respond(request, revision));
            } catch (IOException | RuntimeException failed) {
                LOG.warnf("no seed was staged: %s", failed.getMessage());
                context.runOnContext(_ -> calls.fail(request, problem(failed)));
            } finally {
                membership.reportSeed();
            }
        });
    }

    private static ApiException problem(Exception failed) {
        if (failed instanceof ApiException refused) {
            return refused;
        }
        ErrorCode code =
                switch (failed) {
                    case BackupException _ -> ErrorCode.INVALID_ARGUMENT;
                    case NoDiskSpaceException _ -> ErrorCode.DISK_FULL;
                    default -> ErrorCode.INTERNAL;
                };
        String why = code == ErrorCode.DISK_FULL ? "this store has no room for all its shards" : failed.getMessage();
        return new ApiException(
                code,
                "the seed was not accepted: " + why + ". Nothing was kept, and the cluster still waits for a restore");
    }
}
