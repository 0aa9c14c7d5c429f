package dev.ashlar.coordinator.rollout;

/** The time of a soak. An outage of the API server stops the probes, so its duration does not count. */
final class SoakClock {
    private long elapsedMs;
    private long sampledMs;
    private boolean isPaused;

    SoakClock(long nowMs) {
        sampledMs = nowMs;
    }

    /** Leaves out the time from the last sample to the next one. */
    void pause() {
        isPaused = true;
    }

    /** Returns the second of the soak for a sample that is taken now. */
    long sample(long nowMs) {
        elapsedMs += isPaused ? 0 : nowMs - sampledMs;
        sampledMs = nowMs;
        isPaused = false;
        return elapsedMs / 1_000;
    }
}
