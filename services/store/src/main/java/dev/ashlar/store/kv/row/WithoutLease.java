package dev.ashlar.store.kv.row;

import java.io.IOException;
import java.util.Optional;

/**
 * Keys without those of a lease that is being revoked. A large revocation takes several log entries, and readers see all its
 * keys go with the first one.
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
