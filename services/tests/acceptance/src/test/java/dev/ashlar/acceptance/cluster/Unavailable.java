package dev.ashlar.acceptance.cluster;

import java.time.Duration;

import org.awaitility.Awaitility;

/** The failure of a check whose request was not served, as during an election. It says nothing about the data. */
public final class Unavailable extends AssertionError {
    public Unavailable(String message) {
        super(message);
    }

    /** Repeats a check while the cluster is unavailable. Any other failure, such as a wrong value, is final. */
    public static void retry(String what, Runnable check) {
        Awaitility.await(what)
                .atMost(LocalCluster.WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(Unavailable.class)
                .until(() -> {
                    check.run();
                    return true;
                });
    }
}
