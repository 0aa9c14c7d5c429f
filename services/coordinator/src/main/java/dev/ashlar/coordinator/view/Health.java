package dev.ashlar.coordinator.view;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.coordinator.membership.LeaderSeen;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.ShardHealth;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.membership.VoterHealth;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * Health of the cluster, with the problems as text for people.
 *
 * <ol>
 *   <li>{@code unavailable}: some keys cannot be written, because the shards are not placed or not migrated yet, or a
 *       shard has no leader or cannot commit.
 *   <li>{@code degraded}: all keys are served, but a store, replica or coordinator is missing, starts, stops, has an
 *       alarm or is no healthy voter ({@link VoterHealth}). Also while a new leading coordinator is still
 *       collecting heartbeats, once it has heard of a leader for each shard.
 *   <li>{@code unknown}: this coordinator does not lead, or has not heard of the leaders yet.
 *   <li>{@code ok}: none of this.
 * </ol>
 *
 * @param word ok, degraded, unavailable or unknown
 */
public record Health(String word, List<String> problems) {
    private static final Set<Phase> RUNNING = Set.of(Phase.CATCHING_UP, Phase.SERVING, Phase.WAITING_TO_STOP);
    private static final String COLLECTING = "the new leading coordinator is still collecting heartbeats";

    /** The health as a coordinator states it that receives no heartbeats, for the given reason. */
    public static Health unknown(String reason) {
        return new Health(
                "unknown",
                List.of(
                        reason,
                        "it is not known whether the cluster serves: stores serve without coordinators, and"
                                + " `ashlar status` asks a store"));
    }

    /** The health as the leading coordinator determines it. */
    public static Health of(ClusterState state, Observed observed, List<String> silentCoordinators, long nowMs) {
        if (!state.initialized()) {
            return new Health("unavailable", List.of("the cluster is being formed"));
        }
        if (state.shards().isEmpty()) {
            return new Health("unavailable", List.of(waitingForStores(state)));
        }
        List<String> outages = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        boolean gathering = nowMs - observed.leadingSinceMs() < Timing.FRESH_MS;
        for (ShardRecord shard : state.shards().values()) {
            Optional<LeaderSeen> leader = observed.leader(shard.shard(), nowMs);
            if (leader.isEmpty()) {
                outages.add("shard " + shard.shard() + " has no leader");
            } else {
                cannotCommit(new ShardHealth(state, shard, observed, nowMs)).ifPresent(outages::add);
            }
            int voters = shard.voters().size();
            if (voters < state.replicasWanted()) {
                problems.add(
                        "shard " + shard.shard() + " has " + voters + " of " + state.replicasWanted() + " replicas");
            }
            for (ReplicaRecord replica : shard.replicas()) {
                replica(new ShardHealth(state, shard, observed, nowMs), replica).ifPresent(problems::add);
                damage(observed, shard, replica).ifPresent(problems::add);
            }
        }
        state.stores().values().forEach(store -> store(state, observed, store, problems));
        problems.addAll(StuckDecommission.of(state, observed, nowMs));
        silentCoordinators.forEach(name -> problems.add(silent(name)));
        if (gathering) {
            return new Health(outages.isEmpty() ? "degraded" : "unknown", List.of(COLLECTING));
        }
        List<String> all = new ArrayList<>(outages);
        all.addAll(problems);
        return new Health(!outages.isEmpty() ? "unavailable" : problems.isEmpty() ? "ok" : "degraded", all);
    }

    /**
     * This health with the shards whose voters have stopped as planned and left no majority. The last report of such a
     * shard's leader still counts as current for some seconds.
     */
    public Health withStopped(ClusterState state, StorePhases phases) {
        if (!word.equals("ok") && !word.equals("degraded")) {
            return this;
        }
        List<String> outages = new ArrayList<>();
        for (ShardRecord shard : state.shards().values()) {
            List<String> stopped = shard.voters().stream()
                    .flatMap(voter -> state.store(voter.store()).stream())
                    .filter(store -> phases.of(store).equals(PhaseAndReason.STOPPED))
                    .map(store -> store.id().name())
                    .toList();
            if (!isCollecting() && 2 * stopped.size() >= shard.voters().size()) {
                outages.add("shard " + shard.shard() + ClusterView.CANNOT_COMMIT + ": too few voters are left after"
                        + " the stop of " + String.join(", ", stopped));
            }
        }
        return outages.isEmpty() ? this : new Health("unavailable", outages).plus(problems);
    }

    /** This health with the state of a seeding, if that keeps the cluster from serving. */
    public Health during(SeedState seeding) {
        return switch (seeding) {
            case WAITING ->
                new Health(
                        word,
                        List.of(
                                "waiting for a restore: see the log of the Job restore or init, or run `ashlar restore`."
                                        + " Outside Kubernetes, remove ASHLAR_AWAIT_RESTORE to start empty"));
            case RECEIVING, STAGED -> new Health(word, List.of("waiting for a restore: a store is being seeded"));
            case LOST ->
                plus(List.of("a disk was lost before the restored data had a second replica: the cluster needs empty"
                        + " disks, and then the same restore"));
            default -> this;
        };
    }

    /** This health with the reason why a cluster that has all its stores does not form. */
    public Health delayedBy(Optional<String> obstacle, List<String> silentCoordinators) {
        return obstacle.map(why -> new Health(word, List.of(why))
                        .plus(silentCoordinators.stream().map(Health::silent).toList()))
                .orElse(this);
    }

    /** This health with the migration of old data, which keeps the cluster closed. */
    public Health closedBy(Optional<String> migration) {
        return migration
                .map(line -> new Health("unavailable", List.of(line)).plus(problems))
                .orElse(this);
    }

    private static String silent(String coordinator) {
        return coordinator + " (coordinator) does not respond";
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
        return plus(more);
    }

    /**
     * This health with a problem for each running coordinator that has an alarm or is no healthy voter.
     *
     * @param unhealthy by name, as is {@code alarms}
     */
    public Health withVoters(
            List<CoordinatorInfo> coordinators, Map<String, VoterHealth> unhealthy, Map<String, List<String>> alarms) {
        List<String> more = new ArrayList<>();
        for (CoordinatorInfo coordinator : coordinators) {
            if (!coordinator.silent() && RUNNING.contains(Phase.of(coordinator.phase()))) {
                String who = coordinator.name() + " (coordinator)";
                alarms.getOrDefault(coordinator.name(), List.of()).forEach(alarm -> more.add(who + ": " + alarm));
                VoterHealth health = unhealthy.getOrDefault(coordinator.name(), VoterHealth.HEALTHY);
                if (!isCollecting() && needsOwnLine(health)) {
                    more.add(who + " " + health.reason());
                }
            }
        }
        return plus(more);
    }

    private Health plus(List<String> more) {
        if (more.isEmpty()) {
            return this;
        }
        List<String> all = new ArrayList<>(problems);
        all.addAll(more);
        return new Health(word.equals("ok") ? "degraded" : word, all);
    }

    /** Whether the cluster has no known outage, and has only the problems that any restart of these processes causes. */
    boolean isExplainedByRestartOf(List<String> processes) {
        if (!(word.equals("degraded") || isCollecting()) || processes.isEmpty()) {
            return false;
        }
        String name = processes.stream().map(Pattern::quote).collect(Collectors.joining("|", "(?:", ")"));
        Pattern expected = Pattern.compile(String.join(
                "|",
                COLLECTING,
                name + " (is (down|stopping|starting|catching up)|waits to stop|\\(coordinator\\) (?!takes more)).*",
                "shard \\d+: the replica on " + name + " (does not run|is \\d+ entries behind)"));
        return problems.stream().allMatch(expected.asMatchPredicate());
    }

    /** Whether the leading coordinator is too new to know the problems. */
    boolean isCollecting() {
        return problems.contains(COLLECTING);
    }

    /** The sentence for the summary of an unavailable cluster. Outages come first among the problems. */
    String outage() {
        if (problems.getFirst().startsWith(ClusterView.MIGRATING)) {
            return "The cluster is closed until its data is migrated.";
        }
        return problems.getFirst().contains(ClusterView.CANNOT_COMMIT)
                ? "A shard cannot commit writes."
                : "A shard has no leader.";
    }

    private static Optional<String> cannotCommit(ShardHealth health) {
        List<String> stores = health.commitBlockers().stream()
                .map(voter -> voter.store().name())
                .toList();
        return stores.isEmpty()
                ? Optional.empty()
                : Optional.of("shard " + health.shard().shard() + ClusterView.CANNOT_COMMIT
                        + ": entries are not stored on " + String.join(", ", stores));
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
                        .map(alarm -> store.id().name() + ": " + alarm + cure(alarm))
                        .forEach(problems::add);
        }
    }

    private static String cure(String alarm) {
        return alarm.equals(Alarms.DISK_TRUSTED) ? ": remove ASHLAR_TRUST_DISK now that the store runs" : "";
    }

    private static Optional<String> replica(ShardHealth shard, ReplicaRecord replica) {
        String where = replicaName(shard.shard().shard(), replica.store().name());
        if (!replica.created()) {
            return Optional.of(where + " does not exist yet");
        }
        VoterHealth health = shard.settled(replica);
        boolean joins = replica.kind() == ReplicaRecord.Kind.LEARNER && health.cause() == VoterHealth.Cause.REPLICATION;
        return needsOwnLine(health) && !joins ? Optional.of(where + " " + health.reason()) : Optional.empty();
    }

    /** Whether a voter has a fault that no line about its process, an alarm or damage names. */
    private static boolean needsOwnLine(VoterHealth health) {
        return health.cause() == VoterHealth.Cause.REPLICA || health.cause() == VoterHealth.Cause.REPLICATION;
    }
}
