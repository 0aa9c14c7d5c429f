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
 * Tracks the store's startup, during which a missing keyspace is a retryable 503 instead of a 409, which clients do not
 * retry. The leader may not have created the keyspaces declared in the configuration yet.
 *
 * <p>Thread-safe.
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

    /**
     * Whether this store has the shard map and has finished its startup wait for its replicas to catch up with their
     * leaders. Stays true if a replica falls behind later.
     */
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
     * Throws an {@link ApiException} unless the cluster has been upgraded to a data format above 4. The error
     * is a retryable 503 if this store cannot tell yet, for example while it starts.
     *
     * @param refusal the error message if the cluster's format is definitely older
     */
    public void requireFormat(int format, String refusal) {
        if (replicas.format() < format) {
            throw hasCaughtUp() && map.confirmed() ? new ApiException(ErrorCode.CONFLICT, refusal) : starting();
        }
    }

    public static ApiException starting() {
        return new ApiException(
                ErrorCode.NO_LEADER,
                "this store is still starting. Nothing was changed; retry, or use another store",
                1_000);
    }
}
