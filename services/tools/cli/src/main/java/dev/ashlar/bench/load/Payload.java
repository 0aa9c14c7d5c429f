package dev.ashlar.bench.load;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;

/**
 * The keys and values of a benchmark run, generated in advance.
 *
 * <p>Keys have a fixed length, and consist of a prefix and a number. For transactions they come in groups with a common
 * hash tag ({@code {tag}}), which puts them in the same shard. Values are random bytes, so that a server gains nothing
 * from compression. Each write picks one from a pool of up to {@value #VALUES_MAX} values or about 4 MiB, which is
 * large enough that a storage engine's block seldom contains the same value twice.
 */
public final class Payload {
    /** Maximum number of random values that a benchmark generates in advance and reuses for its writes. */
    public static final int VALUES_MAX = 1024;

    /** Number of keys that one benchmark transaction writes. They are generated so that they hash to the same shard. */
    public static final int GROUP = 3;

    private static final int VALUE_POOL_BYTES = 4 << 20;
    private static final int VALUES_MIN = 8;

    private final byte[][] keys;
    private final byte[][] values;

    private Payload(byte[][] keys, byte[][] values) {
        this.keys = keys;
        this.values = values;
    }

    /**
     * Generates keys of {@code keyBytes} bytes that start with {@code prefix}, and random values of {@code valueBytes}
     * bytes.
     */
    public static Payload of(String prefix, int keyCount, int keyBytes, int valueBytes, long seed) {
        int digits = keyBytes - prefix.length();
        if (keyCount < 1 || digits < Integer.toString(keyCount - 1).length()) {
            throw new IllegalArgumentException(
                    keyCount + " keys of " + keyBytes + " bytes do not fit behind the prefix " + prefix);
        }
        byte[][] keys = new byte[keyCount][];
        for (int i = 0; i < keyCount; i++) {
            keys[i] = key(prefix, digits, i, "");
        }
        return new Payload(keys, values(valueBytes, seed));
    }

    /**
     * Generates keys for transactions, in groups of {@value #GROUP} that share a shard. For example,
     * {@code prefix{007}2} is key 2 of group 7; the hash tag in braces determines the shard. Group i starts at key
     * index {@code i * GROUP}.
     */
    public static Payload grouped(String prefix, int groups, int keyBytes, int valueBytes, long seed) {
        int digits = keyBytes - prefix.length() - "{}n".length();
        if (groups < 1 || digits < Integer.toString(groups - 1).length()) {
            throw new IllegalArgumentException(
                    groups + " groups do not fit into keys of " + keyBytes + " bytes behind the prefix " + prefix);
        }
        byte[][] keys = new byte[groups * GROUP][];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = key(prefix + "{", digits, i / GROUP, "}" + i % GROUP);
        }
        return new Payload(keys, values(valueBytes, seed));
    }

    private static byte[][] values(int valueBytes, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        byte[][] values =
                new byte[Math.clamp(VALUE_POOL_BYTES / Math.max(1, valueBytes), VALUES_MIN, VALUES_MAX)][valueBytes];
        for (byte[] value : values) {
            random.nextBytes(value);
        }
        return values;
    }

    private static byte[] key(String prefix, int digits, int i, String suffix) {
        String number = Integer.toString(i);
        return (prefix + "0".repeat(digits - number.length()) + number + suffix).getBytes(StandardCharsets.US_ASCII);
    }

    public int keyCount() {
        return keys.length;
    }

    /** Returns key {@code i}. The caller must not modify the array. */
    public byte[] key(int i) {
        return keys[i];
    }

    /** Number of pregenerated random values, from which each benchmark write picks one. */
    public int valueCount() {
        return values.length;
    }

    /** Returns value {@code i}, in {@code 0..valueCount()-1}. The caller must not modify the array. */
    public byte[] value(int i) {
        return values[i];
    }

    /** The size of every value, in bytes. */
    public int valueBytes() {
        return values[0].length;
    }
}
