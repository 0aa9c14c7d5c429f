package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;

/**
 * Reader of those values of a list that were written one after the other, as by an import or a restore. Their rows are
 * adjacent, so one scan replaces a lookup for each.
 */
final class AdjacentValues implements Table.Visitor {
    /** A scan of fewer rows costs more than their lookups. */
    private static final int RUN_MIN = 8;

    private static final int REVISION_GAP_MAX = 2;

    /** A larger value has a block of the database to itself, so a scan saves little. */
    private static final int VALUE_BYTES_MAX = 8 << 10;

    /** What a step to the next row costs, in bytes that could be copied meanwhile. */
    private static final int STEP_BYTES = 4 << 10;

    /** The row of a value, and the position of its key in the list. */
    @SuppressWarnings("ArrayRecordComponent") // Short-lived, and never compared.
    private record Wanted(byte[] row, long revision, int position) {}

    private final List<Wanted> run;
    private final ReadBudget budget;
    private final KeyValue[] values;
    private int next;

    /** The scan ends when other rows have cost more than the wanted ones. */
    private long creditBytes = RUN_MIN * STEP_BYTES;

    private AdjacentValues(List<Wanted> run, ReadBudget budget, KeyValue[] values) {
        this.run = run;
        this.budget = budget;
        this.values = values;
    }

    /** The values of some keys, at their positions. The others are null. Counts for the budget. */
    static KeyValue[] read(Table table, RowKeys rows, ReadBudget budget, List<Versions.Found> keys) throws IOException {
        List<Wanted> wanted = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            KeyVersion version = keys.get(i).version();
            if (!version.hasValue() && version.getBytes() <= VALUE_BYTES_MAX) {
                wanted.add(new Wanted(
                        rows.change(version.getModRevision(), version.getChange()), version.getModRevision(), i));
            }
        }
        wanted.sort((one, other) -> Arrays.compareUnsigned(one.row(), other.row()));
        KeyValue[] values = new KeyValue[keys.size()];
        int from = 0;
        for (int to = 1; to <= wanted.size(); to++) {
            if (to == wanted.size()
                    || wanted.get(to).revision() - wanted.get(to - 1).revision() > REVISION_GAP_MAX) {
                if (to - from >= RUN_MIN) {
                    List<Wanted> run = wanted.subList(from, to);
                    table.scan(
                            run.getFirst().row(),
                            RowKeys.after(run.getLast().row()),
                            new AdjacentValues(run, budget, values));
                }
                from = to;
            }
        }
        return values;
    }

    @Override
    public boolean visit(byte[] row, byte[] value) throws IOException {
        if (!Arrays.equals(row, run.get(next).row())) {
            creditBytes -= STEP_BYTES + value.length;
            return creditBytes > 0;
        }
        KeyValue found = Versions.parseChange(value).getKv();
        budget.bytes(found.getSerializedSize());
        values[run.get(next++).position()] = found;
        creditBytes += STEP_BYTES;
        return next < run.size();
    }
}
