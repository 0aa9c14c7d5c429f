package dev.ashlar.backup.archiver;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;

import dev.ashlar.backup.archive.Cut;

/**
 * The cuts whose entries have not been fetched yet. Polls continue while S3 is down, so an outage leaves no gap as long
 * as the stores keep the entries. Thread-safe.
 */
final class CutQueue {
    /** At most about 10 MiB: 14 hours with one shard, and three minutes with 256. */
    private static final int MARKS_MAX = 50_000;

    private final Deque<Polled> cuts = new ArrayDeque<>();

    record Polled(String clusterId, Cut cut) {
        /** Whether a later poll can be of the same history. */
        boolean precedes(Polled later) {
            return clusterId.equals(later.clusterId)
                    && cut.marks().size() == later.cut.marks().size()
                    && IntStream.range(0, cut.marks().size())
                            .allMatch(shard -> cut.marks().get(shard).index()
                                    <= later.cut.marks().get(shard).index());
        }
    }

    /** Adds a cut, and drops those of a cluster or history that is gone, since nobody has their entries. */
    synchronized void add(Polled polled) {
        while (!cuts.isEmpty() && !cuts.getLast().precedes(polled)) {
            cuts.removeLast();
        }
        while ((cuts.size() + 1) * polled.cut().marks().size() > MARKS_MAX) {
            cuts.removeFirst();
        }
        cuts.add(polled);
        notifyAll();
    }

    /** The oldest cuts, which stay in the queue. They are all of one cluster; none if there is none after the wait. */
    @SuppressWarnings("WaitNotInLoop") // The caller repeats.
    synchronized List<Polled> peek(int max, long waitMs) throws InterruptedException {
        if (cuts.isEmpty() && waitMs > 0) {
            wait(waitMs);
        }
        return cuts.stream().limit(max).toList();
    }

    /** Removes a cut, unless the queue has dropped it. */
    synchronized void remove(Polled polled) {
        if (polled.equals(cuts.peekFirst())) {
            cuts.removeFirst();
        }
    }

    synchronized void clear() {
        cuts.clear();
    }
}
