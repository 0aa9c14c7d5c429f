package dev.ashlar.coordinator.rollout.verdict;

/** The result of one round of probes at one store. */
public record ProbeResult(Outcome outcome, String detail) {
    public static final ProbeResult PASSED = new ProbeResult(Outcome.PASSED, "");

    public enum Outcome {
        PASSED,
        /** An error or no response, which an election can cause too. */
        FAILED,
        /** A successful response with the wrong content. */
        WRONG,
        NOT_RUN,
        /** A failure because the probes' keyspace does not exist. */
        NO_KEYSPACE
    }

    boolean isFault() {
        return outcome != Outcome.PASSED && outcome != Outcome.NOT_RUN;
    }

    public static ProbeResult notRun(String why) {
        return new ProbeResult(Outcome.NOT_RUN, why);
    }
}
