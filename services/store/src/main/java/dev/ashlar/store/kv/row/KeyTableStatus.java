package dev.ashlar.store.kv.row;

import java.util.Optional;

import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.mvcc.Keyspaces;

/**
 * Status of a shard's key table, which readers get from memory without a database read.
 *
 * @param row empty while the shard has an older data format
 * @param nextCleaningMs the shard's time from which cleaning has versions to delete; {@link Long#MAX_VALUE} for never
 * @param isBeingCopied whether {@code ashlar migrate} is copying an etcd into the table
 */
public record KeyTableStatus(Optional<KeyTableRow> row, long nextCleaningMs, boolean isBeingCopied) {
    /** The data format that has key tables. */
    public static final int FORMAT = 4;

    public static final KeyTableStatus NONE = new KeyTableStatus(Optional.empty(), Long.MAX_VALUE, false);

    public boolean exists() {
        return row.isPresent();
    }

    /**
     * The status for operators.
     *
     * @param mayMigrate whether the cluster is finalized at format 4
     * @param obstacle why the migration cannot begin, or an empty string if it can; absent before the first check
     */
    public ShardFormat format(boolean mayMigrate, Optional<String> obstacle) {
        if (isComplete()) {
            return new ShardFormat(FORMAT, "");
        }
        if (row.isPresent()) {
            return new ShardFormat(
                    FORMAT - 1, row.get().getKeysMoved() + " of " + row.get().getKeysTotal() + " keys moved");
        }
        if (!mayMigrate && obstacle.isEmpty()) {
            return ShardFormat.UNKNOWN;
        }
        return new ShardFormat(
                FORMAT - 1,
                obstacle.filter(why -> !why.isEmpty())
                        .map(why -> "waits: " + why)
                        .orElse(mayMigrate ? "about to begin" : ""));
    }

    /** Whether a restore or a migration from etcd has closed the keys to clients. */
    public boolean isClosed() {
        return row.isPresent() && row.get().getClosed();
    }

    /**
     * Whether a restore has closed the keys. Stores then refuse locks, watches and the history too. Stores check this
     * before they propose or read, since data format 4 applies lock commands even while the keys are closed.
     */
    public boolean isBeingRestored() {
        return isClosed() && !isBeingCopied;
    }

    /** The error for a client while the keys are closed. */
    public static ApiException closedError() {
        return new ApiException(
                ErrorCode.RESTORING,
                "a backup is being restored or an etcd migrated, and the keys are unavailable until that ends. Nothing was"
                        + " changed; retry later. `ashlar status` shows how to finish an interrupted restore. An"
                        + " interrupted ashlar migrate continues when it is repeated");
    }

    /**
     * The data format that a store must support to read the shard's rows: the newest format of an applied command.
     * Until the migration to the key table is complete, this is format 3.
     */
    public int dataFormat() {
        return isComplete() ? Math.max(FORMAT, row.orElseThrow().getFormat()) : FORMAT - 1;
    }

    /** Whether the table is the keyspace {@code default}, as in a cluster with one shard. */
    public boolean isDefault() {
        return row.isPresent() && row.get().getKeyspace() == Keyspaces.DEFAULT;
    }

    /** Whether all keys are in the table. */
    public boolean isComplete() {
        return row.isPresent() && !row.get().getMigrating();
    }
}
