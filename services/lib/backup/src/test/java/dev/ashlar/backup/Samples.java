package dev.ashlar.backup;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.ShardSection;

/** Small backups and their items. Rows are encoded by hand as state.proto defines them. */
public final class Samples {
    private Samples() {}

    public static Progress silent() {
        return Progress.inLog(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8), "test");
    }

    public static BackupItem item(String key, String value) {
        return item(key, value, 0);
    }

    public static BackupItem item(String key, String value, long ttlMs) {
        return new BackupItem(key, value.getBytes(StandardCharsets.UTF_8), "text/plain", 1, 1, ttlMs);
    }

    public static BackupItem keyRow(String key, String value, long lease) {
        return keyRow(key.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8), lease);
    }

    public static BackupItem keyRow(byte[] key, byte[] value, long lease) {
        return BackupItem.ofKeyspace(
                message(1, message(1, message(1, key), number(3, 300), message(5, value), number(6, lease))));
    }

    public static BackupItem leaseRow(long id, long ttlS) {
        return BackupItem.ofKeyspace(message(3, number(1, id), number(2, ttlS)));
    }

    public static BackupItem revisionRow(long revision) {
        return BackupItem.ofKeyspace(number(4, revision));
    }

    public static byte[] backup(BackupItem... items) throws IOException {
        return backup(1, items);
    }

    public static byte[] backup(long createdMs, BackupItem... items) throws IOException {
        return backup(createdMs, 1, items);
    }

    /** A backup whose first shard has all items. */
    public static byte[] backup(long createdMs, int shards, BackupItem... items) throws IOException {
        return backup(new BackupHeader("c-1", createdMs, "0", shards), items);
    }

    /** A backup with one key, whose value is the cluster's ID. */
    public static byte[] backupOf(String clusterId, long createdMs) throws IOException {
        return backup(new BackupHeader(clusterId, createdMs, "0", 1), item("cluster", clusterId));
    }

    /** As {@link #backupOf(String, long)}, of a cluster that a Job has restored from a file. */
    public static byte[] backupOf(String clusterId, long createdMs, String restoredFrom) throws IOException {
        return backup(
                new BackupHeader(clusterId, createdMs, "0", 1),
                item(Contents.RESTORE_MARK, "done " + restoredFrom + ", 1 keys"),
                item("cluster", clusterId));
    }

    /** A backup that lacks the keyspace {@code team-a}. */
    public static byte[] partialBackup(long createdMs, BackupItem... items) throws IOException {
        return backup(new BackupHeader("c-1", createdMs, "0 without team-a", 1), items);
    }

    private static byte[] backup(BackupHeader header, BackupItem... items) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, header);
        for (int i = 0; i < header.shards(); i++) {
            int shard = i;
            writer.shard(to -> {
                ShardSection section = ShardSection.begin(to, shard, items.length);
                for (int k = 0; shard == 0 && k < items.length; k++) {
                    section.add(items[k]);
                }
                return section.end();
            });
        }
        writer.finish();
        return out.toByteArray();
    }

    private static byte[] message(int field, byte[]... parts) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            body.writeBytes(part);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(field << 3 | 2);
        varint(out, body.size());
        out.writeBytes(body.toByteArray());
        return out.toByteArray();
    }

    private static byte[] number(int field, long value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (value != 0) {
            out.write(field << 3);
            varint(out, value);
        }
        return out.toByteArray();
    }

    private static void varint(ByteArrayOutputStream out, long value) {
        long left = value;
        for (; left >>> 7 != 0; left >>>= 7) {
            out.write((int) (left & 0x7f) | 0x80);
        }
        out.write((int) left);
    }
}
