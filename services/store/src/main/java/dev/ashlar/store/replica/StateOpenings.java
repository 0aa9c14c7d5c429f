package dev.ashlar.store.replica;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import org.jboss.logging.Logger;

/**
 * States of replicas that are opened in the background, several at a time. Opening mostly waits for files, and
 * meanwhile the log can be read, which says whose states they are.
 *
 * <p>One thread takes the states; {@link #close} closes those that were not taken.
 */
final class StateOpenings implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(StateOpenings.class);

    /** Number of states that are opened at the same time. */
    private static final int OPENERS = 4;

    private final ReplicaStorage storage;
    private final Map<Path, CompletableFuture<ReplicaStorage.State>> states = new LinkedHashMap<>();

    StateOpenings(ReplicaStorage storage, Collection<Path> directories) {
        this.storage = storage;
        ExecutorService openers = Executors.newFixedThreadPool(
                OPENERS, Thread.ofPlatform().daemon().name("open-", 0).factory());
        for (Path directory : directories) {
            states.put(directory, CompletableFuture.supplyAsync(() -> open(directory), openers));
        }
        openers.shutdown();
    }

    private ReplicaStorage.State open(Path directory) {
        try {
            return storage.openState(directory);
        } catch (IOException unusable) {
            throw new CompletionException(unusable);
        }
    }

    /**
     * Returns the state of a directory, and opens it now if the directory did not exist at the beginning. The caller
     * closes the state.
     */
    ReplicaStorage.State take(Path directory) throws IOException {
        Future<ReplicaStorage.State> state = states.get(directory);
        if (state == null) {
            return storage.openState(directory);
        }
        try {
            ReplicaStorage.State opened = state.get();
            states.remove(directory);
            return opened;
        } catch (ExecutionException failed) {
            states.remove(directory);
            switch (failed.getCause()) {
                case IOException unusable -> throw unusable;
                case RuntimeException bug -> throw bug;
                default -> throw new IllegalStateException(failed.getCause());
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new IOException("the store is stopping", stopping);
        }
    }

    /**
     * Waits for every opening, also on an interrupted thread: the storage is closed next, and an opening that still used its
     * native memory would crash the process.
     */
    @Override
    public void close() {
        states.forEach((directory, state) -> {
            try {
                state.join().machine().close();
            } catch (IOException | RuntimeException unusable) {
                LOG.infof("cannot open or close the unused replica %s: %s", directory, unusable);
            }
        });
        states.clear();
    }
}
