package dev.ashlar.store.legacy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Table;
import dev.ashlar.mvcc.Versions;

/**
 * Deletion of versions that no read can reach after a compaction: those that were replaced at or before the compacted
 * revision, and deletions before it. A watch from that revision on still gets a deletion at it. One step looks at a bounded number of rows. Applying thread only.
 */
final class Format3Cleaner {
    private static final int ROWS_MAX = 2_000;

    private record Old(byte[] row, ByteString key, KeyVersion version) {}

    private final Table.Changing table;
    private final RowKeys rows;
    private final Versions versions;
    private long freedBytes;

    Format3Cleaner(Table.Changing table, RowKeys rows, Versions versions) {
        this.table = table;
        this.rows = rows;
        this.versions = versions;
    }

    /**
     * Cleans the next rows.
     *
     * @param from row after which the previous step ended; empty for the first step
     * @return row after which the next step begins; empty when all rows were looked at
     */
    ByteString step(ByteString from, long compacted) throws IOException {
        byte[] low = from.isEmpty() ? rows.from(RowKeys.OLDER, ByteString.EMPTY) : RowKeys.after(from.toByteArray());
        List<Old> found = new ArrayList<>();
        table.scan(low, rows.end(RowKeys.OLDER), (row, value) -> {
            found.add(new Old(row, RowKeys.keyOfOlder(row), Versions.version(value)));
            return found.size() < ROWS_MAX;
        });
        boolean last = found.size() < ROWS_MAX;
        // What follows the last row of a full step is unknown, so the next step begins with that row.
        int known = last ? found.size() : found.size() - 1;
        for (int i = 0; i < known; i++) {
            Old old = found.get(i);
            if (old.version().getModRevision() > compacted) {
                continue;
            }
            boolean replacedByNext =
                    i + 1 < found.size() && found.get(i + 1).key().equals(old.key());
            long replacedAt = replacedByNext ? found.get(i + 1).version().getModRevision() : newestRevision(old.key());
            boolean deletion = old.version().getDeleted() && old.version().getModRevision() < compacted;
            if (deletion || replacedAt <= compacted) {
                freedBytes += old.version().getBytes();
                table.delete(old.row());
                table.delete(rows.change(
                        old.version().getModRevision(), old.version().getChange()));
            }
        }
        return last
                ? ByteString.EMPTY
                : ByteString.copyFrom(found.get(known - 1).row());
    }

    /** Size of the changes that were deleted. */
    long freedBytes() {
        return freedBytes;
    }

    private long newestRevision(ByteString key) throws IOException {
        Optional<KeyVersion> newest = versions.newest(key);
        return newest.map(KeyVersion::getModRevision).orElse(Long.MAX_VALUE);
    }
}
