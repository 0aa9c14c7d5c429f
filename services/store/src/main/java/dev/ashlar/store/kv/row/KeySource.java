package dev.ashlar.store.kv.row;

import java.io.IOException;
import java.util.Optional;

/** Reader of the keys of {@code /v1/kv} in the rows of a shard. As thread-safe as the table of those rows. */
public interface KeySource {
    /** Receiver of keys in their order. It must read neither values nor other keys. */
    @FunctionalInterface
    interface Visitor {
        /** Returns whether the scan goes on. */
        boolean visit(StoredKey key) throws IOException;
    }

    Optional<StoredKey> get(byte[] name) throws IOException;

    /** Visits the keys of a range, from the highest one down if {@code reverse}. */
    void scan(NameRange range, boolean reverse, Visitor visitor) throws IOException;

    /** When a key ends by the shard's time, through its ttl or its lease; 0 for never. */
    long endMs(StoredKey key) throws IOException;
}
