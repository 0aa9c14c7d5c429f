package dev.ashlar.store.keyspace;

import java.util.HashMap;
import java.util.Map;

/** Divides the time of a log entry among its keyspaces, for {@link ApplyTimes}. Belongs to the thread that applies entries. */
public final class EntryTimer {
    private static final class Share {
        long nanos;
        long slowestNanos = -1;
        String kind;
    }

    private final ApplyTimes times;
    private Map<Integer, Share> shares = new HashMap<>();
    private long commandsNanos;
    private long sinceNanos;

    EntryTimer(ApplyTimes times) {
        this.times = times;
    }

    void beginEntry() {
        record(0);
        sinceNanos = System.nanoTime();
    }

    /** Must be called after each command. Returns its time. */
    public long endCommand(int keyspace, String kind) {
        long nanos = System.nanoTime() - sinceNanos;
        sinceNanos += nanos;
        commandsNanos += nanos;
        Share share = shares.computeIfAbsent(keyspace, first -> new Share());
        share.nanos += nanos;
        if (nanos > share.slowestNanos) {
            share.slowestNanos = nanos;
            share.kind = kind;
        }
        return nanos;
    }

    void beginWrite() {
        sinceNanos = System.nanoTime();
    }

    /** A write counts for its last entry. Only small entries share a write with later ones. */
    void endWrite() {
        record(System.nanoTime() - sinceNanos);
    }

    private void record(long writeNanos) {
        if (!shares.isEmpty()) {
            double withWrite = 1 + (double) writeNanos / Math.max(1, commandsNanos);
            shares.forEach((keyspace, share) -> times.record(keyspace, share.kind, (long) (share.nanos * withWrite)));
            shares = new HashMap<>();
            commandsNanos = 0;
        }
    }
}
