package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces;

/** The free disk space that a replica needs to begin the migration to data format 4, which cannot be undone. */
public final class MigrationSpace {
    private MigrationSpace() {}

    /**
     * Returns a message about the missing space; empty if the space suffices or the migration has begun.
     *
     * @param isShared whether the cluster has one shard
     * @param spareBytes free space above the threshold at which the store refuses writes
     */
    public static Optional<String> shortage(KvReader shard, boolean isShared, long spareBytes) throws IOException {
        boolean hasMirror = isShared
                && shard.keyspaces()
                        .get(Keyspaces.DEFAULT)
                        .filter(VisibleKeyspaces.Seen::isJoined)
                        .isPresent();
        // The old rows are freed only by later compactions. If the keyspace default already mirrors the keys, its
        // values are not copied again.
        long neededBytes = hasMirror || shard.keyTable().exists() ? 0 : 2 * shard.fileBytes();
        return neededBytes == 0 || spareBytes >= neededBytes
                ? Optional.empty()
                : Optional.of("it needs twice the size of the shard as " + ShardFormat.SPACE
                        + ". Grow the volumes of all stores");
    }
}
