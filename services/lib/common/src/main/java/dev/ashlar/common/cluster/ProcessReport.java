package dev.ashlar.common.cluster;

import java.util.List;

/**
 * What a coordinator reports of its own process.
 *
 * @param phase the word of a {@link Phase}
 * @param crash how the previous process on its disk ended; empty after a planned stop
 * @param alarms see {@link Alarms}
 * @param warnings lines for {@link ClusterView#warnings}
 * @param node the machine that runs the process; empty when it is unknown, as is {@code zone}
 */
public record ProcessReport(
        String version,
        long incarnation,
        String phase,
        String phaseReason,
        String crash,
        List<String> alarms,
        List<String> warnings,
        String node,
        String zone) {
    /** The report assumed for a coordinator that has sent none. */
    public static final ProcessReport UNKNOWN =
            new ProcessReport("", 0, Phase.SERVING.word(), "", "", List.of(), List.of(), "", "");

    public ProcessReport {
        version = version == null ? "" : version;
        phaseReason = phaseReason == null ? "" : phaseReason;
        crash = crash == null ? "" : crash;
        alarms = alarms == null ? List.of() : List.copyOf(alarms);
        warnings = warnings == null ? List.of() : List.copyOf(warnings);
        node = node == null ? "" : node;
        zone = zone == null ? "" : zone;
    }
}
