package dev.ashlar.raft;

import java.util.Optional;

import dev.ashlar.common.cluster.Alarms;

/**
 * Health figures of a process's engine. Maximum values cover the last one to two minutes.
 *
 * @param silenceMs time since the last turn began; a healthy engine takes a turn at least every half second
 * @param slowTurns number of turns since the start that delayed heartbeats and responses
 * @param longestTurnMs the longest turn, or the longest delay of a turn that was due
 * @param longestSyncMs the longest fdatasync of the log, including one that has not returned yet
 * @param diskSlow whether a sync takes as long as an election timeout, or did a few seconds ago. The process then gives
 *     up the leadership of every group that another replica can lead
 * @param diskDegraded whether syncs have been slow for seconds, without {@code diskSlow}. The process then gives up
 *     the leadership of every group whose other voters are much faster
 * @param linkSlow whether a leader of this process has recently found its links to all other voters congested
 * @param droppedMessages number of messages since the start that their replica did not admit
 */
public record Pulse(
        long silenceMs,
        long slowTurns,
        long longestTurnMs,
        long longestSyncMs,
        boolean diskSlow,
        boolean diskDegraded,
        boolean linkSlow,
        long droppedMessages) {
    /** Longer than any pause of a working disk or of a machine that still serves requests. */
    private static final long SILENCE_MS_MAX = 60_000;

    /** The alarm about the speed of the disk, or else of the link, if one is raised. */
    public Optional<String> speedAlarm() {
        if (diskSlow) {
            return Optional.of(Alarms.DISK_SLOW);
        }
        if (diskDegraded) {
            return Optional.of(Alarms.DISK_DEGRADED);
        }
        return linkSlow ? Optional.of(Alarms.LINK_SLOW) : Optional.empty();
    }

    /** Whether the engine still takes turns. If not, only a restart of the process helps. */
    public boolean isAlive() {
        return silenceMs < SILENCE_MS_MAX;
    }
}
