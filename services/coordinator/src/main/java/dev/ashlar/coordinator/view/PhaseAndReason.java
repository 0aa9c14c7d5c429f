package dev.ashlar.coordinator.view;

import dev.ashlar.common.cluster.Phase;

/** The phase of a process, with the details for people; the reason may be empty. */
public record PhaseAndReason(Phase phase, String reason) {
    static final PhaseAndReason SERVING = new PhaseAndReason(Phase.SERVING, "");
    static final PhaseAndReason STOPPING = new PhaseAndReason(Phase.STOPPING, "");
    static final PhaseAndReason STOPPED = new PhaseAndReason(Phase.DOWN, Phase.PLANNED_STOP);
    static final PhaseAndReason VANISHED =
            new PhaseAndReason(Phase.DOWN, "no stop was announced: crashed, hung or cut off");
    static final PhaseAndReason UNKNOWN = new PhaseAndReason(Phase.UNKNOWN, "");
}
