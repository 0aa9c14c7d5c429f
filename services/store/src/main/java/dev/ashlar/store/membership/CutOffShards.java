package dev.ashlar.store.membership;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.quarkus.runtime.Startup;

import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * The shards whose leader this store has lost, although the coordinators still report one. Their clients are better off at
 * another store.
 *
 * <p>A shard without any leader never counts, and neither does a shard on which no coordinator reports: otherwise all stores
 * could turn their clients away at once. Until a replica has followed a leader for the first time, {@link ReadyState} applies
 * instead. Thread-safe.
 */
@Startup
@Singleton
public class CutOffShards {
    /** Longer than the coordinators go on reporting a leader that has died. Also the time for which a report is valid. */
    static final long AFTER_MS = 5_000;

    private final ClusterMap map;
    private final Replicas replicas;
    private final LongSupplier clockMs;
    private final Set<Integer> followed = new HashSet<>();
    private final Map<Integer, Long> lostSinceMs = new HashMap<>();
    private long reportedMs;

    @Inject
    CutOffShards(ClusterMap map, Replicas replicas) {
        this(map, replicas, () -> System.nanoTime() / 1_000_000);
        map.onUpdate(this::reported);
    }

    CutOffShards(ClusterMap map, Replicas replicas, LongSupplier clockMs) {
        this.map = map;
        this.replicas = replicas;
        this.clockMs = clockMs;
    }

    /** Compares the local replicas with the map that a coordinator has just confirmed. */
    synchronized void reported() {
        if (isOutdated()) {
            lostSinceMs.clear();
        }
        reportedMs = clockMs.getAsLong();
        for (int shard = 0; shard < map.shards(); shard++) {
            if (hasLostLeader(shard)) {
                lostSinceMs.putIfAbsent(shard, reportedMs);
            } else {
                lostSinceMs.remove(shard);
            }
        }
    }

    private boolean hasLostLeader(int shard) {
        Replica replica = replicas.of(shard);
        if (replica == null || replica.stopped() || !replica.votes()) {
            return false; // Requests go to the reported leader.
        }
        if (!replica.leaderNode().isEmpty()) {
            followed.add(shard);
        }
        String leader = map.reportedLeader(shard);
        return followed.contains(shard)
                && !leader.isEmpty()
                && !leader.equals(replicas.nodeId())
                && !leader.equals(replica.leaderNode());
    }

    private boolean isOutdated() {
        return clockMs.getAsLong() - reportedMs >= AFTER_MS;
    }

    public synchronized boolean contains(int shard) {
        return reportedMs - lostSinceMs.getOrDefault(shard, reportedMs) >= AFTER_MS && !isOutdated();
    }

    /** Whether this store can serve no shard at all. */
    public boolean containsAll() {
        return map.shards() > 0 && IntStream.range(0, map.shards()).allMatch(this::contains);
    }
}
