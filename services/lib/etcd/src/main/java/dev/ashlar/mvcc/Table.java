package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Rows of a database, sorted by their keys as unsigned bytes. */
public interface Table {
    Optional<byte[]> get(byte[] key) throws IOException;

    /** Reads several rows, in the order of the list. Rows that share a block of the database cost one read. */
    default List<Optional<byte[]>> getAll(List<byte[]> keys) throws IOException {
        List<Optional<byte[]>> rows = new ArrayList<>(keys.size());
        for (byte[] key : keys) {
            rows.add(get(key));
        }
        return rows;
    }

    /**
     * The beginning of a row, and the length of the whole. {@code bytes} may be longer or shorter than {@code length}.
     */
    @SuppressWarnings("ArrayRecordComponent") // Short-lived, and never compared.
    record Head(byte[] bytes, int length) {}

    /** Reads at least the first {@code bytesMax} bytes of a row, or all of a shorter one. */
    default Optional<Head> head(byte[] key, int bytesMax) throws IOException {
        return get(key).map(row -> new Head(row, row.length));
    }

    /**
     * Copies up to {@code length} bytes of a row into an array. Returns the length of the whole row; -1 without one.
     */
    default int copy(byte[] key, byte[] into, int offset, int length) throws IOException {
        Optional<byte[]> row = get(key);
        return row.isEmpty() ? -1 : Value.of(row.get()).copyTo(into, offset, length);
    }

    /**
     * Visits the rows from {@code low} (inclusive) to {@code high} (exclusive) in their order, until the visitor
     * returns false.
     */
    void scan(byte[] low, byte[] high, Visitor visitor) throws IOException;

    /** As {@link #scan}, from the highest row down. */
    void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException;

    /** As {@link #scan}, but a value is copied only if the visitor asks for it. */
    default void scanLazily(byte[] low, byte[] high, LazyVisitor visitor) throws IOException {
        scan(low, high, (key, value) -> visitor.visit(key, Value.of(value)));
    }

    /** Value of a scan's current row. Valid until the visitor returns. */
    interface Value {
        byte[] bytes();

        /** Copies up to {@code length} bytes. Returns the length of the whole value. */
        default int copyTo(byte[] into, int offset, int length) {
            byte[] bytes = bytes();
            System.arraycopy(bytes, 0, into, offset, Math.min(length, bytes.length));
            return bytes.length;
        }

        static Value of(byte[] bytes) {
            return () -> bytes;
        }
    }

    /** As {@link Visitor}, for {@link #scanLazily}. */
    @FunctionalInterface
    interface LazyVisitor {
        boolean visit(byte[] key, Value value) throws IOException;
    }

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
