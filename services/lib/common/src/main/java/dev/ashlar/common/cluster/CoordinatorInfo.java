package dev.ashlar.common.cluster;

/**
 * A coordinator.
 *
 * @param leader whether it leads the coordinators' group
 * @param silent whether it has not responded to the leader for a long time
 * @param version empty when it is not known
 * @param incarnation higher with each start of the process; 0 when it is not known
 * @param phase the word of a {@link Phase}
 */
public record CoordinatorInfo(
        String name,
        String httpAddress,
        boolean leader,
        boolean silent,
        String version,
        long incarnation,
        String phase,
        String phaseReason) {

    /** A missing phase is derived from {@code silent}. */
    public CoordinatorInfo {
        version = version == null ? "" : version;
        phase = phase == null || phase.isEmpty() ? (silent ? Phase.DOWN : Phase.SERVING).word() : phase;
        phaseReason = phaseReason == null ? "" : phaseReason;
    }

    /** A coordinator that responds, of which nothing else is known. */
    public CoordinatorInfo(String name, String httpAddress, boolean leader) {
        this(name, httpAddress, leader, false, "", 0, "", "");
    }

    /** A copy for a process that has lost contact with the leading coordinator. */
    public CoordinatorInfo outdated() {
        return new CoordinatorInfo(name, httpAddress, leader, silent, version, incarnation, Phase.UNKNOWN.word(), "");
    }
}
