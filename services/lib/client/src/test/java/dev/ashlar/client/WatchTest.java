package dev.ashlar.client;

import java.time.Duration;
import java.util.concurrent.FutureTask;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Timeout(60)
class WatchTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final String OPEN = "id: c0\nevent: open\ndata: {}\n\n";
    private static final String PUT = "id: c2\nevent: put\ndata: {\"key\":\"a\",\"revision\":1}\n\n";

    private final ScriptedStore store = new ScriptedStore();
    private final AshlarClient client = AshlarClient.builder()
            .endpoints(store.url())
            .timeout(LONG)
            .toLeaders(false)
            .build();

    @AfterEach
    void close() {
        client.close();
        store.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 401, 403, 404, 500, 502, 504})
    @Tag("slow")
    void resumesAfterTheErrorOfAProxy(int status) throws InterruptedException {
        store.answers(200, OPEN)
                .answers(status, "<html>Gateway</html>", "Content-Type", "text/html")
                .cuts(PUT, LONG);

        try (Watch watch = client.watch("a")) {
            assertThat(watch.poll(LONG)).map(Change::key).contains("a");
        }

        assertThat(store.asked.get(2).header("Last-event-id")).isEqualTo("c0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"unauthenticated", "forbidden"})
    void resumesAfterABriefRefusalOfItsToken(String code) throws InterruptedException {
        store.answers(200, OPEN + refusal(code)).refuses(401, code).cuts(PUT, LONG);

        try (Watch watch = client.watch("a")) {
            assertThat(watch.poll(LONG)).isPresent();
        }
    }

    @Test
    void endsIfEveryConnectionIsOpenedAndRefused() {
        store.answers(200, OPEN + refusal("forbidden"));

        try (Watch watch = client.watch("a", "", Duration.ofSeconds(1))) {
            assertThatThrownBy(() -> watch.poll(LONG)).hasMessageStartingWith("forbidden");
        }
    }

    private static String refusal(String code) {
        return "event: refused\ndata: {\"code\":\"" + code + "\"}\n\n";
    }

    @Test
    void heartbeatsAdvanceTheCursorButNotPastAChangeThatWasNotTaken() throws InterruptedException {
        store.answers(200, OPEN + ": heartbeat\nid: c1\n\n" + PUT + ": heartbeat\nid: c3\n\n")
                .cuts(": note\n\n", LONG);

        try (Watch watch = client.watch("a")) {
            await().atMost(LONG).until(() -> store.asked.size() == 2);

            assertThat(watch.cursor()).isEqualTo("c1");
            assertThat(watch.poll(LONG)).map(Change::cursor).contains("c2");
            assertThat(watch.cursor()).isEqualTo("c3");
        }
    }

    @Test
    void closingEndsTheLoopOfAConsumer() throws Exception {
        store.cuts(OPEN, LONG);
        Watch watch = client.watch("a");
        var polled = new FutureTask<>(() -> watch.poll(LONG));
        Thread consumer = Thread.ofPlatform().daemon().start(polled);
        await().atMost(LONG).until(() -> consumer.getState() == Thread.State.TIMED_WAITING);
        assertThat(watch.isClosed()).isFalse();

        watch.close();

        assertThat(polled.get()).isEmpty();
        assertThat(watch.isClosed()).isTrue();
        assertThat(watch.poll(Duration.ZERO)).isEmpty();
    }

    @Test
    void aSlowConsumerGetsMoreChangesThanAreReadAhead() throws InterruptedException {
        store.cuts(OPEN + PUT.repeat(1_000), LONG);

        try (Watch watch = client.watch("a")) {
            for (int taken = 0; taken < 1_000; taken++) {
                assertThat(watch.poll(LONG)).isPresent();
            }
            assertThat(watch.poll(Duration.ZERO)).isEmpty();
        }
    }

    @Test
    void tellsWhichChangeEndsATransaction() throws InterruptedException {
        store.cuts(
                OPEN.replace("{}", "{\"marks_complete\":true}") + PUT + PUT.replace("}", ",\"complete\":true}"), LONG);

        try (Watch watch = client.watch("a")) {
            assertThat(watch.poll(LONG).map(change -> watch.isComplete())).contains(false);
            assertThat(watch.poll(LONG).map(change -> watch.isComplete())).contains(true);
        }
    }
}
