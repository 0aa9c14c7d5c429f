package dev.ashlar.etcd.state;

import java.io.IOException;
import java.util.Optional;

/** Rows of a database, sorted by their keys as unsigned bytes. */
public interface Table {
    Optional<byte[]> get(byte[] key) throws IOException;

    /**
     * Visits the rows from {@code low} (inclusive) to {@code high} (exclusive) in their order, until the visitor returns
     * false.
     */
    void scan(byte[] low, byte[] high, Visitor visitor) throws IOException;

    /** Receiver of rows. */
    @FunctionalInterface
    interface Visitor {
        /** Returns whether the scan goes on. Must not read the table. */
        boolean visit(byte[] key, byte[] value) throws IOException;
    }

    /** Table whose reads include its own changes. */
    interface Changing extends Table {
        void put(byte[] key, byte[] value);

        void delete(byte[] key);
    }
}
