package dev.ashlar.client;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Timeout(60)
class SupervisorTest {
    private final Set<Supervisor> running = ConcurrentHashMap.newKeySet();
    private final Supervisor supervisor = new Supervisor("election job", running, Duration.ofMillis(50));
    private final AtomicInteger releases = new AtomicInteger();

    private final Hold hold = new Hold("lock job", Duration.ofHours(1), System.nanoTime()) {
        @Override
        boolean sendRenewal(Duration attemptLimit) {
            return true;
        }

        @Override
        boolean sendRelease() {
            releases.incrementAndGet();
            return true;
        }
    };

    /** A listener that calls {@code System.exit} during a shutdown never returns. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void closeReleasesTheHoldOfAListenerThatDoesNotReturn(boolean blocksAtTheBeginning) throws InterruptedException {
        CountDownLatch began = new CountDownLatch(1);
        Semaphore mayReturn = new Semaphore(0);
        Runnable beginning = () -> {
            began.countDown();
            if (blocksAtTheBeginning) {
                mayReturn.acquireUninterruptibly();
            }
        };
        supervisor.start(() -> supervisor.hold(hold, beginning, mayReturn::acquireUninterruptibly));
        began.await();

        supervisor.close();

        assertThat(releases).hasValue(1);
        assertThat(hold.isValid()).isFalse();
        mayReturn.release(2);
        await().atMost(Duration.ofMinutes(1)).until(running::isEmpty);
        assertThat(releases).hasValue(1);
    }
}
