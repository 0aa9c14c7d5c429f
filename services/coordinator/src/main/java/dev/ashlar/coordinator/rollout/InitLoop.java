package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.coordinator.control.Control;
import dev.ashlar.node.kubernetes.KubernetesApi;

/**
 * Runs the {@link InitJob} while this coordinator leads a cluster that waits for a restore, and publishes why that Job
 * has failed. Runs on a thread of its own, which ends once the cluster has shards.
 */
public final class InitLoop {
    private static final Logger LOG = Logger.getLogger(InitLoop.class);
    private static final long PAUSE_MS = 1_000;

    private final Vertx vertx;
    private final ObjectMapper json;
    private final Control control;
    private final Map<String, String> environment = System.getenv();
    private final Thread thread = Thread.ofPlatform().daemon().name("init").unstarted(this::run);

    private InitLoop(Vertx vertx, ObjectMapper json, Control control) {
        this.vertx = vertx;
        this.json = json;
        this.control = control;
    }

    public static InitLoop start(Vertx vertx, ObjectMapper json, Control control) {
        InitLoop loop = new InitLoop(vertx, json, control);
        loop.thread.start();
        return loop;
    }

    public void stop() {
        thread.interrupt();
    }

    private void run() {
        InitJob job = new InitJob();
        Optional<String> obstacle = Optional.empty();
        try {
            while (control.awaitsData()) {
                Optional<String> next = turn(job);
                if (!next.equals(obstacle)) {
                    next.ifPresent(LOG::warn);
                }
                obstacle = next;
                control.keepsWaitingBecause(obstacle);
                Thread.sleep(PAUSE_MS);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<String> turn(InitJob job) throws InterruptedException {
        try (KubernetesApi api = new KubernetesApi(vertx, environment, KubernetesApi.account(environment))) {
            return control.seeding() == SeedState.WAITING
                    ? job.ensure(new Resources(api, json, "init"))
                    : Optional.empty();
        } catch (IOException | RuntimeException failed) {
            return Optional.of("The new cluster serves nothing, since the Job init cannot be started: "
                    + failed.getMessage() + ". The coordinator keeps trying.");
        }
    }
}
