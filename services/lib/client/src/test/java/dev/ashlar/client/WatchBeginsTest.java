package dev.ashlar.client;

import java.time.Duration;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.error.UnreachableException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** "Open a watch, then list" misses nothing: what is written after {@code watch} has returned is told. */
@Timeout(120)
@Tag("slow")
class WatchBeginsTest {
    private static final String OPEN = "id: c0\nevent: open\ndata: {}\n\n";
    private static final String PUT = "id: c1\nevent: put\ndata: {\"key\":\"a\",\"revision\":1}\n\n";
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final ScriptedStore store = new ScriptedStore();
    private final ScriptedStore other = new ScriptedStore();

    @AfterEach
    void close() {
        store.close();
        other.close();
    }

    private static AshlarClient client(String endpoints, Duration timeout) {
        return AshlarClient.builder()
                .endpoints(endpoints)
                .timeout(timeout)
                .toLeaders(false)
                .build();
    }

    /** Regression: {@code watch} returned before any store had opened it, and missed what was written until then. */
    @Test
    void itHasBegunWhenItIsThere() {
        store.answers(200, OPEN);
        store.hesitates(Duration.ofMillis(500));
        try (AshlarClient client = client(ScriptedStore.deadAddress() + "," + store.url(), LONG);
                Watch watch = client.watch("a")) {
            assertThat(watch.cursor()).isEqualTo("c0");
        }
    }

    /** As the standard has them: a blank behind the colon may be missing, and data may stand on several lines. */
    @Test
    void eventsOfOtherServersAreRead() throws Exception {
        store.answers(200, OPEN + ":note\nid:c1\nevent:put\ndata:{\"key\":\"a\",\ndata: \"revision\":1}\n\n");
        try (AshlarClient client = client(store.url(), LONG);
                Watch watch = client.watch("a")) {
            assertThat(watch.poll(LONG).orElseThrow().key()).isEqualTo("a");
            assertThat(watch.cursor()).isEqualTo("c1");
        }
    }

    /** Regression: one store that hung used up all the time to find another one. */
    @Test
    void aStoreThatHangsIsNotWaitedForAllTheTime() {
        store.answers(200, OPEN);
        store.hesitates(LONG);
        other.answers(200, OPEN);
        try (AshlarClient client = client(store.url() + "," + other.url(), Duration.ofSeconds(10));
                Watch watch = client.watch("a")) {
            assertThat(watch.cursor()).isEqualTo("c0");
        }
    }

    @Test
    void itIsNotThereWhenNobodyOpensIt() {
        store.answers(200, OPEN);
        store.hesitates(LONG);
        // Open, but without a word.
        other.cuts("", LONG);
        for (String endpoint : new String[] {ScriptedStore.deadAddress(), store.url(), other.url()}) {
            try (AshlarClient client = client(endpoint, SHORT)) {
                assertThatExceptionOfType(UnreachableException.class).isThrownBy(() -> client.watch("a"));
            }
        }
    }

    @Test
    void whoIsRefusedIsToldAtOnce() {
        store.refuses(403, "forbidden");
        try (AshlarClient client = client(store.url(), LONG)) {
            assertThat(catchThrowableOfType(AshlarException.class, () -> client.watch("a"))
                            .code())
                    .isEqualTo("forbidden");
        }
    }

    /**
     * Regression: a watch ended, instead of going on at another store, when its connection broke after a long
     * silence.
     */
    @Test
    void aConnectionThatBreaksAfterALongSilenceIsReplaced() throws InterruptedException {
        Duration timeout = Duration.ofSeconds(3);
        store.cuts(OPEN, timeout.plus(SHORT)).answers(200, PUT);
        try (AshlarClient client = client(store.url(), timeout);
                Watch watch = client.watch("a")) {
            assertThat(watch.poll(LONG)).isPresent();
        }
    }
}
