package dev.ashlar.bench.http;

import java.nio.charset.StandardCharsets;

/**
 * Reads the statuses of the items from the answer to a batch, which arrives in any pieces. Inside of a text a quotation
 * mark has an escape before it, so what is looked for can only be the name of a field.
 */
final class ItemStatuses implements ResponseParser.Body {
    private static final byte[] NAME = "\"status\":".getBytes(StandardCharsets.US_ASCII);
    private static final int DIGITS = 3;

    private final int[] statuses;
    private int count;
    private int matched;

    /** @param itemsMax statuses beyond so many are dropped */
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

    /** How many statuses were read. */
    int count() {
        return count;
    }

    /** The status of item {@code i}. */
    int status(int i) {
        return statuses[i];
    }

    /** Ready for the next answer. */
    void reset() {
        java.util.Arrays.fill(statuses, 0);
        count = 0;
        matched = 0;
    }
}
