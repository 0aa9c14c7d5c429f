package dev.ashlar.common.cluster;

/**
 * Replication progress of one member of a Raft group, as the leader sees it. The member may be the leader itself.
 *
 * @param confirmed whether the member has stored an entry of this leader
 * @param silentMs for how long the member's next response has been overdue
 * @param unstoredMs age of the oldest entry that the member has not stored, 0 when it has all; stops growing at about a
 *     minute
 */
public record MemberProgress(long replica, boolean confirmed, long silentMs, long unstoredMs) {}
