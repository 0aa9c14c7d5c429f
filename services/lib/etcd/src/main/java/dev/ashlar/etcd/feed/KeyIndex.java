package dev.ashlar.etcd.feed;

import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Index of a page's events by key, in which each watch finds its own by binary search. The keys are sorted only when enough
 * watches have searched them to pay for that. Not thread-safe.
 */
public final class KeyIndex<K> {
    /** Sorting costs about as much as this many linear searches. */
    private static final int LINEAR_SEARCHES_MAX = 8;

    private final int size;
    private final IntFunction<K> keyAt;
    private final Comparator<K> order;
    private int searches;

    /** Positions of the events in the order of their keys; null until they are sorted. */
    private int[] sorted;

    public KeyIndex(int size, IntFunction<K> keyAt, Comparator<K> order) {
        this.size = size;
        this.keyAt = keyAt;
        this.order = order;
    }

    /** Positions of the events whose keys are in an interval that begins at {@code low}. */
    public BitSet find(K low, Predicate<K> isInInterval) {
        BitSet found = new BitSet();
        if (size == 1 || searches < LINEAR_SEARCHES_MAX) {
            searches++;
            for (int i = 0; i < size; i++) {
                found.set(i, isInInterval.test(keyAt.apply(i)));
            }
            return found;
        }
        if (sorted == null) {
            List<K> keys = IntStream.range(0, size).mapToObj(keyAt).toList();
            sorted = IntStream.range(0, size)
                    .boxed()
                    .sorted(Comparator.comparing(keys::get, order))
                    .mapToInt(Integer::intValue)
                    .toArray();
        }
        int below = countWhile(size, i -> order.compare(keyAt.apply(sorted[i]), low) < 0);
        for (int i = below; i < size && isInInterval.test(keyAt.apply(sorted[i])); i++) {
            found.set(sorted[i]);
        }
        return found;
    }

    /** Binary search for the number of leading positions that meet a condition, which no later position meets. */
    static int countWhile(int size, IntPredicate condition) {
        int from = 0;
        int to = size;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (condition.test(middle)) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }
}
