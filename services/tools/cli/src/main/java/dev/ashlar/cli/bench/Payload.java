package dev.ashlar.cli.bench;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The keys and values of a benchmark.
 *
 * <p>Keys have a fixed length, and consist of {@value #PREFIX} and a number. Values are random bytes, so that a server
 * gains nothing from compression. Each write picks one from a pool of up to {@value #VALUES_MAX} values or about 4 MiB,
 * which is large enough that a storage engine's block seldom contains the same value twice.
 */
final class Payload {
    private static final String PREFIX = "bench/";
    private static final int GROUP = 3;
    private static final int VALUE_POOL_BYTES = 4 << 20;
    private static final int VALUES_MIN = 8;
    private static final int VALUES_MAX = 1024;

    private final int group;
    private final int groups;
    private final int digits;
    private final byte[][] values;

    /**
     * @param isGrouped whether the keys come in groups of {@value #GROUP} for transactions, which rounds their number
     *     up. {@code bench/{007}2} is key 2 of group 7, and the hash tag in braces puts a group into one shard
     */
    Payload(int keys, int keyBytes, int valueBytes, boolean isGrouped) {
        group = isGrouped ? GROUP : 1;
        groups = Math.ceilDiv(keys, group);
        digits = keyBytes - PREFIX.length() - (isGrouped ? "{}n".length() : 0);
        if (keys < 1 || digits < Integer.toString(groups - 1).length()) {
            throw new IllegalArgumentException(
                    keys + " keys of " + keyBytes + " bytes do not fit behind the prefix " + PREFIX);
        }
        values = new byte[Math.clamp(VALUE_POOL_BYTES / Math.max(1, valueBytes), VALUES_MIN, VALUES_MAX)][valueBytes];
        SplittableRandom random = new SplittableRandom(42);
        for (byte[] value : values) {
            random.nextBytes(value);
        }
    }

    int keyCount() {
        return groups * group;
    }

    String key(int index) {
        String number = Integer.toString(index / group);
        String padded = "0".repeat(digits - number.length()) + number;
        return group == 1 ? PREFIX + padded : PREFIX + "{" + padded + "}" + index % group;
    }

    /** Returns the keys that share a hash tag with the key of this index. */
    List<String> groupOf(int index) {
        return IntStream.range(0, group)
                .mapToObj(i -> key(index / group * group + i))
                .toList();
    }

    int valueCount() {
        return values.length;
    }

    /** The caller must not modify the array. */
    byte[] value(int index) {
        return values[index];
    }

    int valueBytes() {
        return values[0].length;
    }
}
