package dev.ashlar.common.backup;

import java.util.List;

/**
 * The first state of a cluster that waits for a logical restore (ADR 011): no keys, with {@code /v1/kv} and these
 * keyspaces closed. It is the JSON body of {@code PUT /v1/seed?empty=true}.
 */
public record EmptySeed(List<Keyspace> keyspaces) {
    /**
     * A keyspace to create and close. A limit of 0 is none.
     *
     * @param restoreId the ID with which the keyspace accepts rows
     * @param retention the one to store; empty for none
     */
    public record Keyspace(String name, String restoreId, long quotaBytes, int requestsPerS, String retention) {}

    /** The ID of the restore, which is that of its first keyspace. */
    public String restoreId() {
        return keyspaces.getFirst().restoreId();
    }
}
