package dev.ashlar.raft.state;

/** Encodes numbers as eight big-endian bytes, which sort like the numbers. */
public final class Numbers {
    private Numbers() {}

    public static byte[] toBytes(long value) {
        byte[] bytes = new byte[Long.BYTES];
        for (int i = 0; i < Long.BYTES; i++) {
            bytes[i] = (byte) (value >>> (Byte.SIZE * (Long.BYTES - 1 - i)));
        }
        return bytes;
    }

    /** Returns 0 for null, that is for a number that was never written. */
    static long fromBytes(byte[] bytes) {
        return bytes == null ? 0 : fromBytes(bytes, 0);
    }

    /** Reads eight bytes from an offset. */
    public static long fromBytes(byte[] bytes, int offset) {
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = value << Byte.SIZE | (bytes[offset + i] & 0xff);
        }
        return value;
    }
}
