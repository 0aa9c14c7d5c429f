package dev.ashlar.raft.log;

import java.util.Arrays;

/** Counters by segment number, without allocation. Optimized for few segments and mostly the newest being used. */
final class SegmentCounts {
    private long[] segments = new long[8];
    private int[] counts = new int[8];
    private int size;

    int get(long segment) {
        int at = find(segment);
        return at < 0 ? 0 : counts[at];
    }

    /** The sum for the segments up to a number. */
    int upTo(long segment) {
        int sum = 0;
        for (int i = 0; i < size; i++) {
            sum += segments[i] <= segment ? counts[i] : 0;
        }
        return sum;
    }

    void increment(long segment) {
        int at = find(segment);
        if (at < 0) {
            if (size == segments.length) {
                segments = Arrays.copyOf(segments, size * 2);
                counts = Arrays.copyOf(counts, size * 2);
            }
            at = size++;
            segments[at] = segment;
            counts[at] = 0;
        }
        counts[at]++;
    }

    void decrement(long segment) {
        int at = find(segment);
        if (--counts[at] == 0) {
            size--;
            System.arraycopy(segments, at + 1, segments, at, size - at);
            System.arraycopy(counts, at + 1, counts, at, size - at);
        }
    }

    private int find(long segment) {
        for (int i = size - 1; i >= 0; i--) {
            if (segments[i] == segment) {
                return i;
            }
        }
        return -1;
    }
}
