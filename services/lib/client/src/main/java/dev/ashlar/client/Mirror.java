package dev.ashlar.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

import dev.ashlar.client.http.LockKeys;

/**
 * Merges a list with the changes of a watch that was opened before it, so that no view has half a transaction.
 *
 * <ol>
 *   <li>Stores of 0.7.0 read the pages of a list at different times. A second list, the <i>index</i>, has no values and
 *       usually fits one page, which is a snapshot of each shard. The first view is the state of the index. Where the list
 *       differs from it, the watch delivers the missing change.
 *   <li>The watch begins before the index, and its earlier changes would undo parts of later transactions. So the
 *       changes of a shard are held back until the watch reaches a revision that is known to be later than the index.
 *   <li>A change is known to be later if the index has its key at a lower revision. For a key that the index lacks, a
 *       read gives such a revision. If that read finds no key, a deletion follows, and the two changes cancel out.
 * </ol>
 *
 * <p>Not thread-safe.
 */
final class Mirror {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private static final class Shard {
        /** Changes of transactions whose end has not arrived. */
        final List<Change> incomplete = new ArrayList<>();

        /** The last held-back change of each key, from complete transactions only. */
        final Map<String, Change> heldBack = new HashMap<>();

        /** A revision that is later than the index. */
        long later = UNKNOWN;
    }

    private final SortedMap<String, Entry> entries = new TreeMap<>();
    private final Map<String, Long> index = new HashMap<>();

    /** The entries that belong to locks. Recognizing one can take a hash of its value, too much for each view. */
    private final Set<String> ofLocks = new HashSet<>();

    /**
     * Keys in which the list differs from the index, with the revision in the index; empty if the index lacks the key.
     */
    private final Map<String, Optional<Long>> awaited = new HashMap<>();

    private final Map<Integer, Shard> shards = new HashMap<>();
    private final Function<String, Optional<Entry>> read;
    private boolean changed = true;

    /** @param read a linearizable read of a key */
    Mirror(List<Entry> list, List<Entry> index, Function<String, Optional<Entry>> read) {
        this.read = read;
        for (Entry entry : list) {
            put(entry);
            awaited.put(entry.key(), Optional.empty());
        }
        for (Entry indexed : index) {
            this.index.put(indexed.key(), indexed.revision());
            Entry listed = entries.get(indexed.key());
            if (listed != null && listed.revision() == indexed.revision()) {
                awaited.remove(indexed.key());
            } else {
                awaited.put(indexed.key(), Optional.of(indexed.revision()));
            }
        }
    }

    /** Takes the next change of the watch, and its {@link Watch#isComplete}. */
    void add(Change change, boolean isComplete) {
        Shard shard = shards.computeIfAbsent(change.shard(), number -> new Shard());
        shard.incomplete.add(change);
        if (!isComplete) {
            return;
        }
        shard.incomplete.forEach(each -> holdBack(shard, each));
        shard.incomplete.clear();
        if (change.revision() >= shard.later) {
            shard.heldBack.values().forEach(this::apply);
            shard.heldBack.clear();
        }
    }

    private void holdBack(Shard shard, Change change) {
        if (awaited.remove(change.key(), change.entry().map(Entry::revision))) {
            apply(change);
        }
        if (change.deletion() && !entries.containsKey(change.key())) {
            shard.heldBack.remove(change.key());
        } else {
            shard.heldBack.put(change.key(), change);
        }
        Long indexed = index.get(change.key());
        if (indexed != null && change.revision() > indexed) {
            shard.later = Math.min(shard.later, change.revision());
        } else if (indexed == null && !change.deletion() && shard.later == UNKNOWN) {
            shard.later = read.apply(change.key()).map(Entry::revision).orElse(UNKNOWN);
        }
    }

    private void apply(Change change) {
        ofLocks.remove(change.key());
        change.entry().ifPresentOrElse(this::put, () -> entries.remove(change.key()));
        changed = true;
    }

    private void put(Entry entry) {
        entries.put(entry.key(), entry);
        if (LockKeys.isOfLock(entry.key(), entry.value())) {
            ofLocks.add(entry.key());
        }
    }

    /** Whether the watch has delivered all that the list lacks. */
    boolean isConsistent() {
        return awaited.isEmpty();
    }

    /** Returns an immutable view without the keys of locks, if there is a consistent one that is new. */
    Optional<SortedMap<String, Entry>> nextView() {
        if (!changed || !isConsistent()) {
            return Optional.empty();
        }
        changed = false;
        SortedMap<String, Entry> view = new TreeMap<>(entries);
        ofLocks.forEach(view::remove);
        return Optional.of(Collections.unmodifiableSortedMap(view));
    }
}
