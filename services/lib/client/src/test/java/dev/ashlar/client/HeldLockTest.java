package dev.ashlar.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.client.error.AshlarException;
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
        assertThat(lock.left()).isLessThan(TTL.dividedBy(3).plusMillis(1));
    }

    @Test
    void aKeptLockAndAKeptLeaseLeaveAThirdOfTheirTtlToStop() {
        store.on("POST /v1/locks", 200, HELD).on("POST /v1/leases", 200, "{\"id\":\"ff\",\"ttl_ms\":3000}");
        other.outage(true);
        HeldLock lock = client.lock("l", Duration.ofSeconds(3), Duration.ZERO).orElseThrow();
        HeldLease lease = client.leases().grant(Duration.ofSeconds(3));
        CompletableFuture<Duration> ofLock = new CompletableFuture<>();
        CompletableFuture<Duration> ofLease = new CompletableFuture<>();

        store.outage(true);
        lock.keep(() -> ofLock.complete(lock.left()));
        lease.keep(() -> ofLease.complete(lease.left()));

        assertThat(lock.hold().deadline()).isEqualTo(Duration.ofSeconds(2));
        assertThat(List.of(ofLock.join(), ofLease.join())).allMatch(left -> left.toMillis() <= 1_001);
    }

    @ParameterizedTest
    @CsvSource({"401, unauthenticated", "403, forbidden", "404, ''", "409, ''", "500, internal"})
    void aBriefRefusalDoesNotEndTheWaitForALock(int status, String code) {
        store.refuses(409, "locked").refuses(status, code).answers(200, HELD);

        assertThat(client.lock("l", LONG, LONG)).isPresent();
    }

    @Test
    void aBriefRefusalDoesNotEndTheWaitForALockInAKeyspace() {
        store.refuses(409, "locked")
                .refuses(401, "unauthenticated")
                .refuses(403, "forbidden")
                .answers(200, "{\"fencing_token\":8,\"lease\":\"ff\"}");

        try (AshlarClient team = AshlarClient.builder()
                .endpoints(store.url())
                .keyspace("team")
                .toLeaders(false)
                .timeout(LONG)
                .build()) {
            assertThat(team.lock("l", LONG, LONG)).map(HeldLock::fencingToken).contains(8L);
        }
    }

    @Test
    void theConflictOfAProxyIsNoLossOfTheLock() {
        store.answers(200, HELD).answers(409, "<html>Conflict</html>").answers(200, HELD);
        HeldLock lock = client.lock("l", LONG, Duration.ZERO).orElseThrow();

        assertThatExceptionOfType(AshlarException.class).isThrownBy(lock::renew);
        assertThat(lock.renew()).isTrue();
    }

    @Test
    void anInterruptedThreadReleasesItsLockAndItsLease() {
        store.answers(200, HELD)
                .answers(201, "{\"id\":\"ff\",\"ttl_ms\":3600000}")
                .answers(204, "");

        try (var _ = client.lock("l", LONG, Duration.ZERO).orElseThrow().keep(() -> {});
                var _ = client.leases().grant(LONG).keep(() -> {})) {
            Thread.currentThread().interrupt();
        }

        assertThat(Thread.interrupted()).isTrue();
        assertThat(store.asked)
                .extracting(ScriptedStore.Asked::method)
                .containsExactly("POST", "POST", "DELETE", "DELETE");
    }

    @Test
    void renewalsAndReleasesCarryTheFence() {
        store.answers(200, HELD).answers(200, HELD).refuses(412, "fenced");
        HeldLock lock = client.lock("l", "pod-1", LONG, Duration.ZERO).orElseThrow();

        assertThat(lock.renew()).isTrue();
        assertThat(lock.release()).isFalse();

        assertThat(store.asked)
                .extracting(asked -> asked.header("Ashlar-fencing"))
                .containsExactly("", "l=7", "l=7");
    }

    @Test
    void aLockIsReleasedOnlyOnce() {
        store.answers(200, HELD).answers(204, "");

        try (HeldLock lock = client.lock("l", "pod-1", LONG, Duration.ZERO).orElseThrow()) {
            assertThat(lock.release()).isTrue();
        }

        assertThat(store.asked).hasSize(2);
    }

    @Test
    void aFencedRenewalIsALossAndReleasesNothing() {
        store.answers(200, HELD).refuses(412, "fenced");
        HeldLock lock = client.lock("l", "pod-1", LONG, Duration.ZERO).orElseThrow();

        assertThat(lock.renew()).isFalse();

        assertThat(store.asked).extracting(ScriptedStore.Asked::method).containsExactly("POST", "POST");
    }

    /** The first store grants the lock after a whole TTL, and leaves later requests to the other. */
    private void grantLate() {
        store.answers(200, HELD).refuses(503, "draining").hesitates(TTL);
    }
}
