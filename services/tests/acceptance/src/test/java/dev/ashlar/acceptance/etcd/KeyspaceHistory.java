package dev.ashlar.acceptance.etcd;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

import dev.ashlar.acceptance.etcd.WatchedHistory.Event;

/**
 * What clients of etcd's API were told, and whether it is linearizable. Every change has a revision, so the revisions in the
 * answers are the order that must fit the order in time.
 *
 * <ol>
 *   <li>A write gets a higher revision than every write that was acknowledged before it began.
 *   <li>A read shows the state at the revision in its header, and no write that was acknowledged before is missing.
 *   <li>Every watch gets the change of every revision, once and in order, with the value before.
 *   <li>A lease lasts at least its time to live after the last sign of life that was acknowledged.
 * </ol>
 *
 * <p>Thread-safe.
 */
final class KeyspaceHistory {
    /** @param acknowledged highest revision that any client knew of when the call began */
    record Seen(long acknowledged, long revision, String key, String value) {}

    private final AtomicLong acknowledged = new AtomicLong();
    private final Queue<Seen> writes = new ConcurrentLinkedQueue<>();
    private final Queue<Seen> reads = new ConcurrentLinkedQueue<>();
    private final Queue<String> earlyEnds = new ConcurrentLinkedQueue<>();

    /** Highest revision that any client knows of. */
    long acknowledged() {
        return acknowledged.get();
    }

    int writes() {
        return writes.size();
    }

    int reads() {
        return reads.size();
    }

    void wrote(long before, long revision, String key, String value) {
        writes.add(new Seen(before, revision, key, value));
        acknowledged.accumulateAndGet(revision, Math::max);
    }

    void read(long before, long revision, String key, String value) {
        reads.add(new Seen(before, revision, key, value));
        acknowledged.accumulateAndGet(revision, Math::max);
    }

    /**
     * Notes that the key of a lease was missing.
     *
     * @param aliveUntilNanos end of the lease at the earliest: its time to live after the last acknowledged sign of life was sent
     * @param seenNanos when the answer came
     */
    void missed(String lease, long aliveUntilNanos, long seenNanos) {
        if (seenNanos - aliveUntilNanos < 0) {
            earlyEnds.add("lease " + lease + " ended " + (aliveUntilNanos - seenNanos) / 1_000_000 + " ms early");
        }
    }

    /**
     * All that is wrong.
     *
     * @param watches events of the watch of each store, from the first write on
     */
    List<String> problems(List<List<Event>> watches) {
        List<String> problems = new ArrayList<>(earlyEnds);
        Map<Long, Map<String, String>> states = states(watches.getFirst(), problems);
        for (List<Event> watch : watches) {
            checkOrder(watch, problems);
            int both = Math.min(watch.size(), watches.getFirst().size());
            if (!watch.subList(0, both).equals(watches.getFirst().subList(0, both))) {
                problems.add("two watches differ");
            }
        }
        for (Seen write : writes) {
            checkTime("write", write, problems);
            Map<String, String> state = states.get(write.revision);
            if (state == null) {
                problems.add("no watch has the write of revision " + write.revision);
            } else if (!write.value.equals(state.get(write.key))) {
                problems.add("revision " + write.revision + " has another value than was written");
            }
        }
        for (Seen read : reads) {
            checkTime("read", read, problems);
            String then = states.getOrDefault(read.revision, Map.of()).getOrDefault(read.key, "");
            if (!read.value.equals(then)) {
                problems.add("a read at revision " + read.revision + " shows another value of " + read.key);
            }
        }
        return problems;
    }

    /** A read may show the revision that was known before, a write must have a new one. */
    private static void checkTime(String what, Seen seen, List<String> problems) {
        long lowest = seen.acknowledged + (what.equals("write") ? 1 : 0);
        if (seen.revision < lowest) {
            problems.add("a " + what + " got revision " + seen.revision + " after " + seen.acknowledged + " was known");
        }
    }

    private static void checkOrder(List<Event> watch, List<String> problems) {
        for (int i = 1; i < watch.size(); i++) {
            long expected = watch.get(i - 1).revision() + 1;
            if (watch.get(i).revision() != expected) {
                problems.add("a watch got revision " + watch.get(i).revision() + " where " + expected + " is due");
            }
        }
    }

    /** The keys after each revision. */
    private static Map<Long, Map<String, String>> states(List<Event> history, List<String> problems) {
        Map<Long, Map<String, String>> states = new HashMap<>();
        Map<String, String> now = new HashMap<>();
        for (Event event : history) {
            if (!event.before().equals(now.getOrDefault(event.key(), ""))) {
                problems.add("the event of revision " + event.revision() + " has another value before");
            }
            if (event.value().isEmpty()) {
                now.remove(event.key());
            } else {
                now.put(event.key(), event.value());
            }
            states.put(event.revision(), Map.copyOf(now));
        }
        return states;
    }
}
