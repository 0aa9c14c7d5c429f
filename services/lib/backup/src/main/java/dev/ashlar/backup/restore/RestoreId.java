package dev.ashlar.backup.restore;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.common.backup.CheckpointFile;

/**
 * The id that a keyspace remembers of its restore. The stores resume only a restore with the same id, so the restore of
 * one keyspace mixes with neither another keyspace nor the whole backup. Every release must compute the same ids.
 */
final class RestoreId {
    /** The id of no restore. */
    static final String NONE = "none.0";

    private RestoreId() {}

    static String of(Contents backup) {
        return backup.header().clusterId() + "." + backup.header().createdMs();
    }

    /** The ID with which an empty seed closes {@code default} for the restore of one keyspace. */
    static String ofDefaultInSeed(String restoreId, String keyspace) {
        return keyspace.equals(Contents.DEFAULT) ? restoreId : restoreId + ".rest";
    }

    /** Whether {@code default} has this ID from the backup, or from the checkpoint that it was converted from. */
    static boolean isOf(Contents backup, String restoreId) {
        return restoreId.equals(of(backup))
                || restoreId.equals(of(backup, Contents.DEFAULT))
                || restoreId.equals(CheckpointFile.restoreId(backup.header()));
    }

    static String of(Contents backup, String keyspace) {
        byte[] name = (backup.header().clusterId() + "/" + keyspace).getBytes(StandardCharsets.UTF_8);
        return UUID.nameUUIDFromBytes(name) + "." + backup.header().createdMs();
    }
}
