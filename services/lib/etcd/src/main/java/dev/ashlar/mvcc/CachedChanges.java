package dev.ashlar.mvcc;

import dev.ashlar.etcd.proto.KeyVersion;

/**
 * Cache of the change rows that hold the values of a list, valid for one view of a keyspace. A {@link KeyVersion}
 * records the size of its change row.
 */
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
