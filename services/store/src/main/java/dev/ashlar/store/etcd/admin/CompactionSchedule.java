package dev.ashlar.store.etcd.admin;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.store.config.HistoryRetention;

/**
 * Choice of the revision at which to compact one keyspace. Revisions have no timestamps, so their age comes from samples, as in
 * etcd. Time is an argument. One thread at a time.
 */
final class CompactionSchedule {
    /** Compactions for each span of the retention. The history exceeds the retention by about one such step. */
    private static final int STEPS = 10;

    private record Sample(long atMs, long revision) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private long compacted = Keyspace.FIRST_REVISION;

    /** Records the keyspace's current revision. Returns the revision to compact at, until {@link #compacted} confirms it. */
    OptionalLong due(HistoryRetention retention, long revision, long nowMs) {
        if (retention.revisions() > 0) {
            long target = revision - retention.revisions();
            return target - compacted > retention.revisions() / STEPS ? OptionalLong.of(target) : OptionalLong.empty();
        }
        if (retention.ageMs() == 0) {
            return OptionalLong.empty();
        }
        if (samples.isEmpty() || nowMs - samples.getLast().atMs() >= retention.ageMs() / STEPS) {
            samples.add(new Sample(nowMs, revision));
        }
        long cutoffMs = nowMs - retention.ageMs();
        Sample oldest = samples.remove();
        while (!samples.isEmpty() && samples.element().atMs() <= cutoffMs) {
            oldest = samples.remove();
        }
        samples.addFirst(oldest);
        return oldest.atMs() <= cutoffMs && oldest.revision() > compacted
                ? OptionalLong.of(oldest.revision())
                : OptionalLong.empty();
    }

    void compacted(long revision) {
        compacted = revision;
    }
}
