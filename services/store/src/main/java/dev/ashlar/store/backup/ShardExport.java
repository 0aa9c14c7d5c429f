package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.backup.ShardSection;
import dev.ashlar.common.backup.ShardSummary;
import dev.ashlar.common.backup.UnfinishedRestore;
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
 *
 * <p>A {@linkplain KvView#hasStaleRestoreMark stale mark} is left out, since every release would take the file for the
 * backup of a partly restored cluster.
 */
public final class ShardExport {
    private ShardExport() {}

    /**
     * @param compact whether a key that both APIs share has its value once, which release 0.1.0 cannot read. It
     *     applies only to a shard that has reached data format 4
     * @param servesEtcd whether clients of etcd's API may have read the keys. Otherwise the keyspace {@code default} is left
     *     out while they have written nothing, so that the backup fits any number of shards
     */
    public record Form(boolean compact, boolean servesEtcd, ExcludedKeyspaces excluded) {}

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
            if (isDefault && form.compact() && hasItemsInRows(view)) {
                shared = Optional.of(entry);
            } else {
                entries.add(entry);
            }
        }
        if (shared.isPresent()) {
            writeRows(view, shared.get(), true, section);
        } else {
            writeItems(view, section);
        }
        for (KeyspaceEntry entry : entries) {
            writeRows(view, entry, false, section);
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
        boolean isShared = number == Keyspaces.DEFAULT && hasItemsInRows(view);
        if (!isShared && view.isJoined(number)) {
            writeItems(view, section);
        }
        writeRows(view, keyspace, isShared, section);
        return section.end();
    }

    /**
     * Whether a keyspace is deleted, or is being migrated from an etcd, which still has its data. One team's migration must not
     * stop the backups of all others.
     */
    static boolean isLeftOut(KvView view, KeyspaceEntry entry) throws IOException {
        return entry.getName().isEmpty()
                || (entry.getNumber() != Keyspaces.DEFAULT && view.isBeingCopied(entry.getNumber()));
    }

    /** Whether a keyspace has nothing to save but revisions. */
    private static boolean isUnused(KvView view, KeyspaceEntry entry) throws IOException {
        return !hasLimits(entry)
                && (view.isHttpOnly(entry.getNumber())
                        || view.keyspace(entry.getNumber(), Optional.empty()).stream()
                                .allMatch(saved -> saved.row().hasRevision()));
    }

    /** Whether the rows of {@code default} bring all items with them. A keyspace at its first revision saves no rows. */
    private static boolean hasItemsInRows(KvView view) throws IOException {
        return view.isKeyTable(Keyspaces.DEFAULT)
                && view.isJoined(Keyspaces.DEFAULT)
                && !view.keyspace(Keyspaces.DEFAULT, Optional.empty()).isEmpty();
    }

    private static void writeItems(KvView view, ShardSection section) throws IOException {
        boolean hasStaleMark = view.hasStaleRestoreMark();
        Optional<String> after = Optional.empty();
        for (List<Item> part = view.items(after); !part.isEmpty(); part = view.items(after)) {
            for (Item item : part) {
                if (!(hasStaleMark && isMark(item))) {
                    addUnlessExpired(item, view.timeMs(), section);
                }
            }
            after = Optional.of(part.getLast().key());
        }
    }

    private static boolean isMark(Item item) {
        return item.key().equals(ShardManifest.RESTORE_MARK);
    }

    private static void addUnlessExpired(Item item, long timeMs, ShardSection section) throws IOException {
        if (item.expiresAtMs() == 0) {
            section.add(backupItem(item, 0));
        } else if (item.expiresAtMs() > timeMs) {
            section.add(backupItem(item, item.expiresAtMs() - timeMs));
        }
    }

    private static BackupItem backupItem(Item item, long ttlMs) {
        return new BackupItem(
                item.key(), item.value(), item.contentType(), item.revision(), item.createRevision(), ttlMs);
    }

    /** Writes the rows of a keyspace and, if {@code withItems}, the keys of {@code /v1/kv} that these rows are. */
    private static void writeRows(KvView view, KeyspaceEntry entry, boolean withItems, ShardSection section)
            throws IOException {
        begin(entry, section);
        int keyspace = entry.getNumber();
        boolean hasStaleMark = view.isKeyTable(keyspace) && view.hasStaleRestoreMark();
        for (List<KvView.Saved> part = view.keyspace(keyspace, Optional.empty());
                !part.isEmpty();
                part = view.keyspace(keyspace, Optional.of(part.getLast().row()))) {
            for (KvView.Saved saved : part) {
                if (hasStaleMark && saved.item().filter(ShardExport::isMark).isPresent()) {
                    continue;
                }
                SavedRow row = saved.row();
                Optional<Item> item = withItems ? saved.item() : Optional.empty();
                if (saved.isCopyOfExpiringKey()) {
                    if (item.isPresent()) {
                        addUnlessExpired(item.get(), view.timeMs(), section);
                    }
                } else if (item.isPresent()) {
                    section.addShared(backupItem(item.get(), 0), row.toByteArray());
                } else if (saved.expiresAtMs() != 0) {
                    if (saved.expiresAtMs() > view.timeMs()) {
                        section.add(BackupItem.ofKeyspace(row.toByteArray(), saved.expiresAtMs() - view.timeMs()));
                    }
                } else if (row.hasRevision() && view.isHttpOnly(keyspace)) {
                    section.add(BackupItem.ofKeyspace(EtcdRow.httpOnlyEnd(row.getRevision())));
                } else {
                    section.add(BackupItem.ofKeyspace(row.toByteArray()));
                }
            }
        }
    }

    private static void begin(KeyspaceEntry entry, ShardSection section) throws IOException {
        if (entry.getNumber() != Keyspaces.DEFAULT || hasLimits(entry)) {
            section.add(BackupItem.keyspace(
                    entry.getName(), entry.getQuotaBytes(), entry.getRequestsPerS(), entry.getRetention()));
        }
    }

    private static boolean hasLimits(KeyspaceEntry entry) {
        return entry.getQuotaBytes() != 0
                || entry.getRequestsPerS() != 0
                || !entry.getRetention().isEmpty();
    }

    static void checkThatNothingIsRestored(KvView view) throws IOException {
        checkThatClusterIsNotRestored(view);
        checkThatNoKeyspaceIsRestored(view, view.keyspaces(), ExcludedKeyspaces.NONE);
    }

    /** Fails during the restore of a whole cluster, which closes {@code default} first and opens it last. */
    static void checkThatClusterIsNotRestored(KvView view) throws IOException {
        if (view.isClosed()) {
            throw partlyRestored(view);
        }
        for (KeyspaceEntry keyspace : view.keyspaces().getKeyspacesList()) {
            if (keyspace.getNumber() == Keyspaces.DEFAULT && isPartlyRestored(view, keyspace)) {
                throw partlyRestored(view);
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
            throw new PartlyRestoredException(
                    "the restore of " + needed.words() + " is unfinished, so no complete backup can be made. "
                            + UnfinishedRestore.ofKeyspace(names.getFirst())
                            + ". To save all other data, repeat the command with "
                            + ExcludedKeyspaces.OPTION + " " + needed.text(),
                    needed.text());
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

    private static ApiException partlyRestored(KvView view) throws IOException {
        return new ApiException(
                ErrorCode.CONFLICT,
                view.isBeingCopied(Keyspaces.DEFAULT)
                        ? "only a part of an etcd is migrated here, so no backup can be made before its cutover."
                                + " If ashlar migrate was interrupted, repeat it with the same options"
                        : "only a part of a backup is restored here. " + UnfinishedRestore.OF_CLUSTER);
    }
}
