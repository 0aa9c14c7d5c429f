package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.OptionalLong;

import dev.ashlar.etcd.proto.KeyChange;

/**
 * Growth of a range's number of keys between two revisions, read from the changes. After a few writes that is much
 * cheaper than counting the range again.
 */
final class CountChange implements Table.Visitor {
    /** Cost of reading a change, in keys that could be counted in the same time: this many, and one for each 512 bytes. */
    private static final int CHANGE_COST = 3;

    private static final int BYTES_PER_COST = 512;

    private final KeyRange range;
    private long costLeft;
    private long revision;
    private long growth;

    private CountChange(KeyRange range, long revision, long costMax) {
        this.range = range;
        this.revision = revision;
        this.costLeft = costMax;
    }

    /**
     * Returns the keys of a counted range at a later revision. Empty if reading the changes would cost more than half
     * of a new count, or if a revision has no changes.
     *
     * @param earlier a count at a revision that is not below the compacted one
     */
    static OptionalLong keysAt(long revision, RangeCounts.Counted earlier, Table table, RowKeys rows)
            throws IOException {
        long costMax = earlier.keys() / 2;
        if (revision - earlier.revision() > costMax / CHANGE_COST) {
            return OptionalLong.empty();
        }
        CountChange scan = new CountChange(earlier.range(), earlier.revision(), costMax);
        table.scan(rows.change(earlier.revision() + 1, 0), rows.change(revision + 1, 0), scan);
        return scan.revision == revision ? OptionalLong.of(earlier.keys() + scan.growth) : OptionalLong.empty();
    }

    @Override
    public boolean visit(byte[] row, byte[] value) throws IOException {
        costLeft -= CHANGE_COST + value.length / BYTES_PER_COST;
        long next = RowKeys.revisionOfChange(row);
        if (costLeft < 0 || next > revision + 1) {
            revision = 0;
            return false;
        }
        revision = next;
        KeyChange change = Versions.parseChange(value);
        if (range.contains(change.getKv().getKey())) {
            growth += change.getDeleted() ? -1 : change.getKv().getVersion() == 1 ? 1 : 0;
        }
        return true;
    }
}
