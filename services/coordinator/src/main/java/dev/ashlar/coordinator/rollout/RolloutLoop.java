package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.access.Access;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.coordinator.control.AdminCommands;
import dev.ashlar.coordinator.control.Control;
import dev.ashlar.coordinator.rollout.RolloutStatus.Phase;
import dev.ashlar.coordinator.rollout.probe.Probes;
import dev.ashlar.coordinator.rollout.verdict.BaselineMeter;
import dev.ashlar.coordinator.rollout.verdict.PodSample;
import dev.ashlar.coordinator.rollout.verdict.Soak;
import dev.ashlar.coordinator.rollout.verdict.Thresholds;
import dev.ashlar.node.kubernetes.KubernetesApi;

/**
 * Observes Kubernetes and the stores, and carries out the plans of {@link Rollout}, while this coordinator leads. Only
 * the soak or the measurement in progress is in memory, so a new leader repeats it. Runs on a thread of its own.
 */
public final class RolloutLoop {
    private static final Logger LOG = Logger.getLogger(RolloutLoop.class);
    private static final long ACTIVE_PAUSE_MS = 700;
    private static final long IDLE_PAUSE_MS = 2_000;
    private static final long FIGURES_EVERY_MS = 5_000;
    private static final long TRANSFER_EVERY_MS = 3_000;

    /** How long a new cluster waits to learn whether its disks must grow. */
    private static final long FIRST_READ_MS = 30_000;

    private static final String REPLACED =
            "The stores' StatefulSet was replaced. The stores restart together, once the old pods have ended.";

    /** The rollout as the headline and the metrics show it. */
    public record Report(Phase phase, String text) {}

    private record Running(Trial trial, Soak soak, SoakClock clock) {}

    private final Control control;
    private final Vertx vertx;
    private final ObjectMapper json;
    private final Sampler sampler;
    private final Thread thread = Thread.ofPlatform().daemon().name("rollout").unstarted(this::run);
    private volatile Optional<Report> report = Optional.empty();
    private Optional<Running> running = Optional.empty();
    private Optional<BaselineMeter> meter = Optional.empty();
    private String disksText = "";
    private long writtenMs;
    private long transferredMs;

    private RolloutLoop(Vertx vertx, Access access, ObjectMapper json, Control control, String clusterId) {
        this.control = control;
        this.vertx = vertx;
        this.json = json;
        this.sampler = new Sampler(new Probes(vertx, access, json, clusterId));
        this.writtenMs = control.nowMs();
        this.transferredMs = control.nowMs();
    }

    public static RolloutLoop start(Vertx vertx, Access access, ObjectMapper json, Control control, String clusterId) {
        RolloutLoop loop = new RolloutLoop(vertx, access, json, control, clusterId);
        loop.awaitFirstRead();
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
        Map<String, String> environment = System.getenv();
        try (KubernetesApi api = new KubernetesApi(vertx, environment, KubernetesApi.account(environment))) {
            Resources resources = new Resources(api, json, "rollout");
            StatefulSets kubernetes = new StatefulSets(resources);
            RolloutRecord record = new RolloutRecord(resources);
            Disks disks = new Disks(resources);
            while (true) {
                Thread.sleep(turn(kubernetes, record, disks) ? ACTIVE_PAUSE_MS : IDLE_PAUSE_MS);
            }
        } catch (IOException | RuntimeException failed) {
            Optional<Report> held =
                    Optional.of(new Report(Phase.HELD, "Rollouts are held: " + failed.getMessage() + "."));
            if (!held.equals(report)) {
                LOG.warn(held.get().text(), failed instanceof IOException ? null : failed);
            }
            report = held;
            running.ifPresent(now -> now.clock().pause());
        }
    }

    /** Returns whether a rollout is in progress. */
    private boolean turn(StatefulSets kubernetes, RolloutRecord record, Disks disks)
            throws IOException, InterruptedException {
        try {
            ClusterFacts cluster = ClusterFacts.of(control.seen());
            if (cluster.addresses().isEmpty()) {
                awaitFirstRead();
            }
            Optional<JsonNode> found = stores(kubernetes, cluster);
            // After the read, so that each later change by a successor makes this coordinator's patch conflict.
            control.awaitConfirmation();
            if (found.isPresent() && kubernetes.awaitsPredecessor(found.get(), nowS())) {
                // Each patch would make the controller fail once more, and double its delay.
                report = Optional.of(new Report(Phase.PROGRESSING, REPLACED));
                running = Optional.empty();
                return true;
            }
            if (found.isPresent()) {
                JsonNode set = growDisks(kubernetes, disks, found.get());
                if (StatefulSets.isAutomatic(set)) {
                    set = kubernetes.disown(set);
                    return !StatefulSets.isObserved(set)
                            || step(kubernetes, record, kubernetes.annotate(set, record.missingFrom(set)), cluster);
                }
            }
            sampler.cleanUp(cluster);
        } catch (Resources.Conflict outdated) {
            return true;
        } catch (ApiException notLeading) {
            sampler.forgetKeyspace();
            awaitFirstRead();
        }
        report = Optional.empty();
        running = Optional.empty();
        meter = Optional.empty();
        return false;
    }

    private void awaitFirstRead() {
        long untilMs = control.nowMs() + FIRST_READ_MS;
        control.delayPlacementFor(store -> control.nowMs() < untilMs);
    }

    /** A new cluster gets its shards only once the disks have their size, so that a restore cannot fill them first. */
    private JsonNode growDisks(StatefulSets kubernetes, Disks disks, JsonNode set)
            throws IOException, InterruptedException {
        Disks.Result result = disks.grow(set, nowS());
        control.delayPlacementFor(result::isTooSmall);
        Disks.Status status = result.status();
        JsonNode annotated = kubernetes.annotate(set, status.annotations());
        disksText = status.sentence();
        if (!annotated.equals(set) && !disksText.isEmpty()) {
            LOG.info(disksText);
            kubernetes.record(set, status.state() == Disks.State.REFUSED, disksText);
        }
        return annotated;
    }

    /** A switch to another environment removes the Role and the network path, perhaps in the middle of a soak. */
    private Optional<JsonNode> stores(StatefulSets kubernetes, ClusterFacts cluster)
            throws IOException, InterruptedException {
        try {
            return kubernetes.stores();
        } catch (IOException failed) {
            sampler.cleanUp(cluster);
            throw failed;
        }
    }

    private boolean step(StatefulSets kubernetes, RolloutRecord record, JsonNode object, ClusterFacts cluster)
            throws IOException, InterruptedException {
        long nowS = nowS();
        StoreSet set;
        try {
            set = kubernetes.withPods(object, nowS);
        } catch (Resources.Forbidden forbidden) {
            set = StatefulSets.parse(object, List.of(), "");
            apply(kubernetes, object, set, Rollout.blocked(set, forbidden.getMessage(), nowS));
            running = Optional.empty();
            return false;
        }
        Plan plan = Rollout.decide(set, cluster, evidence(), nowS);
        record.save(apply(kubernetes, kubernetes.wake(object, set, nowS), set, plan), control.nowMs());
        running = running.filter(now -> plan.trial().equals(Optional.of(now.trial())));
        if (plan.trial().isPresent()) {
            sample(set, cluster, plan.trial().get(), plan.status());
        }
        if (plan.status().isAt(Step.Kind.WAITING_TO_START)) {
            measure(set, cluster);
        } else {
            meter = Optional.empty();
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

    private static long nowS() {
        return Instant.now().getEpochSecond();
    }

    private Evidence evidence() {
        return running.map(now -> new Evidence(
                        Map.of(now.trial(), now.soak().verdict()),
                        Optional.of(now.soak().nextBaseline())))
                .orElseGet(() -> new Evidence(Map.of(), meter.flatMap(BaselineMeter::baseline)));
    }

    private void measure(StoreSet set, ClusterFacts cluster) throws InterruptedException {
        if (meter.isEmpty()) {
            RolloutSettings settings = RolloutSettings.of(set.annotations());
            meter = Optional.of(new BaselineMeter(settings.baselineS(), settings.thresholds()));
        }
        meter.get().add(control.nowMs(), sampler.scrape(set, cluster));
    }

    private static List<String> oldVoters(StoreSet set, ClusterFacts cluster) {
        return set.pods().stream()
                .filter(pod -> pod.isReady() && !set.isUpdated(pod))
                .map(Pod::name)
                .filter(cluster.voters()::contains)
                .toList();
    }

    /** Returns the StatefulSet with the status of the plan. */
    private JsonNode apply(StatefulSets kubernetes, JsonNode object, StoreSet set, Plan plan)
            throws IOException, InterruptedException {
        RolloutStatus before = RolloutStatus.of(set.annotations());
        RolloutStatus status = plan.status();
        boolean sameRevision = before.revision().equals(status.revision());
        String stored = set.annotations().getOrDefault(StatefulSets.FIGURES, "");
        // The figures of a verdict stay until the next soak begins.
        String kept = plan.trial().isEmpty() ? stored : "";
        String figures = sameRevision ? running.map(now -> now.soak().figures()).orElse(kept) : "";
        JsonNode written = object;
        // Before a deletion, the patch proves that the StatefulSet is still the one that the plan was made for.
        if (!status.equals(before)
                || plan.partition() != set.partition()
                || plan.delete().isPresent()
                || (!figures.equals(stored) && control.nowMs() - writtenMs >= FIGURES_EVERY_MS)) {
            control.awaitConfirmation();
            written = kubernetes.write(object, plan, figures);
            writtenMs = control.nowMs();
        }
        if (plan.delete().isPresent()) {
            kubernetes.delete(plan.delete().get());
        }
        String text = status.sentence(set.version()) + (figures.isEmpty() ? "." : " (" + figures + ").");
        String headline = status.phase() == Phase.COMPLETE ? disksText : (text + " " + disksText).strip();
        report = Optional.of(new Report(status.phase(), headline));
        if (!sameRevision || status.phase() != before.phase() || !status.step().equals(before.step())) {
            LOG.info(text);
            kubernetes.record(object, status.phase() == Phase.HELD || status.phase() == Phase.REJECTED, text);
        }
        return written;
    }

    private void sample(StoreSet set, ClusterFacts cluster, Trial trial, RolloutStatus status)
            throws InterruptedException {
        if (running.isEmpty()) {
            sampler.forgetProbes();
            RolloutSettings settings = trial.settings();
            Thresholds limits =
                    settings.thresholds().withReplicationFactor(cluster.voters().size());
            Soak soak = new Soak(trial.soakS(), settings.timeoutS(), limits, trial.mode(), status.baseline());
            running = Optional.of(new Running(trial, soak, new SoakClock(control.nowMs())));
        }
        preferLeader(cluster, trial.leaders());
        List<PodSample> pods = sampler.sample(set, cluster, trial);
        running.get().soak().add(running.get().clock().sample(control.nowMs()), pods);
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
