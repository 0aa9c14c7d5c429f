package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.LeaseExpiry;
import dev.ashlar.etcd.proto.LeaseRow;

/**
 * Leases of a keyspace: their expiry by the shard's time, and the keys attached to them. Belongs to the thread that may
 * use the table.
 */
public final class LeaseTable {
    private static final byte[] NOTHING = {};
    private static final long SECOND_MS = 1_000;

    private final Table.Changing table;
    private final RowKeys rows;

    LeaseTable(Table.Changing table, RowKeys rows) {
        this.table = table;
        this.rows = rows;
    }

    public Optional<LeaseRow> get(long lease) throws IOException {
        Optional<byte[]> row = table.get(rows.lease(lease));
        return row.isEmpty() ? Optional.empty() : Optional.of(LeaseRow.parseFrom(row.get()));
    }

    /** Creates or renews a lease. */
    public void renew(long lease, long ttlSeconds, long nowMs) throws IOException {
        forgetExpiry(lease);
        long expiresAtMs = nowMs + ttlSeconds * SECOND_MS;
        LeaseRow row = LeaseRow.newBuilder()
                .setTtlS(ttlSeconds)
                .setExpiresAtMs(expiresAtMs)
                .build();
        table.put(rows.lease(lease), row.toByteArray());
        table.put(rows.expiry(expiresAtMs, lease), NOTHING);
    }

    /** Renews every lease for its full time to live. */
    void renewAll(long nowMs) throws IOException {
        for (long lease : all()) {
            renew(lease, get(lease).orElseThrow().getTtlS(), nowMs);
        }
    }

    private void forgetExpiry(long lease) throws IOException {
        Optional<LeaseRow> before = get(lease);
        if (before.isPresent()) {
            table.delete(rows.expiry(before.get().getExpiresAtMs(), lease));
        }
    }

    /** Ends a lease. Its keys must be gone. */
    public void end(long lease) throws IOException {
        forgetExpiry(lease);
        table.delete(rows.lease(lease));
    }

    /** Ends all leases without deleting their keys. */
    void endAll() throws IOException {
        for (long lease : all()) {
            end(lease);
        }
    }

    /** Moves a key from one lease to another; 0 stands for none. */
    public void move(ByteString key, long from, long to) {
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
    public List<ByteString> keys(long lease, int max) throws IOException {
        List<ByteString> keys = new ArrayList<>();
        table.scan(rows.attached(lease, ByteString.EMPTY), rows.afterAttached(lease), (row, value) -> {
            keys.add(RowKeys.keyAfterNumber(row));
            return keys.size() < max;
        });
        return keys;
    }

    /** Visits the keys of a lease after a key, in their order, while the visitor returns true. */
    void forEachKeyAfter(long lease, ByteString last, Predicate<ByteString> visitor) throws IOException {
        table.scan(
                RowKeys.after(rows.attached(lease, last)),
                rows.afterAttached(lease),
                (row, value) -> visitor.test(RowKeys.keyAfterNumber(row)));
    }

    /** Visits all keys of a lease, in their order. */
    void forEachKey(long lease, Consumer<ByteString> visitor) throws IOException {
        table.scan(rows.attached(lease, ByteString.EMPTY), rows.afterAttached(lease), (row, value) -> {
            visitor.accept(RowKeys.keyAfterNumber(row));
            return true;
        });
    }

    /** Visits the keys of all leases, each with its lease. */
    void forEachKey(ObjLongConsumer<ByteString> visitor) throws IOException {
        table.scan(rows.attached(0, ByteString.EMPTY), rows.afterAttached(-1), (row, value) -> {
            visitor.accept(RowKeys.keyAfterNumber(row), RowKeys.leaseOfAttached(row));
            return true;
        });
    }

    /** All leases, in order of expiry. */
    public List<Long> all() throws IOException {
        List<Long> all = new ArrayList<>();
        forEach(all::add);
        return all;
    }

    /** Visits leases while the visitor returns true, in order of expiry, as etcd lists them. */
    void forEach(LongPredicate visitor) throws IOException {
        table.scanLazily(
                rows.expiry(0, 0),
                rows.expiry(Long.MAX_VALUE, 0),
                (row, value) -> visitor.test(RowKeys.lastNumber(row)));
    }

    /** Leases that expire between two times, the earliest first: at most {@code max}. */
    List<LeaseExpiry> due(long fromMs, long nowMs, int max) throws IOException {
        List<LeaseExpiry> due = new ArrayList<>();
        table.scan(rows.expiry(fromMs, 0), rows.expiry(nowMs + 1, 0), (row, value) -> {
            due.add(LeaseExpiry.newBuilder()
                    .setLease(RowKeys.lastNumber(row))
                    .setExpiresAtMs(RowKeys.expiresAtMs(row))
                    .build());
            return due.size() < max;
        });
        return due;
    }
}
