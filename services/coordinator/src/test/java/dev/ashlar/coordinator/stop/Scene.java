package dev.ashlar.coordinator.stop;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.MemberProgress;
import dev.ashlar.common.cluster.ReplicaCheck;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.coordinator.membership.Observations;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

import static dev.ashlar.coordinator.Fixtures.NOW;
import static dev.ashlar.coordinator.Fixtures.after;
import static dev.ashlar.coordinator.Fixtures.id;

/** A healthy cluster in which a test can break single things. The first store of each shard leads it. */
final class Scene {
    ClusterState state;
    final Map<String, Long> silentSinceMs = new HashMap<>();
    final Map<String, Long> upSinceMs = new HashMap<>();
    final Map<String, String> word = new HashMap<>();
    final Map<String, String> readiness = new HashMap<>();
    final Map<String, Long> lagEntries = new HashMap<>();
    final Set<String> notRunning = new HashSet<>();
    final Set<Integer> leaderless = new HashSet<>();
    final Map<String, List<String>> alarms = new HashMap<>();
    /** Stores whose replicas know no leader. */
    final Set<String> cutOff = new HashSet<>();

    /** Whether leaders report the following evidence. */
    boolean evidence;

    final Map<String, Long> silentToLeaderMs = new HashMap<>();
    final Map<String, Long> unstoredMs = new HashMap<>();
    final Set<String> unconfirmed = new HashSet<>();

    /** Stores whose replica of shard 0 is damaged. */
    final Set<String> damaged = new HashSet<>();

    private long nowMs = NOW;
    int leaderIndex;
    long leadingSinceMs = 0;
    final Stops stops = new Stops();

    Scene(ClusterState state) {
        this.state = state;
    }

    void apply(ClusterCommand... commands) {
        state = after(state, commands);
    }

    /** The reasons for which the gate of a store says hold. */
    List<String> gate(String name) {
        return stops.mayStop(state, observed(), record(name), nowMs).reasons();
    }

    /** Lets a store ask once for the permission to stop. Returns the reasons to wait; empty when the store stops. */
    List<String> stop(String name) {
        return stops.requestStop(state, observed(), record(name), nowMs).reasons();
    }

    /** As {@link #stop}, after a pause in which all stores that are not silent go on reporting the same. */
    List<String> stopAfter(long pauseMs, String name) {
        nowMs += pauseMs;
        return stop(name);
    }

    /** Lets a store ask, after such a pause, whether its permission still holds. */
    List<String> confirmAfter(long pauseMs, String name) {
        nowMs += pauseMs;
        return stops.confirmStop(state, observed(), record(name), nowMs).reasons();
    }

    private StoreRecord record(String name) {
        return state.store(id(name)).orElseThrow();
    }

    Observed observed() {
        Observations observations = new Observations(leadingSinceMs);
        for (long at = NOW - 60_000; at <= nowMs; at += 1_000) {
            for (var store : state.presentStores()) {
                String name = store.id().name();
                if (at >= upSinceMs.getOrDefault(name, 0L) && at <= silentSinceMs.getOrDefault(name, nowMs)) {
                    observations.onHeartbeat(state, store.id(), beat(store.id()), at);
                }
            }
        }
        observations.refresh(state, nowMs);
        return observations.snapshot();
    }

    private HeartbeatRequest beat(StoreId store) {
        List<ReplicaReport> reports = new ArrayList<>();
        String name = store.name();
        for (ShardRecord shard : state.shards().values()) {
            shard.on(store)
                    .filter(replica -> !notRunning.contains(name))
                    .ifPresent(replica -> reports.add(report(shard, replica)));
        }
        return new HeartbeatRequest(
                name,
                store.diskId(),
                state.store(store).orElseThrow().incarnation(),
                word.getOrDefault(name, "up"),
                reports,
                List.of(),
                alarms.getOrDefault(name, List.of()),
                0,
                0,
                readiness.getOrDefault(name, "ready"),
                List.of(),
                damaged.contains(name) ? List.of(damage(store)) : List.of(),
                0,
                0,
                null,
                0,
                null,
                null,
                List.of(),
                "",
                "");
    }

    private ReplicaCheck damage(StoreId store) {
        return new ReplicaCheck(0, state.shards().get(0).on(store).orElseThrow().replica(), 0, 0, "", "a bad block");
    }

    private ReplicaReport report(ShardRecord shard, ReplicaRecord replica) {
        long leader = leaderless.contains(shard.shard())
                        || cutOff.contains(replica.store().name())
                ? 0
                : shard.replicas().get(leaderIndex).replica();
        long applied = 100_000 - lagEntries.getOrDefault(replica.store().name(), 0L);
        String role = leader == replica.replica() ? "leader" : "follower";
        List<MemberProgress> progress = leader == replica.replica()
                ? shard.replicas().stream().map(this::progress).toList()
                : List.of();
        return new ReplicaReport(
                shard.shard(),
                replica.replica(),
                role,
                5,
                leader,
                100_000,
                applied,
                100_000 - applied,
                7,
                0,
                shard.replicas().stream().map(ReplicaRecord::info).toList(),
                null,
                evidence ? progress : null);
    }

    private MemberProgress progress(ReplicaRecord replica) {
        String name = replica.store().name();
        return new MemberProgress(
                replica.replica(),
                !unconfirmed.contains(name),
                silentToLeaderMs.getOrDefault(name, 0L),
                unstoredMs.getOrDefault(name, 0L));
    }
}
