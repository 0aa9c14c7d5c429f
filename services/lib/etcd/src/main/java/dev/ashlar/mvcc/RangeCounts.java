package dev.ashlar.mvcc;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;

import com.google.protobuf.ByteString;

/**
 * Cache of the numbers of keys that paged lists have left to read. Each page reports the number of all keys up to the
 * end of its range, so without this cache a list of n pages would scan its range n/2 times. A later count of the same range
 * starts from an entry too; see {@link CountChange}.
 *
 * <p>The keys of a range never change at a given revision. An instance must be dropped when revisions can recur, as
 * after a restore. Thread-safe.
 */
public final class RangeCounts {
    /**
     * Capacity of the cache. Each page adds an entry, so this is also the number of lists that can be in progress
     * without counting again.
     */
    static final int ENTRIES_MAX = 128;

    /** Limit for both bounds of a range together. */
    static final int BOUNDS_BYTES_MAX = 2 << 10;

    /** A range with its number of keys. */
    record Counted(int keyspace, long revision, KeyRange range, long keys) {}

    private final Deque<Counted> entries = new ArrayDeque<>(0);

    AtRevision at(int keyspace, long revision) {
        return new AtRevision(keyspace, revision);
    }

    /**
     * Removes the oldest entry of the keyspace with the most entries, so that a busy keyspace displaces only its own
     * entries (promise S10 in docs/architecture.md).
     */
    private void evict() {
        Map<Integer, Integer> entriesOf = new HashMap<>();
        entries.forEach(entry -> entriesOf.merge(entry.keyspace(), 1, Integer::sum));
        int most = Collections.max(entriesOf.values());
        for (Iterator<Counted> oldestFirst = entries.iterator(); oldestFirst.hasNext(); ) {
            if (entriesOf.get(oldestFirst.next().keyspace()) == most) {
                oldestFirst.remove();
                return;
            }
        }
    }

    /** The entries of one revision of a keyspace. */
    final class AtRevision {
        private final int keyspace;
        private final long revision;

        private AtRevision(int keyspace, long revision) {
            this.keyspace = keyspace;
            this.revision = revision;
        }

        /** The smallest counted range that has the same end as this one, and contains its beginning. */
        Optional<Counted> covering(KeyRange range) {
            Counted best = null;
            synchronized (entries) {
                for (Counted entry : entries) {
                    if (entry.revision() == revision
                            && entry.keyspace() == keyspace
                            && entry.range().end().equals(range.end())
                            && entry.range().contains(range.key())
                            && (best == null
                                    || KeyRange.compare(
                                                    best.range().key(),
                                                    entry.range().key())
                                            < 0)) {
                        best = entry;
                    }
                }
            }
            return Optional.ofNullable(best);
        }

        /** The latest count of exactly this range at an earlier revision, which is {@code oldest} or later. */
        Optional<Counted> before(KeyRange range, long oldest) {
            synchronized (entries) {
                return entries.stream()
                        .filter(entry -> entry.keyspace() == keyspace
                                && entry.revision() >= oldest
                                && entry.revision() < revision
                                && entry.range().equals(range))
                        .max(Comparator.comparingLong(Counted::revision));
            }
        }

        void remember(KeyRange range, long keys) {
            if (keys == 0 || range.key().size() + range.end().size() > BOUNDS_BYTES_MAX) {
                return;
            }
            // Copies the bounds, which may be slices that would keep larger arrays in memory.
            KeyRange copy = new KeyRange(
                    ByteString.copyFrom(range.key().toByteArray()),
                    ByteString.copyFrom(range.end().toByteArray()));
            synchronized (entries) {
                if (entries.size() == ENTRIES_MAX) {
                    evict();
                }
                entries.addLast(new Counted(keyspace, revision, copy, keys));
            }
        }
    }
}
