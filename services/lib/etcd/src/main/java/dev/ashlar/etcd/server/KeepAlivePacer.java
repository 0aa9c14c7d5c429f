package dev.ashlar.etcd.server;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.ObjLongConsumer;

import io.vertx.core.Vertx;

/**
 * Batches the keep-alives that many clients send at their own pace, so that they share a log entry and its sync
 * (ADR 017). A keep-alive waits for the end of the current period, if all of this holds:
 *
 * <ol>
 *   <li>Its stream has paused for a period since its last response. A client that sends its next request at once would
 *       lose throughput.
 *   <li>Another stream has lately had a response. A lone client has nobody to share an entry with.
 *   <li>Its lease has {@value #LEASE_LEFT_MS_MIN} ms left, so that the wait cannot end it.
 * </ol>
 *
 * <p>Periods follow the wall clock, so they end together on all event loops and stores. Belongs to one event loop.
 */
final class KeepAlivePacer {
    static final long PERIOD_MS = 100;

    /** The response of the other stream has also advanced the shard's time, by which leases are measured. */
    static final long OTHER_STREAM_MS_MAX = 1_000;

    /** Covers a period, {@link #OTHER_STREAM_MS_MAX}, and the two seconds by which the local replica may lag. */
    static final long LEASE_LEFT_MS_MIN = 5_000;

    private final LongSupplier wallMs;
    private final ObjLongConsumer<Runnable> timer;
    private final LongUnaryOperator leaseLeftMs;
    private List<Runnable> waiting = new ArrayList<>();

    /** Number and time of the last response of any stream. */
    private long responses;

    private long responseMs;

    /** @param timer runs a task on this event loop after some milliseconds */
    KeepAlivePacer(LongSupplier wallMs, ObjLongConsumer<Runnable> timer, LongUnaryOperator leaseLeftMs) {
        this.wallMs = wallMs;
        this.timer = timer;
        this.leaseLeftMs = leaseLeftMs;
    }

    static KeepAlivePacer of(Vertx vertx, LongUnaryOperator leaseLeftMs) {
        return new KeepAlivePacer(
                System::currentTimeMillis, (task, delayMs) -> vertx.setTimer(delayMs, _ -> task.run()), leaseLeftMs);
    }

    /** The pace of one stream. */
    final class Pace {
        /** Number and time of this stream's last response; 0 before the first. */
        private long ownResponse;

        private long ownResponseMs;

        /** Must be called for each response that the log has given. */
        void responded() {
            ownResponse = ++responses;
            responseMs = wallMs.getAsLong();
            ownResponseMs = responseMs;
        }

        /** Returns whether a keep-alive of an idle stream should wait. If so, {@code send} runs when it is due. */
        boolean delays(long lease, Runnable send) {
            long nowMs = wallMs.getAsLong();
            boolean hasPaused = ownResponse != 0 && nowMs - ownResponseMs >= PERIOD_MS;
            boolean hasCompany =
                    ownResponse != responses && nowMs >= responseMs && nowMs - responseMs <= OTHER_STREAM_MS_MAX;
            if (!hasPaused || !hasCompany || leaseLeftMs.applyAsLong(lease) < LEASE_LEFT_MS_MIN) {
                return false;
            }
            if (waiting.isEmpty()) {
                timer.accept(KeepAlivePacer.this::endPeriod, PERIOD_MS - nowMs % PERIOD_MS);
            }
            return waiting.add(send);
        }
    }

    private void endPeriod() {
        List<Runnable> due = waiting;
        waiting = new ArrayList<>();
        due.forEach(Runnable::run);
    }
}
