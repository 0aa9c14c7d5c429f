package dev.ashlar.store.membership;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detector for replicas that have stopped catching up. The caller passes the time; not thread-safe.
 *
 * <ol>
 *   <li>Each replica counts on its own: progress of one is no progress of another. A replica that has caught up is
 *       forgotten.
 *   <li>A replica makes progress when it gets a leader, or when fewer entries are missing than ever before.
 *   <li>Received bytes of a snapshot are progress, too: nothing is applied before the snapshot is complete.
 *   <li>So are newly applied entries, even if more entries are missing than before: under load a replica may trail the
 *       leader.
 *   <li>As long as one of the replicas that are behind makes progress, waiting is worthwhile.
 * </ol>
 */
final class StallDetector {
    /** Number of missing entries up to which a replica counts as caught up. */
    static final long LAG_ENTRIES_MAX = 64;

    /**
     * How far a replica has got that the map places here.
     *
     * @param led whether the replica has a leader, and no migration to finish
     * @param appliedIndex index of the last applied entry; -1 when the replica does not run yet
     * @param snapshotBytes received bytes of the snapshot that the replica is being rebuilt from
     */
    record Position(int shard, boolean led, long lagEntries, long appliedIndex, long snapshotBytes) {
        private boolean isBehind() {
            return !led || lagEntries > LAG_ENTRIES_MAX;
        }

        private boolean isAheadOf(Position other) {
            return (led && !other.led)
                    || lagEntries < other.lagEntries
                    || appliedIndex > other.appliedIndex
                    || snapshotBytes > other.snapshotBytes;
        }

        private Position best(Position other) {
            return new Position(
                    shard,
                    led || other.led,
                    Math.min(lagEntries, other.lagEntries),
                    Math.max(appliedIndex, other.appliedIndex),
                    Math.max(snapshotBytes, other.snapshotBytes));
        }
    }

    private record Best(Position position, long sinceMs) {}

    private Map<Integer, Best> behind = Map.of();

    /** Time since any replica that is behind made progress, in milliseconds; 0 when none is behind. */
    long standstillMs(List<Position> replicas, long nowMs) {
        Map<Integer, Best> next = new HashMap<>();
        for (Position now : replicas) {
            if (!now.isBehind()) {
                continue;
            }
            Best before = behind.get(now.shard());
            if (before == null) {
                next.put(now.shard(), new Best(now, nowMs));
            } else {
                boolean advanced = now.isAheadOf(before.position());
                next.put(now.shard(), new Best(now.best(before.position()), advanced ? nowMs : before.sinceMs()));
            }
        }
        behind = next;
        long lastMs = next.values().stream().mapToLong(Best::sinceMs).max().orElse(nowMs);
        return nowMs - lastMs;
    }
}
