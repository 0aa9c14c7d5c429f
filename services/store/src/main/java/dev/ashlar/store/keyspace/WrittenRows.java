package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntSupplier;

import org.rocksdb.RocksIterator;

import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.raft.state.RocksStateMachine.Walk;
import dev.ashlar.raft.state.StateDatabase;

/**
 * Written rows, for the thread that applies entries. A transaction may scan one range a hundred times, so the runs of tombstones
 * that a scan has skipped are remembered until the next write, and later scans seek past them.
 */
final class WrittenRows extends RocksRows {
    /** Skipping this many tombstones costs about as much as a seek with a new iterator. */
    private static final int GAP_TOMBSTONES_MIN = 64;

    private static final long GAPS_BYTES_MAX = 4 << 20;
    private static final int GAP_OVERHEAD_BYTES = 100;

    /** Fewest rows for which a scan is cheaper than single lookups. */
    private static final int SCANNED_ROWS_MIN = 16;

    /** A lookup costs about as much as this many steps of a scan. */
    private static final int STEPS_PER_LOOKUP = 4;

    private final RowCache cache;
    private final IntSupplier stateInCache;

    /** Disjoint intervals without a row: from the key (inclusive) to the value (exclusive). */
    private final NavigableMap<byte[], byte[]> gaps = new TreeMap<>(Arrays::compareUnsigned);

    private long gapsBytes;
    private int stateOfGaps;
    private long sequenceOfGaps;

    WrittenRows(StateDatabase database, RowCache cache, IntSupplier stateInCache) {
        super(database);
        this.cache = cache;
        this.stateInCache = stateInCache;
    }

    @Override
    public Optional<byte[]> get(byte[] key) throws IOException {
        Optional<byte[]> known = cache.get(stateInCache.getAsInt(), key);
        if (known != null) {
            return known;
        }
        Optional<byte[]> row = Optional.ofNullable(database.get(key));
        cache.read(stateInCache.getAsInt(), key, row);
        return row;
    }

    /** Reads the rows by one scan as long as they exist, ascend and lie close together, and the rest one by one. */
    @Override
    public List<Optional<byte[]>> getAll(List<byte[]> keys) throws IOException {
        List<Optional<byte[]>> rows = new ArrayList<>(keys.size());
        if (keys.size() >= SCANNED_ROWS_MIN && Arrays.compareUnsigned(keys.getFirst(), keys.getLast()) < 0) {
            database.walkBoundedInTurn(
                    keys.getFirst(),
                    RowKeys.after(keys.getLast()),
                    GAP_TOMBSTONES_MIN,
                    iterator -> addAdjacent(iterator, keys, rows));
        }
        for (byte[] key : keys.subList(rows.size(), keys.size())) {
            rows.add(get(key));
        }
        return rows;
    }

    /** Returns whether the scan has found all rows. */
    private static boolean addAdjacent(RocksIterator iterator, List<byte[]> keys, List<Optional<byte[]>> rows) {
        CurrentRow row = new CurrentRow(iterator);
        int stepsLeft = SCANNED_ROWS_MIN;
        for (iterator.seekToFirst(); iterator.isValid() && stepsLeft-- > 0; iterator.next()) {
            if (Arrays.equals(row.key(), keys.get(rows.size()))) {
                rows.add(Optional.of(row.bytes()));
                stepsLeft += STEPS_PER_LOOKUP;
                if (rows.size() == keys.size()) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public Optional<Head> head(byte[] key, int bytesMax) throws IOException {
        byte[] bytes = new byte[bytesMax];
        int length = database.getBeginning(key, bytes);
        return length < 0 ? Optional.empty() : Optional.of(new Head(bytes, length));
    }

    @Override
    public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
        forgetOldGaps();
        byte[] from = low;
        while (Arrays.compareUnsigned(from, high) < 0) {
            Map.Entry<byte[], byte[]> gap = gaps.floorEntry(from);
            if (gap != null && Arrays.compareUnsigned(from, gap.getValue()) < 0) {
                from = gap.getValue();
                continue;
            }
            byte[] nextGap = gaps.higherKey(from);
            byte[] to = nextGap != null && Arrays.compareUnsigned(nextGap, high) < 0 ? nextGap : high;
            if (!new Segment(from, visitor).scanTo(to)) {
                return;
            }
            from = to;
        }
    }

    private void forgetOldGaps() throws IOException {
        long sequence = database.sequence();
        if (sequence != sequenceOfGaps || stateInCache.getAsInt() != stateOfGaps) {
            gaps.clear();
            gapsBytes = 0;
            sequenceOfGaps = sequence;
            stateOfGaps = stateInCache.getAsInt();
        }
    }

    /** Scan between two known gaps, which records new ones. */
    private final class Segment {
        private final byte[] low;
        private final Visitor visitor;

        /** Null before the first row. */
        private byte[] lastRow;

        private long tombstonesAtLastRow;
        private boolean goesOn = true;

        Segment(byte[] low, Visitor visitor) {
            this.low = low;
            this.visitor = visitor;
        }

        /** Returns whether the visitor wants more rows. */
        boolean scanTo(byte[] high) throws IOException {
            long total = visit(low, high, true, (key, value, tombstones) -> {
                reached(key, tombstones.getAsLong());
                goesOn = visitor.visit(key, value.bytes());
                return goesOn;
            });
            if (goesOn) {
                reached(high, total);
            }
            return goesOn;
        }

        private void reached(byte[] row, long tombstones) {
            if (tombstones - tombstonesAtLastRow >= GAP_TOMBSTONES_MIN && gapsBytes < GAPS_BYTES_MAX) {
                byte[] first = lastRow == null ? low : RowKeys.after(lastRow);
                gaps.put(first, row);
                gapsBytes += first.length + row.length + GAP_OVERHEAD_BYTES;
            }
            lastRow = row;
            tombstonesAtLastRow = tombstones;
        }
    }

    @Override
    void walk(byte[] low, byte[] high, Walk<?> walk) throws IOException {
        database.walkCold(low, high, walk);
    }
}
