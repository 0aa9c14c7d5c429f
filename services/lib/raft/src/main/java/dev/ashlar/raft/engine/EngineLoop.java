package dev.ashlar.raft.engine;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.netty.channel.SingleThreadEventLoop;

/**
 * Runs an {@link Engine} on the event loop of the peer connections. The thread that reads a message also handles it and
 * sends the response, so a message needs no thread switch.
 *
 * <ol>
 *   <li>Posting a task requests a turn, unless one is requested already. The turn runs at the end of the event loop's
 *       iteration, after all ready connections have been read. One turn thus handles all their messages.
 *   <li>A turn is no ordinary task of the event loop: an iteration runs a bounded number of those, so the turn would
 *       queue behind hundreds of watch events. Tasks posted during a turn wait for a later iteration, so that the loop
 *       serves its connections in between.
 *   <li>Between turns, one timer covers the engine's next due task. It may fire early: a turn without work does no
 *       harm.
 * </ol>
 */
final class EngineLoop {
    private final Runnable turn = this::turn;
    private final Runnable timer = this::timerFired;
    private final Runnable requestAgain = this::requestAgain;
    private final AtomicBoolean requested = new AtomicBoolean(true);
    /**
     * Whether another turn was requested during the present one. The next turn serves this request, whoever starts it.
     */
    private final AtomicBoolean requestedInTurn = new AtomicBoolean();

    private volatile boolean stopping;
    private volatile boolean inTurn;
    private SingleThreadEventLoop loop;
    private LongSupplier engineTurn;
    private Consumer<Throwable> failed;
    private ScheduledFuture<?> scheduled;
    private long scheduledNanos;

    /**
     * Starts the turns, including one for tasks posted before. Must be called once.
     *
     * @param on event loop, whose thread must be running
     * @param toRun runs one turn and returns the nanoseconds until the next is due, like {@link Engine#turn}
     * @param onFailure receives the exception of a turn, on the event loop. That turn was not finished, so no other may
     *     follow
     */
    void start(SingleThreadEventLoop on, LongSupplier toRun, Consumer<Throwable> onFailure) {
        engineTurn = toRun;
        failed = onFailure;
        loop = on;
        requested.set(false);
        wake();
    }

    /** Requests a turn. Any thread. */
    void wake() {
        if (inTurn) {
            if (!requestedInTurn.get() && requestedInTurn.compareAndSet(false, true)) {
                loop.execute(requestAgain);
            }
        } else if (!requested.get() && requested.compareAndSet(false, true)) {
            loop.executeAfterEventLoopIteration(turn);
        }
    }

    /** Requests the turn that was asked for during the previous one, unless a turn has run meanwhile. */
    private void requestAgain() {
        if (requestedInTurn.get()) {
            wake();
        }
    }

    /** Prevents further turns and waits for the running one. Must not be called on the event loop. */
    void stop() throws InterruptedException {
        stopping = true;
        CountDownLatch ended = new CountDownLatch(1);
        loop.execute(ended::countDown);
        ended.await();
    }

    private void turn() {
        inTurn = true;
        // Cleared before the engine reads the posted tasks, so that a later post requests another turn.
        requested.set(false);
        requestedInTurn.set(false);
        if (!stopping) {
            takeTurn();
        }
        inTurn = false;
    }

    private void takeTurn() {
        long untilNext;
        try {
            untilNext = engineTurn.getAsLong();
        } catch (RuntimeException | Error e) {
            stopping = true;
            failed.accept(e);
            return;
        }
        if (untilNext == 0) {
            wake();
        } else if (untilNext != Long.MAX_VALUE) {
            schedule(untilNext);
        }
    }

    private void schedule(long delayNanos) {
        long at = System.nanoTime() + delayNanos;
        if (scheduled != null) {
            if (at - scheduledNanos >= 0) {
                return;
            }
            scheduled.cancel(false);
        }
        scheduledNanos = at;
        scheduled = loop.schedule(timer, delayNanos, TimeUnit.NANOSECONDS);
    }

    private void timerFired() {
        scheduled = null;
        turn();
    }
}
