package dev.ashlar.common.backup;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import dev.ashlar.common.Limits;

/** Encodes items in the payload of a frame, one after the other, each with its kind first. */
final class ItemCodec {
    /**
     * Kind of a key with its value. A reader refuses a backup with an unknown kind, since skipping an item would lose
     * data silently.
     */
    private static final int KIND_ITEM = 1;

    private static final int KIND_OF_KEYSPACE = 2;
    private static final int KIND_KEYSPACE = 3;
    /** A key that both APIs share: the key of {@code /v1/kv}, then its row without the bytes of the value. */
    private static final int KIND_SHARED = 4;
    /** A row has only a few numbers and short texts behind its value. */
    private static final int ROW_END_BYTES_MAX = 1 << 10;

    private static final int VALUE_BYTES_MAX = Limits.VALUE_BYTES_MAX;

    private ItemCodec() {}

    static void write(DataOutputStream out, BackupItem item) throws IOException {
        if (item.beginsKeyspace()) {
            out.writeByte(KIND_KEYSPACE);
            text(out, item.keyspaceName());
            out.writeLong(item.keyspaceQuotaBytes());
            out.writeInt((int) item.keyspaceRequestsPerS());
            return;
        }
        if (item.isOfKeyspace()) {
            out.writeByte(KIND_OF_KEYSPACE);
            out.writeInt(item.value().length);
            out.write(item.value());
            return;
        }
        out.writeByte(KIND_ITEM);
        writeKey(out, item);
    }

    /** Writes a key and its row with one copy of the value. A reader returns the two items. */
    static void writeShared(DataOutputStream out, BackupItem item, byte[] row) throws IOException {
        byte[] value = item.value();
        for (int end = row.length; end >= value.length && row.length - end <= ROW_END_BYTES_MAX; end--) {
            int start = end - value.length;
            if (Arrays.equals(row, start, end, value, 0, value.length)) {
                out.writeByte(KIND_SHARED);
                writeKey(out, item);
                out.writeInt(start);
                out.write(row, 0, start);
                out.writeInt(row.length - end);
                out.write(row, end, row.length - end);
                return;
            }
        }
        write(out, item);
        write(out, BackupItem.ofKeyspace(row));
    }

    private static void writeKey(DataOutputStream out, BackupItem item) throws IOException {
        text(out, item.key());
        text(out, item.contentType());
        out.writeLong(item.revision());
        out.writeLong(item.createRevision());
        out.writeLong(item.ttlMs());
        out.writeInt(item.value().length);
        out.write(item.value());
    }

    static List<BackupItem> read(Frame frame) throws BackupException {
        List<BackupItem> items = new ArrayList<>();
        try (DataInputStream in = frame.fields()) {
            while (in.available() > 0) {
                int kind = in.readUnsignedByte();
                if (kind == KIND_OF_KEYSPACE) {
                    items.add(BackupItem.ofKeyspace(bytes(in)));
                    continue;
                }
                if (kind == KIND_KEYSPACE) {
                    String name = text(in);
                    long quotaBytes = in.readLong();
                    int requestsPerS = in.readInt();
                    if (!BackupItem.isKeyspaceName(name) || quotaBytes < 0 || requestsPerS < 0) {
                        throw frame.malformed();
                    }
                    items.add(BackupItem.keyspace(name, quotaBytes, requestsPerS));
                    continue;
                }
                if (kind != KIND_ITEM && kind != KIND_SHARED) {
                    throw new BackupException(
                            "the backup has an item of unknown kind " + kind + ": restore it with a newer version");
                }
                String key = text(in);
                String contentType = text(in);
                long revision = in.readLong();
                long createRevision = in.readLong();
                long ttlMs = in.readLong();
                int length = in.readInt();
                if (key.isEmpty() || ttlMs < 0 || length < 0 || length > VALUE_BYTES_MAX || length > in.available()) {
                    throw frame.malformed();
                }
                byte[] value = in.readNBytes(length);
                items.add(new BackupItem(key, value, contentType, revision, createRevision, ttlMs));
                if (kind == KIND_SHARED) {
                    ByteArrayOutputStream row = new ByteArrayOutputStream();
                    row.writeBytes(bytes(in));
                    row.writeBytes(value);
                    row.writeBytes(bytes(in));
                    items.add(BackupItem.ofKeyspace(row.toByteArray()));
                }
            }
        } catch (BackupException known) {
            throw known;
        } catch (IOException cut) {
            throw frame.malformed();
        }
        return items;
    }

    private static byte[] bytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new EOFException();
        }
        return in.readNBytes(length);
    }

    static void text(DataOutputStream out, String text) throws IOException {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        out.writeShort(utf8.length);
        out.write(utf8);
    }

    static String text(DataInputStream in) throws IOException {
        int length = in.readUnsignedShort();
        if (length > in.available()) {
            throw new EOFException();
        }
        return new String(in.readNBytes(length), StandardCharsets.UTF_8);
    }
}
