package dev.ashlar.client;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.ashlar.client.error.UnknownOutcomeException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Timeout(60)
@Tag("slow")
class HeldLockTest {
    private static final Duration TTL = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofHours(1);
    private static final String HELD = "{\"fencing_token\":7}";

    private final ScriptedStore store = new ScriptedStore();
    private final ScriptedStore other = new ScriptedStore();
    private final AshlarClient client = AshlarClient.builder()
            .endpoints(store.url() + "," + other.url())
            .timeout(LONG)
            .toLeaders(false)
            .build();

    @AfterEach
    void close() {
        client.close();
        store.close();
        other.close();
    }

    @Test
    void theWaitDoesNotCountAgainstTheTtl() {
        grantLate();
        other.answers(200, HELD);

        HeldLock lock = client.lock("l", TTL, LONG).orElseThrow();

        long endNanos = lock.left().toNanos() + System.nanoTime();
        assertThat(Duration.ofNanos(endNanos - store.asked.getFirst().nanos())).isGreaterThan(TTL.multipliedBy(2));
    }

    @Test
    void aLockThatWentToAnotherOwnerBeforeItsResponseArrivedIsNotReturned() {
        grantLate();
        other.refuses(409, "locked");

        assertThat(client.lock("l", TTL, Duration.ZERO)).isEmpty();
    }

    @Test
    void aLateGrantThatCannotBeRenewedHasAnUnknownOutcome() {
        grantLate();
        other.refuses(503, "disk_full");

        assertThatExceptionOfType(UnknownOutcomeException.class).isThrownBy(() -> client.lock("l", TTL, LONG));
    }

    /** Regression: the attempt took a third of the client's timeout, here 20 minutes. */
    @Test
    void aRenewalLeavesAFrozenStoreWhateverTheTimeout() {
        store.answers(200, HELD);
        other.answers(200, HELD);
        HeldLock lock = client.lock("l", TTL, Duration.ZERO).orElseThrow();

        store.hesitates(LONG);

        assertThat(lock.renew()).isTrue();
        assertThat(other.asked).isNotEmpty();
    }

    @Test
    void aRenewalSucceedsWhenEveryStoreIsSlowerThanItsFirstAttempt() {
        store.answers(200, HELD);
        other.refuses(503, "no_leader");
        HeldLock lock = client.lock("l", TTL, Duration.ZERO).orElseThrow();

        store.hesitates(Duration.ofMillis(1_100));

        assertThat(lock.renew()).isTrue();
    }

    @Test
    void theLossIsReportedWhileARenewalHangs() throws InterruptedException {
        store.answers(200, HELD);
        other.answers(200, HELD).hesitates(LONG);
        HeldLock lock = client.lock("l", TTL, Duration.ZERO).orElseThrow();
        store.hesitates(LONG);
        CountDownLatch lost = new CountDownLatch(1);

        lock.keep(lost::countDown);

        lost.await();
        assertThat(lock.left()).isLessThan(Duration.ofMillis(1));
    }

    /** The first store grants the lock after a whole TTL, and leaves later requests to the other. */
    private void grantLate() {
        store.answers(200, HELD).refuses(503, "draining").hesitates(TTL);
    }
}
