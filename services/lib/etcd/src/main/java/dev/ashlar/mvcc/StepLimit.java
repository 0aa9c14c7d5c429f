package dev.ashlar.mvcc;

/**
 * Limit for the rows that one step collects in memory. It also counts the bytes of their keys, since a key of etcd's
 * API may be as large as a request.
 */
final class StepLimit {
    /** Default limit of the bytes. More than the longest key of a row, so that a step has at least two rows. */
    static final long KEY_BYTES_MAX = 8 << 20;

    private int rowsLeft;
    private long bytesLeft;

    StepLimit(int rows) {
        this(rows, KEY_BYTES_MAX);
    }

    StepLimit(int rows, long bytes) {
        rowsLeft = rows;
        bytesLeft = bytes;
    }

    /** Counts a row, and returns whether there is room for another. */
    boolean add(int bytes) {
        rowsLeft--;
        bytesLeft -= bytes;
        return !isReached();
    }

    boolean isReached() {
        return rowsLeft <= 0 || bytesLeft <= 0;
    }
}
