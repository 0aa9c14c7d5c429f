package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.mvcc.SlowScanException;
import dev.ashlar.raft.state.RocksStateMachine.Walk;
import dev.ashlar.raft.state.StateDatabase;

/**
 * The newest rows, for one request on an event loop. Its scans together skip a bounded number of tombstones, and then throw a
 * {@link SlowScanException}.
 */
final class BoundedRows extends RocksRows {
    /** Well above the number that has a range compacted, so that the queue of a busy lock does not reach it. */
    private static final long TOMBSTONES_MAX = 25_000;

    private long skipped;

    BoundedRows(StateDatabase database) {
        super(database);
    }

    @Override
    public Optional<byte[]> get(byte[] key) throws IOException {
        return Optional.ofNullable(database.get(key));
    }

    @Override
    public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
        scanBounded(low, high, true, visitor);
    }

    @Override
    public void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException {
        scanBounded(low, high, false, visitor);
    }

    private void scanBounded(byte[] low, byte[] high, boolean isForward, Visitor visitor) throws IOException {
        if (skipped < TOMBSTONES_MAX) {
            skipped += visit(
                    low,
                    high,
                    isForward,
                    (key, value, tombstones) ->
                            skipped + tombstones.getAsLong() < TOMBSTONES_MAX && visitor.visit(key, value.bytes()));
        }
        if (skipped >= TOMBSTONES_MAX) {
            throw new SlowScanException();
        }
    }

    @Override
    void walk(byte[] low, byte[] high, Walk<?> walk) throws IOException {
        // RocksDB also counts the row below each tombstone.
        if (!database.walkBounded(low, high, 2 * TOMBSTONES_MAX, walk)) {
            skipped = TOMBSTONES_MAX;
            database.compactions().suggest(low, high);
            throw new SlowScanException();
        }
    }
}
