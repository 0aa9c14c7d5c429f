package dev.ashlar.raft.log;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Counts the valid consecutive records of a segment. It follows the headers first. The payloads, which are nearly all
 * of the bytes, are then checked by all processors in parallel.
 */
final class WholeRecords {
    /** Number of records that one task checks. */
    private static final int CHUNK = 256;

    private final RecordFormat format = new RecordFormat();
    private int[] starts = new int[1_024];
    private int count;

    /**
     * Counts the valid records from an offset on. Changes the position and limit of the buffer.
     *
     * @param shared whether any thread can read the buffer; if not, this thread checks all records
     */
    int find(ByteBuffer buffer, int from, byte[] seed, boolean shared) {
        count = 0;
        for (int at = from;
                format.fits(buffer, at, seed);
                at += (int) RecordFormat.size(RecordFormat.length(buffer, at))) {
            if (count == starts.length) {
                starts = Arrays.copyOf(starts, 2 * count);
            }
            starts[count++] = at;
        }
        int chunks = (count + CHUNK - 1) / CHUNK;
        IntStream all = IntStream.range(0, chunks);
        return (shared ? all.parallel() : all)
                .map(chunk -> firstTorn(buffer.duplicate(), chunk * CHUNK, Math.min(count, (chunk + 1) * CHUNK)))
                .min()
                .orElse(0);
    }

    /** Position of the first record with a wrong payload checksum, {@link #count} if there is none. */
    private int firstTorn(ByteBuffer buffer, int from, int to) {
        RecordFormat own = new RecordFormat();
        for (int i = from; i < to; i++) {
            if (!own.payloadValid(buffer, starts[i])) {
                return i;
            }
        }
        return count;
    }
}
