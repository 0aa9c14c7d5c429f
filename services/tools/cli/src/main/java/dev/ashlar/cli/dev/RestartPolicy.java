package dev.ashlar.cli.dev;

import java.time.Duration;

/**
 * Exponential backoff for restarting a crashed process.
 *
 * <ol>
 *   <li>A process that ran for a minute or more is restarted after one second.
 *   <li>Each crash within a minute of starting doubles the delay, up to 30 seconds.
 *   <li>If a process crashes quickly three times in a row before the cluster has ever been ready, {@code ashlar dev}
 *       exits. The cause is unlikely to go away, and the user who has just started the cluster should see it.
 * </ol>
 *
 * @param quickDeaths number of consecutive crashes, each after less than a minute
 */
public record RestartPolicy(int quickDeaths) {
    static final Duration STEADY = Duration.ofMinutes(1);
    static final Duration PAUSE_MAX = Duration.ofSeconds(30);
    static final int QUICK_DEATHS_AT_START_MAX = 3;

    /** The initial state, for a process that has not crashed. */
    public static final RestartPolicy FRESH = new RestartPolicy(0);

    /** Returns the policy with one more crash counted. An {@code uptime} of a minute or more resets the count to 1. */
    public RestartPolicy died(Duration uptime) {
        return new RestartPolicy(uptime.compareTo(STEADY) >= 0 ? 1 : quickDeaths + 1);
    }

    /** The delay before restarting the crashed process: 1 s, doubling with each further quick crash, up to 30 s. */
    public Duration pause() {
        int doublings = Math.clamp(quickDeaths - 1L, 0, 10);
        Duration pause = Duration.ofSeconds(1L << doublings);
        return pause.compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : pause;
    }

    /** Whether to stop restarting, because the process keeps crashing during the cluster's first startup. */
    public boolean shouldGiveUp(boolean wasEverReady) {
        return !wasEverReady && quickDeaths >= QUICK_DEATHS_AT_START_MAX;
    }
}
