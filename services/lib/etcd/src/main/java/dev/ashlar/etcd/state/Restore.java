package dev.ashlar.etcd.state;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.backup.BackupReader;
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
 *   <li>The keyspace goes on at a higher revision than the saved one can have reached later, and all history before it is
 *       compacted. So a watch that began before the restore must begin anew, as after a restore of etcd with {@code --bump-revision} and
 *       {@code --mark-compacted}.
 *   <li>{@code /v1/kv} may write a key of the backup before or after its row arrives, to give it its content type. That is
 *       one key. Until the restore ends, {@code /v1/kv} sees only the keys that it has written.
 * </ol>
 */
final class Restore {
    /** Room for the revisions that were given out after a backup, when the time of the shard lags after an outage. */
    private static final long REVISION_GAP = 1_000_000_000L;

    private final Table.Changing table;
    private final RowKeys rows;
    private final Versions versions;
    private final LeaseTable leases;
    private final Sequencer sequencer;
    private int firstRevisionChanges;

    Restore(Keyspace keyspace, Sequencer sequencer) {
        this.table = keyspace.command;
        this.rows = keyspace.rows;
        this.versions = keyspace.versions;
        this.leases = keyspace.leases;
        this.sequencer = sequencer;
    }

    /**
     * Puts a part of a backup into the keyspace. The first part may have no rows. Returns the new counters, or the same
     * object when nothing was written, since the whole backup is there, or this was only a check.
     *
     * @throws EtcdException when the keyspace has other data
     */
    KeyspaceCounters restore(Restoration part, AuthRow auth, KeyspaceCounters counters, long nowMs) throws IOException {
        List<SavedRow> saved = part.getRowsList();
        if (saved.stream().anyMatch(row -> row.getRowCase() == SavedRow.RowCase.ROW_NOT_SET)) {
            throw EtcdError.NOT_A_REQUEST.exception();
        }
        boolean same = !part.getBackup().isEmpty() && part.getBackup().equals(counters.getBackup());
        if (!same && (counters.getRestoring() || !new SavedRows(versions, leases, counters).isNew(auth))) {
            throw EtcdError.HAS_KEYS.exception();
        }
        if (part.getOnlyCheck() || (same && !counters.getRestoring())) {
            return counters;
        }
        long bytes = counters.getBytes();
        firstRevisionChanges = counters.getRestoredChanges();
        for (SavedRow row : saved) {
            if (row.hasKey()) {
                bytes += restore(row.getKey());
            } else if (row.hasLease()) {
                leases.renew(row.getLease().getId(), row.getLease().getTtlS(), nowMs);
            } else if (row.hasAuth()) {
                table.put(rows.users(), row.getAuth().toByteArray());
            }
        }
        boolean isLast = !saved.isEmpty() && saved.getLast().hasRevision();
        KeyspaceCounters.Builder next = isLast
                ? after(saved.getLast().getRevision(), nowMs).setJoin(counters.getJoin())
                : counters.toBuilder().setRestoring(true).setRestoredChanges(firstRevisionChanges);
        return next.setBackup(part.getBackup())
                .setBytes(bytes)
                .setUsed(counters.getUsed() || saved.stream().anyMatch(SavedRow::hasKey))
                .build();
    }

    /** Returns how much larger the changes are then: a part may come twice. */
    private int restore(SavedKey saved) throws IOException {
        KeyValue kv = saved.getKv();
        Optional<KeyVersion> before = versions.newest(kv.getKey());
        Optional<KeyVersion> numbered = before.filter(version -> version.getCreateSequence() != 0);
        if (numbered.isPresent() && !versions.hasValue(kv.getKey(), numbered.get(), kv.getValue())) {
            return 0; // A client has written the key since the restore began.
        }
        int number = changeNumber(saved, before);
        byte[] change = KeyChange.newBuilder().setKv(kv).build().toByteArray();
        KeyVersion.Builder version = numbered.map(KeyVersion::toBuilder)
                .orElseGet(() -> KeyVersion.newBuilder().setSequence(sequencer.last()))
                .setModRevision(kv.getModRevision())
                .setChange(number)
                .setCreateRevision(kv.getCreateRevision())
                .setVersion(kv.getVersion())
                .setLease(kv.getLease())
                .setValueBytes(kv.getValue().size())
                .setBytes(change.length);
        before.ifPresent(old -> table.delete(rows.change(old.getModRevision(), old.getChange())));
        table.put(rows.newest(kv.getKey()), Revision.newestRow(version, kv.getValue()));
        table.put(rows.change(kv.getModRevision(), number), change);
        leases.move(kv.getKey(), before.map(KeyVersion::getLease).orElse(0L), kv.getLease());
        return change.length - before.map(KeyVersion::getBytes).orElse(0);
    }

    /** The changes of the first revision are numbered anew: {@code /v1/kv} writes such changes during this restore too. */
    private int changeNumber(SavedKey saved, Optional<KeyVersion> before) {
        if (saved.getKv().getModRevision() != Keyspace.FIRST_REVISION) {
            return saved.getChange();
        }
        return before.filter(version -> version.getModRevision() == Keyspace.FIRST_REVISION)
                .map(KeyVersion::getChange)
                .orElseGet(() -> firstRevisionChanges++);
    }

    private KeyspaceCounters.Builder after(long savedRevision, long nowMs) {
        // A keyspace that can be deleted may get the same backup twice, and no keyspace takes a revision each
        // microsecond.
        long nowMicros = nowMs * 1_000;
        long ofNamed = nowMicros > savedRevision ? nowMicros : savedRevision + REVISION_GAP;
        long revision = rows.keyspace() == Keyspaces.DEFAULT ? BackupReader.revisionAfter(savedRevision) : ofNamed;
        return KeyspaceCounters.newBuilder().setRevision(revision).setCompacted(revision);
    }
}
