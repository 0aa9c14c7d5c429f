package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import dev.ashlar.etcd.proto.KeyVersion;

/**
 * Reader of those values of a list that were written one after the other, as by an import or a restore. Their rows are
 * adjacent, so one scan replaces a lookup for each.
 */
final class AdjacentValues implements Table.LazyVisitor {
    /** Fewest adjacent rows that are read by a scan. A scan of fewer rows costs more than their lookups. */
    private static final int RUN_MIN = 8;

    private static final int REVISION_GAP_MAX = 2;

    /** Largest value that is read by a scan. A larger value has a database block to itself, so a scan saves little. */
    private static final int VALUE_BYTES_MAX = 8 << 10;

    /** Cost of advancing the scan by one row, expressed as the bytes that could be copied in the same time. */
    private static final int STEP_BYTES = 4 << 10;

    private static final byte[] NOTHING = {};

    /** Receiver of the row of a change, with the position of its key in the list. */
    interface Receiver {
        void accept(int position, Table.Value row) throws IOException;
    }

    /** The revision and number of a change, and the position of its key in the list. */
    private record Wanted(long revision, int change, int position) {}

    private final List<Wanted> run;
    private final RowKeys rows;
    private final Receiver receiver;
    private int next;

    /**
     * Cost that the scan may still spend on unwanted rows. The scan ends when they have cost more than the wanted rows.
     */
    private long creditBytes = RUN_MIN * STEP_BYTES;

    private AdjacentValues(List<Wanted> run, RowKeys rows, Receiver receiver) {
        this.run = run;
        this.rows = rows;
        this.receiver = receiver;
    }

    /**
     * Passes to the receiver the rows that lie in runs of adjacent rows. The caller looks up the rows of the other
     * keys.
     */
    static void read(Table table, RowKeys rows, List<KeyVersion> keys, Receiver receiver) throws IOException {
        List<Wanted> wanted = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            KeyVersion version = keys.get(i);
            if (!version.hasValue() && version.getBytes() <= VALUE_BYTES_MAX) {
                wanted.add(new Wanted(version.getModRevision(), version.getChange(), i));
            }
        }
        wanted.sort((one, other) -> one.revision() == other.revision()
                ? Integer.compare(one.change(), other.change())
                : Long.compare(one.revision(), other.revision()));
        int from = 0;
        for (int to = 1; to <= wanted.size(); to++) {
            if (to == wanted.size()
                    || wanted.get(to).revision() - wanted.get(to - 1).revision() > REVISION_GAP_MAX) {
                if (to - from >= RUN_MIN) {
                    AdjacentValues scan = new AdjacentValues(wanted.subList(from, to), rows, receiver);
                    table.scanLazily(scan.row(0), RowKeys.after(scan.row(to - from - 1)), scan);
                }
                from = to;
            }
        }
    }

    private byte[] row(int index) {
        return rows.change(run.get(index).revision(), run.get(index).change());
    }

    @Override
    public boolean visit(byte[] row, Table.Value value) throws IOException {
        if (!Arrays.equals(row, row(next))) {
            creditBytes -= STEP_BYTES + value.copyTo(NOTHING, 0, 0);
            return creditBytes > 0;
        }
        receiver.accept(run.get(next++).position(), value);
        creditBytes += STEP_BYTES;
        return next < run.size();
    }
}
