package dev.ashlar.store.legacy;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.DeleteRangeResponse;
import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.PutResponse;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdTxn;
import dev.ashlar.mvcc.KeyRange;
import dev.ashlar.mvcc.LeaseTable;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Table;
import dev.ashlar.mvcc.Versions;

/**
 * Changes of one revision. All changes of a request share it, and are numbered within it; a request that changes nothing
 * takes none. Applying thread only.
 */
final class Format3Revision implements EtcdTxn.Writes {
    /** Limit for the keys of a lease that end in one revision, since all shards wait meanwhile. */
    private static final int LEASED_KEYS_MAX = 20_000;

    private final Table.Changing table;
    private final RowKeys rows;
    private final Versions versions;
    private final LeaseTable leases;
    private final long number;
    /** The changed keys with their values; empty for a deleted key. */
    private final Map<ByteString, Optional<ByteString>> changed = new LinkedHashMap<>();

    private int changes;
    private long bytes;

    Format3Revision(Table.Changing table, RowKeys rows, Versions versions, LeaseTable leases, long number) {
        this.table = table;
        this.rows = rows;
        this.versions = versions;
        this.leases = leases;
        this.number = number;
    }

    @Override
    public long current() {
        return changes == 0 ? number - 1 : number;
    }

    /** Size of the changes. */
    long bytes() {
        return bytes;
    }

    /** The changed keys with their new values; empty for a deleted key. */
    Map<ByteString, Optional<ByteString>> changed() {
        return changed;
    }

    private void check(PutRequest put) throws IOException {
        if ((put.getIgnoreValue() || put.getIgnoreLease())
                && versions.newest(put.getKey()).isEmpty()) {
            throw EtcdError.KEY_NOT_FOUND.exception();
        }
        if (put.getLease() != 0 && leases.get(put.getLease()).isEmpty()) {
            throw EtcdError.LEASE_NOT_FOUND.exception();
        }
    }

    @Override
    public PutResponse put(PutRequest put) throws IOException {
        check(put);
        Optional<KeyVersion> before = versions.newest(put.getKey());
        PutResponse.Builder answer = PutResponse.newBuilder();
        ByteString value = put.getValue();
        if (before.isPresent() && (put.getPrevKv() || put.getIgnoreValue())) {
            KeyValue old = versions.value(put.getKey(), before.get());
            value = put.getIgnoreValue() ? old.getValue() : value;
            if (put.getPrevKv()) {
                answer.setPrevKv(old);
            }
        }
        long oldLease = before.map(KeyVersion::getLease).orElse(0L);
        put(put.getKey(), before, value, put.getIgnoreLease() ? oldLease : put.getLease());
        return answer.build();
    }

    private void put(ByteString key, Optional<KeyVersion> before, ByteString value, long lease) {
        KeyVersion.Builder now = KeyVersion.newBuilder()
                .setCreateRevision(before.map(KeyVersion::getCreateRevision).orElse(number))
                .setVersion(before.map(KeyVersion::getVersion).orElse(0L) + 1)
                .setLease(lease);
        write(
                key,
                before,
                now,
                KeyChange.newBuilder()
                        .setKv(KeyValue.newBuilder()
                                .setKey(key)
                                .setCreateRevision(now.getCreateRevision())
                                .setModRevision(number)
                                .setVersion(now.getVersion())
                                .setValue(value)
                                .setLease(lease)));
        changed.put(key, Optional.of(value));
    }

    /** Takes over a key from another API; empty for a deleted one. */
    void follow(ByteString key, Optional<ByteString> value) throws IOException {
        Optional<KeyVersion> before = versions.newest(key);
        if (value.isPresent()) {
            put(key, before, value.get(), 0);
        } else if (before.isPresent()) {
            delete(key, before.get());
        }
    }

    @Override
    public DeleteRangeResponse deleteRange(DeleteRangeRequest request) throws IOException {
        KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
        List<Versions.Found> found = versions.newestIn(range);
        DeleteRangeResponse.Builder answer = DeleteRangeResponse.newBuilder().setDeleted(found.size());
        for (Versions.Found one : found) {
            if (request.getPrevKv()) {
                answer.addPrevKvs(versions.value(one.key(), one.version()));
            }
            delete(one.key(), one.version());
        }
        return answer.build();
    }

    /**
     * Ends a lease and deletes its keys. A lease with very many keys only loses a part of them, and expires at once: the next
     * expiry deletes more.
     */
    void endLease(long lease, long nowMs) throws IOException {
        List<ByteString> keys = leases.keys(lease, LEASED_KEYS_MAX);
        for (ByteString key : keys) {
            Optional<KeyVersion> version = versions.newest(key);
            if (version.isPresent()) {
                delete(key, version.get());
            }
        }
        if (keys.size() < LEASED_KEYS_MAX) {
            leases.end(lease);
        } else {
            leases.renew(lease, 0, nowMs);
        }
    }

    private void delete(ByteString key, KeyVersion before) {
        write(
                key,
                Optional.of(before),
                KeyVersion.newBuilder().setDeleted(true),
                KeyChange.newBuilder()
                        .setDeleted(true)
                        .setKv(KeyValue.newBuilder().setKey(key).setModRevision(number)));
        changed.put(key, Optional.empty());
    }

    private void replace(ByteString key, Optional<KeyVersion> before, KeyVersion now) {
        if (before.isPresent()) {
            KeyVersion old = before.get();
            table.put(rows.older(key, old.getModRevision(), old.getChange()), old.toByteArray());
        }
        if (now.getDeleted()) {
            table.delete(rows.newest(key));
            table.put(rows.older(key, number, changes), now.toByteArray());
        } else {
            table.put(rows.newest(key), now.toByteArray());
        }
        leases.move(key, before.map(KeyVersion::getLease).orElse(0L), now.getLease());
    }

    /** Writes a change, and the version that it makes. */
    private void write(ByteString key, Optional<KeyVersion> before, KeyVersion.Builder now, KeyChange.Builder change) {
        before.ifPresent(old -> change.setPreviousRevision(old.getModRevision()).setPreviousChange(old.getChange()));
        byte[] row = change.build().toByteArray();
        table.put(rows.change(number, changes), row);
        replace(
                key,
                before,
                now.setModRevision(number)
                        .setChange(changes)
                        .setBytes(row.length)
                        .build());
        bytes += row.length;
        changes++;
    }
}
