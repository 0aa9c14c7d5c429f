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
 * Replaces errors that clients do not retry, such as 409, with a retryable 503 while the store is starting. Such errors
 * may be temporary then: a new cluster has the oldest data format until its shards are assigned to stores, and lacks
 * the keyspaces declared in its configuration until the leader creates them. Thread-safe.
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

    /** Whether this store is still waiting for the keyspaces declared in its configuration to be created. */
    public boolean awaitsKeyspaces() {
        return awaitsKeyspaces;
    }

    public void stopAwaitingKeyspaces() {
        awaitsKeyspaces = false;
    }

    /**
     * Throws an {@link ApiException} unless the cluster has been upgraded to at least the given data format.
     *
     * @param refusal the message for a cluster that is known to have an older format
     */
    public void requireFormat(int format, String refusal) {
        if (replicas.format() < format) {
            confirmBelowFormat(format);
            throw new ApiException(ErrorCode.CONFLICT, refusal);
        }
    }

    /**
     * Throws a retryable 503 if the cluster may already have been upgraded to data format {@code format} without this
     * store knowing, for example while the store starts. Call this before refusing a request because the cluster's
     * format is too old, since clients do not retry that refusal.
     */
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
