package dev.ashlar.coordinator.stop;

import java.util.List;
import java.util.Set;

import dev.ashlar.coordinator.membership.VoterHealth;
import dev.ashlar.coordinator.stop.StoreStop.Question;

/**
 * Rule of the safe stop for coordinators: a coordinator must not stop while its group would lose its majority.
 *
 * <ol>
 *   <li>Another coordinator counts towards the majority when it responds, is a healthy voter
 *       ({@link VoterHealth}), and has not been allowed to stop itself. {@link StopQuorum} has the exception.
 *   <li>A group of one or two never has a majority without each of its members, so its members stop at once. Two
 *       voters wait if another number is configured: a group of three passes through that state when it replaces a disk,
 *       and when it shrinks to one.
 *   <li>A leader that has led for less than {@link Stops#COORDINATOR_STOPS_MS} does not know which stops the leader
 *       before it allowed, so it refuses.
 *   <li>A coordinator also stops at once when all stores are gone: the whole cluster is shutting down, and no store
 *       would miss the coordinators.
 * </ol>
 */
public final class CoordinatorStop {
    private CoordinatorStop() {}

    /**
     * Reasons against the stop, one line for each coordinator that does not count; empty when the coordinator may stop.
     *
     * @param stopping names of coordinators that were allowed to stop
     * @param ledMs for how long this coordinator has led, in milliseconds
     * @param storesGone see {@link Shutdown#storesGone}
     * @param name the coordinator that wants to stop
     */
    static List<String> blockers(
            CoordinatorsSeen seen,
            Set<String> stopping,
            long ledMs,
            boolean storesGone,
            String name,
            Question question) {
        int voters = seen.members().size();
        if (storesGone) {
            return List.of();
        }
        if (voters + seen.joining().size() <= 2) {
            return voters == 2 && seen.configured() != 2
                    ? List.of("the coordinators have 2 voters, and wait until they have " + seen.configured())
                    : List.of();
        }
        if (voters <= 2) {
            return seen.joining().stream()
                    .map(learner -> learner + " is still joining")
                    .toList();
        }
        if (ledMs < Stops.COORDINATOR_STOPS_MS) {
            return List.of("the leading coordinator was elected " + ledMs / 1_000
                    + " s ago and does not know yet who else is stopping");
        }
        VoterHealth.Grade required = question != Question.GATE
                ? StopQuorum.requiredGrade(
                        seen.members().stream()
                                .map(member -> seen.health(member, stopping))
                                .toList(),
                        question == Question.STOP_AMONG_SLOW)
                : VoterHealth.Grade.HEALTHY;
        List<String> missing = seen.members().stream()
                .filter(member ->
                        !member.equals(name) && !seen.health(member, stopping).isAtLeast(required))
                .map(member -> member + " " + seen.health(member, stopping).reason())
                .toList();
        return voters - 1 - missing.size() > voters / 2 ? List.of() : missing;
    }
}
