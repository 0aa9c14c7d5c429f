package dev.ashlar.store.keyspace;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.StampedLock;

import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.mvcc.CachedChanges;

/**
 * Cache of the large values that lists read repeatedly, which saves a lookup in RocksDB for each. Thread-safe.
 *
 * <p>A row is found by its position in the history, so an overwritten key needs no invalidation. {@link CacheEpoch} covers the
 * cases in which a position recurs. Rows are appended to a ring of slabs outside the heap, which are allocated on first use;
 * the oldest slab is evicted whole. A row is admitted at its second read, so that one long list evicts little.
 */
public final class ValueCache {
    static final int SLAB_BYTES = 1 << 20;

    /** The lower limit bounds the index on the heap to about a tenth of the slabs. */
    private static final int ROW_BYTES_MIN = 1 << 10;

    /** The lookup of a larger row costs little beside its copy. */
    private static final int ROW_BYTES_MAX = 32 << 10;

    private static final int FILTER_BITS_PER_SLAB = 32 * (SLAB_BYTES / ROW_BYTES_MIN);

    /** The methods that a record generates are slow in a native image, so they are written out. */
    private record Key(long epoch, int keyspace, long revision, int change, int bytes) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Key that
                    && revision == that.revision
                    && change == that.change
                    && epoch == that.epoch
                    && keyspace == that.keyspace
                    && bytes == that.bytes;
        }

        @Override
        public int hashCode() {
            long mix = 0x9E3779B97F4A7C15L;
            return Long.hashCode((((epoch * mix + keyspace) * mix + change) * mix + revision) * mix);
        }
    }

    private record Place(int slab, int offset) {}

    private final AtomicLong epochs = new AtomicLong();

    /** Guards the fields below. */
    private final StampedLock lock = new StampedLock();

    private final ByteBuffer[] slabs;
    /** The cached rows, oldest first. */
    private final SequencedMap<Key, Place> index = new LinkedHashMap<>();
    /** Hashes of the rows that were read once. Cleared when those rows would fill the cache. */
    private final BitSet readOnce = new BitSet();

    private long readOnceBytes;
    private int slab;
    private int end;

    /** Creates a cache of at most this size, in whole slabs. */
    public ValueCache(long bytesMax) {
        slabs = new ByteBuffer[Math.toIntExact(bytesMax / SLAB_BYTES)];
    }

    public long capacityBytes() {
        return (long) slabs.length * SLAB_BYTES;
    }

    long newEpoch() {
        return epochs.incrementAndGet();
    }

    /** The cache for a view of a keyspace, whose newest revision is {@code revision}. */
    CachedChanges of(long epoch, int keyspace, long revision) {
        return new CachedChanges() {
            @Override
            public boolean copy(KeyVersion version, byte[] into, int offset) {
                return isEligible(version) && read(key(version), into, offset);
            }

            @Override
            public void offer(KeyVersion version, byte[] from, int offset) {
                if (isEligible(version)) {
                    admit(key(version), from, offset);
                }
            }

            private boolean isEligible(KeyVersion version) {
                return slabs.length > 0
                        && version.getModRevision() <= revision
                        && version.getBytes() >= ROW_BYTES_MIN
                        && version.getBytes() <= ROW_BYTES_MAX;
            }

            private Key key(KeyVersion version) {
                return new Key(epoch, keyspace, version.getModRevision(), version.getChange(), version.getBytes());
            }
        };
    }

    private boolean read(Key key, byte[] into, int offset) {
        long stamp = lock.readLock();
        try {
            Place place = index.get(key);
            if (place != null) {
                slabs[place.slab()].get(place.offset(), into, offset, key.bytes());
            }
            return place != null;
        } finally {
            lock.unlockRead(stamp);
        }
    }

    private void admit(Key key, byte[] from, int offset) {
        long stamp = lock.writeLock();
        try {
            if (wasReadBefore(key) && !index.containsKey(key)) {
                makeRoom(key.bytes());
                slabs[slab].put(end, from, offset, key.bytes());
                index.put(key, new Place(slab, end));
                end += key.bytes();
            }
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    private boolean wasReadBefore(Key key) {
        int bit = Math.floorMod(key.hashCode(), slabs.length * FILTER_BITS_PER_SLAB);
        if (readOnce.get(bit)) {
            return true;
        }
        if (readOnceBytes >= capacityBytes()) {
            readOnce.clear();
            readOnceBytes = 0;
        }
        readOnce.set(bit);
        readOnceBytes += key.bytes();
        return false;
    }

    private void makeRoom(int bytes) {
        if (end + bytes > SLAB_BYTES) {
            slab = (slab + 1) % slabs.length;
            end = 0;
            while (!index.isEmpty() && index.firstEntry().getValue().slab() == slab) {
                index.pollFirstEntry();
            }
        }
        if (slabs[slab] == null) {
            slabs[slab] = ByteBuffer.allocateDirect(SLAB_BYTES);
        }
    }
}
