package dev.ashlar.bench.load;

/**
 * Callback for every finished operation, for example to detect when a shard accepts writes again. It runs on event loop
 * threads, so it must be fast and thread-safe.
 */
@FunctionalInterface
public interface Observer {
    /** An observer that does nothing. */
    Observer NONE = (client, outcome, endNanos) -> {};

    /**
     * Called when an operation ends with an {@link Outcome}. {@code client} still holds its key, kind and start time.
     */
    void finished(Client client, int outcome, long endNanos);
}
