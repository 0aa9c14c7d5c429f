package dev.ashlar.etcd.state;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.LeaseExpiry;
import dev.ashlar.etcd.proto.LeaseRow;

/**
 * Leases of a keyspace: until when they last by the shard's time, and which keys they have. Belongs to the thread that
 * may use the table.
 */
final class Leases {
    private static final byte[] NOTHING = {};
    private static final long SECOND_MS = 1_000;

    private final Table.Changing table;
    private final Rows rows;

    Leases(Table.Changing table, Rows rows) {
        this.table = table;
        this.rows = rows;
    }

    Optional<LeaseRow> get(long lease) throws IOException {
        Optional<byte[]> row = table.get(rows.lease(lease));
        return row.isEmpty() ? Optional.empty() : Optional.of(LeaseRow.parseFrom(row.get()));
    }

    /** Begins or prolongs a lease. */
    void renew(long lease, long ttlSeconds, long nowMs) throws IOException {
        forgetExpiry(lease);
        long expiresAtMs = nowMs + ttlSeconds * SECOND_MS;
        LeaseRow row = LeaseRow.newBuilder()
                .setTtlS(ttlSeconds)
                .setExpiresAtMs(expiresAtMs)
                .build();
        table.put(rows.lease(lease), row.toByteArray());
        table.put(rows.expiry(expiresAtMs, lease), NOTHING);
    }

    private void forgetExpiry(long lease) throws IOException {
        Optional<LeaseRow> before = get(lease);
        if (before.isPresent()) {
            table.delete(rows.expiry(before.get().getExpiresAtMs(), lease));
        }
    }

    /** Ends a lease. Its keys must be gone. */
    void end(long lease) throws IOException {
        forgetExpiry(lease);
        table.delete(rows.lease(lease));
    }

    /** Moves a key from one lease to another; 0 stands for none. */
    void move(ByteString key, long from, long to) {
        if (from == to) {
            return;
        }
        if (from != 0) {
            table.delete(rows.attached(from, key));
        }
        if (to != 0) {
            table.put(rows.attached(to, key), NOTHING);
        }
    }

    /** The keys of a lease, in their order: at most {@code max}. */
    List<ByteString> keys(long lease, int max) throws IOException {
        List<ByteString> keys = new ArrayList<>();
        table.scan(rows.attached(lease, ByteString.EMPTY), rows.afterAttached(lease), (row, value) -> {
            keys.add(Rows.keyOfAttached(row));
            return keys.size() < max;
        });
        return keys;
    }

    /** Visits all keys of a lease, in their order. */
    void forEachKey(long lease, Consumer<ByteString> visitor) throws IOException {
        table.scan(rows.attached(lease, ByteString.EMPTY), rows.afterAttached(lease), (row, value) -> {
            visitor.accept(Rows.keyOfAttached(row));
            return true;
        });
    }

    /** All leases, the one that expires first in front. */
    List<Long> all() throws IOException {
        List<Long> all = new ArrayList<>();
        forEach(all::add);
        return all;
    }

    /** Visits leases while the visitor returns true, the one that expires first in front, as etcd lists them. */
    void forEach(LongPredicate visitor) throws IOException {
        table.scan(
                rows.expiry(0, 0), rows.expiry(Long.MAX_VALUE, 0), (row, value) -> visitor.test(Rows.lastNumber(row)));
    }

    /** Leases that expire between two times, the earliest first: at most {@code max}. */
    List<LeaseExpiry> due(long fromMs, long nowMs, int max) throws IOException {
        List<LeaseExpiry> due = new ArrayList<>();
        table.scan(rows.expiry(fromMs, 0), rows.expiry(nowMs + 1, 0), (row, value) -> {
            due.add(LeaseExpiry.newBuilder()
                    .setLease(Rows.lastNumber(row))
                    .setExpiresAtMs(Rows.expiresAtMs(row))
                    .build());
            return due.size() < max;
        });
        return due;
    }
}
