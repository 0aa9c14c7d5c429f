package dev.ashlar.coordinator.view;

import java.util.Optional;

import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.ProcessReport;
import dev.ashlar.coordinator.membership.Timing;

/** The phase of a coordinator: the one that it reports itself, for as long as it responds. */
public final class CoordinatorPhases {
    /** Longest time for which a coordinator still responds after it was permitted to stop. */
    private static final long STOPS_WITHIN_MS = 10_000;

    /**
     * The last response of a coordinator.
     *
     * @param missed whether a later request got no response
     */
    public record Heard(ProcessReport report, long msAgo, boolean missed) {}

    private CoordinatorPhases() {}

    /**
     * @param heard empty when the coordinator has never responded to this process
     * @param permittedMs when it was last permitted to stop, by the wall clock; 0 for never
     */
    public static PhaseAndReason of(Optional<Heard> heard, long permittedMs, long wallMs) {
        if (heard.isEmpty()) {
            return new PhaseAndReason(Phase.DOWN, "");
        }
        ProcessReport report = heard.get().report();
        // An incarnation is the time of the start, so a permission before it was for an earlier process.
        boolean stops = Phase.of(report.phase()) == Phase.STOPPING
                || (permittedMs > report.incarnation() && wallMs - heard.get().msAgo() - permittedMs < STOPS_WITHIN_MS);
        if (stops) {
            return heard.get().missed() ? PhaseAndReason.STOPPED : PhaseAndReason.STOPPING;
        }
        return heard.get().missed() && heard.get().msAgo() > Timing.FRESH_MS
                ? PhaseAndReason.VANISHED
                : new PhaseAndReason(Phase.of(report.phase()), report.phaseReason());
    }
}
