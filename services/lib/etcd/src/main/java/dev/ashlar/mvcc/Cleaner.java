package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyVersion;

/**
 * Garbage collection of the versions that no read can reach after a compaction: those that were replaced at or before
 * the compacted revision, and deletions before it. A watch from that revision on still gets a deletion made at that
 * revision. One step looks at a bounded number of rows.
 *
 * <p>A version that the history of {@code /v1/kv} may still refer to is kept, but no longer counts towards the quota.
 * The cleaning after a later compaction deletes that version. Applying thread only.
 */
final class Cleaner {
    private static final int ROWS_MAX = 2_000;

    private record Old(byte[] row, ByteString key, KeyVersion version) {}

    private final Table.Changing table;
    private final RowKeys rows;
    private final Versions versions;
    private final long firstInHistory;
    private long freedBytes;

    Cleaner(Keyspace keyspace, long firstInHistory) {
        this.table = keyspace.command;
        this.rows = keyspace.rows;
        this.versions = keyspace.versions;
        this.firstInHistory = firstInHistory;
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
        StepLimit limit = new StepLimit(ROWS_MAX);
        table.scan(low, rows.end(RowKeys.OLDER), (row, value) -> {
            found.add(new Old(row, RowKeys.keyOfOlder(row), Versions.version(value)));
            return limit.add(row.length);
        });
        boolean last = !limit.isReached();
        // What follows the last row of a full step is unknown, so the next step begins with that row.
        int known = last ? found.size() : found.size() - 1;
        for (int i = 0; i < known; i++) {
            Old old = found.get(i);
            if (old.version().getModRevision() > compacted) {
                continue;
            }
            Optional<Old> next = i + 1 < found.size() ? Optional.of(found.get(i + 1)) : Optional.empty();
            boolean deletion = old.version().getDeleted() && old.version().getModRevision() < compacted;
            if (deletion || replacedAt(old, next) <= compacted) {
                free(old);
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

    /**
     * Returns the revision at which a version was replaced. Tombstones, and versions replaced under data format 3, do
     * not record that revision, so it is taken from the key's next version.
     */
    private long replacedAt(Old old, Optional<Old> next) throws IOException {
        if (old.version().getReplacedAt() != 0) {
            return old.version().getReplacedAt();
        }
        Optional<KeyVersion> following = next.isPresent() && next.get().key().equals(old.key())
                ? next.map(Old::version)
                : versions.newest(old.key());
        return following.map(KeyVersion::getModRevision).orElse(Long.MAX_VALUE);
    }

    private void free(Old old) {
        KeyVersion version = old.version();
        freedBytes += version.getBytes();
        if (version.getCreateSequence() == 0 || version.getSequence() < firstInHistory) {
            table.delete(old.row());
            table.delete(rows.change(version.getModRevision(), version.getChange()));
        } else if (version.getBytes() != 0) {
            table.put(old.row(), version.toBuilder().clearBytes().build().toByteArray());
        }
    }
}
