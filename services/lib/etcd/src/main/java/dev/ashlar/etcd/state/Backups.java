package dev.ashlar.etcd.state;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedKey;
import dev.ashlar.etcd.proto.SavedLease;
import dev.ashlar.etcd.proto.SavedRow;

/**
 * What a backup has of a keyspace, and how it comes back.
 *
 * <ol>
 *   <li>Every key comes back with its revisions, which clients compare, and every lease with its whole time to live.
 *   <li>The keyspace goes on at a higher revision than the saved one can have reached later, and all history before it is
 *       compacted. So a watch that began before the restore must begin anew, as after a restore of etcd with {@code --bump-revision} and
 *       {@code --mark-compacted}.
 * </ol>
 */
final class Backups {
    /** Room for the revisions that were given out after a backup, when the time of the shard lags after an outage. */
    private static final long REVISION_GAP = 1_000_000_000L;

    private static final int PART_KEYS = 1_000;
    private static final long PART_BYTES = 1 << 20;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final Table.Changing table;
    private final Rows rows;
    private final Versions versions;
    private final Leases leases;

    Backups(Table.Changing table, Rows rows, Versions versions, Leases leases) {
        this.table = table;
        this.rows = rows;
        this.versions = versions;
        this.leases = leases;
    }

    /** See {@link Keyspace#saved}. */
    List<SavedRow> next(Optional<SavedRow> last, AuthRow auth, KeyspaceCounters counters) throws IOException {
        if (counters.getRestoring()) {
            throw EtcdError.RESTORING.exception();
        }
        if ((last.isEmpty() && isNew(auth, counters))
                || last.filter(SavedRow::hasRevision).isPresent()) {
            return List.of();
        }
        // When no client of etcd's API has changed anything, the backup has all keys as those of the other API.
        List<SavedRow> keys = counters.getUsed()
                ? keysAfter(last.map(row -> row.getKey().getKv().getKey()).orElse(ByteString.EMPTY))
                : List.of();
        return keys.isEmpty() ? end(auth, counters.getRevision()) : keys;
    }

    private boolean isNew(AuthRow auth, KeyspaceCounters counters) throws IOException {
        return counters.getRevision() == Keyspace.FIRST_REVISION
                && auth.equals(AuthRow.getDefaultInstance())
                && leases.all().isEmpty();
    }

    /** The keys after {@code last}, about a mebibyte of them; empty at the end. */
    List<SavedRow> keysAfter(ByteString last) throws IOException {
        List<Versions.Found> found = new ArrayList<>();
        versions.newestIn(new KeyRange(last.concat(ZERO), ZERO), one -> {
            found.add(one);
            return found.size() < PART_KEYS;
        });
        List<SavedRow> part = new ArrayList<>();
        long bytes = 0;
        for (Versions.Found one : found) {
            if (bytes >= PART_BYTES) {
                break;
            }
            KeyValue value = versions.value(one.version());
            bytes += value.getSerializedSize();
            part.add(SavedRow.newBuilder()
                    .setKey(SavedKey.newBuilder()
                            .setKv(value)
                            .setChange(one.version().getChange()))
                    .build());
        }
        return part;
    }

    /** What follows the last key. */
    private List<SavedRow> end(AuthRow auth, long revision) throws IOException {
        List<SavedRow> part = new ArrayList<>();
        if (!auth.equals(AuthRow.getDefaultInstance())) {
            part.add(SavedRow.newBuilder().setAuth(auth).build());
        }
        for (long lease : leases.all()) {
            long ttlS = leases.get(lease).orElseThrow().getTtlS();
            part.add(SavedRow.newBuilder()
                    .setLease(SavedLease.newBuilder().setId(lease).setTtlS(ttlS))
                    .build());
        }
        part.add(SavedRow.newBuilder().setRevision(revision).build());
        return part;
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
