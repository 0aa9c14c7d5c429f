package dev.ashlar.coordinator.rollout.verdict;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.coordinator.rollout.verdict.Thresholds.Name;

/** How far the updated replicas are behind the others during a soak, in time and in log entries. */
final class Lag {
    private static final int HISTORY_MAX = 1_000;

    private record Newest(long atS, Map<String, Double> revisions) {}

    private final Thresholds limits;
    private final Deque<Newest> history = new ArrayDeque<>();
    private final Map<String, Long> behindSinceS = new HashMap<>();

    Lag(Thresholds limits) {
        this.limits = limits;
    }

    void restart() {
        history.clear();
    }

    /** Adds a complete sample. Returns a fault if an updated pod lacks a revision that another has had for too long. */
    Optional<String> addRevisions(long atS, List<PodSample> pods) {
        long updatedS = seconds(atS, pods, true);
        boolean lags = updatedS >= limits.of(Name.LAG_MAX) && updatedS > seconds(atS, pods, false);
        Map<String, Double> newest = new HashMap<>();
        pods.forEach(pod -> pod.metrics().revisions().forEach((shard, at) -> newest.merge(shard, at, Math::max)));
        history.addLast(new Newest(atS, newest));
        if (history.size() > HISTORY_MAX) {
            history.removeFirst();
        }
        return lags ? Optional.of("an updated replica is " + updatedS + " s behind") : Optional.empty();
    }

    private long seconds(long atS, List<PodSample> pods, boolean updated) {
        return history.stream()
                .filter(then -> pods.stream()
                        .filter(pod -> pod.updated() == updated)
                        .flatMap(pod -> pod.metrics().revisions().entrySet().stream())
                        .anyMatch(shard -> shard.getValue() < then.revisions().getOrDefault(shard.getKey(), 0.0)))
                .findFirst()
                .map(then -> atS - then.atS())
                .orElse(0L);
    }

    /** Adds any sample. Writes to named keyspaces leave the shard's revision unchanged, so only entries show them. */
    Optional<String> addEntries(long atS, List<PodSample> pods) {
        long others = pods.stream()
                .filter(pod -> !pod.updated())
                .mapToLong(pod -> pod.metrics().lagEntries())
                .max()
                .orElse(0);
        for (PodSample pod : pods) {
            if (pod.metrics().lagEntries() - others <= limits.of(Name.LAG_ENTRIES_MAX)) {
                behindSinceS.remove(pod.name());
            } else if (atS - behindSinceS.computeIfAbsent(pod.name(), name -> atS) >= limits.of(Name.LAG_MAX)) {
                return obstacle(pod);
            }
        }
        return Optional.empty();
    }

    Optional<String> obstacle(PodSample pod) {
        return pod.updated() && pod.metrics().lagEntries() > limits.of(Name.LAG_ENTRIES_MAX)
                ? Optional.of(pod.name() + " is " + pod.metrics().lagEntries() + " entries behind")
                : Optional.empty();
    }
}
