package dev.ashlar.store.kv.row;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

import dev.ashlar.mvcc.Keyspaces;

/**
 * Numbers of keys in a shard. No row stores these numbers, so the keys are counted while a checksum reads all rows. One
 * thread counts, and publishes the object afterwards.
 */
public final class KeyCounts {
    private final Map<Integer, Long> byKeyspace = new HashMap<>();
    private OptionalInt keyTable = OptionalInt.empty();
    private long items;

    /** Sets the keyspace whose keys are those of {@code /v1/kv}. */
    public void keyTable(int number) {
        keyTable = OptionalInt.of(number);
    }

    public void add(byte[] row) {
        if (row[0] == Rows.DATA) {
            items++;
        }
        Keyspaces.keyspaceOfKeyRow(row).ifPresent(number -> byKeyspace.merge(number, 1L, Long::sum));
    }

    /** Keys of {@code /v1/kv}. During a migration, a key that is still stored for each API counts twice. */
    public long items() {
        return items + (keyTable.isPresent() ? ofKeyspace(keyTable.getAsInt()) : 0);
    }

    /** Keys of a keyspace of etcd's API. */
    public long ofKeyspace(int number) {
        return byKeyspace.getOrDefault(number, 0L);
    }
}
