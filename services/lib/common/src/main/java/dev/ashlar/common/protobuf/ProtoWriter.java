package dev.ashlar.common.protobuf;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Encodes protobuf fields. A message is its fields, {@link #joined}. */
public final class ProtoWriter {
    static final int VARINT = 0;
    static final int LENGTH_DELIMITED = 2;

    private ProtoWriter() {}

    /** An integer or an enum. */
    public static byte[] number(int field, long value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(12);
        varint(out, field << 3 | VARINT);
        varint(out, value);
        return out.toByteArray();
    }

    public static byte[] flag(int field, boolean value) {
        return number(field, value ? 1 : 0);
    }

    public static byte[] text(int field, String value) {
        return field(field, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Bytes, or a message of these fields. */
    public static byte[] field(int field, byte[]... parts) {
        byte[] content = parts.length == 1 ? parts[0] : joined(parts);
        return joined(open(field, content.length), content);
    }

    /** The tag and the length, which precede so many bytes. */
    public static byte[] open(int field, int bytes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(6);
        varint(out, field << 3 | LENGTH_DELIMITED);
        varint(out, bytes);
        return out.toByteArray();
    }

    public static byte[] joined(byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        byte[] all = new byte[length];
        int at = 0;
        for (byte[] part : parts) {
            System.arraycopy(part, 0, all, at, part.length);
            at += part.length;
        }
        return all;
    }

    private static void varint(ByteArrayOutputStream out, long value) {
        long left = value;
        while ((left & ~0x7fL) != 0) {
            out.write((int) (left & 0x7f) | 0x80);
            left >>>= 7;
        }
        out.write((int) left);
    }
}
