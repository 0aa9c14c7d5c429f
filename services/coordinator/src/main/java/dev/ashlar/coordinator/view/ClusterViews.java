package dev.ashlar.coordinator.view;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.coordinator.membership.LeaderSeen;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

/** Conversion of the replicated state and the observations to the records of the API. */
public final class ClusterViews {
    private ClusterViews() {}

    /** The shard map. The leader is 0 when no replica has reported one lately. */
    public static List<ShardInfo> shards(ClusterState state, Observed observed, long nowMs) {
        return state.shards().values().stream()
                .map(shard -> shard(shard, observed.leader(shard.shard(), nowMs)))
                .toList();
    }

    /** The newest report of the archiver that a running store has. Empty when no store expects an archiver. */
    public static Optional<ArchiveStatus> archive(Observed observed, long nowMs) {
        return observed.stores().values().stream()
                .filter(store -> store.freshAt(nowMs) && store.archive() != null)
                .map(StoreSeen::archive)
                .max(Comparator.comparingLong(ArchiveStatus::toMs));
    }

    private static ShardInfo shard(ShardRecord shard, Optional<LeaderSeen> leader) {
        return new ShardInfo(
                shard.shard(),
                shard.epoch(),
                shard.replicas().stream().map(ReplicaRecord::info).toList(),
                shard.preferredLeader(),
                leader.map(LeaderSeen::replica).orElse(0L),
                leader.map(LeaderSeen::term).orElse(0),
                leader.map(LeaderSeen::revision).orElse(0L),
                leader.map(LeaderSeen::data).orElse(ShardFormat.UNKNOWN));
    }

    /**
     * All stores, without lost disks that hold no replica. {@code lastSeenMsAgo} is -1 for a store that this leader has
     * not heard.
     */
    public static List<StoreInfo> stores(ClusterState state, StorePhases phases) {
        return state.stores().values().stream()
                .filter(store -> store.presence() != Presence.LOST || state.hostsReplicas(store.id()))
                .map(store -> store(state, store, phases))
                .toList();
    }

    private static StoreInfo store(ClusterState state, StoreRecord store, StorePhases phases) {
        Observed observed = phases.observed();
        long nowMs = phases.nowMs();
        Optional<StoreSeen> seen = observed.store(store.id()).filter(s -> s.incarnation() == store.incarnation());
        int leaders = 0;
        int replicas = 0;
        for (ShardRecord shard : state.shards().values()) {
            Optional<ReplicaRecord> here = shard.on(store.id());
            replicas += here.isPresent() ? 1 : 0;
            boolean leads = here.isPresent()
                    && observed.leader(shard.shard(), nowMs)
                            .filter(leader -> leader.replica() == here.get().replica())
                            .isPresent();
            leaders += leads ? 1 : 0;
        }
        boolean aboutToStop = store.state() == StoreState.UP
                && seen.filter(s -> s.state() == StoreState.DRAINING).isPresent();
        PhaseAndReason phase = phases.among(state, store);
        Optional<StoreSeen> running = seen.filter(s -> phase.phase() != Phase.DOWN);
        return new StoreInfo(
                store.id().name(),
                store.id().diskId(),
                store.zone(),
                (aboutToStop ? StoreState.DRAINING : store.state()).word(),
                store.incarnation(),
                store.httpAddress(),
                store.peerAddress(),
                store.version(),
                seen.map(s -> nowMs - s.lastMs()).orElse(-1L),
                leaders,
                replicas,
                seen.map(StoreSeen::dataBytes).orElse(0L),
                seen.map(StoreSeen::alarms).orElse(List.of()),
                running.map(StoreSeen::load).orElse(null),
                phase.phase().word(),
                phase.reason(),
                running.isPresent() ? phases.lagEntries(store) : 0,
                seen.map(s -> s.dataBytes() + s.diskFreeBytes()).orElse(0L),
                store.intent().name().toLowerCase(Locale.ROOT));
    }
}
