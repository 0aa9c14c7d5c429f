package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.Optional;

/** Rows of a database, sorted by their keys as unsigned bytes. */
public interface Table {
    Optional<byte[]> get(byte[] key) throws IOException;

    /** The beginning of a row, and the length of the whole. {@code bytes} may be longer or shorter than that. */
    @SuppressWarnings("ArrayRecordComponent") // Short-lived, and never compared.
    record Head(byte[] bytes, int length) {}

    /** Reads at least the first {@code bytesMax} bytes of a row, or all of a shorter one. */
    default Optional<Head> head(byte[] key, int bytesMax) throws IOException {
        return get(key).map(row -> new Head(row, row.length));
    }

    /**
     * Visits the rows from {@code low} (inclusive) to {@code high} (exclusive) in their order, until the visitor returns
     * false.
     */
    void scan(byte[] low, byte[] high, Visitor visitor) throws IOException;

    /** As {@link #scan}, from the highest row down. */
    void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException;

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

        /** Announces changes of about this size, before their memory is allocated. */
        default void expect(long bytes) {}
    }
}
