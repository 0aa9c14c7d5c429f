package dev.ashlar.store.kv.row;

import java.io.IOException;
import java.util.Optional;

/**
 * Filter that hides the keys of a lease that is being revoked. A large revocation takes several log entries, but
 * readers see all of the lease's keys disappear with the first entry.
 */
public record WithoutLease(KeySource keys, long lease) implements KeySource {
    @Override
    public Optional<StoredKey> get(byte[] name) throws IOException {
        return keys.get(name).filter(key -> key.lease() != lease);
    }

    @Override
    public void scan(NameRange range, boolean reverse, Visitor visitor) throws IOException {
        keys.scan(range, reverse, key -> key.lease() == lease || visitor.visit(key));
    }

    @Override
    public long endMs(StoredKey key) throws IOException {
        return keys.endMs(key);
    }
}
