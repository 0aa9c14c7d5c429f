package dev.ashlar.bench.load;

/**
 * A simulated client of the benchmark, with at most one operation in flight. The object is reused for every operation,
 * and is confined to its event loop's thread.
 */
public final class Client {
    /** Index of this client among all simulated clients of the benchmark run. */
    public final int id;

    /** Whether the client's current operation is a read rather than a write. */
    public boolean read;

    /** The key of the current operation, as an index into the pregenerated keys of the {@link Payload}. */
    public int key;

    /** The value to write, as an index into the pregenerated values of the {@link Payload}. Unused for reads. */
    public int value;

    /**
     * Zero-based index of the current request within a benchmark operation. Only {@link Workload#LOCK} needs several
     * requests per operation, to acquire and release the lock.
     */
    public int step;

    /**
     * The {@link System#nanoTime()} at which the client began to send its current operation; a retry resets it. While
     * the client pauses after a failure, the time at which it resumes.
     */
    public long startNanos;

    /** The {@link System#nanoTime()} of the current operation's first attempt, which a retry does not reset. */
    long firstAttemptNanos;

    /** The {@link Outcome} code of this client's most recent failed request. */
    int lastFailure;

    /**
     * The connection for this client's request in flight, or null if it has none. Set by {@link Target.Lane#submit}.
     */
    public Link link;

    /** Creates an idle client. */
    public Client(int id) {
        this.id = id;
    }
}
