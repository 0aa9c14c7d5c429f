package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.access.Access;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.coordinator.control.AdminCommands;
import dev.ashlar.coordinator.control.Control;
import dev.ashlar.coordinator.rollout.RolloutStatus.Phase;
import dev.ashlar.coordinator.rollout.RolloutStatus.Stage;
import dev.ashlar.coordinator.rollout.probe.Probes;
import dev.ashlar.coordinator.rollout.verdict.PodSample;
import dev.ashlar.coordinator.rollout.verdict.Soak;
import dev.ashlar.coordinator.rollout.verdict.Thresholds;
import dev.ashlar.coordinator.rollout.verdict.Verdict;
import dev.ashlar.node.kubernetes.KubernetesApi;

/**
 * Observes Kubernetes and the stores, and carries out the plans of {@link Rollout}, while this coordinator leads. Only
 * the soak in progress is in memory, so a new leader repeats that soak. Runs on a thread of its own.
 */
public final class RolloutLoop {
    private static final Logger LOG = Logger.getLogger(RolloutLoop.class);
    private static final long ACTIVE_PAUSE_MS = 700;
    private static final long IDLE_PAUSE_MS = 2_000;
    private static final long FIGURES_EVERY_MS = 5_000;
    private static final long TRANSFER_EVERY_MS = 3_000;

    /** The rollout as the headline and the metrics show it. */
    public record Report(Phase phase, String text) {}

    private record Running(Trial trial, Soak soak, long beganMs) {}

    private final Control control;
    private final Supplier<StatefulSets> connect;
    private final Sampler sampler;
    private final Thread thread = Thread.ofPlatform().daemon().name("rollout").unstarted(this::run);
    private volatile Optional<Report> report = Optional.empty();
    private Optional<Running> running = Optional.empty();
    private long writtenMs;
    private long transferredMs;

    private RolloutLoop(Vertx vertx, Access access, ObjectMapper json, Control control, String clusterId) {
        this.control = control;
        this.connect = () -> new StatefulSets(new KubernetesApi(vertx, System.getenv(), KubernetesApi.ACCOUNT), json);
        this.sampler = new Sampler(new Probes(vertx, access, json, clusterId));
        this.writtenMs = control.nowMs();
        this.transferredMs = control.nowMs();
    }

    public static RolloutLoop start(Vertx vertx, Access access, ObjectMapper json, Control control, String clusterId) {
        RolloutLoop loop = new RolloutLoop(vertx, access, json, control, clusterId);
        loop.thread.start();
        return loop;
    }

    public void stop() {
        thread.interrupt();
    }

    /** Empty unless this coordinator runs the rollouts. Thread-safe. */
    public Optional<Report> report() {
        return report;
    }

    private void run() {
        try {
            while (true) {
                runUntilFailure();
                Thread.sleep(IDLE_PAUSE_MS);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void runUntilFailure() throws InterruptedException {
        try (StatefulSets kubernetes = connect.get()) {
            while (true) {
                Thread.sleep(turn(kubernetes) ? ACTIVE_PAUSE_MS : IDLE_PAUSE_MS);
            }
        } catch (IOException | RuntimeException failed) {
            Optional<Report> held =
                    Optional.of(new Report(Phase.HELD, "Rollouts are held: " + failed.getMessage() + "."));
            if (!held.equals(report)) {
                LOG.warn(held.get().text(), failed instanceof IOException ? null : failed);
            }
            report = held;
        }
    }

    /** Returns whether a rollout is in progress. */
    private boolean turn(StatefulSets kubernetes) throws IOException, InterruptedException {
        try {
            ClusterFacts cluster = ClusterFacts.of(control.seen());
            Optional<JsonNode> set = automaticSet(kubernetes, cluster);
            if (set.isPresent()) {
                JsonNode disowned = kubernetes.disown(set.get());
                return !StatefulSets.isObserved(disowned) || step(kubernetes, disowned, cluster);
            }
            sampler.cleanUp(cluster);
        } catch (StatefulSets.Conflict outdated) {
            return true;
        } catch (ApiException notLeading) {
            sampler.forgetKeyspace();
        }
        report = Optional.empty();
        running = Optional.empty();
        return false;
    }

    /** A switch to another environment removes the Role and the network path, perhaps in the middle of a soak. */
    private Optional<JsonNode> automaticSet(StatefulSets kubernetes, ClusterFacts cluster)
            throws IOException, InterruptedException {
        try {
            return kubernetes.automaticSet();
        } catch (IOException failed) {
            sampler.cleanUp(cluster);
            throw failed;
        }
    }

    private boolean step(StatefulSets kubernetes, JsonNode object, ClusterFacts cluster)
            throws IOException, InterruptedException {
        long nowS = Instant.now().getEpochSecond();
        StoreSet set;
        try {
            set = kubernetes.withPods(object);
        } catch (StatefulSets.Forbidden forbidden) {
            set = StatefulSets.parse(object, List.of(), "");
            apply(kubernetes, object, set, Rollout.blocked(set, forbidden.getMessage(), nowS));
            running = Optional.empty();
            return false;
        }
        Map<Trial, Verdict> verdicts =
                running.map(now -> Map.of(now.trial(), now.soak().verdict())).orElse(Map.of());
        Plan plan = Rollout.decide(set, cluster, verdicts, nowS);
        apply(kubernetes, object, set, plan);
        running = running.filter(now -> plan.trial().equals(Optional.of(now.trial())));
        if (plan.trial().isPresent()) {
            sample(set, cluster, plan.trial().get());
        }
        Phase phase = plan.status().phase();
        boolean isOver = phase == Phase.COMPLETE
                || (phase == Phase.REJECTED && set.updated().isEmpty());
        if (isOver) {
            sampler.cleanUp(cluster);
        } else if (phase == Phase.REJECTED) {
            // The take-back may have to wait for another pod, and a bad leader must not.
            preferLeader(cluster, oldVoters(set, cluster));
        }
        return !isOver;
    }

    private static List<String> oldVoters(StoreSet set, ClusterFacts cluster) {
        return set.pods().stream()
                .filter(pod -> pod.isReady() && !set.isUpdated(pod))
                .map(Pod::name)
                .filter(cluster.voters()::contains)
                .toList();
    }

    private void apply(StatefulSets kubernetes, JsonNode object, StoreSet set, Plan plan)
            throws IOException, InterruptedException {
        RolloutStatus before = RolloutStatus.of(set.annotations());
        RolloutStatus status = plan.status();
        boolean sameRevision = before.revision().equals(status.revision());
        String stored = set.annotations().getOrDefault(RolloutStatus.PREFIX + "figures", "");
        // The figures of a verdict stay until the next soak begins.
        String kept = plan.trial().isEmpty() ? stored : "";
        String figures = sameRevision ? running.map(now -> now.soak().figures()).orElse(kept) : "";
        // Before a deletion, the patch proves that the StatefulSet is still the one that the plan was made for.
        if (!status.equals(before)
                || plan.partition() != set.partition()
                || plan.delete().isPresent()
                || (!figures.equals(stored) && control.nowMs() - writtenMs >= FIGURES_EVERY_MS)) {
            kubernetes.write(object, plan, figures);
            writtenMs = control.nowMs();
        }
        if (plan.delete().isPresent()) {
            kubernetes.delete(plan.delete().get());
        }
        String text = status.sentence(set.version()) + (figures.isEmpty() ? "." : " (" + figures + ").");
        report = Optional.of(new Report(status.phase(), status.phase() == Phase.COMPLETE ? "" : text));
        if (!sameRevision || status.phase() != before.phase() || !status.step().equals(before.step())) {
            LOG.info(text);
            kubernetes.record(object, status.phase() == Phase.HELD || status.phase() == Phase.REJECTED, text);
        }
    }

    private void sample(StoreSet set, ClusterFacts cluster, Trial trial) throws InterruptedException {
        if (running.isEmpty()) {
            RolloutSettings settings = trial.settings();
            Thresholds limits =
                    settings.thresholds().withReplicationFactor(cluster.voters().size());
            Soak soak = new Soak(trial.soakS(), settings.timeoutS(), limits, trial.stage() == Stage.LEADER);
            running = Optional.of(new Running(trial, soak, control.nowMs()));
        }
        preferLeader(cluster, trial.leaders());
        List<PodSample> pods = sampler.sample(set, cluster, trial);
        running.get().soak().add((control.nowMs() - running.get().beganMs()) / 1_000, pods);
    }

    /** The control loops move the leadership. If they do not, the soak lacks its evidence and holds. */
    private void preferLeader(ClusterFacts cluster, List<String> leaders) {
        if (leaders.isEmpty()
                || leaders.contains(cluster.preferredLeader())
                || control.nowMs() - transferredMs < TRANSFER_EVERY_MS) {
            return;
        }
        transferredMs = control.nowMs();
        String store = leaders.contains(cluster.leader()) ? cluster.leader() : leaders.getFirst();
        try {
            var unused = new AdminCommands(control, System::currentTimeMillis)
                    .transfer(0, store, "ordered by the automatic rollout");
        } catch (ApiException refused) {
            LOG.debugf("%s cannot lead now: %s", store, refused.getMessage());
        }
    }
}
