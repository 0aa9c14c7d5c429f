package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyVersion;

/**
 * The keys that a keyspace had at a revision, for the lists of the HTTP API. The caller has checked that the revision
 * is not compacted. Belongs to the thread that may use the table.
 */
public final class PastKeys {
    /** Rows of each kind that one step of a scan reads ahead. */
    private static final int STEP_ROWS = 256;

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** Receiver of keys. Must not read the table. */
    public interface Visitor {
        /** Returns whether the scan goes on. */
        boolean visit(ByteString key, KeyVersion version) throws IOException;
    }

    private final Table table;
    private final RowKeys rows;
    private final Versions versions;
    private final long revision;

    public PastKeys(Table table, RowKeys rows, long revision) {
        this.table = table;
        this.rows = rows;
        this.versions = new Versions(table, rows, ReadBudget.ofReads());
        this.revision = revision;
    }

    /**
     * Visits the keys from {@code low} to before {@code high}, from the highest one down if {@code reverse}.
     *
     * @param high empty for no bound
     */
    public void scan(ByteString low, ByteString high, boolean reverse, Visitor visitor) throws IOException {
        // No key is below one zero byte, which as the end of a KeyRange would mean no bound.
        if (high.equals(ZERO)) {
            return;
        }
        KeyRange range = new KeyRange(low, high.isEmpty() ? ZERO : high);
        if (reverse) {
            scanBackward(range, visitor);
        } else {
            versions.at(revision, range, STEP_ROWS, found -> visitor.visit(found.key(), found.version()));
        }
    }

    /** Each step reads the highest keys of the remaining range forwards, and visits them backwards. */
    private void scanBackward(KeyRange range, Visitor visitor) throws IOException {
        KeyRange rest = range;
        while (!rest.isEmpty()) {
            ByteString newest = stepStart(rest, RowKeys.NEWEST, RowKeys::keyOfNewest);
            ByteString start = stepStart(new KeyRange(newest, rest.end()), RowKeys.OLDER, RowKeys::keyOfOlder);
            List<Versions.Found> step = new ArrayList<>();
            versions.at(revision, new KeyRange(start, rest.end()), STEP_ROWS, step::add);
            for (Versions.Found found : step.reversed()) {
                if (!visitor.visit(found.key(), found.version())) {
                    return;
                }
            }
            if (start.equals(range.key()) || start.equals(ZERO)) {
                return;
            }
            rest = new KeyRange(range.key(), start);
        }
    }

    /** The key from which a range has one step's rows of a kind; the start of the range if it has fewer. */
    private ByteString stepStart(KeyRange range, byte kind, Function<byte[], ByteString> keyOf) throws IOException {
        StepLimit limit = new StepLimit(STEP_ROWS);
        byte[][] last = new byte[1][];
        table.scanBackward(range.low(rows, kind), range.high(rows, kind), (row, _) -> {
            last[0] = row;
            return limit.add(row.length);
        });
        return limit.isReached() ? keyOf.apply(last[0]) : range.key();
    }
}
