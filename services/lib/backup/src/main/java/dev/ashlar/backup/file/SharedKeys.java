package dev.ashlar.backup.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

import dev.ashlar.common.backup.BackupItem;

/**
 * Reads a verified backup, and joins each key of {@code /v1/kv} with its row in the keyspace {@code default}. Both are in
 * the order of their keys. A compact backup has each row behind its key. Other backups have all keys first, which a second
 * cursor reads.
 */
public final class SharedKeys {
    /** Receiver of a key and its row. */
    @FunctionalInterface
    public interface Pairs {
        void visit(BackupItem key, EtcdRow row) throws IOException, InterruptedException;
    }

    private final Contents backup;
    private final Contents.Cursor keys;
    private final Pairs pairs;
    private final Contents.Visitor<InterruptedException> others;
    /** Keys that {@link #keys} has yet to read. */
    private long keysLeft;
    /** The key that waits for its row. */
    private Optional<BackupItem> pending = Optional.empty();

    private int madeRows;

    private SharedKeys(
            Contents backup, Contents.Cursor keys, Pairs pairs, Contents.Visitor<InterruptedException> others) {
        this.backup = backup;
        this.keys = keys;
        this.pairs = pairs;
        this.others = others;
        this.keysLeft = backup.isInterleaved() ? 0 : backup.keys();
    }

    /**
     * Reads a backup that {@link Contents#sharesKeys}, and makes the rows that it {@link Contents#lacksRowsOfSharedKeys}.
     *
     * @param others receives all items that are in no pair
     */
    public static void read(Path file, Contents backup, Pairs pairs, Contents.Visitor<InterruptedException> others)
            throws IOException, InterruptedException {
        try (InputStream in = Files.newInputStream(file)) {
            SharedKeys join = new SharedKeys(backup, backup.reread(in), pairs, others);
            backup.read(file, join::visit);
            while (join.hasKey()) {
                join.passKey();
            }
        }
    }

    private void visit(BackupItem item, String keyspace) throws IOException, InterruptedException {
        EtcdRow row = new EtcdRow(item.value());
        if (item.isOfKeyspace()) {
            if (!keyspace.equals(Contents.DEFAULT) || !row.isKey() || !join(row)) {
                others.visit(item, keyspace);
            }
        } else if (backup.isInterleaved()) {
            if (hasKey()) {
                passKey();
            }
            pending = Optional.of(item);
        }
    }

    /** Returns whether the row has a key of {@code /v1/kv}. */
    private boolean join(EtcdRow row) throws IOException, InterruptedException {
        byte[] name = row.key();
        while (hasKey()) {
            int order = Arrays.compareUnsigned(pending.orElseThrow().key().getBytes(StandardCharsets.UTF_8), name);
            if (order > 0) {
                return false;
            }
            if (order == 0) {
                pairs.visit(takeKey(), row);
                return true;
            }
            passKey();
        }
        return false;
    }

    private boolean hasKey() throws IOException {
        while (pending.isEmpty() && keysLeft > 0 && keys.hasNext()) {
            pending = Optional.of(keys.next()).filter(item -> !item.isOfKeyspace());
            keysLeft -= pending.isPresent() ? 1 : 0;
        }
        return pending.isPresent();
    }

    private BackupItem takeKey() {
        BackupItem key = pending.orElseThrow();
        pending = Optional.empty();
        return key;
    }

    /** Passes on a key for which the backup has no row. */
    private void passKey() throws IOException, InterruptedException {
        BackupItem key = takeKey();
        // The row of a key with a ttl could arrive after its expiry, and bring the key back without the ttl.
        if (backup.lacksRowsOfSharedKeys() && key.ttlMs() == 0) {
            // The key had this value at the saved revision, so its mod_revision neither falls nor means another value.
            pairs.visit(key, new EtcdRow(EtcdRow.createdAt(key, backup.revisionOfDefault(), madeRows++)));
        } else {
            others.visit(key, Contents.DEFAULT);
        }
    }
}
