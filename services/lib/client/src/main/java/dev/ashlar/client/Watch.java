package dev.ashlar.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.error.UnreachableException;
import dev.ashlar.client.http.EventStream;
import dev.ashlar.client.http.Java21;
import dev.ashlar.client.http.JsonValue;

/**
 * The changes of keys, each delivered once and in the order of its shard. When a connection fails, the watch resumes at
 * another store after its last event.
 *
 * <p>A watch ends, and {@link #poll} throws, if the stores refuse it or cannot be reached for the length of the
 * client's timeout, or with the code {@code compacted} if the next change is no longer in the history. A
 * {@link PrefixCache} recovers from all of these.
 *
 * <p>One thread may poll a watch, and any thread may close it.
 */
public final class Watch implements AutoCloseable {
    private static final int AHEAD_EVENTS_MAX = 256;

    /** A change that was not taken yet, and the cursor from which a watch would deliver it again. */
    private record Pending(Change change, boolean isComplete, String cursorBefore) {}

    private final EventStream stream;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final Thread reader;

    /** Guards the following fields. A monitor would pin virtual threads before Java 24. */
    private final Lock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Queue<Pending> pending = new ArrayDeque<>();
    private String lastCursor;
    private RuntimeException failure;
    private volatile boolean closed;
    private volatile boolean isComplete = true;

    Watch(EventStream stream, String cursor) {
        this.stream = stream;
        this.lastCursor = cursor;
        this.reader = Java21.start("ashlar-watch", this::read);
    }

    /**
     * Waits until a store has opened this watch, and returns the watch. Otherwise closes the watch and throws the
     * reason.
     */
    Watch awaitBegin(Duration limit) {
        try {
            begun.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            return this;
        } catch (ExecutionException refused) {
            close();
            throw refused.getCause() instanceof RuntimeException why ? why : new IllegalStateException(refused);
        } catch (TimeoutException silent) {
            close();
            throw new UnreachableException("no store began the watch within " + limit.toMillis() + " ms.", false);
        } catch (InterruptedException interrupted) {
            close();
            Thread.currentThread().interrupt();
            throw new AshlarException("interrupted", 0, "this thread was interrupted.");
        }
    }

    /**
     * Returns the next change, and waits for it if necessary.
     *
     * @return the change, or empty if the time elapses or the watch is closed meanwhile
     * @throws AshlarException if the watch has ended, and all its changes were returned
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public Optional<Change> poll(Duration limit) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            // A call after the close waits too, so that a loop which ignores isClosed does not spin.
            boolean wasClosed = closed;
            long leftNanos = TimeUnit.NANOSECONDS.convert(limit);
            while (pending.isEmpty() && failure == null && closed == wasClosed && leftNanos > 0) {
                leftNanos = changed.awaitNanos(leftNanos);
            }
            if (pending.isEmpty() && failure != null) {
                throw failure;
            }
            changed.signalAll();
            Optional<Pending> next = Optional.ofNullable(pending.poll());
            next.ifPresent(taken -> isComplete = taken.isComplete());
            return next.map(Pending::change);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the cursor from which a new watch delivers exactly the changes that {@link #poll} has not returned. The
     * cursor advances with the store's heartbeats, so it stays valid on a quiet prefix.
     */
    public String cursor() {
        lock.lock();
        try {
            return pending.isEmpty() ? lastCursor : pending.element().cursorBefore();
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the last change that {@link #poll} returned leaves no transaction of its shard incomplete. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Returns whether {@link #close} was called. A watch that has failed is not closed: its {@link #poll} throws. */
    public boolean isClosed() {
        return closed;
    }

    boolean isConnected() {
        return stream.isConnected();
    }

    /** Whether a change or a failure waits for {@link #poll}. */
    boolean hasPending() {
        lock.lock();
        try {
            return !pending.isEmpty() || failure != null;
        } finally {
            lock.unlock();
        }
    }

    private void read() {
        try {
            stream.follow(event -> {
                add(event);
                begun.complete(null);
            });
        } catch (RuntimeException ended) {
            begun.completeExceptionally(ended);
            update(() -> failure = closed ? null : ended);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            stream.close();
        }
    }

    private void add(EventStream.Event event) {
        Optional<JsonValue> data = event.isChange() ? Optional.of(event.json()) : Optional.empty();
        update(() -> {
            while (pending.size() >= AHEAD_EVENTS_MAX && !closed) {
                changed.awaitUninterruptibly();
            }
            if (!closed) {
                data.ifPresent(json -> pending.add(
                        new Pending(change(event, json), json.path("complete").asBoolean(), lastCursor)));
                lastCursor = event.id().isEmpty() ? lastCursor : event.id();
            }
        });
    }

    private void update(Runnable action) {
        lock.lock();
        try {
            action.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private static Change change(EventStream.Event event, JsonValue data) {
        Entry entry = Pages.entry(data);
        return new Change(
                entry.key(),
                event.name().equals("put") ? Optional.of(entry) : Optional.empty(),
                entry.revision(),
                data.path("shard").asInt(),
                event.id());
    }

    /** Ends the watch, and wakes a waiting {@link #poll}. */
    @Override
    public void close() {
        update(() -> closed = true);
        reader.interrupt();
        stream.close();
    }
}
