package dev.ashlar.coordinator.rollout;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

import dev.ashlar.coordinator.rollout.RolloutStatus.Stage;
import dev.ashlar.coordinator.rollout.verdict.Baseline;
import dev.ashlar.coordinator.rollout.verdict.Verdict;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A model of the stores' StatefulSet with its controller, kubelets and Argo CD, in virtual time. The name of a revision
 * tells how it behaves: {@code crash…}, {@code wrong…} (fails each soak), {@code leader…} (fails as leader), or well.
 */
final class ModelSet {
    final Map<String, String> annotations = new HashMap<>();
    final NavigableMap<Integer, Pod> pods = new TreeMap<>();
    /** Each creation of a pod, such as {@code store-2 good}, and each verdict, such as {@code LEADER}. */
    final List<String> history = new ArrayList<>();

    final Set<String> uidsOnLostNodes = new HashSet<>();
    private final Set<String> inheritedUids = new HashSet<>();

    String current = "old";
    String update = "old";
    int replicas = 3;
    int partition = Plan.RESTING_PARTITION;
    String obstacle = "";
    Set<String> voters = Set.of("store-0", "store-1", "store-2");
    Map<String, String> unhealthy = Map.of();
    Map<Trial, Verdict> verdicts = Map.of();
    Optional<Baseline> baseline = Optional.of(Baseline.NONE);
    boolean evidenceIsMissing;
    /** A revision whose ConfigMap is gone, so that its new pods cannot start. */
    String pruned = "";

    /** How many turns a pod needs to stop. */
    int stopTurns = 1;

    /** Why the API server refuses pods of the revision {@code forbidden}, as far as events tell. */
    String refusal = "";

    long nowS;

    private final Map<String, Integer> stoppingTurns = new HashMap<>();
    private final Set<Integer> refused = new HashSet<>();

    ModelSet() {
        run(5);
        history.clear();
    }

    /** A sync sets the partition of git too. */
    void push(String revision) {
        update = revision;
        partition = Plan.RESTING_PARTITION;
    }

    /** As after {@code kubectl delete --cascade=orphan}: the new StatefulSet takes its template for the current revision. */
    void recreate(String revision, boolean hasRecord) {
        push(revision);
        current = revision;
        Map<String, String> record = RolloutRecord.data(annotations);
        annotations.keySet().removeIf(name -> name.startsWith(RolloutStatus.PREFIX));
        annotations.putAll(hasRecord ? RolloutRecord.restored(record, current) : Map.of());
        pods.values().forEach(pod -> inheritedUids.add(pod.uid()));
        history.clear();
    }

    void set(String setting, String value) {
        annotations.put(RolloutSettings.MODE + "-" + setting, value);
    }

    void run(int turns) {
        for (int i = 0; i < turns; i++) {
            controller();
            coordinator();
            List.copyOf(pods.keySet()).forEach(this::kubelet);
        }
    }

    void runUntil(String step) {
        for (int i = 0; i < 100 && !status().step().text().equals(step); i++) {
            run(1);
        }
        assertThat(status().step().text()).isEqualTo(step);
    }

    void controller() {
        for (int i = 0; i < replicas; i++) {
            String revision = i >= partition ? update : current;
            if (!pods.containsKey(i) && revision.equals("forbidden")) {
                refused.add(i);
            } else if (!pods.containsKey(i)) {
                history.add("store-" + i + " " + revision);
                String state = revision.equals("stopped") ? Pod.STOPPED : "unready";
                pods.put(i, pod(i, nowS + "/" + history.size(), revision, state));
            }
        }
        List.copyOf(pods.tailMap(replicas).keySet()).forEach(i -> state(i, "stopping"));
        for (int i = replicas - 1; i >= partition && pods.containsKey(i); i--) {
            if (!pods.get(i).revision().equals(update)) {
                state(i, "stopping");
            }
            if (!pods.get(i).isReady()) {
                break;
            }
        }
        if (pods.size() == replicas
                && pods.values().stream()
                        .allMatch(pod -> pod.isReady() && pod.revision().equals(update))) {
            current = update;
        }
    }

    void kubelet(int ordinal) {
        Pod pod = pods.getOrDefault(ordinal, Pod.missing(ordinal));
        if (pod.isStopping()) {
            if (stoppingTurns.merge(pod.uid(), 1, Integer::sum) >= stopTurns) {
                pods.remove(ordinal);
            }
        } else if (pod.state().equals("unready") && !pod.revision().equals(pruned)) {
            state(ordinal, pod.revision().startsWith("crash") ? "CrashLoopBackOff" : "ready");
        }
    }

    void coordinator() {
        List<Pod> wanted = IntStream.range(0, replicas)
                .mapToObj(i -> pods.getOrDefault(i, Pod.missing(i)))
                .map(pod -> pod.exists()
                        ? pod(pod.ordinal(), pod.uid(), pod.revision(), pod.state())
                        : Pod.missing(pod.ordinal(), refused.contains(pod.ordinal()) ? refusal : ""))
                .toList();
        StoreSet set = new StoreSet(current, update, update, partition, Map.copyOf(annotations), wanted, obstacle);
        Plan plan = Rollout.decide(
                set,
                new ClusterFacts(voters, voters, "", "", unhealthy, Map.of()),
                new Evidence(verdicts, baseline),
                ++nowS);
        boolean takesServingPod = plan.delete().filter(Pod::isReady).isPresent()
                || (plan.partition() < partition
                        && plan.status().stage() != Stage.UNJUDGED
                        && wanted.get(plan.partition()).isReady());
        if (takesServingPod) {
            assertThat(wanted)
                    .as("voters while another pod is taken down")
                    .filteredOn(pod -> voters.contains(pod.name()))
                    .allMatch(Pod::isReady);
        }
        annotations.putAll(plan.status().annotations());
        partition = plan.partition();
        plan.delete().ifPresent(pod -> state(pod.ordinal(), "stopping"));
        verdicts = plan.trial()
                .filter(trial -> wanted.stream().allMatch(Pod::isReady))
                .map(trial -> Map.of(trial, verdict(trial, set)))
                .orElse(Map.of());
    }

    private Verdict verdict(Trial trial, StoreSet set) {
        if (evidenceIsMissing) {
            return Verdict.hold("no metrics");
        }
        history.add(trial.stage().name());
        boolean leads = set.updated().stream().anyMatch(pod -> trial.leaders().contains(pod.name()));
        if (current.startsWith("wrong") && !(leads && trial.stage() == Stage.RETURNING)) {
            return Verdict.holdForOldPods("old pods fail");
        }
        if (current.startsWith("leader") && !leads) {
            return new Verdict(Verdict.Kind.REVERT, "all followers fail", true);
        }
        return update.startsWith("wrong") || (update.startsWith("leader") && leads)
                ? Verdict.revert("a probe has failed")
                : Verdict.promote("no regression");
    }

    void state(int ordinal, String state) {
        pods.computeIfPresent(ordinal, (i, pod) -> pod(i, pod.uid(), pod.revision(), state));
    }

    private Pod pod(int ordinal, String uid, String revision, String state) {
        String cause = revision.equals(pruned) && state.equals("unready") ? "CreateContainerConfigError" : "";
        return new Pod(
                ordinal,
                uid,
                revision,
                state,
                0,
                cause,
                uidsOnLostNodes.contains(uid),
                inheritedUids.contains(uid),
                "",
                "",
                Map.of());
    }

    RolloutStatus status() {
        return RolloutStatus.of(annotations);
    }

    List<String> revisions() {
        return pods.values().stream().map(Pod::revision).toList();
    }
}
