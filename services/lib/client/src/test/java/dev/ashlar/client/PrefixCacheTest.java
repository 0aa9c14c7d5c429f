package dev.ashlar.client;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

@Timeout(60)
class PrefixCacheTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String OPEN = "id: c0\nevent: open\ndata: {\"marks_complete\":true}\n\n";

    private final ScriptedStore store = new ScriptedStore();
    private final BlockingQueue<Set<String>> views = new LinkedBlockingQueue<>();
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
    @CsvSource({"refused, unauthenticated", "refused, conflict", "resync, compacted"})
    void theCacheListsAgainAfterItsWatchHasEnded(String event, String code) throws InterruptedException {
        serves(OPEN + "event: " + event + "\ndata: {\"code\":\"" + code + "\"}\n\n", "a");
        store.refuses(401, "unauthenticated");
        serves(OPEN, "b");

        PrefixCache cache = client.cache("", view -> {
            views.add(view.keySet());
            throw new IllegalStateException("a listener's failure does not end the cache");
        });

        assertThat(List.of(views.take(), views.take())).containsExactly(Set.of("a"), Set.of("b"));
        assertThat(cache.state()).isEqualTo(PrefixCache.State.CURRENT);
        assertThat(cache.failure()).isEmpty();
    }

    @Test
    void aCacheThatHasFailedKeepsItsViewAndTellsWhy() throws InterruptedException {
        serves(OPEN + "event: refused\ndata: {\"code\":\"unauthenticated\"}\n\n", "a");
        store.refuses(401, "unauthenticated");

        PrefixCache cache = client.cache("");

        assertThat(cache.awaitLoaded(ChronoUnit.FOREVER.getDuration())).isTrue();
        await().atMost(LONG).until(() -> cache.failure().isPresent());
        assertThat(cache.failure().orElseThrow()).hasMessageStartingWith("unauthenticated");
        assertThat(cache.state()).isEqualTo(PrefixCache.State.STALE);
        assertThat(cache.view()).containsOnlyKeys("a");
    }

    @Test
    void aCacheThatWasNeverLoadedIsNotEmpty() throws InterruptedException {
        store.refuses(403, "forbidden");
        PrefixCache cache = client.cache("");
        await().atMost(LONG).until(() -> cache.failure().isPresent());

        assertThat(cache.state()).isEqualTo(PrefixCache.State.LOADING);
        assertThatIllegalStateException().isThrownBy(cache::view).havingCause().withMessageStartingWith("forbidden");
        client.close();
        assertThat(cache.awaitLoaded(ChronoUnit.FOREVER.getDuration())).isFalse();
        assertThat(cache.state()).isEqualTo(PrefixCache.State.CLOSED);
    }

    @Test
    void awaitLoadedWaitsForTheListener() throws InterruptedException {
        serves(OPEN, "a");
        Semaphore mayReturn = new Semaphore(0);
        PrefixCache cache = client.cache("", view -> mayReturn.acquireUninterruptibly());
        await().atMost(LONG).until(mayReturn::hasQueuedThreads);

        boolean loadedEarly = cache.awaitLoaded(Duration.ZERO);
        mayReturn.release();

        assertThat(loadedEarly).isFalse();
        assertThat(cache.awaitLoaded(LONG)).isTrue();
    }

    @Test
    void closeWaitsForTheListenerAndDoesNotInterruptIt() throws InterruptedException {
        serves(OPEN, "a");
        Semaphore mayReturn = new Semaphore(0);
        AtomicBoolean finished = new AtomicBoolean();
        PrefixCache cache = client.cache("", view -> {
            mayReturn.acquireUninterruptibly();
            finished.set(!Thread.currentThread().isInterrupted());
        });
        await().atMost(LONG).until(mayReturn::hasQueuedThreads);
        Thread.ofVirtual().start(() -> {
            await().atMost(LONG).until(() -> cache.state() == PrefixCache.State.CLOSED);
            mayReturn.release();
        });

        cache.close();

        assertThat(finished).isTrue();
    }

    @Test
    void aCacheIsStaleWhileChangesWaitForItsListener() {
        serves(OPEN + "event: put\ndata: {\"key\":\"a\",\"revision\":2,\"complete\":true}\n\n", "a");
        Semaphore mayReturn = new Semaphore(0);
        PrefixCache cache = client.cache("", view -> mayReturn.acquireUninterruptibly());

        try {
            await().atMost(LONG.dividedBy(2)).until(() -> cache.state() == PrefixCache.State.STALE);
        } finally {
            mayReturn.release(2);
        }

        await().atMost(LONG).until(() -> cache.state() == PrefixCache.State.CURRENT);
    }

    @Test
    void aCacheTellsThatItsListHasSkippedKeys() throws InterruptedException {
        store.cuts(OPEN, LONG).answers(200, "{\"items\":[{\"key\":\"a\",\"revision\":1}],\"omitted\":true}");

        PrefixCache cache = client.cache("");

        assertThat(cache.awaitLoaded(LONG)).isTrue();
        assertThat(cache.failure().orElseThrow()).hasMessageStartingWith("incomplete");
        assertThat(cache.isComplete()).isFalse();
        assertThat(cache.view()).containsOnlyKeys("a");
    }

    /** The responses to a watch, a list and its index. */
    private void serves(String events, String key) {
        String page = "{\"items\":[{\"key\":\"" + key + "\",\"revision\":1}],\"cursor\":null}";
        store.streams(events).answers(200, page).answers(200, page);
    }
}
