package dev.ashlar.client;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SupervisorTest {
    private final Set<Supervisor> running = ConcurrentHashMap.newKeySet();
    private final Supervisor supervisor = new Supervisor("election job", running, Duration.ofMillis(50));
    private final AtomicInteger releases = new AtomicInteger();

    private volatile boolean isHeld = true;

    private final Hold hold = new Hold("lock job", Duration.ofHours(1), System.nanoTime()) {
        @Override
        boolean sendRenewal(Duration attemptLimit) {
            return isHeld;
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

    /** The former leader is in {@code System.exit}, and a registration of its client cannot reach the cluster. */
    @Test
    void closeWaitsNeitherForALostTermNorForTheRecipesBesideIt() throws InterruptedException {
        Supervisor election = new Supervisor("election job", running, Duration.ofHours(1));
        Supervisor registration = new Supervisor("registration of a", running, Duration.ofHours(1));
        CountDownLatch blocked = new CountDownLatch(2);
        Semaphore mayReturn = new Semaphore(0);
        Runnable block = () -> {
            blocked.countDown();
            mayReturn.acquireUninterruptibly();
        };
        isHeld = false;
        election.start(() -> election.hold(hold, hold::renew, block));
        registration.start(block::run);
        blocked.await();

        Supervisor.closeAll(List.of(registration, election));

        assertThat(running).hasSize(2);
        mayReturn.release(2);
        await().atMost(Duration.ofMinutes(1)).until(running::isEmpty);
    }
}
