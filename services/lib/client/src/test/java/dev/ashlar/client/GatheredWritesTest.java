package dev.ashlar.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.client.error.PreconditionFailedException;
import dev.ashlar.client.error.UnknownOutcomeException;
import dev.ashlar.client.error.UnreachableException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Writes of many threads share requests, and each thread learns what became of its own. */
@Timeout(180)
@Tag("slow")
class GatheredWritesTest {
    private static final int THREADS = 40;
    private static final Duration LONG = Duration.ofMinutes(1);

    private final KeysStore store = new KeysStore();
    private final AshlarClient client = client(LONG);

    private AshlarClient client(Duration timeout) {
        return AshlarClient.builder()
                .endpoints("http://" + store.address())
                .timeout(timeout)
                .build();
    }

    @AfterEach
    void close() {
        client.close();
        store.close();
    }

    private interface Write {
        void run(String key, int round);
    }

    /** Each thread writes its own key, one write after the other, until enough has happened. */
    private void write(BooleanSupplier enough, Write write) throws Exception {
        List<Future<?>> writers = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < THREADS; i++) {
                String key = "key-" + i;
                writers.add(threads.submit(() -> {
                    for (int round = 0; !enough.getAsBoolean(); round++) {
                        write.run(key, round);
                    }
                }));
            }
        }
        for (Future<?> writer : writers) {
            writer.get();
        }
    }

    @Test
    void eachThreadGetsTheResultsOfItsOwnWritesInTheirOrder() throws Exception {
        write(() -> store.batches.get() >= 50, (key, round) -> {
            Written first = client.put(key, "first " + round);
            assertThat(first.key()).isEqualTo(key);
            assertThat(first.created()).isTrue();
            PreconditionFailedException exists = catchThrowableOfType(
                    PreconditionFailedException.class,
                    () -> client.put(key, new byte[0], WriteOptions.NONE.ifAbsent()));
            assertThat(exists.code()).isEqualTo("exists");
            assertThat(exists.currentRevision()).hasValue(first.revision());
            Written second = client.put(key, new byte[] {'2'}, WriteOptions.NONE.ifRevision(first.revision()));
            assertThat(second.revision()).isGreaterThan(first.revision());
            assertThat(second.created()).isFalse();
            assertThat(store.held(key)).contains(new KeysStore.Held("2", second.revision()));
            assertThat(client.delete(key).orElseThrow()).isGreaterThan(second.revision());
            assertThat(client.delete(key)).isEmpty();
        });
    }

    @Test
    void aWriteWhoseBatchWasLostIsRepeatedAndAppliedOnce() throws Exception {
        for (int i = 0; i < 5; i++) {
            store.fates.addAll(EnumSet.complementOf(EnumSet.of(KeysStore.Fate.UNKNOWN_ROUTE)));
        }
        Set<Long> revisions = ConcurrentHashMap.newKeySet();

        write(store.fates::isEmpty, (key, round) -> {
            Written written = client.put(key, "" + round);
            assertThat(store.held(key)).contains(new KeysStore.Held("" + round, written.revision()));
            revisions.add(written.revision());
        });

        assertThat(revisions).hasSize(store.applied.get());
    }

    @Test
    void whenTheServerDiesEachThreadLearnsWhatIsKnownOfItsWrite() throws Exception {
        CountDownLatch missing = new CountDownLatch(THREADS);
        try (AshlarClient hasty = client(Duration.ofSeconds(3))) {
            write(() -> missing.getCount() == 0, (key, round) -> {
                String value = "" + round;
                try {
                    hasty.put(key, value);
                    assertThat(store.held(key).orElseThrow().value()).isEqualTo(value);
                    if (store.batches.get() >= 20) {
                        store.close();
                    }
                    return;
                } catch (UnknownOutcomeException unknown) {
                    assertThat(unknown.idempotencyKey()).isPresent();
                } catch (UnreachableException nobody) {
                    assertThat(store.held(key).map(KeysStore.Held::value)).isNotEqualTo(Optional.of(value));
                }
                missing.countDown();
                awaitAll(missing);
            });
        }
    }

    /** Regression: calls went on until their timeout, each for as long as it was patient. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void closingEndsAllWritesAndRefusesTheNext(boolean gather) throws Exception {
        CountDownLatch missing = new CountDownLatch(THREADS);
        AshlarClient closed = AshlarClient.builder()
                .endpoints("http://" + store.address())
                .timeout(Duration.ofHours(1))
                .gather(gather)
                .build();

        write(() -> missing.getCount() == 0, (key, round) -> {
            try {
                closed.put(key, "" + round);
                if (store.applied.get() >= 2_000) {
                    closed.close();
                }
            } catch (UnknownOutcomeException | UnreachableException ended) {
                missing.countDown();
                awaitAll(missing);
            }
        });

        assertThat(catchThrowableOfType(UnreachableException.class, () -> closed.put("k", "v")))
                .hasMessageContaining("closed");
    }

    private static void awaitAll(CountDownLatch missing) {
        try {
            assertThat(missing.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException stopped) {
            throw new IllegalStateException(stopped);
        }
    }

    @Test
    void aLoneThreadSendsItsWritesAlone() throws Exception {
        write(() -> store.batches.get() > 0, (key, round) -> client.put(key, "" + round));
        int before = store.batches.get();
        for (int i = 0; i < 20; i++) {
            client.put("k", "v");
        }
        assertThat(store.batches).hasValue(before);
    }

    @Test
    void aServerThatKnowsNoBatchesGetsNoMoreOfThem() throws Exception {
        for (int i = 0; i < 1_000; i++) {
            store.fates.add(KeysStore.Fate.UNKNOWN_ROUTE);
        }

        write(() -> store.singles.get() >= 2_000, (key, round) -> client.put(key, "" + round));

        assertThat(store.batches).hasValueLessThanOrEqualTo(4);
    }

    @Test
    void aClientThatWasToldNotToGathersNothing() throws Exception {
        try (AshlarClient alone = AshlarClient.builder()
                .endpoints("http://" + store.address())
                .gather(false)
                .build()) {
            write(() -> store.singles.get() >= 2_000, (key, round) -> alone.put(key, "" + round));
        }
        assertThat(store.batches).hasValue(0);
    }
}
