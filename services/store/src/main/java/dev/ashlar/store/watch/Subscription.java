package dev.ashlar.store.watch;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;

import dev.ashlar.store.kv.history.HistoryRows;

/** One watch. Belongs to the feed's thread, except {@link #close} and the byte counters. */
public final class Subscription {
    final Filter filter;
    final Context context;
    final Sink sink;
    /** Position of the watch while it is behind the feed; not updated while the watch follows the feed. */
    long[] position;
    /** Pending read of rows from another store, for {@link #readingShard}. */
    CompletableFuture<HistoryRows> reading;

    int readingShard;
    /** Shard where the next step begins. */
    int nextShard;

    boolean opened;
    long sinceNanos;
    /** Time since which the buffer has been full without getting smaller; 0 when it is not full. */
    long stuckSinceNanos;

    private final AtomicLong unsentBytes = new AtomicLong();
    private final UnsentBytes allUnsent;
    /** Time when the client last received something, or when the first unsent bytes after a pause were added. */
    private volatile long progressNanos = System.nanoTime();

    private volatile boolean hasReceived;

    private final Runnable onClose;
    private final AtomicBoolean closed = new AtomicBoolean();

    Subscription(
            Filter filter,
            Context context,
            Sink sink,
            long[] position,
            long nowNanos,
            UnsentBytes allUnsent,
            Runnable onClose) {
        this.filter = filter;
        this.context = context;
        this.sink = sink;
        this.position = position;
        this.sinceNanos = nowNanos;
        this.allUnsent = allUnsent;
        this.onClose = onClose;
    }

    /** Ends the watch because the client has left. Any thread may call this. */
    public void close() {
        markClosed();
    }

    private boolean markClosed() {
        boolean first = closed.compareAndSet(false, true);
        if (first) {
            onClose.run();
        }
        return first;
    }

    boolean closed() {
        return closed.get();
    }

    long unsentBytes() {
        return unsentBytes.get();
    }

    /** Whether the client is known to read, and has received everything. */
    boolean hasReceivedAll() {
        return hasReceived && unsentBytes.get() == 0;
    }

    long progressNanos() {
        return progressNanos;
    }

    void count(long bytes) {
        allUnsent.add(bytes);
        if (unsentBytes.getAndAdd(bytes) == 0) {
            progressNanos = System.nanoTime();
        }
    }

    private void sent(long bytes) {
        hasReceived = true;
        unsentBytes.addAndGet(-bytes);
        allUnsent.add(-bytes);
        progressNanos = System.nanoTime();
    }

    /** Writes bytes that have been counted already. Must be called on the event loop. */
    void write(Buffer bytes) {
        int length = bytes.length();
        if (closed()) {
            sent(length);
        } else {
            sink.write(bytes, () -> sent(length));
        }
    }

    void onLoop(Runnable task) {
        context.runOnContext(now -> {
            if (!closed()) {
                task.run();
            }
        });
    }

    /** Ends the watch with a last message. */
    void finish(Runnable last) {
        context.runOnContext(now -> {
            if (markClosed()) {
                last.run();
            }
        });
    }
}
