package dev.ashlar.store.kv.row;

import java.io.IOException;
import java.util.Optional;

/** Reader of the keys of {@code /v1/kv} in the rows of a shard. It is thread-safe if the underlying table is. */
public interface KeySource {
    /** Receiver of keys in their order. It must read neither values nor other keys. */
    @FunctionalInterface
    interface Visitor {
        /** Returns whether the scan goes on. */
        boolean visit(StoredKey key) throws IOException;
    }

    /** As {@link Visitor}, for the names alone. */
    @FunctionalInterface
    interface NameVisitor {
        boolean visit(byte[] name) throws IOException;
    }

    Optional<StoredKey> get(byte[] name) throws IOException;

    /** Visits the keys of a range, from the highest one down if {@code reverse}. */
    void scan(NameRange range, boolean reverse, Visitor visitor) throws IOException;

    /** Visits the names in a range, in ascending order. */
    default void scanNames(NameRange range, NameVisitor visitor) throws IOException {
        scan(range, false, key -> visitor.visit(key.name()));
    }

    /** Returns the shard's time at which a key expires, through its TTL or its lease; 0 for never. */
    long endMs(StoredKey key) throws IOException;
}
