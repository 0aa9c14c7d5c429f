package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.DeleteRangeResponse;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.PutResponse;

/**
 * Changes of one revision, by either API. All changes of a command share the revision, and are numbered within it; a
 * command that changes nothing takes no revision.
 *
 * <p>While a backup is being restored, the changes of {@code /v1/kv} all have the first revision, which no command
 * takes, and leave no history. Applying thread only.
 */
public final class Revision implements EtcdTxn.Writes {
    /**
     * Size up to which the row of a key has a copy of its value, so that a list of small values is one scan (ADR 014).
     */
    static final int COPIED_VALUE_BYTES_MAX = 1_024;

    /** Bytes of a change that count as one more change in the cleaning debt; see {@link MvccKeyspace}. */
    private static final int DEBT_BYTES = 8 << 10;

    private final Table.Changing table;
    private final RowKeys rows;
    private final Versions versions;
    private final LeaseTable leases;
    private final TtlTable ttls;
    private final Sequencer sequencer;
    private final long atMs;
    private final boolean isRestoring;
    private long number;
    private final List<Sequencer.Change> numbered = new ArrayList<>();

    private int changes;
    private long storedBytes;
    private long changedBytes;
    private long debt;

    /** Begins the next revision, or continues that of a revocation. */
    Revision(Keyspace keyspace, Sequencer sequencer) {
        this(keyspace, sequencer, keyspace.counters.getRestoring());
    }

    private Revision(Keyspace keyspace, Sequencer sequencer, boolean isRestoring) {
        KeyspaceCounters counters = keyspace.counters;
        this.table = keyspace.command;
        this.rows = keyspace.rows;
        this.versions = keyspace.versions;
        this.leases = keyspace.leases;
        this.ttls = keyspace.ttls;
        this.sequencer = sequencer;
        this.atMs = counters.getRestoring() ? 0 : keyspace.atMs;
        this.isRestoring = isRestoring;
        this.number = isRestoring ? Keyspace.FIRST_REVISION : counters.getRevision() + 1;
        this.changes = isRestoring
                ? counters.getRestoredChanges()
                : counters.getRevocation().getNextChange();
    }

    /** Begins changes that {@link #repeat} writes. They keep their history, although the keyspace is being restored. */
    static Revision ofCopy(Keyspace keyspace, Sequencer sequencer) {
        return new Revision(keyspace, sequencer, false);
    }

    @Override
    public long current() {
        return changes == 0 ? number - 1 : number;
    }

    /** The last sequence number of {@code /v1/kv} after the changes so far. */
    public long sequence() {
        return sequencer.last() + numbered.size();
    }

    /** Number of the next change within the revision. */
    int nextChange() {
        return changes;
    }

    /**
     * Passes the changes to the sequencer, and returns the counters with the sizes of the changes added. Does not
     * advance the revision in the counters.
     */
    KeyspaceCounters.Builder commit(KeyspaceCounters counters) throws IOException {
        for (int i = 0; i < numbered.size(); i++) {
            // The history copies the key, so the change is released at once.
            sequencer.changed(numbered.set(i, null));
        }
        return counters.toBuilder()
                .setBytes(counters.getBytes() + storedBytes)
                .setChangedBytes(counters.getChangedBytes() + changedBytes)
                .setCleaningDebt(counters.getCleaning() ? counters.getCleaningDebt() + debt : 0);
    }

    // ---- etcd's API

    @Override
    public PutResponse put(PutRequest put) throws IOException {
        Optional<KeyVersion> before = versions.newest(put.getKey());
        if ((put.getIgnoreValue() || put.getIgnoreLease()) && before.isEmpty()) {
            throw EtcdError.KEY_NOT_FOUND.exception();
        }
        if (put.getLease() != 0 && leases.get(put.getLease()).isEmpty()) {
            throw EtcdError.LEASE_NOT_FOUND.exception();
        }
        PutResponse.Builder response = PutResponse.newBuilder();
        KeyVersion.Builder now = KeyVersion.newBuilder().setLease(put.getLease());
        ByteString value = put.getValue();
        if (before.isPresent() && (put.getPrevKv() || put.getIgnoreValue())) {
            KeyValue old = versions.value(put.getKey(), before.get());
            if (put.getPrevKv()) {
                response.setPrevKv(old);
            }
            if (put.getIgnoreValue()) {
                value = old.getValue();
                now.setContentType(before.get().getContentType());
            }
        }
        if (put.getIgnoreLease()) {
            now.setLease(before.get().getLease()).setExpiresAtMs(before.get().getExpiresAtMs());
        }
        put(put.getKey(), before, now, value);
        return response.build();
    }

    @Override
    public DeleteRangeResponse deleteRange(DeleteRangeRequest request) throws IOException {
        List<Versions.Found> found = versions.newestIn(new KeyRange(request.getKey(), request.getRangeEnd()));
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder().setDeleted(found.size());
        DeletionSize size = new DeletionSize();
        found.forEach(one -> size.add(one.key(), one.version()));
        table.expect(size.bytes());
        for (int i = 0; i < found.size(); i++) {
            // Clears each element of the list, so that its key can be garbage-collected once its rows are made.
            Versions.Found one = found.set(i, null);
            if (request.getPrevKv()) {
                response.addPrevKvs(versions.value(one.key(), one.version()));
            }
            delete(one.key(), one.version());
        }
        return response.build();
    }

    /** Writes a change that another etcd has made, with its revisions and its version. The lease need not exist yet. */
    void repeat(Event event, int change) throws IOException {
        KeyValue kv = event.getKv();
        number = kv.getModRevision();
        changes = change;
        if (event.getType() == Event.EventType.DELETE) {
            delete(kv.getKey());
        } else {
            KeyVersion.Builder now = KeyVersion.newBuilder()
                    .setCreateRevision(kv.getCreateRevision())
                    .setVersion(kv.getVersion())
                    .setLease(kv.getLease());
            put(kv.getKey(), versions.newest(kv.getKey()), now, kv.getValue());
        }
    }

    // ---- /v1/kv

    /**
     * Writes a key, and detaches it from its lease.
     *
     * @param attributes content type and expiry; also {@code create_sequence} if the key is still in an older data
     *     format
     */
    public void put(ByteString key, ByteString value, KeyVersion.Builder attributes) throws IOException {
        Optional<KeyVersion> before = versions.newest(key);
        if (isRestoring
                && before.isPresent()
                && before.get().getCreateSequence() == 0
                && versions.hasValue(key, before.get(), value)) {
            KeyVersion.Builder same = annotated(before.get(), withNumber(key, before, attributes, value));
            table.put(rows.newest(key), newestRow(same, value));
            numbered.add(new Sequencer.Change(key, before, same.clearValue().build(), value));
        } else {
            put(key, before, attributes, value);
        }
    }

    /**
     * Deletes a key. A key that is missing here was still stored in an older data format, and its deletion only takes a
     * sequence number.
     */
    public void delete(ByteString key) throws IOException {
        delete(key, versions.newest(key));
    }

    /** As {@link #delete(ByteString)}, for a caller that has just read the key's newest version. */
    void delete(ByteString key, Optional<KeyVersion> before) {
        if (before.isPresent()) {
            delete(key, before.get());
        } else {
            KeyVersion.Builder gone = KeyVersion.newBuilder().setDeleted(true);
            keep(key, before, withNumber(key, before, gone, ByteString.EMPTY).build(), ByteString.EMPTY);
        }
    }

    /**
     * Migrates a key that already has sequence numbers of {@code /v1/kv}. A version with the same value keeps its
     * revisions and its lease.
     *
     * @param attributes both sequence numbers, content type and expiry
     */
    public void adopt(ByteString key, ByteString value, KeyVersion.Builder attributes) throws IOException {
        Optional<KeyVersion> before = versions.newest(key);
        attributes.setValueBytes(value.size());
        if (before.isPresent() && versions.hasValue(key, before.get(), value)) {
            table.put(rows.newest(key), newestRow(annotated(before.get(), attributes), value));
        } else {
            write(key, before, attributes, value);
        }
    }

    private static KeyVersion.Builder annotated(KeyVersion version, KeyVersion.Builder attributes) {
        return version.toBuilder()
                .setSequence(attributes.getSequence())
                .setCreateSequence(attributes.getCreateSequence())
                .setContentType(attributes.getContentType())
                .setExpiresAtMs(attributes.getExpiresAtMs())
                .setValueBytes(attributes.getValueBytes());
    }

    // ---- Rows

    private void put(ByteString key, Optional<KeyVersion> before, KeyVersion.Builder now, ByteString value) {
        keep(key, before, write(key, before, withNumber(key, before, now, value), value), value);
    }

    private void delete(ByteString key, KeyVersion old) {
        Optional<KeyVersion> before = Optional.of(old);
        KeyVersion.Builder now = KeyVersion.newBuilder().setDeleted(true);
        keep(
                key,
                before,
                write(key, before, withNumber(key, before, now, ByteString.EMPTY), ByteString.EMPTY),
                ByteString.EMPTY);
    }

    /**
     * Sets the sequence numbers of a new version. A key that is not valid in {@code /v1/kv} takes no new number. Its
     * version records the last number taken, which range deletions compare.
     */
    private KeyVersion.Builder withNumber(
            ByteString key, Optional<KeyVersion> before, KeyVersion.Builder now, ByteString value) {
        if (!sequencer.canName(key)) {
            return now.setSequence(sequence());
        }
        long created = now.getCreateSequence() != 0
                ? now.getCreateSequence()
                : before.map(KeyVersion::getCreateSequence).orElse(0L);
        return now.setSequence(sequence() + 1)
                .setCreateSequence(created == 0 ? sequence() + 1 : created)
                .setValueBytes(value.size());
    }

    private void keep(ByteString key, Optional<KeyVersion> before, KeyVersion after, ByteString value) {
        if (after.getCreateSequence() != 0) {
            numbered.add(new Sequencer.Change(key, before.map(Versions::withoutValue), after, value));
        }
    }

    /** Writes a change, and the version that it makes. */
    private KeyVersion write(ByteString key, Optional<KeyVersion> before, KeyVersion.Builder now, ByteString value) {
        now.setModRevision(number).setChange(changes++).setAtMs(atMs);
        if (!now.getDeleted() && now.getVersion() == 0) {
            now.setCreateRevision(before.map(KeyVersion::getCreateRevision).orElse(number))
                    .setVersion(before.map(KeyVersion::getVersion).orElse(0L) + 1);
        }
        KeyChange.Builder change = KeyChange.newBuilder()
                .setDeleted(now.getDeleted())
                .setKv(Versions.keyValue(key, now).setValue(value));
        before.ifPresent(old -> {
            change.setPreviousRevision(old.getModRevision()).setPreviousChange(old.getChange());
            retire(key, old);
        });
        byte[] row = change.build().toByteArray();
        KeyVersion version = now.setBytes(row.length).build();
        if (!now.getDeleted() || !isRestoring) {
            table.put(rows.change(number, now.getChange()), row);
            storedBytes += row.length;
        }
        if (!now.getDeleted()) {
            table.put(rows.newest(key), newestRow(now, value));
        } else {
            table.delete(rows.newest(key));
            if (!isRestoring) {
                table.put(rows.older(key, number, now.getChange()), version.toByteArray());
            }
        }
        leases.move(key, before.map(KeyVersion::getLease).orElse(0L), now.getLease());
        if (sequencer == Sequencer.NONE) {
            ttls.move(key, before.map(KeyVersion::getExpiresAtMs).orElse(0L), now.getExpiresAtMs());
        }

        int bytes = Math.max(row.length, before.map(KeyVersion::getBytes).orElse(0));
        changedBytes += bytes;
        debt += debtOf(bytes);
        return version;
    }

    /** What a change adds to the debt of cleaning, by the size of the larger of its two versions. */
    static int debtOf(int bytes) {
        return 1 + bytes / DEBT_BYTES;
    }

    /**
     * Stores a replaced version as an older version. During a restore, which keeps no history, deletes its change
     * instead.
     */
    private void retire(ByteString key, KeyVersion old) {
        if (isRestoring) {
            table.delete(rows.change(old.getModRevision(), old.getChange()));
            storedBytes -= old.getBytes();
        } else {
            table.put(
                    rows.older(key, old.getModRevision(), old.getChange()),
                    old.toBuilder().clearValue().setReplacedAt(number).build().toByteArray());
        }
    }

    /** The row of the newest version of a key. */
    static byte[] newestRow(KeyVersion.Builder version, ByteString value) {
        return (value.size() <= COPIED_VALUE_BYTES_MAX ? version.setValue(value) : version.clearValue())
                .build()
                .toByteArray();
    }
}
