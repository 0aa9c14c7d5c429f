package dev.ashlar.coordinator.stop;

import java.util.Collection;

import dev.ashlar.coordinator.membership.VoterHealth;
import dev.ashlar.coordinator.membership.VoterHealth.Grade;

/**
 * Which voters count towards the majority that a stop must leave, for stores and coordinators.
 *
 * <p>Only healthy voters count, as long as they are a majority. A group whose disks are all slow or full has no such
 * majority, and the fix may need a restart. Then the stop must leave a majority that is as good as the present one: a slow
 * voter stands in for a slow one, but a stalled voter does not. An absent voter never counts.
 */
final class StopQuorum {
    private StopQuorum() {}

    /**
     * The worst grade that counts.
     *
     * @param voters all voters, including the one that wants to stop
     */
    static Grade requiredGrade(Collection<VoterHealth> voters) {
        Grade ofMajority = VoterHealth.majorityGrade(voters);
        return switch (ofMajority) {
            // Damaged voters cannot elect a leader among themselves, and their repair needs no restart.
            case HEALTHY, DAMAGED, ABSENT -> Grade.HEALTHY;
            case SLOW, STALLED -> ofMajority;
        };
    }
}
