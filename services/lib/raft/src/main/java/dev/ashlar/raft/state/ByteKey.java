package dev.ashlar.raft.state;

import java.util.Arrays;

/** Byte array as a map key. The array must not change afterwards. */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the bytes
record ByteKey(byte[] bytes) {
    @Override
    public boolean equals(Object other) {
        return other instanceof ByteKey(byte[] otherBytes) && Arrays.equals(bytes, otherBytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
