package dev.ashlar.store.kv.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.UnsafeByteOperations;

import dev.ashlar.mvcc.PastKeys;

/**
 * The keys of a table as they were at an earlier revision. Leases have no versions, so a leased key reports the current
 * expiry of its lease.
 */
record PastSource(TableSource table, PastKeys past) implements KeySource {
    @Override
    public Optional<StoredKey> get(byte[] name) throws IOException {
        List<StoredKey> found = new ArrayList<>();
        scan(NameRange.ALL.from(name).through(name), false, found::add);
        return found.stream().findFirst();
    }

    @Override
    public void scan(NameRange range, boolean reverse, Visitor visitor) throws IOException {
        past.scan(
                UnsafeByteOperations.unsafeWrap(range.low()),
                UnsafeByteOperations.unsafeWrap(range.high()),
                reverse,
                (key, version) -> visitor.visit(table.stored(key.toByteArray(), version)));
    }

    @Override
    public long endMs(StoredKey key) throws IOException {
        return table.endMs(key);
    }
}
