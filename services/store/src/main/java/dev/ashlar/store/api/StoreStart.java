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
 * Tracks the store's startup, during which two errors are sent as a retryable 503 instead of a 409, which clients do
 * not retry. Both may be temporary in a new cluster:
 *
 * <ul>
 *   <li>The request needs a newer data format. A new disk has format 4 until the store has heard of the cluster's.
 *   <li>The keyspace does not exist. The leader may not have created the keyspaces declared in the configuration yet.
 * </ul>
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

    /** Whether this store knows that the cluster is finalized at this data format or a newer one. */
    public boolean hasFormat(int format) {
        return replicas.format() >= format;
    }

    /**
     * Throws {@code conflict}, with the advice to finalize, unless the cluster has at least this data format. The error
     * is a retryable 503 if this store cannot tell yet, for example while it starts.
     *
     * @param feature the subject of the message, such as "a ttl in a keyspace"
     */
    public void requireFormat(int format, String feature) {
        if (hasFormat(format)) {
            return;
        }
        if (!hasCaughtUp() || !map.isBelowFormat(format)) {
            throw starting();
        }
        throw new ApiException(
                ErrorCode.CONFLICT,
                feature + " needs data format " + format + ", and this cluster has format " + replicas.format()
                        + ". Nothing was changed; finish the upgrade with `ashlar finalize`");
    }

    public static ApiException starting() {
        return new ApiException(
                ErrorCode.NO_LEADER,
                "this store is still starting. Nothing was changed; retry, or use another store",
                1_000);
    }
}
