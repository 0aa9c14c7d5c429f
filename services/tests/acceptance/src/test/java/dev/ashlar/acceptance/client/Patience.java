package dev.ashlar.acceptance.client;

import java.time.Duration;
import java.util.concurrent.Callable;

import org.awaitility.Awaitility;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.client.error.AshlarException;

/** Repeats a test's own call during a fault. A longer timeout of the client would also wait longer for a frozen store. */
final class Patience {
    private Patience() {}

    static <T> T call(Callable<T> call) {
        return Awaitility.await()
                .atMost(LocalCluster.WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(AshlarException.class)
                .until(call, _ -> true);
    }
}
