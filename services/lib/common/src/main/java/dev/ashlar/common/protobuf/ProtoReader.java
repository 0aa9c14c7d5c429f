package dev.ashlar.common.protobuf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * An encoded protobuf message. A missing field has its default value, and a malformed message is an {@link IOException}.
 * Immutable.
 */
public final class ProtoReader {
    private static final int FIXED_64 = 1;
    private static final int FIXED_32 = 5;

    private final ByteBuffer encoded;

    public ProtoReader(byte[] encoded) {
        this(ByteBuffer.wrap(encoded));
    }

    private ProtoReader(ByteBuffer encoded) {
        this.encoded = encoded;
    }

    /** An integer or an enum. */
    public long number(int field) throws IOException {
        return varint(message(field).encoded.duplicate());
    }

    public boolean flag(int field) throws IOException {
        return number(field) != 0;
    }

    public byte[] bytes(int field) throws IOException {
        return message(field).bytes();
    }

    /** The whole message; of an element of a repeated field, that element. */
    public byte[] bytes() {
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(0, bytes);
        return bytes;
    }

    public String text(int field) throws IOException {
        return new String(bytes(field), StandardCharsets.UTF_8);
    }

    /** The elements of a repeated string. */
    public List<String> texts(int field) throws IOException {
        return messages(field).stream()
                .map(text -> new String(text.bytes(), StandardCharsets.UTF_8))
                .toList();
    }

    public ProtoReader message(int field) throws IOException {
        List<ProtoReader> all = messages(field);
        return all.isEmpty() ? new ProtoReader(new byte[0]) : all.getLast();
    }

    /** The elements of a repeated message. */
    public List<ProtoReader> messages(int field) throws IOException {
        List<ProtoReader> found = new ArrayList<>();
        for (ByteBuffer rest = encoded.duplicate(); rest.hasRemaining(); ) {
            long tag = varint(rest);
            long length =
                    switch ((int) (tag & 7)) {
                        case ProtoWriter.VARINT -> varintLength(rest);
                        case ProtoWriter.LENGTH_DELIMITED -> varint(rest);
                        case FIXED_64 -> Long.BYTES;
                        case FIXED_32 -> Integer.BYTES;
                        default -> -1;
                    };
            if (length < 0 || length > rest.remaining()) {
                throw new IOException("a protobuf message is malformed");
            }
            if (tag >>> 3 == field) {
                found.add(new ProtoReader(rest.slice(rest.position(), (int) length)));
            }
            rest.position(rest.position() + (int) length);
        }
        return found;
    }

    private static int varintLength(ByteBuffer bytes) {
        int length = 1;
        while (length < bytes.remaining() && bytes.get(bytes.position() + length - 1) < 0) {
            length++;
        }
        return length;
    }

    private static long varint(ByteBuffer bytes) {
        long number = 0;
        for (int shift = 0; bytes.hasRemaining(); shift += 7) {
            byte next = bytes.get();
            number |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                break;
            }
        }
        return number;
    }
}
