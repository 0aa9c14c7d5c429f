package dev.ashlar.mvcc;

import dev.ashlar.etcd.proto.KeyVersion;

/** Cache for the rows that have the values of a list, as one view of a keyspace sees it. A version has the size of its row. */
public interface CachedChanges {
    CachedChanges NONE = new CachedChanges() {
        @Override
        public boolean copy(KeyVersion version, byte[] into, int offset) {
            return false;
        }

        @Override
        public void offer(KeyVersion version, byte[] from, int offset) {}
    };

    /** Copies the row of a version into an array. Returns false if the row is not cached. */
    boolean copy(KeyVersion version, byte[] into, int offset);

    /** Offers a row that was read from the database. */
    void offer(KeyVersion version, byte[] from, int offset);
}
