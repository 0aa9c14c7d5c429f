package dev.ashlar.coordinator.membership;

import dev.ashlar.common.cluster.ShardFormat;

/**
 * The leader of a shard according to the newest term that a replica has reported. Times are of a monotonic clock, in
 * milliseconds.
 *
 * @param replica replica number of the leader
 * @param sinceMs when this leader and term were first reported
 * @param heardMs when this leader and term were last reported, by the leader or a follower
 * @param commitIndex as reported by the leader. Until a new leader reports, the value of the leader before it; 0 if
 *     there was none
 * @param revision as reported by the leader, 0 before its first report
 * @param data as reported by the leader, or by the one before it
 */
public record LeaderSeen(
        long replica, int term, long sinceMs, long heardMs, long commitIndex, long revision, ShardFormat data) {
    public boolean freshAt(long nowMs) {
        return nowMs - heardMs <= Timing.FRESH_MS;
    }
}
