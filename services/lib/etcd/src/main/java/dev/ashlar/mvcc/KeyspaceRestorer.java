package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedKey;
import dev.ashlar.etcd.proto.SavedRow;

/**
 * The restore of a keyspace from the parts of a backup.
 *
 * <ol>
 *   <li>Every key comes back with its revisions, which clients compare, and every lease with its whole time to live.
 *       The remaining ttl of a key runs from the arrival of its row, but no key expires before the restore ends.
 *   <li>The keyspace continues at a higher revision than the saved one can have reached later, and all history before
 *       it is compacted. So a watch that began before the restore must start over, as after a restore of etcd with
 *       {@code --bump-revision} and {@code --mark-compacted}.
 *   <li>{@code /v1/kv} may write a key of the backup before or after its row arrives, to give it its content type. Both
 *       writes result in one key. Until the restore ends, {@code /v1/kv} sees only the keys that it has written.
 *   <li>Clients that came before the restore do not block it, if the restore is allowed to end their leases
 *       ({@link EarlyClients}). The time to live of every lease starts when the restore ends.
 * </ol>
 */
final class KeyspaceRestorer {
    /** Step by which a restored change searches for a free number within its revision, when its own number is taken. */
    private static final int CHANGE_STRIDE = 1 << 20;

    private final Keyspace keyspace;
    private final Table.Changing table;
    private final RowKeys rows;
    private final Versions versions;
    private final LeaseTable leases;
    private final Sequencer sequencer;
    private final boolean takesTtls;
    private int firstRevisionChanges;

    KeyspaceRestorer(Keyspace keyspace, Sequencer sequencer, int format) {
        this.keyspace = keyspace;
        this.table = keyspace.command;
        this.rows = keyspace.rows;
        this.versions = keyspace.versions;
        this.leases = keyspace.leases;
        this.sequencer = sequencer;
        this.takesTtls = format >= DataDirectory.FORMAT_5;
    }

    /**
     * Puts a part of a backup into the keyspace. The first part may have no rows. Returns the new counters, or the same
     * object when nothing was written, since the whole backup is there, or this was only a check.
     *
     * @throws EtcdException when the keyspace has other data
     */
    KeyspaceCounters restore(Restoration part, AuthRow auth, long nowMs) throws IOException {
        List<SavedRow> saved = part.getRowsList();
        if (saved.stream().anyMatch(row -> row.getRowCase() == SavedRow.RowCase.ROW_NOT_SET)) {
            throw EtcdError.NOT_A_REQUEST.exception();
        }
        if (takesTtls && !saved.stream().map(SavedRow::getKey).allMatch(this::hasValidTtl)) {
            throw EtcdError.NOT_A_REQUEST.exception();
        }
        beginUnlessContinued(part, auth);
        KeyspaceCounters counters = keyspace.counters;
        if (part.getOnlyCheck() || !counters.getRestoring()) {
            return counters;
        }
        long bytes = counters.getBytes();
        firstRevisionChanges = counters.getRestoredChanges();
        for (SavedRow row : saved) {
            if (row.hasKey()) {
                bytes += restore(row.getKey(), nowMs);
            } else if (row.hasLease()) {
                leases.renew(row.getLease().getId(), row.getLease().getTtlS(), nowMs);
            } else if (row.hasAuth()) {
                table.put(rows.users(), row.getAuth().toByteArray());
            }
        }
        boolean isLast = !saved.isEmpty() && saved.getLast().hasRevision();
        KeyspaceCounters.Builder next = isLast
                ? end(counters, saved.getLast().getRevision(), nowMs)
                : counters.toBuilder().setRestoredChanges(firstRevisionChanges);
        return next.setBackup(part.getBackup())
                .setBytes(bytes)
                .setUsed(counters.getUsed() || saved.stream().anyMatch(SavedRow::hasKey))
                .build();
    }

    /** A key table gets its keys with a ttl through {@code /v1/kv}. */
    private boolean hasValidTtl(SavedKey saved) {
        long ttlMs = saved.getTtlMs();
        return ttlMs == 0
                || (sequencer == Sequencer.NONE
                        && ttlMs > 0
                        && ttlMs <= Limits.TTL_MS_MAX
                        && saved.getKv().getLease() == 0);
    }

    /**
     * After a restore has ended, rows of its backup are repetitions and change nothing. A part without rows begins the
     * restore again if the keyspace has been emptied since.
     */
    private void beginUnlessContinued(Restoration part, AuthRow auth) throws IOException {
        boolean isSameBackup = !part.getBackup().isEmpty() && part.getBackup().equals(keyspace.counters.getBackup());
        if (isSameBackup && (keyspace.isBeingRestored() || part.getRowsCount() > 0)) {
            return;
        }
        if (keyspace.isBeingRestored()) {
            throw (keyspace.isBeingCopied() ? EtcdError.HAS_KEYS : EtcdError.OTHER_RESTORE).exception();
        }
        boolean keepsLeases = !part.getEndsLeases() && keyspace.leaseCount(1) > 0;
        Optional<EarlyClients> early = keepsLeases || !auth.equals(AuthRow.getDefaultInstance())
                ? Optional.empty()
                : EarlyClients.of(keyspace);
        if (early.isEmpty() && !isSameBackup) {
            throw EtcdError.HAS_KEYS.exception();
        }
        if (early.isPresent() && !part.getOnlyCheck()) {
            early.get().beginRestore(sequencer);
        }
    }

    /**
     * Restores one key. Returns by how many bytes the stored changes have grown, which allows for a part that arrives
     * twice.
     */
    private int restore(SavedKey saved, long nowMs) throws IOException {
        KeyValue kv = saved.getKv();
        Optional<KeyVersion> before = versions.newest(kv.getKey());
        Optional<KeyVersion> numbered = before.filter(version -> version.getCreateSequence() != 0);
        if (numbered.isPresent() && !versions.hasValue(kv.getKey(), numbered.get(), kv.getValue())) {
            return 0; // A client has written the key since the restore began.
        }
        long endMs = before.map(KeyVersion::getExpiresAtMs).orElse(0L);
        if (sequencer == Sequencer.NONE && endMs != 0 && saved.getTtlMs() > 0) {
            return 0; // A client that came early has a newer value, or the part has arrived twice.
        }
        int number = changeNumber(saved, before);
        byte[] change = KeyChange.newBuilder().setKv(kv).build().toByteArray();
        KeyVersion.Builder version = numbered.map(KeyVersion::toBuilder)
                .orElseGet(() ->
                        KeyVersion.newBuilder().setSequence(sequencer.last()).setContentType(contentType(saved)))
                .setModRevision(kv.getModRevision())
                .setChange(number)
                .setCreateRevision(kv.getCreateRevision())
                .setVersion(kv.getVersion())
                .setLease(kv.getLease())
                .setValueBytes(kv.getValue().size())
                .setBytes(change.length);
        if (sequencer == Sequencer.NONE) {
            version.setExpiresAtMs(takesTtls && saved.getTtlMs() > 0 ? nowMs + saved.getTtlMs() : 0);
            keyspace.ttls.move(kv.getKey(), endMs, version.getExpiresAtMs());
        }
        before.ifPresent(old -> table.delete(rows.change(old.getModRevision(), old.getChange())));
        table.put(rows.newest(kv.getKey()), Revision.newestRow(version, kv.getValue()));
        table.put(rows.change(kv.getModRevision(), number), change);
        leases.move(kv.getKey(), before.map(KeyVersion::getLease).orElse(0L), kv.getLease());
        return change.length - before.map(KeyVersion::getBytes).orElse(0);
    }

    /** The content type becomes a header, so one that no put could have written is dropped. */
    private static String contentType(SavedKey saved) {
        String type = saved.getContentType();
        return type.length() <= Limits.CONTENT_TYPE_BYTES_MAX && type.chars().allMatch(c -> c >= ' ' && c <= '~')
                ? type
                : "";
    }

    /**
     * Returns the number of a restored change within its revision. The changes of the first revision are renumbered:
     * {@code /v1/kv} writes such changes during this restore too. Others keep their number, unless a change of an early
     * client has it.
     */
    private int changeNumber(SavedKey saved, Optional<KeyVersion> before) throws IOException {
        long revision = saved.getKv().getModRevision();
        if (before.isPresent() && before.get().getModRevision() == revision) {
            return before.get().getChange();
        }
        if (revision == Keyspace.FIRST_REVISION) {
            return firstRevisionChanges++;
        }
        int number = saved.getChange();
        while (table.get(rows.change(revision, number)).isPresent()) {
            number = (number + CHANGE_STRIDE) & Integer.MAX_VALUE;
        }
        return number;
    }

    private KeyspaceCounters.Builder end(KeyspaceCounters counters, long savedRevision, long nowMs) throws IOException {
        leases.renewAll(nowMs);
        long revision = BackupReader.revisionAfter(Math.max(savedRevision, counters.getRevision()), nowMs);
        return KeyspaceCounters.newBuilder()
                .setRevision(revision)
                .setCompacted(revision)
                .setJoin(counters.getJoin())
                .setChangedBytes(counters.getChangedBytes());
    }
}
