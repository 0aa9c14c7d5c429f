package dev.ashlar.store.api;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.ReadyState;
import dev.ashlar.store.replica.Replicas;

/**
 * Turns final refusals into a 503 while the store is starting, since clients retry a 503 but not a 409. A new cluster
 * has the oldest data format until its shards are placed, and lacks its declared keyspaces until the leader creates
 * them. Thread-safe.
 */
@Singleton
public class StoreStart {
    private final ReadyState readiness;
    private final ClusterMap map;
    private final Replicas replicas;
    private volatile boolean awaitsKeyspaces;

    @Inject
    StoreStart(StoreConfig config, ReadyState readiness, ClusterMap map, Replicas replicas) {
        this.readiness = readiness;
        this.map = map;
        this.replicas = replicas;
        this.awaitsKeyspaces = config.keyspacesDir().isPresent();
    }

    /** Whether the replicas of this store have caught up since the process started. */
    public boolean hasCaughtUp() {
        return readiness.waitingFor().isEmpty() && !map.state().map().isEmpty();
    }

    /** Whether the store still waits for the keyspaces that were declared at its start. */
    public boolean awaitsKeyspaces() {
        return awaitsKeyspaces;
    }

    public void stopAwaitingKeyspaces() {
        awaitsKeyspaces = false;
    }

    /**
     * Throws an {@link ApiException} unless the cluster is finalized at a data format.
     *
     * @param refusal the message for a cluster that is known to have an older format
     */
    public void requireFormat(int format, String refusal) {
        if (replicas.format() < format) {
            confirmBelowFormat(format);
            throw new ApiException(ErrorCode.CONFLICT, refusal);
        }
    }

    /** Throws a 503 unless the cluster is known to be below a data format. To be called before a final refusal. */
    public void confirmBelowFormat(int format) {
        if (!hasCaughtUp()) {
            throw starting();
        }
        map.confirmBelowFormat(format);
    }

    public static ApiException starting() {
        return new ApiException(
                ErrorCode.NO_LEADER,
                "this store is still starting. Nothing was changed; retry, or use another store",
                1_000);
    }
}
