package dev.ashlar.coordinator.membership;

import java.util.Collection;
import java.util.List;

import dev.ashlar.common.Limits;
import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.MemberProgress;

/**
 * The definition of a healthy voter, for the shards and for the coordinators' own group: it responds to its leader, stores
 * each entry within {@link #TIMELY_MS}, and has no alarm that stops it from storing one. The safe stop, repair, the choice
 * of leaders, the status and the alerts all use it. {@link ShardHealth} adds what heartbeats tell of a store.
 *
 * @param reason continues a sentence about the voter, such as "has a full disk"; empty when the voter is healthy
 */
public record VoterHealth(Grade grade, Cause cause, String reason) {
    /** At least twice the default election timeout, and well below the timeout of a write. */
    public static final long TIMELY_MS = 3_000;

    /** Age of an unstored entry from which a voter is stalled rather than slow. */
    public static final long STALLED_MS = 30_000;

    public static final VoterHealth HEALTHY = new VoterHealth(Grade.HEALTHY, Cause.NONE, "");

    /** Of a voter that has not stored an entry of a new leader yet. Missing evidence is not health. */
    public static final VoterHealth UNCONFIRMED = absent(Cause.REPLICATION, "is not confirmed by the leader yet");

    /** What a voter contributes to a quorum, from best to worst. */
    public enum Grade {
        HEALTHY,
        /** Stores entries in time, but cannot lead and will be rebuilt. */
        DAMAGED,
        /** Stores entries late. */
        SLOW,
        /** Runs, but stores no entries. */
        STALLED,
        /** Does not run, is not known to reach the leader, or is still catching up. */
        ABSENT
    }

    /** Where the fault is. */
    public enum Cause {
        NONE,
        /** The process is down or stopping, or has lost its disk. */
        PROCESS,
        /** The process has raised an alarm. */
        DISK,
        DAMAGE,
        /** The replica does not run, or lacks many entries. */
        REPLICA,
        /** The exchange between the leader and the replica is slow or broken. */
        REPLICATION
    }

    public static VoterHealth absent(Cause cause, String reason) {
        return new VoterHealth(Grade.ABSENT, cause, reason);
    }

    /** The health of a member by its leader's evidence. */
    public static VoterHealth of(List<MemberProgress> evidence, long replica) {
        return evidence.stream()
                .filter(member -> member.replica() == replica)
                .findFirst()
                .map(VoterHealth::of)
                .orElse(UNCONFIRMED);
    }

    private static VoterHealth of(MemberProgress member) {
        if (member.silentMs() > TIMELY_MS) {
            return absent(Cause.REPLICATION, "does not respond to the leader");
        }
        if (member.unstoredMs() > TIMELY_MS) {
            return new VoterHealth(
                    member.unstoredMs() >= STALLED_MS ? Grade.STALLED : Grade.SLOW,
                    Cause.REPLICATION,
                    "takes more than " + TIMELY_MS / 1_000 + " s to store an entry");
        }
        return member.confirmed() ? HEALTHY : UNCONFIRMED;
    }

    /** The best grade that a majority of the voters reaches. */
    public static Grade majorityGrade(Collection<VoterHealth> voters) {
        return voters.stream().map(VoterHealth::grade).sorted().toList().get(voters.size() / 2);
    }

    /**
     * Whether a majority of the voters stores entries after a change of members. A damaged voter that still stores
     * entries counts. Slow voters count only in a group that depends on them already, so that it can move to faster disks.
     */
    public static boolean majorityStores(Collection<VoterHealth> before, Collection<VoterHealth> after) {
        Grade required = majorityGrade(before) == Grade.SLOW ? Grade.SLOW : Grade.DAMAGED;
        return after.stream().filter(voter -> voter.isAtLeast(required)).count() > after.size() / 2;
    }

    /** This health for a voter that lacks a number of committed entries. */
    public VoterHealth withLag(long entries) {
        return entries > Limits.GATE_LAG_ENTRIES_MAX
                ? absent(Cause.REPLICA, "is " + entries + " entries behind")
                : this;
    }

    /** This health for a process with alarms. An alarm explains lag and silence, so it replaces them as the reason. */
    public VoterHealth withAlarms(List<String> alarms, int group) {
        if (alarms.contains(Alarms.DISK_FULL)) {
            return new VoterHealth(Grade.STALLED, Cause.DISK, "has a full disk");
        }
        if (alarms.contains(Alarms.NO_ROOM_FOR_SNAPSHOT + group)) {
            return new VoterHealth(Grade.STALLED, Cause.DISK, "lacks the disk space for a snapshot");
        }
        if (alarms.contains(Alarms.DISK_SLOW)) {
            return new VoterHealth(isAtLeast(Grade.SLOW) ? Grade.SLOW : grade, Cause.DISK, "has a slow disk");
        }
        return alarms.contains(Alarms.STATE_DAMAGED) ? withDamage() : this;
    }

    VoterHealth withDamage() {
        return new VoterHealth(isHealthy() ? Grade.DAMAGED : grade, Cause.DAMAGE, "is damaged");
    }

    public boolean isHealthy() {
        return grade == Grade.HEALTHY;
    }

    /** Whether the voter has this grade or a better one. */
    public boolean isAtLeast(Grade other) {
        return grade.compareTo(other) <= 0;
    }
}
