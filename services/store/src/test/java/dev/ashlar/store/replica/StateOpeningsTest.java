package dev.ashlar.store.replica;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.RaftHost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class StateOpeningsTest {
    private static final Path DIRECTORY = Path.of("replica");

    private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

    /** Regression: a store that was stopped while it started freed RocksDB's options under an opening, and crashed. */
    @Test
    void anInterruptedStartWaitsForWhatIsBeingOpened() throws InterruptedException {
        StateOpenings openings = new StateOpenings(new SlowStorage(), List.of(DIRECTORY));
        AtomicBoolean isRefused = new AtomicBoolean();

        Thread start = Thread.ofPlatform().start(() -> {
            Thread.currentThread().interrupt();
            try (openings) {
                openings.take(DIRECTORY);
            } catch (IOException stopping) {
                isRefused.set(true);
            }
        });

        await().until(() -> start.getState() == Thread.State.WAITING || !start.isAlive());
        assertThat(start.isAlive()).isTrue();
        mayEnd.complete(null);
        start.join();
        assertThat(isRefused).isTrue();
    }

    /** Storage whose openings last until the test ends them. */
    private final class SlowStorage implements ReplicaStorage {
        @Override
        public State openState(Path directory) throws IOException {
            mayEnd.join();
            throw new IOException("no such state");
        }

        @Override
        public RaftHost openHost(HostOptions options) throws IOException {
            throw new IOException("no host");
        }

        @Override
        public void deleteState(Path directory) {}

        @Override
        public void close() {}
    }
}
