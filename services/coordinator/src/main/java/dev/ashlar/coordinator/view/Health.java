package dev.ashlar.coordinator.view;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.coordinator.membership.LeaderSeen;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.placement.ReplicaCreation;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * Health of the cluster, with the problems as text for people.
 *
 * <ol>
 *   <li>{@code unavailable}: some keys can be neither read nor written, because the shards are not placed yet or a
 *       shard has no leader.
 *   <li>{@code degraded}: all keys are served, but a store, replica or coordinator is missing, starts, stops, lags
 *       behind or has an alarm. Also while a new leading coordinator is still collecting heartbeats.
 *   <li>{@code ok}: none of this.
 * </ol>
 *
 * @param word ok, degraded or unavailable
 */
public record Health(String word, List<String> problems) {
    private static final long LAG_ENTRIES_MAX = 10_000;
    private static final String COLLECTING = "the new leading coordinator is still collecting heartbeats";

    /** The health as the leading coordinator determines it. */
    public static Health of(ClusterState state, Observed observed, List<String> silentCoordinators, long nowMs) {
        if (!state.initialized()) {
            return new Health("unavailable", List.of("the cluster is being formed"));
        }
        if (state.shards().isEmpty()) {
            return new Health("unavailable", List.of(waitingForStores(state)));
        }
        List<String> leaderless = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        boolean gathering = nowMs - observed.leadingSinceMs() < Timing.FRESH_MS;
        for (ShardRecord shard : state.shards().values()) {
            Optional<LeaderSeen> leader = observed.leader(shard.shard(), nowMs);
            if (leader.isEmpty()) {
                leaderless.add("shard " + shard.shard() + " has no leader");
            }
            int voters = shard.voters().size();
            if (voters < state.replicasWanted()) {
                problems.add(
                        "shard " + shard.shard() + " has " + voters + " of " + state.replicasWanted() + " replicas");
            }
            for (ReplicaRecord replica : shard.replicas()) {
                replica(state, observed, shard, replica, leader, nowMs).ifPresent(problems::add);
                damage(observed, shard, replica).ifPresent(problems::add);
            }
        }
        state.stores().values().forEach(store -> store(state, observed, store, problems));
        problems.addAll(StuckDecommission.of(state, observed, nowMs));
        silentCoordinators.forEach(name -> problems.add(name + " (coordinator) does not respond"));
        if (gathering) {
            return new Health("degraded", List.of(COLLECTING));
        }
        List<String> all = new ArrayList<>(leaderless);
        all.addAll(problems);
        return new Health(!leaderless.isEmpty() ? "unavailable" : problems.isEmpty() ? "ok" : "degraded", all);
    }

    /** This health with a problem for each process that does not simply serve, unless it has one for that already. */
    public Health with(List<StoreInfo> stores, List<CoordinatorInfo> coordinators) {
        List<String> more = new ArrayList<>();
        for (StoreInfo store : stores) {
            StoreState agreed = StoreState.of(store.state());
            if (agreed != StoreState.DOWN && agreed != StoreState.LOST) {
                phase(store.name(), store.phase(), store.phaseReason()).ifPresent(more::add);
            }
        }
        for (CoordinatorInfo coordinator : coordinators) {
            if (!coordinator.silent()) {
                phase(coordinator.name(), coordinator.phase(), coordinator.phaseReason())
                        .ifPresent(more::add);
            }
        }
        if (more.isEmpty()) {
            return this;
        }
        List<String> all = new ArrayList<>(problems);
        all.addAll(more);
        return new Health(word.equals("ok") ? "degraded" : word, all);
    }

    /** Whether the cluster is degraded, and has only the problems that any restart of these processes causes. */
    boolean isExplainedByRestartOf(List<String> processes) {
        if (!word.equals("degraded") || processes.isEmpty()) {
            return false;
        }
        String name = processes.stream().map(Pattern::quote).collect(Collectors.joining("|", "(?:", ")"));
        Pattern expected = Pattern.compile(String.join(
                "|",
                COLLECTING,
                name + " (is (down|stopping|starting|catching up)|waits to stop|\\(coordinator\\) does not respond).*",
                "shard \\d+: the replica on " + name + " (does not run|is \\d+ entries behind)"));
        return problems.stream().allMatch(expected.asMatchPredicate());
    }

    /** Whether the replica of a shard on a store is missing, damaged or far behind. */
    boolean hasProblemWith(int shard, String store) {
        String replica = replicaName(shard, store) + " ";
        return problems.stream().anyMatch(problem -> problem.startsWith(replica));
    }

    /** Whether the leading coordinator is too new to know the problems. */
    boolean isCollecting() {
        return problems.contains(COLLECTING);
    }

    private static String replicaName(int shard, String store) {
        return "shard " + shard + ": the replica on " + store;
    }

    private static Optional<String> phase(String name, String word, String reason) {
        Phase phase = Phase.of(word);
        String detail = reason.isEmpty() ? "" : ": " + reason;
        return switch (phase) {
            case SERVING, UNKNOWN -> Optional.empty();
            case WAITING_TO_STOP -> Optional.of(name + " waits to stop" + detail);
            case STARTING, CATCHING_UP, STOPPING, DOWN -> Optional.of(name + " is " + phase.text() + detail);
        };
    }

    private static Optional<String> damage(Observed observed, ShardRecord shard, ReplicaRecord replica) {
        return Optional.ofNullable(
                        observed.damaged().getOrDefault(shard.shard(), Map.of()).get(replica.replica()))
                .map(why -> replicaName(shard.shard(), replica.store().name()) + " is damaged: " + why);
    }

    private static String waitingForStores(ClusterState state) {
        int expected = state.settings().expectStores();
        List<String> names = state.presentStores().stream()
                .map(store -> store.id().name())
                .sorted()
                .toList();
        return "waiting for " + expected + " stores, " + names.size() + " registered"
                + (names.isEmpty() ? "" : ": " + String.join(", ", names));
    }

    private static void store(ClusterState state, Observed observed, StoreRecord store, List<String> problems) {
        switch (store.presence()) {
            case DOWN -> {
                String name = store.id().name();
                problems.add(
                        state.hostsReplicas(store.id())
                                ? name + " is down"
                                : name + " is down and holds nothing: `ashlar decommission " + name
                                        + "` if it will not come back");
            }
            case LOST -> {
                if (state.hostsReplicas(store.id())) {
                    problems.add(
                            store.id().name() + " lost its disk " + store.id().diskId());
                }
            }
            case UP ->
                observed.store(store.id()).map(StoreSeen::alarms).orElse(List.of()).stream()
                        .map(alarm -> store.id().name() + ": " + alarm)
                        .forEach(problems::add);
        }
    }

    private static Optional<String> replica(
            ClusterState state,
            Observed observed,
            ShardRecord shard,
            ReplicaRecord replica,
            Optional<LeaderSeen> leader,
            long nowMs) {
        boolean heard = state.store(replica.store())
                        .filter(store -> store.presence() == Presence.UP)
                        .isPresent()
                && observed.store(replica.store()).filter(s -> s.freshAt(nowMs)).isPresent();
        String where = replicaName(shard.shard(), replica.store().name());
        if (!replica.created()) {
            return Optional.of(where + " does not exist yet");
        }
        if (!heard) {
            return Optional.empty(); // The problem of the store is reported instead.
        }
        if (!ReplicaCreation.isReported(observed, shard.shard(), replica)) {
            return Optional.of(where + " does not run");
        }
        long applied = observed.store(replica.store())
                .map(seen -> seen.replicas().get(shard.shard()).appliedIndex())
                .orElse(0L);
        long lag = leader.map(LeaderSeen::commitIndex).orElse(0L) - applied;
        return lag > LAG_ENTRIES_MAX ? Optional.of(where + " is " + lag + " entries behind") : Optional.empty();
    }
}
