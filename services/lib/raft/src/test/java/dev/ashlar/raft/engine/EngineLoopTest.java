package dev.ashlar.raft.engine;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.nio.NioEventLoopGroup;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EngineLoopTest {
    private static final long NEVER = Long.MAX_VALUE;

    private final NioEventLoopGroup threads = new NioEventLoopGroup(1);
    private final SingleThreadEventLoop thread = (SingleThreadEventLoop) threads.next();
    private final EngineLoop loop = new EngineLoop();
    private final AtomicInteger turns = new AtomicInteger();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    @AfterEach
    void end() {
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void aRequestDuringATurnCausesAnotherTurn() {
        start(() -> {
            if (turns.incrementAndGet() < 5) {
                loop.wake();
            }
            return NEVER;
        });
        await(5);
    }

    @Test
    void anEarlierTimerReplacesALaterOne() {
        start(() -> turns.incrementAndGet() == 1 ? TimeUnit.HOURS.toNanos(1) : turns.get() == 2 ? 1_000_000 : NEVER);
        await(1);
        loop.wake();
        await(3);
    }

    /**
     * Regression: after a turn had thrown, the event loop continued with heartbeats and without writes, and nobody was
     * informed.
     */
    @Test
    void aTurnThatThrowsIsReportedAndIsTheLast() {
        start(() -> {
            turns.incrementAndGet();
            throw new IllegalStateException("planted");
        });
        Awaitility.await().until(() -> failure.get() != null);
        loop.wake();
        settle();
        assertThat(failure.get()).hasMessage("planted");
        assertThat(turns).hasValue(1);
    }

    @Test
    void nothingRunsAfterTheStop() throws Exception {
        start(() -> {
            turns.incrementAndGet();
            return 1_000;
        });
        await(3);
        loop.stop();
        int before = turns.get();
        loop.wake();
        settle();
        assertThat(turns).hasValue(before);
    }

    /** Regression: a turn was an ordinary task, and queued behind the events of hundreds of watches. */
    @Test
    void aTurnDoesNotWaitForAllTasksOfTheLoop() {
        int tasks = 100_000;
        AtomicInteger done = new AtomicInteger();
        AtomicInteger before = new AtomicInteger(-1);
        start(() -> {
            if (turns.incrementAndGet() == 2) {
                before.set(done.get());
            }
            return NEVER;
        });
        await(1);
        thread.execute(() -> {
            for (int i = 0; i < tasks; i++) {
                thread.execute(done::incrementAndGet);
            }
            loop.wake();
        });
        Awaitility.await().until(() -> done.get() == tasks);
        assertThat(before.get()).isBetween(0, tasks / 10);
    }

    private void start(LongSupplier turn) {
        // The thread of an event loop starts with its first task. The transport's has run some already.
        thread.submit(() -> {}).syncUninterruptibly();
        loop.start(thread, turn, failure::set);
    }

    private void await(int wanted) {
        Awaitility.await().until(() -> turns.get() >= wanted);
    }

    /** Waits until the requested turns have run. */
    private void settle() {
        CompletableFuture<Void> ran = new CompletableFuture<>();
        thread.executeAfterEventLoopIteration(() -> ran.complete(null));
        ran.join();
    }
}
