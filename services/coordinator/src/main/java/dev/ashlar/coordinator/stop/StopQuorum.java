package dev.ashlar.coordinator.stop;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import dev.ashlar.coordinator.membership.VoterHealth;
import dev.ashlar.coordinator.membership.VoterHealth.Grade;

/**
 * Which voters count towards the majority that a stop must leave, for stores and coordinators.
 *
 * <p>Only healthy voters count, as long as they are a majority. A group whose disks are all slow or full has no such
 * majority, and the fix may need a restart. Then the stop must leave a majority that is as good as the present one: a slow
 * voter stands in for a slow one, but a stalled voter does not. An absent voter never counts.
 *
 * <p>A held process asks for minutes, so no passing state may release it. Not thread-safe; {@link Stops} guards it.
 */
final class StopQuorum {
    /** How long a majority must be slow before slow voters count: longer than the alarm of a single slow sync. */
    static final long SLOW_FOR_MS = 15_000;

    /** By process name: since when only slow voters have stood against its stop. */
    private final Map<String, Long> slowSinceMs = new HashMap<>();

    /**
     * Reasons against the stop of a process that asks.
     *
     * @param rule gives the reasons, depending on whether slow voters may count
     */
    List<String> blockers(String name, Function<Boolean, List<String>> rule, long nowMs) {
        List<String> lenient = rule.apply(true);
        if (lenient.isEmpty()) {
            List<String> strict = rule.apply(false);
            if (!strict.isEmpty() && nowMs - slowSinceMs.computeIfAbsent(name, _ -> nowMs) < SLOW_FOR_MS) {
                return strict;
            }
        }
        slowSinceMs.remove(name);
        return lenient;
    }

    /**
     * The worst grade that counts.
     *
     * @param voters all voters, including the one that wants to stop
     */
    static Grade requiredGrade(Collection<VoterHealth> voters, boolean slowCounts) {
        // A voter is absent for a moment after each start and election, and may carry the quorum all the same.
        Grade ofMajority = VoterHealth.majorityGrade(voters.stream()
                .map(voter -> voter.grade() == Grade.ABSENT ? VoterHealth.HEALTHY : voter)
                .toList());
        return switch (ofMajority) {
            // Damaged voters cannot elect a leader among themselves, and their repair needs no restart.
            case HEALTHY, DAMAGED, ABSENT -> Grade.HEALTHY;
            case SLOW -> slowCounts ? Grade.SLOW : Grade.HEALTHY;
            case STALLED -> Grade.STALLED;
        };
    }
}
