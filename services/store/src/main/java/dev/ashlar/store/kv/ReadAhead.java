package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Gatherers;

import dev.ashlar.mvcc.ParallelReads;
import dev.ashlar.mvcc.Table;

/**
 * Table that prefetches the values for one part of a backup. A backup bypasses the block cache, so single lookups would
 * read a block again for each of its values. Sorted batches read each block about once. Not thread-safe.
 */
final class ReadAhead implements Table {
    /** Number of batches for one part: enough to keep the threads of {@link ParallelReads} busy. */
    private static final int BATCHES = 4 * ParallelReads.THREADS;

    private final Table below;
    private final ParallelReads reads = new ParallelReads();
    private final Map<byte[], byte[]> loaded = new TreeMap<>(Arrays::compareUnsigned);

    ReadAhead(Table below) {
        this.below = below;
    }

    /** Reads rows that the caller will {@link #get} next, once each. Drops the rows of the last call. */
    void load(List<byte[]> keys) throws IOException {
        loaded.clear();
        int batchRows = Math.max(1, Math.ceilDiv(keys.size(), BATCHES));
        List<byte[]> sorted = new ArrayList<>(keys);
        sorted.sort(Arrays::compareUnsigned);
        List<List<byte[]>> batches =
                sorted.stream().gather(Gatherers.windowFixed(batchRows)).toList();
        int position = 0;
        for (List<Optional<byte[]>> batch : reads.all(batches, batchRows, below::getAll)) {
            for (Optional<byte[]> row : batch) {
                byte[] key = sorted.get(position++);
                row.ifPresent(value -> loaded.put(key, value));
            }
        }
    }

    @Override
    public Optional<byte[]> get(byte[] key) throws IOException {
        byte[] row = loaded.remove(key);
        return row == null ? below.get(key) : Optional.of(row);
    }

    @Override
    public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
        below.scan(low, high, visitor);
    }

    @Override
    public void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException {
        below.scanBackward(low, high, visitor);
    }

    @Override
    public void scanLazily(byte[] low, byte[] high, LazyVisitor visitor) throws IOException {
        below.scanLazily(low, high, visitor);
    }
}
