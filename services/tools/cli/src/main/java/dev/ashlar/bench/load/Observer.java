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
     * Called when a benchmark operation ends, with its {@link Outcome} code. During the call, the operation's key, kind
     * and start time can be read from {@code client}.
     */
    void finished(Client client, int outcome, long endNanos);
}
