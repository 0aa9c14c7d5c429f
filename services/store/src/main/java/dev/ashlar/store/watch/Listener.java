package dev.ashlar.store.watch;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.vertx.core.Context;

/**
 * Registration of a request that waits for a change of one key, or for a lock to become free. The request may be woken
 * any number of times, also without a change.
 */
public final class Listener {
    final String name;
    final boolean lock;
    final int shard;
    private final Context context;
    private final Runnable ready;
    private final Runnable wake;
    private final Consumer<Listener> onClose;
    /** Belongs to the event loop. */
    private boolean isReady;

    private final AtomicBoolean closed = new AtomicBoolean();

    Listener(
            String name,
            boolean lock,
            int shard,
            Context context,
            Runnable ready,
            Runnable wake,
            Consumer<Listener> onClose) {
        this.name = name;
        this.lock = lock;
        this.shard = shard;
        this.context = context;
        this.ready = ready;
        this.wake = wake;
        this.onClose = onClose;
    }

    /** Ends the wait. Any thread may call this. */
    public void close() {
        if (closed.compareAndSet(false, true)) {
            onClose.accept(this);
        }
    }

    boolean closed() {
        return closed.get();
    }

    /**
     * Runs {@code ready} the first time and {@code wake} every other time: a listener that was ready before may have
     * missed a change.
     */
    void ready() {
        run(() -> {
            if (isReady) {
                wake.run();
            } else {
                isReady = true;
                ready.run();
            }
        });
    }

    void wake() {
        run(wake);
    }

    private void run(Runnable task) {
        context.runOnContext(now -> {
            if (!closed()) {
                task.run();
            }
        });
    }
}
