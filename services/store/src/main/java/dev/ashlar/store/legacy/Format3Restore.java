package dev.ashlar.store.legacy;

import java.io.IOException;
import java.util.List;

import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedKey;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.LeaseTable;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Table;
import dev.ashlar.mvcc.Versions;

/** The restore of a keyspace from the parts of a backup, as data format 3 applies it. */
final class Format3Restore {
    /** Room for the revisions that were given out after a backup, when the time of the shard lags after an outage. */
    private static final long REVISION_GAP = 1_000_000_000L;

    private final Table.Changing table;
    private final RowKeys rows;
    private final Versions versions;
    private final LeaseTable leases;

    Format3Restore(Table.Changing table, RowKeys rows, Versions versions, LeaseTable leases) {
        this.table = table;
        this.rows = rows;
        this.versions = versions;
        this.leases = leases;
    }

    private boolean isNew(AuthRow auth, KeyspaceCounters counters) throws IOException {
        return counters.getRevision() == Keyspace.FIRST_REVISION
                && auth.equals(AuthRow.getDefaultInstance())
                && leases.all().isEmpty();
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
        if (!same && (counters.getRestoring() || !isNew(auth, counters))) {
            throw EtcdError.HAS_KEYS.exception();
        }
        if (part.getOnlyCheck() || (same && !counters.getRestoring())) {
            return counters;
        }
        long bytes = counters.getBytes();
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
                ? after(saved.getLast().getRevision(), nowMs)
                : counters.toBuilder().setRestoring(true).clearJoin();
        return next.setBackup(part.getBackup())
                .setBytes(bytes)
                .setUsed(counters.getUsed() || saved.stream().anyMatch(SavedRow::hasKey))
                .build();
    }

    /** Returns how much larger the changes are then: a part may come twice. */
    private int restore(SavedKey saved) throws IOException {
        KeyValue kv = saved.getKv();
        int before = versions.newest(kv.getKey()).map(KeyVersion::getBytes).orElse(0);
        byte[] change = KeyChange.newBuilder().setKv(kv).build().toByteArray();
        KeyVersion version = KeyVersion.newBuilder()
                .setModRevision(kv.getModRevision())
                .setChange(saved.getChange())
                .setCreateRevision(kv.getCreateRevision())
                .setVersion(kv.getVersion())
                .setLease(kv.getLease())
                .setBytes(change.length)
                .build();
        table.put(rows.newest(kv.getKey()), version.toByteArray());
        table.put(rows.change(kv.getModRevision(), saved.getChange()), change);
        leases.move(kv.getKey(), 0, kv.getLease());
        return change.length - before;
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
