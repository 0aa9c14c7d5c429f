package dev.ashlar.common.cluster;

/**
 * What a coordinator reports of its own process.
 *
 * @param phase the word of a {@link Phase}
 * @param crash how the previous process on its disk ended; empty after a planned stop
 */
public record ProcessReport(String version, long incarnation, String phase, String phaseReason, String crash) {
    /** Of an older version, which reports only that it runs. */
    public static final ProcessReport UNKNOWN = new ProcessReport("", 0, Phase.SERVING.word(), "", "");

    public ProcessReport {
        version = version == null ? "" : version;
        phaseReason = phaseReason == null ? "" : phaseReason;
        crash = crash == null ? "" : crash;
    }
}
