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

    /** The {@link System#nanoTime()} at which the current operation was submitted. */
    public long startNanos;

    /** The connection that carries the operation; set by {@link Target.Lane#submit}, null when idle. */
    public Link link;

    /** Creates an idle client. */
    public Client(int id) {
        this.id = id;
    }
}
