package dev.ashlar.store.kv.row;

import java.util.Arrays;

/**
 * Reader for the bytes of a {@link ByteWriter}. Input that is short, overlong or out of range makes the reader
 * {@link #bad()}. Every later read then gives 0 or nothing. No input makes the reader throw. Not thread-safe.
 */
public final class ByteReader {
    private final byte[] bytes;
    private final int end;
    private int at;
    private boolean bad;

    public ByteReader(byte[] bytes, int from, int end) {
        this.bytes = bytes;
        this.at = from;
        this.end = end;
    }

    public int one() {
        if (bad || at >= end) {
            bad = true;
            return 0;
        }
        return bytes[at++] & 0xff;
    }

    public long varint() {
        long value = 0;
        for (int shift = 0; shift < 63; shift += 7) {
            int b = one();
            value |= (long) (b & 0x7f) << shift;
            if ((b & 0x80) == 0) {
                // Each number has exactly one encoding: a last byte of 0 would be a second one.
                if (b == 0 && shift > 0) {
                    bad = true;
                }
                return bad ? 0 : value;
            }
        }
        bad = true;
        return 0;
    }

    public long fixed64() {
        if (bad || end - at < 8) {
            bad = true;
            return 0;
        }
        long value = 0;
        for (int i = 0; i < 8; i++) {
            value = value << 8 | (bytes[at++] & 0xff);
        }
        return value;
    }

    public void skipBlock() {
        int length = length(Integer.MAX_VALUE);
        at += length;
    }

    /** Reads a block of at most {@code bytesMax} bytes. */
    public byte[] block(int bytesMax) {
        int length = length(bytesMax);
        at += length;
        return Arrays.copyOfRange(bytes, at - length, at);
    }

    /** Reads a block of at most {@code bytesMax} bytes, which must be valid UTF-8 and not empty. */
    public String text(int bytesMax) {
        int length = length(bytesMax);
        String text = Keys.strictUtf8(bytes, at, length);
        at += length;
        if (text.isEmpty()) {
            bad = true;
        }
        return text;
    }

    /** Like {@link #text}, but an empty text is valid. */
    public String textOrEmpty(int bytesMax) {
        int length = length(bytesMax);
        String text = Keys.strictUtf8(bytes, at, length);
        at += length;
        if (text.isEmpty() && length > 0) {
            bad = true;
        }
        return text;
    }

    /** Marks the input as invalid, for a caller that has read a value which is not allowed. */
    public void markBad() {
        bad = true;
    }

    private int length(int bytesMax) {
        long length = varint();
        if (bad || length > bytesMax || length > end - at) {
            bad = true;
            return 0;
        }
        return (int) length;
    }

    /** Returns the bytes that have not been read yet. */
    byte[] rest() {
        byte[] rest = Arrays.copyOfRange(bytes, at, end);
        at = end;
        return rest;
    }

    public int position() {
        return at;
    }

    public boolean bad() {
        return bad;
    }

    /** Whether all bytes were read and valid. */
    public boolean finished() {
        return !bad && at == end;
    }
}
