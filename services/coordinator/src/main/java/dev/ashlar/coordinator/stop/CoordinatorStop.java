package dev.ashlar.coordinator.stop;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import dev.ashlar.common.Limits;

/**
 * Rule of the safe stop for coordinators: a coordinator must not stop while its group would lose its majority.
 *
 * <ol>
 *   <li>Another coordinator counts towards the majority when it answers, lacks at most
 *       {@link Limits#GATE_LAG_ENTRIES_MAX} entries, and has not been allowed to stop itself.
 *   <li>A group of one or two never has a majority without each of its members, so its members stop at once.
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
    public static List<String> blockers(
            CoordinatorsSeen seen, Set<String> stopping, long ledMs, boolean storesGone, String name) {
        int voters = seen.members().size();
        if (voters <= 2 || storesGone) {
            return List.of();
        }
        if (ledMs < Stops.COORDINATOR_STOPS_MS) {
            return List.of("the leading coordinator was elected " + ledMs / 1_000
                    + " s ago and does not know yet who else is stopping");
        }
        List<String> missing = new ArrayList<>();
        int sound = 0;
        for (String member : seen.members()) {
            long lag = seen.lagEntries().getOrDefault(member, 0L);
            if (member.equals(name)) {
                continue;
            } else if (stopping.contains(member)) {
                missing.add(member + " is stopping");
            } else if (seen.silent().contains(member)) {
                missing.add(member + " does not respond");
            } else if (lag > Limits.GATE_LAG_ENTRIES_MAX) {
                missing.add(member + " is " + lag + " entries behind");
            } else {
                sound++;
            }
        }
        return sound > voters / 2 ? List.of() : missing;
    }
}
