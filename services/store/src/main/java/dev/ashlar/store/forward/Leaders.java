package dev.ashlar.store.forward;

import java.util.Optional;
import java.util.function.Predicate;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Lookup of a shard's leader, by the best knowledge of this store.
 *
 * <ol>
 *   <li>The local replica comes first, since it hears from its leader several times a second. If a voter knows no
 *       leader, an election is in progress.
 *   <li>Without a local replica, or with one that hears nothing (it has stopped, has not caught up yet, or was removed
 *       in the meantime), the last heartbeat's response from a coordinator names the leader.
 *   <li>Without either, or while that leader is silent, any other store with a voter is asked: it leads, or
 *       knows the leader.
 * </ol>
 */
@Singleton
public class Leaders {
    private final ClusterMap map;
    private final Replicas replicas;

    @Inject
    Leaders(ClusterMap map, Replicas replicas) {
        this.map = map;
        this.replicas = replicas;
    }

    /** API address of another store to ask, as {@code host:port}; empty when there is none. */
    public String address(int shard) {
        return address(shard, _ -> false);
    }

    /**
     * Like {@link #address(int)}, for a caller that knows which stores are silent.
     *
     * @param silent whether the store at an address is silent
     */
    String address(int shard, Predicate<String> silent) {
        Replica local = replicas.of(shard);
        if (local != null && !local.stopped()) {
            String leader = local.leaderNode();
            if (!leader.isEmpty() || votes(local)) {
                return otherAddress(leader);
            }
        }
        String reported = otherAddress(map.reportedLeader(shard));
        return reported.isEmpty() || silent.test(reported)
                ? anyVoter(shard, silent).orElse(reported)
                : reported;
    }

    /** Whether the local replica of a shard follows a leader whose heartbeat is overdue. */
    boolean isSilent(int shard) {
        Replica local = replicas.of(shard);
        return local != null
                && !local.stopped()
                && local.group().isLeaderSilent()
                && !local.leaderNode().isEmpty();
    }

    /** Name of the store at an API address; the address itself while the map does not have it. */
    String nameOf(String address) {
        for (StoreInfo store : map.state().stores()) {
            if (store.httpAddress().equals(address)) {
                return store.name();
            }
        }
        return address;
    }

    /** Node id of a shard's leader as far as this store knows, possibly this node; empty when it knows none. */
    String node(int shard) {
        Replica local = replicas.of(shard);
        return local == null || local.stopped() ? map.reportedLeader(shard) : local.leaderNode();
    }

    /**
     * Whether the leadership has left the store at an address since {@link #node} returned {@code before}. Knowledge
     * that has not changed since then proves nothing: another store may have known better, and named that address.
     */
    boolean hasMovedFrom(int shard, String address, String before) {
        String now = node(shard);
        if (now.isEmpty() || now.equals(before)) {
            return false;
        }
        String of = map.httpAddress(now);
        return now.equals(replicas.nodeId()) || (!of.isEmpty() && !of.equals(address));
    }

    /**
     * Whether the replica is a voter, both by its own knowledge and by that of the coordinators. A removed voter may
     * never hear of its removal.
     */
    private boolean votes(Replica local) {
        return local.votes()
                && map.shard(local.shard()).stream()
                        .flatMap(known -> known.replicas().stream())
                        .anyMatch(replica -> replica.store().equals(replicas.nodeId()) && replica.votes());
    }

    private Optional<String> anyVoter(int shard, Predicate<String> silent) {
        Optional<ShardInfo> info = map.shard(shard);
        return info.stream()
                .flatMap(known -> known.replicas().stream())
                .filter(replica -> replica.votes())
                .map(ReplicaInfo::store)
                .map(this::otherAddress)
                .filter(address -> !address.isEmpty() && !silent.test(address))
                .findFirst();
    }

    private String otherAddress(String node) {
        return node.isEmpty() || node.equals(replicas.nodeId()) ? "" : map.httpAddress(node);
    }
}
