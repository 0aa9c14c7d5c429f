package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyExpiry;
import dev.ashlar.etcd.proto.KeyVersion;

/**
 * The keys of a keyspace that have a ttl, by their expiry in the shard's time. A key table has no such rows, since its
 * shard has an index of its own. Belongs to the thread that may use the table.
 */
final class TtlTable {
    private static final byte[] NOTHING = {};

    private final Table.Changing table;
    private final RowKeys rows;

    TtlTable(Table.Changing table, RowKeys rows) {
        this.table = table;
        this.rows = rows;
    }

    /** Moves a key in the index from one expiry to another; 0 stands for none. */
    void move(ByteString key, long fromMs, long toMs) {
        if (fromMs == toMs) {
            return;
        }
        if (fromMs != 0) {
            table.delete(rows.ttl(fromMs, key));
        }
        if (toMs != 0) {
            table.put(rows.ttl(toMs, key), NOTHING);
        }
    }

    /** Sets the expiry in the newest version of a key, without a revision, and leaves the index as it is. */
    void setExpiry(ByteString key, long expiresAtMs) throws IOException {
        byte[] row = rows.newest(key);
        // Scans for the row, because a get would drop the row's copy of the value.
        List<byte[]> found = new ArrayList<>();
        table.scan(row, RowKeys.after(row), (_, version) -> !found.add(version));
        for (byte[] version : found) {
            table.put(
                    row,
                    KeyVersion.parseFrom(version).toBuilder()
                            .setExpiresAtMs(expiresAtMs)
                            .build()
                            .toByteArray());
        }
    }

    /** Keys that expire between two times, both included, the earliest first: at most {@code max}. */
    List<KeyExpiry> between(long fromMs, long toMs, int max) throws IOException {
        List<KeyExpiry> found = new ArrayList<>();
        table.scan(
                rows.ttl(fromMs, ByteString.EMPTY),
                toMs == Long.MAX_VALUE ? rows.end(RowKeys.TTL) : rows.ttl(toMs + 1, ByteString.EMPTY),
                (row, _) -> found.add(expiry(row)) && found.size() < max);
        return found;
    }

    private static KeyExpiry expiry(byte[] row) {
        return KeyExpiry.newBuilder()
                .setKey(RowKeys.keyAfterNumber(row))
                .setExpiresAtMs(RowKeys.expiresAtMs(row))
                .build();
    }
}
