package dev.ashlar.store.membership;

import java.util.List;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.kv.row.KeyTableStatus;
import dev.ashlar.store.replica.ExpiryLoop;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Closes a replica to clients of both APIs until all its keys have data format 4 (ADR 014). Callers check before they
 * propose or read, and never while an entry is applied, so the gate changes the meaning of no entry. A closed follower
 * forwards requests, and a closed leader refuses them. Thread-safe.
 */
@Singleton
public class MigrationGate {
    private final ClusterMap map;
    private final Replicas replicas;

    @Inject
    MigrationGate(ClusterMap map, Replicas replicas) {
        this.map = map;
        this.replicas = replicas;
    }

    /** Throws a retryable 503 with the progress of the migration, unless the replica is open. */
    public void check(Replica replica) {
        if (!replica.isMigrated()) {
            throw refusal(replica.shard());
        }
    }

    /** Like {@link #check}, but a request of a restore passes while the migration {@link #awaitsRestore}. */
    public void check(Replica replica, boolean isOfRestore) {
        if (!isOfRestore || !awaitsRestore(replica)) {
            check(replica);
        }
    }

    /** Whether the migration waits only for the end of a restore that began in data format 3. */
    public boolean awaitsRestore(Replica replica) {
        return !replica.kv().keyTable().exists()
                && replicas.mayMigrate()
                && map.shards() == 1
                && replica.kv()
                        .keyspaces()
                        .get(Keyspaces.DEFAULT)
                        .filter(VisibleKeyspaces.Seen::isBeingRestored)
                        .isPresent();
    }

    /**
     * Whether a closed leader may open within moments, so that a request should wait as during an election: the leader
     * is still replaying its log, or its shard is new.
     */
    public boolean opensSoon(Replica leader) {
        return !leader.isMigrated()
                && (!ExpiryLoop.knowsItsTime(leader)
                        || (replicas.mayMigrate() && leader.kv().revision() == 0 && !awaitsRestore(leader)));
    }

    /** The error for a client of a closed shard. A restore recognizes its unfinished predecessor by the code. */
    public ApiException refusal(int shard) {
        Replica replica = replicas.of(shard);
        return new ApiException(
                replica != null && awaitsRestore(replica) ? ErrorCode.RESTORING : ErrorCode.NO_LEADER,
                "the cluster is " + progress(shard) + ". Nothing was changed; retry later",
                1_000);
    }

    /** The progress of a shard's migration, or the cause and the cure of its delay. */
    public String progress(int shard) {
        Replica replica = replicas.of(shard);
        if (replica != null) {
            KeyTableStatus table = replica.kv().keyTable();
            ShardFormat own = replicas.formatOf(replica);
            if (!own.migration().isEmpty() && (table.exists() || (replica.leads() && replicas.mayMigrate()))) {
                return own.problem(shard);
            }
        }
        return map.problems().stream()
                .flatMap(List::stream)
                .filter(problem -> problem.startsWith(ClusterView.MIGRATING))
                .findFirst()
                .orElse(ClusterView.MIGRATING + "this store waits for the coordinators. If that lasts, check with"
                        + " `ashlar status` that they run this version");
    }
}
