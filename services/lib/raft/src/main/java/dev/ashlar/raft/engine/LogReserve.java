package dev.ashlar.raft.engine;

import java.util.Collection;
import java.util.Map;
import java.util.stream.LongStream;

import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.log.SnapshotMark;
import dev.ashlar.raft.log.StoredGroup;

/**
 * The log reserve: committed entries that Raft no longer needs, and that every replica keeps for the archiver. The
 * entries that MicroRaft keeps for lagging followers cannot serve for that: they last seconds, and a restart drops
 * them.
 *
 * <p>The reserve is only a delay of {@link SharedLog#release}, so it needs no record of its own, and a process that
 * keeps no reserve releases the entries when it starts. The reserve does not track the archiver's position, so a slow
 * archiver cannot make it grow:
 *
 * <ol>
 *   <li>It stays within {@link SharedLog#reserveBytes}, which shrinks with the free disk space.
 *   <li>It is released before the engine snapshots a group or moves entries to make the log smaller.
 *   <li>It has a limited number of entries, since each takes memory. The groups with the most entries give up theirs.
 * </ol>
 *
 * @param entriesMax limit for all groups together; 0 for no reserve
 */
record LogReserve(long entriesMax) {
    static final LogReserve OFF = new LogReserve(0);
    static final LogReserve ON = new LogReserve(250_000);

    boolean isOn() {
        return entriesMax > 0;
    }

    /**
     * Releases the entries beyond the limits. Engine thread only.
     *
     * @param idle the replicas in the log that do not run
     */
    void trim(SharedLog log, Collection<RaftReplica> groups, Map<Integer, StoredGroup> idle) {
        if (!isOn()) {
            return;
        }
        long share = share(groups.stream()
                .mapToLong(group -> group.log().reservedEntries())
                .toArray());
        long bytesMax = log.reserveBytes();
        for (RaftReplica group : groups) {
            // Entry 1 is never reserved, since it only begins a term. unneededUntil relies on its release to tell that
            // the replica restarts from a snapshot mark.
            group.log().trimReserve(share, Math.max(1, log.lastIndexBeyond(group.id(), bytesMax)));
        }
        idle.forEach((id, found) -> log.release(id, Math.min(unneededUntil(found), log.lastIndexBeyond(id, bytesMax))));
    }

    /** The most entries that one group may keep, by max-min fairness, given the reserved entries of each group. */
    long share(long... entries) {
        long[] sorted = LongStream.of(entries).sorted().toArray();
        long left = entriesMax;
        for (int i = 0; i < sorted.length; i++) {
            long equal = left / (sorted.length - i);
            if (sorted[i] > equal) {
                return equal;
            }
            left -= sorted[i];
        }
        return entriesMax;
    }

    /**
     * Whether the entries up to the snapshot from which a replica restarts are known to be the committed ones. That is
     * known if the log has the snapshot's last entry with its term (Raft §5.3, Log Matching). Otherwise a crash has
     * interrupted the installation of the snapshot, and the entries may be those of a deposed leader.
     */
    static boolean leadsTo(StoredGroup found, SnapshotMark mark) {
        long at = mark.index() - found.firstIndex();
        return at >= 0
                && at < found.entries().size()
                && found.entries().get((int) at).term() == mark.term();
    }

    /**
     * The index up to which a replica that does not run needs no entries, whatever its state has reached. A replica
     * whose log has released any entry restarts from one of its snapshot marks.
     */
    private static long unneededUntil(StoredGroup idle) {
        return idle.firstIndex() == 1
                ? 0
                : idle.marks().stream().mapToLong(SnapshotMark::index).min().orElse(0);
    }
}
