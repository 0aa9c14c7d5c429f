package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

import com.google.protobuf.ByteString;

import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.backup.ShardSection;
import dev.ashlar.common.backup.ShardSummary;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceList;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.kv.row.Item;

/**
 * Writes the items of a shard, then its keyspaces, as a section of a backup. What has expired, and what is left of a time to live, is told
 * by the shard's own time at the view: by the clock of this machine, which may be ahead or be that of a much later day,
 * keys would be left out that every reader of the view sees.
 */
public final class ShardExport {
    private ShardExport() {}

    /**
     * @param compact whether a key that both APIs share has its value once, which release 0.1.0 cannot read
     * @param servesEtcd whether clients of etcd's API may have read the keys. Otherwise the keyspace {@code default} is left
     *     out while they have written nothing, so that the backup fits any number of shards
     */
    public record Form(boolean compact, boolean servesEtcd, ExcludedKeyspaces excluded) {
        /** The form of a complete backup. */
        public Form(boolean compact, boolean servesEtcd) {
            this(compact, servesEtcd, ExcludedKeyspaces.NONE);
        }
    }

    /** Writes the section of a shard. */
    public static ShardSummary write(KvView view, int shard, Form form, OutputStream out) throws IOException {
        KeyspaceList keyspaces = view.keyspaces();
        checkThatClusterIsNotRestored(view);
        checkThatNoKeyspaceIsRestored(view, keyspaces, form.excluded());
        ShardSection section = ShardSection.begin(out, shard, view.revision());
        List<KeyspaceEntry> entries = new ArrayList<>();
        Optional<KeyspaceEntry> shared = Optional.empty();
        for (KeyspaceEntry entry : keyspaces.getKeyspacesList()) {
            boolean isDefault = entry.getNumber() == Keyspaces.DEFAULT;
            if (isLeftOut(view, entry)
                    || form.excluded().names().contains(entry.getName())
                    || (isDefault && !form.servesEtcd() && isUnused(view, entry))) {
                continue;
            }
            if (isDefault && form.compact() && view.isJoined(Keyspaces.DEFAULT)) {
                shared = Optional.of(entry);
            } else {
                entries.add(entry);
            }
        }
        if (shared.isPresent()) {
            writeShared(view, shared.get(), section);
        } else {
            writeItems(view, section::add);
        }
        for (KeyspaceEntry entry : entries) {
            write(view, entry, section);
        }
        return section.end();
    }

    /**
     * Writes a section with one keyspace alone, and with the items of {@code /v1/kv} if those are its keys.
     *
     * @throws EtcdException when the keyspace was deleted, or is being restored
     */
    public static ShardSummary writeKeyspace(KvView view, int number, OutputStream out) throws IOException {
        KeyspaceEntry keyspace = view.keyspaces().getKeyspacesList().stream()
                .filter(entry -> entry.getNumber() == number && !entry.getName().isEmpty())
                .findFirst()
                .orElseThrow(EtcdError.NO_KEYSPACE::exception);
        view.checkThatNotRestored(number);
        ShardSection section = ShardSection.begin(out, 0, view.revision());
        if (view.isJoined(number)) {
            writeItems(view, section::add);
        }
        write(view, keyspace, section);
        return section.end();
    }

    /**
     * Whether a keyspace is deleted, or is being migrated from an etcd, which still has its data. One team's migration must not
     * stop the backups of all others.
     */
    private static boolean isLeftOut(KvView view, KeyspaceEntry entry) throws IOException {
        return entry.getName().isEmpty()
                || (entry.getNumber() != Keyspaces.DEFAULT && view.isBeingCopied(entry.getNumber()));
    }

    /** Whether a keyspace has nothing to save but revisions. */
    private static boolean isUnused(KvView view, KeyspaceEntry entry) throws IOException {
        return entry.getQuotaBytes() == 0
                && entry.getRequestsPerS() == 0
                && (view.isHttpOnly(entry.getNumber())
                        || view.keyspace(entry.getNumber(), Optional.empty()).stream()
                                .allMatch(SavedRow::hasRevision));
    }

    @FunctionalInterface
    private interface ItemSink {
        void add(BackupItem item) throws IOException;
    }

    private static void writeItems(KvView view, ItemSink sink) throws IOException {
        long timeMs = view.timeMs();
        Optional<String> after = Optional.empty();
        for (List<Item> part = view.items(after); !part.isEmpty(); part = view.items(after)) {
            for (Item item : part) {
                if (item.expiresAtMs() == 0 || item.expiresAtMs() > timeMs) {
                    sink.add(new BackupItem(
                            item.key(),
                            item.value(),
                            item.contentType(),
                            item.revision(),
                            item.createRevision(),
                            item.expiresAtMs() == 0 ? 0 : item.expiresAtMs() - timeMs));
                }
            }
            after = Optional.of(part.getLast().key());
        }
    }

    private static void write(KvView view, KeyspaceEntry entry, ShardSection section) throws IOException {
        begin(entry, section);
        new SavedRows(view, entry.getNumber()).writeRest(section);
    }

    /** Merges the keys of {@code /v1/kv} with the rows of {@code default}: both are in the order of their keys. */
    private static void writeShared(KvView view, KeyspaceEntry entry, ShardSection section) throws IOException {
        begin(entry, section);
        SavedRows rows = new SavedRows(view, Keyspaces.DEFAULT);
        writeItems(view, item -> {
            ByteString key = ByteString.copyFromUtf8(item.key());
            while (rows.nextKeyMatches(key, order -> order < 0)) {
                section.add(BackupItem.ofKeyspace(rows.take()));
            }
            if (rows.nextKeyMatches(key, order -> order == 0)) {
                section.addShared(item, rows.take());
            } else {
                section.add(item);
            }
        });
        rows.writeRest(section);
    }

    private static void begin(KeyspaceEntry entry, ShardSection section) throws IOException {
        if (entry.getNumber() != Keyspaces.DEFAULT || entry.getQuotaBytes() != 0 || entry.getRequestsPerS() != 0) {
            section.add(BackupItem.keyspace(entry.getName(), entry.getQuotaBytes(), entry.getRequestsPerS()));
        }
    }

    /** Cursor over the rows that a backup has of a keyspace. */
    private static final class SavedRows {
        private final KvView view;
        private final int keyspace;
        private List<SavedRow> part;
        private int index;
        /** Whether the row at {@link #index} belongs into the backup. Finding that out takes a lookup. */
        private boolean isChecked;

        SavedRows(KvView view, int keyspace) throws IOException {
            this.view = view;
            this.keyspace = keyspace;
            this.part = view.keyspace(keyspace, Optional.empty());
        }

        private boolean hasNext() throws IOException {
            while (!isChecked && !part.isEmpty()) {
                if (index == part.size()) {
                    part = view.keyspace(keyspace, Optional.of(part.getLast()));
                    index = 0;
                } else if (view.isCopyOfExpiringKey(keyspace, part.get(index))) {
                    index++;
                } else {
                    isChecked = true;
                }
            }
            return isChecked;
        }

        /** Whether the next row is a key, and its comparison with {@code key} passes the test. */
        boolean nextKeyMatches(ByteString key, IntPredicate order) throws IOException {
            return hasNext()
                    && part.get(index).hasKey()
                    && order.test(ByteString.unsignedLexicographicalComparator()
                            .compare(part.get(index).getKey().getKv().getKey(), key));
        }

        byte[] take() throws IOException {
            SavedRow row = part.get(index++);
            isChecked = false;
            return row.hasRevision() && view.isHttpOnly(keyspace)
                    ? EtcdRow.httpOnlyEnd(row.getRevision())
                    : row.toByteArray();
        }

        void writeRest(ShardSection section) throws IOException {
            while (hasNext()) {
                section.add(BackupItem.ofKeyspace(take()));
            }
        }
    }

    /** Fails during the restore of a whole cluster, which closes {@code default} first and opens it last. */
    static void checkThatClusterIsNotRestored(KvView view) throws IOException {
        if (view.isClosed()) {
            throw partlyRestored();
        }
        for (KeyspaceEntry keyspace : view.keyspaces().getKeyspacesList()) {
            if (keyspace.getNumber() == Keyspaces.DEFAULT && isPartlyRestored(view, keyspace)) {
                throw partlyRestored();
            }
        }
    }

    private static void checkThatNoKeyspaceIsRestored(KvView view, KeyspaceList keyspaces, ExcludedKeyspaces excluded)
            throws IOException {
        List<String> names = new ArrayList<>();
        for (KeyspaceEntry keyspace : keyspaces.getKeyspacesList()) {
            if (isPartlyRestored(view, keyspace)) {
                names.add(keyspace.getName());
            }
        }
        if (!excluded.names().containsAll(names)) {
            ExcludedKeyspaces needed = new ExcludedKeyspaces(
                    names.stream().limit(ExcludedKeyspaces.NAMES_MAX).toList());
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "the restore of " + needed.words() + " is unfinished, so no complete backup can be made. In a"
                            + " running cluster, finish it with `ashlar restore --resume`, or delete the keyspace."
                            + " To save all other data, add " + ExcludedKeyspaces.OPTION + " " + needed.text());
        }
    }

    private static boolean isPartlyRestored(KvView view, KeyspaceEntry keyspace) throws IOException {
        try {
            if (!isLeftOut(view, keyspace)) {
                view.checkThatNotRestored(keyspace.getNumber());
            }
            return false;
        } catch (EtcdException restoring) {
            return true;
        }
    }

    private static ApiException partlyRestored() {
        return new ApiException(
                ErrorCode.CONFLICT,
                "only a part of a backup is restored here, or a part of an etcd migrated: finish it with"
                        + " `ashlar restore --resume` or `ashlar migrate`");
    }
}
