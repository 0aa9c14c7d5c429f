package dev.ashlar.store.kv.row;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Growing array of bytes, for varints (unsigned LEB128), blocks with their length, and big-endian longs. Not
 * thread-safe.
 */
public final class ByteWriter {
    private static final int KEEP_BYTES_MAX = 64 << 10;

    private byte[] bytes;
    private int size;

    public ByteWriter(int expectedBytes) {
        bytes = new byte[expectedBytes];
    }

    public void one(int value) {
        ensureCapacity(1);
        bytes[size++] = (byte) value;
    }

    /** Writes a number of at least 0. */
    public void varint(long value) {
        ensureCapacity(varintBytes(value));
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            bytes[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
    }

    /** Number of bytes that {@link #varint} writes for a value. */
    public static int varintBytes(long value) {
        return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7);
    }

    /** Number of bytes that {@link #block} writes for data of this length. */
    public static int blockBytes(int length) {
        return varintBytes(length) + length;
    }

    /** Number of bytes that {@link #text} writes for a valid text. */
    public static int textBytes(String text) {
        return blockBytes(Keys.utf8Length(text));
    }

    public void fixed64(long value) {
        ensureCapacity(8);
        for (int shift = 56; shift >= 0; shift -= 8) {
            bytes[size++] = (byte) (value >>> shift);
        }
    }

    /** Writes the length of the data, then the data. */
    public void block(byte[] data) {
        varint(data.length);
        raw(data);
    }

    /** Writes a text as a block of UTF-8. */
    public void text(String text) {
        block(text.getBytes(StandardCharsets.UTF_8));
    }

    public void raw(byte[] data) {
        ensureCapacity(data.length);
        System.arraycopy(data, 0, bytes, size, data.length);
        size += data.length;
    }

    public void raw(byte[] data, int from, int length) {
        ensureCapacity(length);
        System.arraycopy(data, from, bytes, size, length);
        size += length;
    }

    /** Writes all bytes of another writer. */
    public void raw(ByteWriter other) {
        raw(other.bytes, 0, other.size);
    }

    /** Empties the writer, and releases a large array. */
    public void clear() {
        if (bytes.length > KEEP_BYTES_MAX) {
            bytes = new byte[KEEP_BYTES_MAX];
        }
        size = 0;
    }

    public int size() {
        return size;
    }

    public byte[] toBytes() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }

    private void ensureCapacity(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
        }
    }
}
