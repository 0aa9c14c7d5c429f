package dev.ashlar.etcd.state;

import java.util.Arrays;

/**
 * Key of a row in hash tables. The bytes must not be changed.
 *
 * @param hash hash of the bytes
 */
@SuppressWarnings("ArrayRecordComponent") // Equality is that of the bytes, see below.
public record RowKey(byte[] bytes, int hash) {
    private static final int MULTIPLIER = 0x9e3779b1;

    public static RowKey of(byte[] bytes) {
        // Rows have binary numbers in their keys, of which many share a hash by the JDK's small multiplier.
        int hash = 0;
        for (byte next : bytes) {
            hash = (hash + next) * MULTIPLIER;
        }
        return new RowKey(bytes, hash);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RowKey key && hash == key.hash && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
