package dev.ashlar.acceptance.partial;

import java.util.Locale;
import java.util.Optional;

/**
 * One cell of the matrix, and what must happen in it beyond the rules for all cells ({@link CellRun}).
 *
 * @param stops whether another member of the group gets SIGTERM during the fault
 */
record Cell(Fault fault, Target target, boolean stops) {
    enum Target {
        LEADER,
        FOLLOWER,
        COORDINATOR
    }

    /** Failing DNS hits all processes, so its target only selects the member that stops. */
    boolean repeatsAnother() {
        return fault == Fault.FAILING_DNS && !stops && target != Target.FOLLOWER;
    }

    /** Such as {@code slow-disk/leader/alone}. */
    String name() {
        return (fault + "/" + target + (stops ? "/stop" : "/alone"))
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }

    /**
     * Pattern of the reason that the status gives beside the name of the sick process. Empty for a coordinator's slow link,
     * which delays nothing, and for failing DNS.
     */
    Optional<String> reason() {
        String unreachable = "does not (follow|respond)";
        return switch (fault) {
            case SLOW_DISK -> Optional.of("disk_degraded|disk_slow");
            case HANGING_DISK -> Optional.of("disk_slow");
            case FULL_DISK -> Optional.of("disk_full");
            case FAILING_DNS -> Optional.empty();
            case IO_ERROR, DEAD_BEHIND_PROXY -> Optional.of(unreachable + "|down|silent|suspect");
            case SLOW_LINK ->
                switch (target) {
                    case LEADER -> Optional.of("link_slow");
                    case FOLLOWER -> Optional.of(unreachable + "|to store an entry");
                    case COORDINATOR -> Optional.empty();
                };
            case ONE_WAY_LINK, CUT_FROM_PEER -> Optional.of(unreachable);
            case DESCRIPTORS -> Optional.of("descriptors_low");
            case DAMAGED_BLOCK -> Optional.of(target == Target.COORDINATOR ? unreachable + "|crashed" : "damaged");
        };
    }

    /** Whether the sick member stores nothing while the fault lasts, so that no other member may stop. */
    boolean holdsStop() {
        return fault == Fault.HANGING_DISK || fault == Fault.FULL_DISK || losesLeader();
    }

    /** Whether the sick member has no contact with the leader, so that it must fail its readiness probe. */
    boolean losesLeader() {
        return fault == Fault.ONE_WAY_LINK || fault == Fault.CUT_FROM_PEER;
    }

    /** Whether a sick store must go on serving every kind of request, through the leader if necessary. */
    boolean sickStoreServes() {
        return !losesLeader() && !victimExits() && fault != Fault.DESCRIPTORS;
    }

    boolean victimExits() {
        return fault == Fault.IO_ERROR
                || fault == Fault.DEAD_BEHIND_PROXY
                || (fault == Fault.DAMAGED_BLOCK && target == Target.COORDINATOR);
    }
}
