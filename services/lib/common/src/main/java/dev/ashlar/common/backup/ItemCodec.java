package dev.ashlar.common.backup;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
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
    private static final byte KIND_ITEM = 1;

    private static final byte KIND_OF_KEYSPACE = 2;
    private static final byte KIND_KEYSPACE = 3;

    /** Kind of the row of a key with a ttl, which only data format 5 has. */
    private static final byte KIND_EXPIRING_ROW = 5;
    /**
     * Kind of a key that {@code /v1/kv} and etcd's API share. The item holds the key of {@code /v1/kv}, then its row
     * without the bytes of the value.
     */
    private static final byte KIND_SHARED = 4;
    /** Kind of a keyspace with a stored retention, which only data format 5 has. */
    private static final byte KIND_KEYSPACE_WITH_RETENTION = 6;

    /** Limit of the bytes that follow the value in a row, which are only a few numbers and short texts. */
    private static final int ROW_END_BYTES_MAX = 1 << 10;

    /** More than the kinds, numbers and lengths of a key and its row take. */
    private static final int FIXED_BYTES_MAX = 64;

    private static final int VALUE_BYTES_MAX = Limits.VALUE_BYTES_MAX;

    private ItemCodec() {}

    /** Upper bound of the bytes of an item, without the row of a shared key. A char takes up to three bytes. */
    static int bytesMax(BackupItem item) {
        return FIXED_BYTES_MAX + 3 * (item.key().length() + item.contentType().length()) + item.value().length;
    }

    static void write(ByteBuffer out, BackupItem item) {
        if (item.beginsKeyspace()) {
            String retention = item.keyspaceRetention();
            out.put(retention.isEmpty() ? KIND_KEYSPACE : KIND_KEYSPACE_WITH_RETENTION);
            text(out, item.keyspaceName());
            out.putLong(item.keyspaceQuotaBytes());
            out.putInt((int) item.keyspaceRequestsPerS());
            if (!retention.isEmpty()) {
                text(out, retention);
            }
            return;
        }
        if (item.isOfKeyspace()) {
            out.put(item.ttlMs() == 0 ? KIND_OF_KEYSPACE : KIND_EXPIRING_ROW);
            if (item.ttlMs() != 0) {
                out.putLong(item.ttlMs());
            }
            out.putInt(item.value().length);
            out.put(item.value());
            return;
        }
        out.put(KIND_ITEM);
        writeKey(out, item);
    }

    /** Writes a key and its row with one copy of the value. A reader returns the two items. */
    static void writeShared(ByteBuffer out, BackupItem item, byte[] row) {
        byte[] value = item.value();
        for (int end = row.length; end >= value.length && row.length - end <= ROW_END_BYTES_MAX; end--) {
            int start = end - value.length;
            if (Arrays.equals(row, start, end, value, 0, value.length)) {
                out.put(KIND_SHARED);
                writeKey(out, item);
                out.putInt(start);
                out.put(row, 0, start);
                out.putInt(row.length - end);
                out.put(row, end, row.length - end);
                return;
            }
        }
        write(out, item);
        write(out, BackupItem.ofKeyspace(row));
    }

    private static void writeKey(ByteBuffer out, BackupItem item) {
        text(out, item.key());
        text(out, item.contentType());
        out.putLong(item.revision());
        out.putLong(item.createRevision());
        out.putLong(item.ttlMs());
        out.putInt(item.value().length);
        out.put(item.value());
    }

    static List<BackupItem> read(Frame frame) throws BackupException {
        return frame.parse(in -> {
            List<BackupItem> items = new ArrayList<>();
            while (in.hasRemaining()) {
                int kind = Byte.toUnsignedInt(in.get());
                switch (kind) {
                    case KIND_ITEM -> items.add(readKey(in, frame));
                    case KIND_OF_KEYSPACE -> items.add(BackupItem.ofKeyspace(bytes(in, in.getInt())));
                    case KIND_EXPIRING_ROW -> items.add(readExpiringRow(in, frame));
                    case KIND_KEYSPACE -> items.add(readKeyspace(in, frame, false));
                    case KIND_KEYSPACE_WITH_RETENTION -> items.add(readKeyspace(in, frame, true));
                    case KIND_SHARED -> {
                        BackupItem key = readKey(in, frame);
                        items.add(key);
                        items.add(BackupItem.ofKeyspace(readRowAround(key.value(), in)));
                    }
                    default ->
                        throw new BackupException(
                                "the backup has an item of unknown kind " + kind + ": restore it with a newer version");
                }
            }
            return items;
        });
    }

    private static BackupItem readExpiringRow(ByteBuffer in, Frame frame) throws BackupException {
        long ttlMs = in.getLong();
        if (ttlMs <= 0) {
            throw frame.malformed();
        }
        return BackupItem.ofKeyspace(bytes(in, in.getInt()), ttlMs);
    }

    private static BackupItem readKey(ByteBuffer in, Frame frame) throws BackupException {
        String key = text(in);
        String contentType = text(in);
        long revision = in.getLong();
        long createRevision = in.getLong();
        long ttlMs = in.getLong();
        int length = in.getInt();
        if (key.isEmpty() || ttlMs < 0 || length > VALUE_BYTES_MAX) {
            throw frame.malformed();
        }
        return new BackupItem(key, bytes(in, length), contentType, revision, createRevision, ttlMs);
    }

    private static BackupItem readKeyspace(ByteBuffer in, Frame frame, boolean hasRetention) throws BackupException {
        String name = text(in);
        long quotaBytes = in.getLong();
        int requestsPerS = in.getInt();
        if (!BackupItem.isKeyspaceName(name) || quotaBytes < 0 || requestsPerS < 0) {
            throw frame.malformed();
        }
        return BackupItem.keyspace(name, quotaBytes, requestsPerS, hasRetention ? text(in) : "");
    }

    private static byte[] readRowAround(byte[] value, ByteBuffer in) {
        byte[] before = bytes(in, in.getInt());
        byte[] after = bytes(in, in.getInt());
        return ByteBuffer.allocate(before.length + value.length + after.length)
                .put(before)
                .put(value)
                .put(after)
                .array();
    }

    private static byte[] bytes(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    static void text(DataOutputStream out, String text) throws IOException {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        out.writeShort(utf8.length);
        out.write(utf8);
    }

    private static void text(ByteBuffer out, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        out.putShort((short) utf8.length).put(utf8);
    }

    static String text(ByteBuffer in) {
        return new String(bytes(in, Short.toUnsignedInt(in.getShort())), StandardCharsets.UTF_8);
    }
}
