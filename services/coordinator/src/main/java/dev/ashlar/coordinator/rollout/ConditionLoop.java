package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.access.Access;
import dev.ashlar.common.cluster.BackupStatus;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.coordinator.bootstrap.GroupMembers;
import dev.ashlar.coordinator.control.Control;
import dev.ashlar.coordinator.group.ClusterGroup;
import dev.ashlar.coordinator.rollout.ConditionRule.Facts;
import dev.ashlar.coordinator.rollout.ConditionRule.Replicas;
import dev.ashlar.coordinator.rollout.probe.KeysProbe;
import dev.ashlar.coordinator.rollout.probe.KeysProbe.Keys;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.MemberRules;
import dev.ashlar.node.kubernetes.KubernetesApi;
import dev.ashlar.node.kubernetes.OwnStatefulSet;

/**
 * Writes the {@link Condition} to Kubernetes and reads the {@link Backups}, while this coordinator leads. Runs on a thread
 * of its own, since a rollout's probes are slowest during an outage.
 */
public final class ConditionLoop {
    private static final Logger LOG = Logger.getLogger(ConditionLoop.class);

    /** The pod's label controller-revision-hash. Manifests set this variable together with the Role health. */
    private static final String POD_REVISION = "POD_REVISION";

    private static final long PAUSE_MS = 2_000;
    private static final int BACKUPS_EVERY_TURNS = 5;
    private static final int ALL_SHARDS_EVERY_TURNS = 15;

    private final Vertx vertx;
    private final Access access;
    private final ObjectMapper json;
    private final Control control;
    private final ClusterGroup group;
    private final KeysProbe probe;
    private final Map<String, String> environment = System.getenv();
    private final Thread thread = Thread.ofPlatform().daemon().name("condition").unstarted(this::run);
    private volatile Backups backups = Backups.NONE;
    private volatile Optional<String> warning = Optional.empty();
    private volatile Optional<String> failure = Optional.empty();
    private Optional<ConditionRule> rule = Optional.empty();
    private long turns;

    private ConditionLoop(Vertx vertx, Access access, ObjectMapper json, Control control, ClusterGroup group) {
        this.vertx = vertx;
        this.access = access;
        this.json = json;
        this.control = control;
        this.group = group;
        this.probe = new KeysProbe(vertx, access, json);
    }

    /** Starts the loop, if the manifests provide for it. */
    public static Optional<ConditionLoop> start(
            Vertx vertx, Access access, ObjectMapper json, Control control, ClusterGroup group) {
        if (System.getenv().getOrDefault(POD_REVISION, "").isEmpty()) {
            return Optional.empty();
        }
        ConditionLoop loop = new ConditionLoop(vertx, access, json, control, group);
        loop.thread.start();
        return Optional.of(loop);
    }

    public void stop() {
        thread.interrupt();
    }

    /** Thread-safe. */
    public BackupStatus backup() {
        return backups.status();
    }

    /** Thread-safe. */
    public List<String> warnings() {
        return Stream.concat(Stream.of(warning, failure).flatMap(Optional::stream), backups.warnings().stream())
                .toList();
    }

    private void run() {
        try {
            while (true) {
                runUntilFailure();
                Thread.sleep(PAUSE_MS);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void runUntilFailure() throws InterruptedException {
        try (KubernetesApi api = new KubernetesApi(vertx, environment, KubernetesApi.account(environment))) {
            while (true) {
                turn(new Resources(api, json, "health"));
                failure = Optional.empty();
                Thread.sleep(PAUSE_MS);
            }
        } catch (IOException | RuntimeException failed) {
            String text = "health_unreported: Argo CD may show an outdated health: " + failed.getMessage();
            if (!failure.equals(Optional.of(text))) {
                LOG.warn(text, failed instanceof IOException ? null : failed);
            }
            failure = Optional.of(text);
        }
    }

    private void turn(Resources resources) throws IOException, InterruptedException {
        try {
            Control.Seen seen = control.seen();
            if (turns++ % BACKUPS_EVERY_TURNS == 0) {
                backups = Backups.read(resources, Instant.now());
            }
            report(resources, seen);
        } catch (Resources.Conflict outdated) {
            LOG.debugf("the condition was not written, will retry: %s", outdated.getMessage());
        } catch (ApiException notLeading) {
            rule = Optional.empty();
            warning = Optional.empty();
            backups = Backups.NONE;
            turns = 0;
        }
    }

    private void report(Resources resources, Control.Seen seen) throws IOException, InterruptedException {
        StatefulSets kubernetes = new StatefulSets(resources);
        String path = resources.setPath("coordinator");
        // A StatefulSet without pods has replaced the one that started this process.
        Optional<JsonNode> own = resources.get(path).filter(set -> !OwnStatefulSet.ownsNoPod(set));
        Optional<JsonNode> stores = kubernetes.stores();
        control.awaitConfirmation();
        if (own.isEmpty() || replicas(own.get()) == 0 || stores.isEmpty()) {
            rule = Optional.empty();
            warning = Optional.empty();
            // Without coordinators the report is void already, and makes Argo CD wait for a new one after the start.
            if (own.isPresent() && replicas(own.get()) > 0) {
                resources.annotate(path, own.get(), Condition.ABSENT);
            }
            return;
        }
        if (rule.isEmpty()) {
            rule = Optional.of(new ConditionRule(Condition.inherited(own.get()), seen.nowMs()));
        }
        Facts facts =
                facts(kubernetes, stores.get(), own.get(), seen, rule.get().last());
        Condition before = Condition.inherited(own.get());
        Condition condition =
                faults(kubernetes, stores.get(), own.get()).over(rule.get().next(facts, seen.nowMs()), before);
        condition = control.placementObstacle().map(InitJob::condition).orElse(condition);
        if (!condition.equals(before)) {
            LOG.infof("The cluster is %s. %s", condition.health(), condition.message());
        }
        warning = condition.warning();
        resources.annotate(
                path,
                own.get(),
                condition.annotations(
                        own.get(),
                        environment.get(POD_REVISION),
                        group.status().voters().size()));
    }

    private Faults faults(StatefulSets kubernetes, JsonNode stores, JsonNode own)
            throws IOException, InterruptedException {
        long nowS = Instant.now().getEpochSecond();
        List<Faults.DownPod> down = new ArrayList<>(kubernetes.downPods(own, nowS));
        // An automatic rollout reports its own failing pods, and takes them back.
        if (!StatefulSets.isAutomatic(stores)) {
            down.addAll(kubernetes.downPods(stores, nowS));
        }
        return new Faults(down, access.warnings());
    }

    private Facts facts(StatefulSets kubernetes, JsonNode stores, JsonNode own, Control.Seen seen, Condition before)
            throws IOException, InterruptedException {
        ClusterState state = seen.state();
        List<Outage> outages = Outage.of(seen);
        int storesNeeded =
                state.shards().isEmpty() ? state.settings().expectStores() : MemberRules.replicasNeeded(state);
        return new Facts(
                new Replicas(replicas(stores), storesNeeded),
                new Replicas(replicas(own), coordinatorsNeeded()),
                control.seeding(),
                outages,
                outages.isEmpty() ? List.of() : pods(kubernetes, stores),
                !stores.at("/status/currentRevision").equals(stores.at("/status/updateRevision")),
                outages.isEmpty() ? keys(seen, before) : Keys.UNKNOWN);
    }

    /** The Role names only some pods. An outage must be reported without them too. */
    private static List<Pod> pods(StatefulSets kubernetes, JsonNode stores) throws IOException, InterruptedException {
        try {
            return kubernetes.pods(stores, Instant.now().getEpochSecond());
        } catch (Resources.Forbidden unnamed) {
            return List.of();
        }
    }

    /** The number of replicas that includes the pod of every voter. */
    private int coordinatorsNeeded() {
        return group.status().voters().stream()
                .mapToInt(GroupMembers::podsUpTo)
                .max()
                .orElse(0);
    }

    private Keys keys(Control.Seen seen, Condition before) throws InterruptedException {
        if (control.migration().isPresent()) {
            return Keys.OLD_FORMAT;
        }
        ClusterFacts cluster = ClusterFacts.of(seen);
        String address = cluster.addresses().get(cluster.leader());
        boolean allShards = seen.state().shards().size() > 1
                && (!before.equals(Condition.SERVING) || turns % ALL_SHARDS_EVERY_TURNS == 0);
        return address == null ? Keys.UNKNOWN : probe.ask(Sampler.target(address, Pod.missing(0)), allShards);
    }

    private static int replicas(JsonNode set) {
        return set.at("/spec/replicas").asInt();
    }
}
