package dev.ashlar.client;

import java.net.http.HttpClient;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.ashlar.client.error.AshlarException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** What the client takes from its application, and what it tells it. */
@Timeout(60)
class GoodGuestTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String PUT = "id: c1\nevent: put\ndata: {\"key\":\"a\"}\n\n";
    private static final String HELD = "{\"fencing_token\":7}";

    private final ScriptedStore store = new ScriptedStore();
    private final AshlarClientBuilder builder =
            AshlarClient.builder().endpoints(store.url()).timeout(LONG);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void watchesShareOneHttpClientThatEndsWithTheLastUser() {
        store.cuts(PUT, LONG);
        Set<Thread> before = threads("HttpClient-", "ashlar-");
        List<Watch> watches = new ArrayList<>();

        try (AshlarClient client = builder.build()) {
            for (int i = 0; i < 20; i++) {
                watches.add(client.watchKey("a"));
            }
            assertThat(threads("HttpClient-"))
                    .filteredOn(thread ->
                            !before.contains(thread) && thread.getName().endsWith("SelectorManager"))
                    .hasSize(1);
            watches.forEach(Watch::close);
        }

        await().atMost(LONG.dividedBy(2))
                .untilAsserted(() -> assertThat(before).containsAll(threads("HttpClient-", "ashlar-")));
        assertThat(store.asked.getFirst().uri()).isEqualTo("/v1/watch?key=a");
    }

    @Test
    void aWatchOutlivesItsClient() throws InterruptedException {
        CountDownLatch closed = new CountDownLatch(1);
        store.cuts(PUT, LONG).beforeEachResponse(() -> await().atMost(LONG).until(() -> closed.getCount() == 0));
        AshlarClient client = builder.build();

        try (Watch watch = client.watch("a", "c0")) {
            client.close();
            closed.countDown();

            assertThat(watch.poll(Duration.ofMillis(Long.MAX_VALUE))).isPresent();
        }
    }

    @Test
    void theApplicationsHttpClientIsTheOnlyOneAndStaysOpen() throws InterruptedException {
        store.answers(200, "v").cuts(PUT, LONG).answers(200, "v");
        try (HttpClient http = HttpClient.newHttpClient()) {
            Set<Thread> before = threads("HttpClient-");

            try (AshlarClient client = builder.httpClient(http).build()) {
                assertThat(client.get("a")).isPresent();
                try (Watch watch = client.watch("a")) {
                    assertThat(watch.poll(LONG)).isPresent();
                    assertThat(threads("HttpClient-"))
                            .noneMatch(thread ->
                                    !before.contains(thread) && thread.getName().endsWith("SelectorManager"));
                }
            }

            try (AshlarClient second = builder.build()) {
                assertThat(second.get("a")).isPresent();
            }
            assertThat(store.asked.getFirst().headers()).doesNotContainKey("Upgrade");
        }
    }

    @Test
    void aLossHasTheErrorOfTheLastRenewalAsItsCause() throws InterruptedException {
        store.answers(200, HELD);
        try (AshlarClient client = builder.build()) {
            HeldLock lock = client.lock("l", Duration.ofSeconds(1), ChronoUnit.FOREVER.getDuration())
                    .orElseThrow();
            store.refuses(401, "unauthenticated");
            lock.renew();
            assertThatThrownBy(lock::renew).isInstanceOf(AshlarException.class);
            CountDownLatch lost = new CountDownLatch(1);

            lock.keep(lost::countDown);
            lost.await();

            AshlarException loss = lock.lossCause().orElseThrow();
            assertThat(loss.code()).isEqualTo("expired");
            assertThat(loss).cause().hasMessageStartingWith("unauthenticated");
        }
    }

    private static Set<Thread> threads(String... prefixes) {
        Set<Thread> found = new HashSet<>(Thread.getAllStackTraces().keySet());
        found.removeIf(thread -> List.of(prefixes).stream().noneMatch(thread.getName()::startsWith));
        return found;
    }
}
