package dev.ashlar.store.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import org.jboss.logging.Logger;

import dev.ashlar.common.cluster.Readiness;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreEvent;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Readiness of this process: whether the store has caught up and serves. Other stores do not matter here.
 *
 * <ol>
 *   <li>A store becomes ready once per start of its process: when the map is known, and every replica that the map
 *       places here runs, has a leader, has caught up and has passed the {@link MigrationGate}. Until then
 *       {@link #waitingFor} has the reasons, shard by shard. A store is also ready while its cluster waits for a restore.
 *   <li>When no replica that is behind has made progress for {@link #STANDSTILL_MS}, the store becomes ready
 *       nevertheless, to serve its other shards: a shard that has lost its majority elects no leader however long the
 *       store waits, and clients learn from a ready store what a migration waits for. The coordinators record that in
 *       their journal.
 *   <li>From then on the store stays ready. A shard that loses its leader later affects all its stores alike, and a
 *       store that stopped answering for its other shards would only make matters worse.
 * </ol>
 *
 * <p>Thread-safe.
 */
@Singleton
public class ReadyState {
    static final long STANDSTILL_MS = 30_000;

    private static final Logger LOG = Logger.getLogger(ReadyState.class);

    private final Membership membership;
    private final ClusterMap map;
    private final Replicas replicas;
    private final MigrationGate gate;
    private final StallDetector progress = new StallDetector();
    private volatile boolean ready;

    @Inject
    ReadyState(Membership membership, ClusterMap map, Replicas replicas, MigrationGate gate) {
        this.gate = gate;
        this.membership = membership;
        this.map = map;
        this.replicas = replicas;
    }

    /** Reasons why this process is not ready; empty when it is. */
    public List<String> waitingFor() {
        return ready ? List.of() : evaluate();
    }

    /** Readiness as heartbeats report it. */
    public Readiness readiness() {
        return waitingFor().isEmpty() ? Readiness.READY : Readiness.STARTING;
    }

    private synchronized List<String> evaluate() {
        List<String> behind = notCaughtUp();
        if (behind.isEmpty()) {
            LOG.info("ready: the replicas here have caught up");
            ready = true;
        } else if (hasPlacedShards()
                && progress.standstillMs(positions(), System.nanoTime() / 1_000_000) >= STANDSTILL_MS) {
            String early = "the replicas on this store made no progress for " + STANDSTILL_MS / 1_000 + " s: "
                    + String.join("; ", behind);
            LOG.warnf("ready, although %s", early);
            membership.report(new StoreEvent("ready_latch_opened", early));
            ready = true;
        }
        return ready ? List.of() : behind;
    }

    private boolean hasPlacedShards() {
        return replicas.open() && !map.state().map().isEmpty();
    }

    private List<StallDetector.Position> positions() {
        return placedShards().stream()
                .map(shard -> Optional.ofNullable(replicas.of(shard))
                        .map(replica -> new StallDetector.Position(
                                shard,
                                !replica.leaderNode().isEmpty() && replica.isMigrated(),
                                replica.lagEntries(),
                                replica.group().status().appliedIndex(),
                                replica.group().snapshotBytes()))
                        .orElseGet(() -> new StallDetector.Position(shard, false, 0, -1, 0)))
                .toList();
    }

    /** Shards that the map places on this store. */
    private List<Integer> placedShards() {
        return map.state().map().stream()
                .filter(shard ->
                        shard.replicas().stream().map(ReplicaInfo::store).anyMatch(replicas.nodeId()::equals))
                .map(ShardInfo::shard)
                .toList();
    }

    private List<String> notCaughtUp() {
        if (!replicas.open()) {
            return List.of("the replicas are being opened");
        }
        if (map.state().map().isEmpty()) {
            // A restore reaches the stores through their Service.
            return map.seeding() == SeedState.WAITING || map.seeding() == SeedState.RECEIVING
                    ? List.of()
                    : List.of("the shards have not been placed yet");
        }
        List<String> reasons = new ArrayList<>();
        placedShards().forEach(shard -> replica(shard, reasons));
        return reasons;
    }

    private void replica(int shard, List<String> reasons) {
        Replica replica = replicas.of(shard);
        if (replica == null) {
            reasons.add("shard " + shard + ": the replica is not running yet");
        } else if (replica.leaderNode().isEmpty()) {
            reasons.add("shard " + shard + ": no leader");
        } else if (replica.lagEntries() > StallDetector.LAG_ENTRIES_MAX) {
            reasons.add("shard " + shard + ": " + replica.lagEntries() + " entries behind");
        } else if (!replica.isMigrated() && !gate.awaitsRestore(replica)) {
            reasons.add(gate.progress(shard));
        }
    }
}
