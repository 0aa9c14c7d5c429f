package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
import org.jboss.logging.Logger;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.audit.LogLine;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.backup.BackupException;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.Connections;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.audit.AuditLog;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replicas;
import dev.ashlar.store.replica.Seed;

/**
 * {@code /v1/seed}: the start of a new cluster from a checkpoint (ADR 011). {@code GET} reports the progress,
 * {@code PUT} has the file as its body and stages it on this store, and {@code DELETE} lets the cluster form empty.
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
        this.freeBytesMin = 2 * config.minFreeBytes() + config.walSegmentBytes();
    }

    void register(@Observes Router router) {
        calls.on(router, HttpCall.SEED, (request, _) -> {
            boolean isPut = request.method().equals(HttpMethod.PUT);
            QueryString query = QueryString.parse(request.query(), isPut ? Set.of("mark") : Set.of());
            if (isPut) {
                receive(request, Optional.of(query.text("mark")).filter(mark -> !mark.isEmpty()));
            } else if (request.method().equals(HttpMethod.DELETE)) {
                decline(request);
            } else {
                respond(request);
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

    private void respond(HttpServerRequest request) {
        calls.json(request, 200, JsonText.object(json -> {
            json.writeStringField("state", state().word());
            json.writeNumberField("shards", map.shards());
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
        });
    }

    private void receive(HttpServerRequest request, Optional<String> mark) {
        bodies.check(request);
        Seed seed = awaitedSeed();
        Actor actor = audit.actor(request);
        Connections.keepOpenUntilEnd(request);
        BlockingBody body = new BlockingBody(request, vertx.getOrCreateContext(), "the client", WINDOW_CHUNKS);
        bodies.sendContinue(request);
        run(request, () -> {
            try {
                stage(seed, body, mark, actor);
            } catch (IOException | ApiException failed) {
                // Most clients read a response only after they have sent their request.
                body.transferTo(OutputStream.nullOutputStream());
                throw failed;
            }
        });
    }

    private void stage(Seed seed, InputStream body, Optional<String> mark, Actor actor) throws IOException {
        seed.begin();
        try {
            membership.reportSeed();
            BackupHeader header = new SeedStaging(seed, map.shards(), freeBytesMin).stage(body, mark);
            seed.commit();
            audit.event(
                    "restore_started",
                    actor,
                    "seed the cluster from checkpoint " + LogLine.escape(CheckpointFile.restoreId(header)));
        } finally {
            if (seed.state() == SeedState.RECEIVING) {
                seed.abort();
            }
        }
    }

    @FunctionalInterface
    private interface Task {
        void run() throws IOException;
    }

    /** Runs a task on a thread that may block, and responds. */
    private void run(HttpServerRequest request, Task task) {
        Context context = vertx.getOrCreateContext();
        Thread.ofPlatform().daemon().name("seed").start(() -> {
            try {
                task.run();
                context.runOnContext(_ -> respond(request));
            } catch (IOException | RuntimeException failed) {
                LOG.warnf("no seed was staged: %s", failed.getMessage());
                context.runOnContext(_ -> calls.fail(request, problem(failed)));
            } finally {
                membership.reportSeed();
            }
        });
    }

    private static ApiException problem(Exception failed) {
        return failed instanceof ApiException refused
                ? refused
                : new ApiException(
                        failed instanceof BackupException ? ErrorCode.INVALID_ARGUMENT : ErrorCode.INTERNAL,
                        "the checkpoint was not accepted: " + failed.getMessage()
                                + ". Nothing was kept, and the cluster still waits for a restore");
    }
}
