package dev.ashlar.coordinator.boot;

import dev.ashlar.raft.GroupStatus;

/**
 * Conditions of the health checks: whether the replica follows a leader and has applied nearly all committed entries,
 * and whether it votes. Readiness needs the vote because the StatefulSet controller continues with the next pod once
 * this one is ready: a rebuilt coordinator that does not vote yet would be counted towards a majority that does not
 * exist.
 */
public final class CaughtUp {
    private static final long LAG_ENTRIES_MAX = 1_000;
    private static final long STALENESS_MS_MAX = 10_000;

    private CaughtUp() {}

    public static boolean votes(CoordinatorNode.Running running) {
        GroupStatus status = running.group().status();
        return status.voters().contains(status.local());
    }

    public static boolean isCaughtUp(CoordinatorNode.Running running) {
        GroupStatus status = running.group().status();
        return status.leader().isPresent()
                && status.lagEntries() <= LAG_ENTRIES_MAX
                && running.group().stalenessMs() <= STALENESS_MS_MAX
                && running.group().state().initialized();
    }
}
