package dev.ashlar.bench.http;

import java.nio.charset.StandardCharsets;

/**
 * Streaming parser for the item statuses in a batch response. It only searches for {@code "status":}, which is safe
 * because quotation marks inside JSON strings are escaped.
 */
final class ItemStatuses implements ResponseParser.Body {
    private static final byte[] NAME = "\"status\":".getBytes(StandardCharsets.US_ASCII);
    private static final int DIGITS = 3;

    private final int[] statuses;
    private int count;
    private int matched;

    /**
     * Creates a parser that keeps the HTTP statuses of the first {@code itemsMax} writes in a batch response. Further
     * statuses are only counted.
     */
    ItemStatuses(int itemsMax) {
        statuses = new int[itemsMax];
    }

    @Override
    public void more(byte[] bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            byte b = bytes[i];
            if (matched >= NAME.length) {
                digit(b - '0');
            } else if (b == NAME[matched]) {
                matched++;
            } else {
                matched = b == NAME[0] ? 1 : 0;
            }
        }
    }

    private void digit(int digit) {
        if (count < statuses.length) {
            statuses[count] = statuses[count] * 10 + digit;
        }
        matched++;
        if (matched == NAME.length + DIGITS) {
            matched = 0;
            count++;
        }
    }

    /** Number of HTTP statuses parsed so far from the batch response, which has one for each write. */
    int count() {
        return count;
    }

    /** The HTTP status of the batch item with index {@code i}. */
    int status(int i) {
        return statuses[i];
    }

    /** Resets the parser for the next response. */
    void reset() {
        java.util.Arrays.fill(statuses, 0);
        count = 0;
        matched = 0;
    }
}
