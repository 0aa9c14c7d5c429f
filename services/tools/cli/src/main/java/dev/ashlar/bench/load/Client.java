package dev.ashlar.bench.load;

/**
 * One closed-loop client: it has at most one operation in flight. The object is reused for every operation; its loop's
 * thread owns it.
 */
public final class Client {
    /** Index of this client among all clients of the run. */
    public final int id;

    /** True for a read, false for a write. */
    public boolean read;

    /** Index of the key in the {@link Payload}. */
    public int key;

    /** Index of the value in the {@link Payload}; only for writes. */
    public int value;

    /** Zero-based index of the operation's current request. Only {@link Workload#LOCK} has several requests. */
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
