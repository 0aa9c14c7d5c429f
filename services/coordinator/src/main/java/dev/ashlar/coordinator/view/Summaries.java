package dev.ashlar.coordinator.view;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.ashlar.common.cluster.ClusterSummary;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.RolloutTarget;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.coordinator.membership.ShardHealth;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;

/**
 * Builds the {@link ClusterSummary}, such as "Rolling out 1.2.0: 1 of 3 stores, paused at partition 2. Tolerates one
 * store failure."
 */
public final class Summaries {
    private Summaries() {}

    public static ClusterSummary of(
            ClusterState state,
            List<StoreInfo> stores,
            List<CoordinatorInfo> coordinators,
            Health health,
            StorePhases phases) {
        return of(state, stores, coordinators, health, phases, Optional.empty());
    }

    /** @param automaticRollout replaces the sentence about the partition */
    public static ClusterSummary of(
            ClusterState state,
            List<StoreInfo> stores,
            List<CoordinatorInfo> coordinators,
            Health health,
            StorePhases phases,
            Optional<String> automaticRollout) {
        if (state.shards().isEmpty()) {
            return ClusterSummary.NONE;
        }
        PlannedRestarts restarts = PlannedRestarts.of(stores, coordinators, phases.journal(), phases.wallMs());
        int tolerance = health.isCollecting() ? -1 : faultTolerance(state, stores, phases);
        Map<Boolean, List<String>> leaving = restarts.onTime().stream()
                .collect(Collectors.partitioningBy(name -> stores.stream()
                        .anyMatch(store -> store.name().equals(name) && isLeaving(store, phases.rollout()))));
        String text = Stream.of(
                        automaticRollout.orElseGet(() -> rollout(stores, phases.rollout())),
                        sentence(leaving.get(false), "restarting"),
                        sentence(leaving.get(true), "leaving"),
                        sentence(restarts.overdue(), "overdue after a planned stop"),
                        health.word().equals("unavailable") ? health.outage() : toleranceText(tolerance))
                .filter(sentence -> !sentence.isEmpty())
                .collect(Collectors.joining(" "));
        return new ClusterSummary(
                text, restarts.othersServe() && health.isExplainedByRestartOf(restarts.onTime()), tolerance);
    }

    /** The state of a store that is down no longer shows its decommission, so its ordinal counts too. */
    private static boolean isLeaving(StoreInfo store, Optional<RolloutTarget> target) {
        String ordinal = store.name().substring(store.name().lastIndexOf('-') + 1);
        return StoreState.of(store.state()) == StoreState.DECOMMISSIONING
                || (target.isPresent()
                        && ordinal.matches("\\d{1,9}")
                        && Integer.parseInt(ordinal) >= target.get().replicas());
    }

    private static String rollout(List<StoreInfo> all, Optional<RolloutTarget> known) {
        List<StoreInfo> stores = all.stream()
                .filter(store -> StoreState.of(store.state()) != StoreState.LOST)
                .filter(store -> store.replicas() > 0 || Phase.of(store.phase()) != Phase.DOWN)
                .toList();
        Map<String, Long> versions =
                stores.stream().collect(Collectors.groupingBy(StoreInfo::version, TreeMap::new, Collectors.counting()));
        boolean mixed = versions.size() > 1;
        if (known.isEmpty()) {
            return mixed
                    ? versions.entrySet().stream()
                            .map(each -> each.getValue() + " on " + each.getKey())
                            .collect(Collectors.joining(", ", "Stores: ", "."))
                    : "";
        }
        RolloutTarget target = known.get();
        // Kubernetes reports no update in progress while it rolls a canary back.
        if (!target.inProgress() && !mixed) {
            return "";
        }
        // The stores' versions are more recent than the reading, but do not show a change of settings.
        long updated = mixed ? versions.getOrDefault(target.version(), (long) target.updated()) : target.updated();
        boolean paused = target.partition() > 0
                && updated >= target.replicas() - target.partition()
                && stores.stream().allMatch(store -> Phase.of(store.phase()) == Phase.SERVING);
        return "Rolling out " + (target.version().isEmpty() ? "an update" : target.version()) + ": " + updated + " of "
                + target.replicas() + " stores" + (paused ? ", paused at partition " + target.partition() : "") + ".";
    }

    /** The healthy voters beyond a majority, in the shard that has the fewest. */
    private static int faultTolerance(ClusterState state, List<StoreInfo> stores, StorePhases phases) {
        Set<String> serving = stores.stream()
                .filter(store ->
                        Phase.of(store.phase()) == Phase.SERVING || Phase.of(store.phase()) == Phase.WAITING_TO_STOP)
                .map(store -> store.name() + "." + store.diskId())
                .collect(Collectors.toSet());
        int fewest = Integer.MAX_VALUE;
        for (ShardRecord shard : state.shards().values()) {
            ShardHealth health = new ShardHealth(state, shard, phases.observed(), phases.nowMs());
            List<ReplicaRecord> voters = shard.voters();
            long healthy = voters.stream()
                    .filter(voter -> serving.contains(voter.store().toString())
                            && health.settled(voter).isHealthy())
                    .count();
            fewest = Math.min(fewest, (int) healthy - (voters.size() / 2 + 1));
        }
        return Math.max(0, fewest);
    }

    private static String toleranceText(int stores) {
        return switch (stores) {
            case -1 -> "The fault tolerance is not known yet.";
            case 0 -> "Another failure loses the quorum.";
            case 1 -> "Tolerates one store failure.";
            default -> "Tolerates " + stores + " store failures.";
        };
    }

    private static String sentence(List<String> names, String state) {
        return names.isEmpty() ? "" : String.join(", ", names) + (names.size() == 1 ? " is " : " are ") + state + ".";
    }
}
