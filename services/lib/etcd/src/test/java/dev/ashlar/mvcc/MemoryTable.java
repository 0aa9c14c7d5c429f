package dev.ashlar.mvcc;

import java.util.Optional;

/** Tables in memory. */
public final class MemoryTable {
    private static final Table NOTHING = new Table() {
        @Override
        public Optional<byte[]> get(byte[] key) {
            return Optional.empty();
        }

        @Override
        public void scan(byte[] low, byte[] high, Visitor visitor) {
            // There are no rows.
        }

        @Override
        public void scanBackward(byte[] low, byte[] high, Visitor visitor) {
            // There are no rows.
        }
    };

    private MemoryTable() {}

    /** An empty table. */
    public static Table.Changing empty() {
        return new Overlay(NOTHING);
    }
}
