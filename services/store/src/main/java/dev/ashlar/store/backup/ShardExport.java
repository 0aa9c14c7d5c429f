package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.ShardSection;
import dev.ashlar.common.backup.ShardSummary;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceList;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.EtcdException;
import dev.ashlar.etcd.state.Keyspaces;
import dev.ashlar.store.kv.Item;
import dev.ashlar.store.kv.KvView;

/**
 * Writes the items of a shard, then its keyspaces, as a section of a backup. What has expired, and what is left of a time to live, is told
 * by the shard's own time at the view: by the clock of this machine, which may be ahead or be that of a much later day,
 * keys would be left out that every reader of the view sees.
 */
public final class ShardExport {
    private ShardExport() {}

    static ShardSummary write(KvView view, int shard, OutputStream out) throws IOException {
        KeyspaceList keyspaces = view.keyspaces();
        checkThatNoneIsRestored(view, keyspaces);
        ShardSection section = ShardSection.begin(out, shard, view.revision());
        writeItems(view, section);
        for (KeyspaceEntry keyspace : keyspaces.getKeyspacesList()) {
            if (!keyspace.getName().isEmpty()) {
                write(view, keyspace, section);
            }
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
            writeItems(view, section);
        }
        write(view, keyspace, section);
        return section.end();
    }

    private static void writeItems(KvView view, ShardSection section) throws IOException {
        long timeMs = view.timeMs();
        Optional<String> after = Optional.empty();
        for (List<Item> part = view.items(after); !part.isEmpty(); part = view.items(after)) {
            for (Item item : part) {
                if (item.expiresAtMs() == 0 || item.expiresAtMs() > timeMs) {
                    section.add(new BackupItem(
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
        int keyspace = entry.getNumber();
        if (keyspace != Keyspaces.DEFAULT || entry.getQuotaBytes() != 0 || entry.getRequestsPerS() != 0) {
            section.add(BackupItem.keyspace(entry.getName(), entry.getQuotaBytes(), entry.getRequestsPerS()));
        }
        for (List<SavedRow> rows = view.keyspace(keyspace, Optional.empty());
                !rows.isEmpty();
                rows = view.keyspace(keyspace, Optional.of(rows.getLast()))) {
            for (SavedRow row : rows) {
                if (!view.isCopyOfExpiringKey(keyspace, row)) {
                    section.add(BackupItem.ofKeyspace(row.toByteArray()));
                }
            }
        }
    }

    /** Fails before anything was written when only a part of a backup is there. */
    private static void checkThatNoneIsRestored(KvView view, KeyspaceList keyspaces) throws IOException {
        try {
            for (KeyspaceEntry keyspace : keyspaces.getKeyspacesList()) {
                if (!keyspace.getName().isEmpty()) {
                    view.checkThatNotRestored(keyspace.getNumber());
                }
            }
        } catch (EtcdException restoring) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "only a part of a backup is restored here: finish it with `ashlar restore --resume`, or keep that backup");
        }
    }
}
