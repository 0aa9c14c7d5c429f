package dev.ashlar.store.etcd.local;

import dev.ashlar.common.Limits;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceEntry;

/**
 * The limits in a request for the leader, which may leave some out. The leader completes them, since a log entry sets all
 * limits of a keyspace. An empty retention is left out.
 */
public final class RequestedLimits {
    /** In place of a quota or a rate that is left out. The log never has this value. */
    public static final int UNNAMED = -1;

    /** In place of a retention: the keyspace stores none. The log has an empty text for it. */
    public static final String NO_RETENTION = "none";

    private RequestedLimits() {}

    /** Whether a request has a retention to store, which needs data format 5. */
    public static boolean storesRetention(KeyspaceCreation request) {
        return !request.getRetention().isEmpty() && !request.getRetention().equals(NO_RETENTION);
    }

    /**
     * The limits of a new keyspace. Before data format 5 it has none, since no retention can be stored.
     *
     * @param hasStoreWideRetention whether {@code ASHLAR_KEYSPACE_RETENTION} is set, which a stored retention would hide
     */
    static KeyspaceEntry ofNewKeyspace(int format, boolean hasStoreWideRetention) {
        return format < DataDirectory.FORMAT_5
                ? KeyspaceEntry.getDefaultInstance()
                : KeyspaceEntry.newBuilder()
                        .setQuotaBytes(Limits.KEYSPACE_QUOTA_BYTES)
                        .setRetention(hasStoreWideRetention ? "" : Limits.KEYSPACE_RETENTION)
                        .build();
    }

    /** Takes each limit that the request leaves out from {@code present}. */
    public static KeyspaceCreation completed(KeyspaceCreation request, KeyspaceEntry present) {
        String retention = request.getRetention().isEmpty() ? present.getRetention() : request.getRetention();
        return request.toBuilder()
                .setQuotaBytes(request.getQuotaBytes() == UNNAMED ? present.getQuotaBytes() : request.getQuotaBytes())
                .setRequestsPerS(
                        request.getRequestsPerS() == UNNAMED ? present.getRequestsPerS() : request.getRequestsPerS())
                .setRetention(retention.equals(NO_RETENTION) ? "" : retention)
                .build();
    }
}
