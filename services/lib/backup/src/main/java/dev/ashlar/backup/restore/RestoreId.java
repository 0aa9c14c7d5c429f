package dev.ashlar.backup.restore;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

import dev.ashlar.backup.file.Contents;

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

    static String of(Contents backup, String keyspace) {
        byte[] name = (backup.header().clusterId() + "/" + keyspace).getBytes(StandardCharsets.UTF_8);
        return UUID.nameUUIDFromBytes(name) + "." + backup.header().createdMs();
    }
}
