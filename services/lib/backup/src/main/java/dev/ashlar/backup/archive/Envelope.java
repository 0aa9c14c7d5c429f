package dev.ashlar.backup.archive;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * The bytes around the fields of an object: a magic number, the version, a label, and a CRC-32C of everything. The label
 * of an object is its key, so an object under another name counts as damaged.
 */
final class Envelope {
    private static final byte[] MAGIC = "ASHLARAR".getBytes(StandardCharsets.US_ASCII);

    /** More than the label and the rest of the envelope take. */
    private static final int OTHER_BYTES = 512;

    @FunctionalInterface
    interface Fields {
        void write(DataOutputStream out) throws IOException;
    }

    @FunctionalInterface
    interface ItemWriter<T> {
        void write(T item, DataOutputStream out) throws IOException;
    }

    @FunctionalInterface
    interface Parser<T> {
        T read(DataInputStream in) throws IOException;
    }

    private Envelope() {}

    static byte[] seal(String label, Fields fields) {
        return seal(label, 0, fields);
    }

    /** @param fieldBytes about the size of the fields, so that the buffer of a large object need not grow */
    static byte[] seal(String label, int fieldBytes, Fields fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(fieldBytes + OTHER_BYTES);
        CRC32C crc = new CRC32C();
        try (DataOutputStream out = new DataOutputStream(new CheckedOutputStream(bytes, crc))) {
            out.write(MAGIC);
            out.writeShort(Chain.LAYOUT);
            out.writeUTF(label);
            fields.write(out);
            out.writeInt((int) crc.getValue());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    static <T> T open(String label, byte[] bytes, Parser<T> parser) throws ArchiveException {
        int length = Math.max(0, bytes.length - Integer.BYTES);
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        if (length == 0 || ByteBuffer.wrap(bytes).getInt(length) != (int) crc.getValue()) {
            throw damaged(label, "its checksum does not match");
        }
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 0, length))) {
            if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)
                    || in.readShort() != Chain.LAYOUT
                    || !in.readUTF().equals(label)) {
                throw new IOException("it has the content of another object");
            }
            return parser.read(in);
        } catch (IOException malformed) {
            throw damaged(label, Objects.requireNonNullElse(malformed.getMessage(), "it ends too early"));
        }
    }

    static ArchiveException damaged(String label, String why) {
        return new ArchiveException(label + " is damaged: " + why);
    }

    static <T> void writeList(DataOutputStream out, List<T> items, ItemWriter<T> writer) throws IOException {
        out.writeInt(items.size());
        for (T item : items) {
            writer.write(item, out);
        }
    }

    static <T> List<T> readList(DataInputStream in, Parser<T> parser) throws IOException {
        List<T> items = new ArrayList<>();
        for (int left = count(in); left > 0; left--) {
            items.add(parser.read(in));
        }
        return items;
    }

    /** Reads a number of items or bytes, which cannot exceed the bytes that are left. */
    static int count(DataInputStream in) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > in.available()) {
            throw new IOException("it has an impossible length");
        }
        return count;
    }
}
