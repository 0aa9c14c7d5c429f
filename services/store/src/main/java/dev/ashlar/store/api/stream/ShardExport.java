package dev.ashlar.store.api.stream;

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
import dev.ashlar.etcd.state.EtcdException;
import dev.ashlar.etcd.state.Keyspaces;
import dev.ashlar.store.kv.Item;
import dev.ashlar.store.kv.KvView;

/**
 * Writes the items of a shard, then its keyspaces, as a section of a backup. What has expired, and what is left of a time to live, is told
 * by the shard's own time at the view: by the clock of this machine, which may be ahead or be that of a much later day,
 * keys would be left out that every reader of the view sees.
 */
final class ShardExport {
    private ShardExport() {}

    static ShardSummary write(KvView view, int shard, OutputStream out) throws IOException {
        long timeMs = view.timeMs();
        KeyspaceList keyspaces = view.keyspaces();
        checkThatNoneIsRestored(view, keyspaces);
        ShardSection section = ShardSection.begin(out, shard, view.revision());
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
        for (KeyspaceEntry keyspace : keyspaces.getKeyspacesList()) {
            boolean isPlain = keyspace.getNumber() == Keyspaces.DEFAULT
                    && keyspace.getQuotaBytes() == 0
                    && keyspace.getRequestsPerS() == 0;
            if (!isPlain && !keyspace.getName().isEmpty()) {
                section.add(
                        BackupItem.keyspace(keyspace.getName(), keyspace.getQuotaBytes(), keyspace.getRequestsPerS()));
            }
            if (!keyspace.getName().isEmpty()) {
                write(view, keyspace.getNumber(), section);
            }
        }
        return section.end();
    }

    private static void write(KvView view, int keyspace, ShardSection section) throws IOException {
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
