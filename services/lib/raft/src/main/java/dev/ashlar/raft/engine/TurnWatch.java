package dev.ashlar.raft.engine;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the turns of an engine and their delays.
 *
 * <ol>
 *   <li>A turn is slow when it delays heartbeats and responses. The durations of its steps are logged, at most every 30
 *       seconds.
 *   <li>A turn may start late: the machine is overloaded, the process was paused, or its event loop was busy. Messages
 *       of peers were not received meanwhile, so this time does not count as their silence. {@link #awakeNanos} omits
 *       this time, except for a bounded part of each delay. Without that part, the clock of a process whose turns are
 *       always late would almost stand still, and a voter that is merely busy would keep following a dead leader. The
 *       clock never runs faster than real time, so it never shortens a {@link VotePromise}.
 * </ol>
 *
 * <p>Times are on the engine's clock. {@link #slowTurns}, {@link #longestNanos} and {@link #silenceNanos} are called
 * from any thread, everything else on the engine thread.
 */
final class TurnWatch {
    private static final Logger LOG = LoggerFactory.getLogger(TurnWatch.class);

    /** Duration from which a turn is slow: far longer than an ordinary turn, and well below a heartbeat period. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Part of each delay that counts as time in which peers could be heard: the ordinary delay on a loaded machine. */
    private static final long COUNTED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long LOG_EVERY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Steps of a turn, in order. */
    enum Step {
        TASKS("messages and other tasks"),
        TIMERS("timers"),
        PROPOSALS("proposals"),
        STATES("applying entries and responding"),
        SYNC("the start of a sync");

        private final String label;

        Step(String label) {
            this.label = label;
        }
    }

    private final RecentMaximum longest;
    private final long[] stepNanos = new long[Step.values().length];
    private volatile long beganNanos;
    private long markNanos;
    private long dueNanos;
    private long awakeNanos;
    private long loggedNanos;
    private final AtomicLong slowTurns = new AtomicLong();

    TurnWatch(long nowNanos) {
        longest = new RecentMaximum(Duration.ofMinutes(1), nowNanos);
        beganNanos = nowNanos;
        dueNanos = nowNanos;
        awakeNanos = nowNanos;
        loggedNanos = nowNanos - LOG_EVERY_NANOS;
    }

    void turnBegan(long nowNanos) {
        long lateNanos = nowNanos - Math.max(beganNanos, dueNanos);
        awakeNanos += nowNanos - beganNanos - Math.max(0, lateNanos - COUNTED_NANOS);
        longest.add(lateNanos, nowNanos);
        beganNanos = nowNanos;
        markNanos = nowNanos;
        Arrays.fill(stepNanos, 0);
    }

    void stepDone(Step step, long nowNanos) {
        stepNanos[step.ordinal()] = nowNanos - markNanos;
        markNanos = nowNanos;
    }

    /** @param nextNanos the latest time for the next turn, {@link Long#MAX_VALUE} for none */
    void turnEnded(long nowNanos, long nextNanos) {
        dueNanos = nextNanos;
        long tookNanos = nowNanos - beganNanos;
        longest.add(tookNanos, nowNanos);
        if (tookNanos < SLOW_NANOS) {
            return;
        }
        slowTurns.incrementAndGet();
        if (nowNanos - loggedNanos >= LOG_EVERY_NANOS) {
            loggedNanos = nowNanos;
            LOG.info(
                    "An engine turn took {} ms, during which this process responded to no peer: {}",
                    TimeUnit.NANOSECONDS.toMillis(tookNanos),
                    Arrays.stream(Step.values())
                            .map(step ->
                                    step.label + " " + TimeUnit.NANOSECONDS.toMillis(stepNanos[step.ordinal()]) + " ms")
                            .collect(Collectors.joining(", ")));
        }
    }

    /**
     * Elapsed time without the delays in which the engine could not receive messages. Does not advance during a turn.
     */
    long awakeNanos() {
        return awakeNanos;
    }

    long slowTurns() {
        return slowTurns.get();
    }

    /** The longest turn, or delay of a turn, in the last one to two minutes. */
    long longestNanos(long nowNanos) {
        return longest.at(nowNanos);
    }

    /** Time since the last turn began. */
    long silenceNanos(long nowNanos) {
        return nowNanos - beganNanos;
    }
}
