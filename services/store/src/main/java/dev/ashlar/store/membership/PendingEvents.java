package dev.ashlar.store.membership;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

import dev.ashlar.common.Limits;
import dev.ashlar.common.cluster.StoreEvent;

/** Queue of events that wait for a heartbeat to take them to the coordinators. Any thread adds; one thread sends. */
final class PendingEvents {
    /** Further events are dropped. Heartbeats take this many in about a minute. */
    static final int EVENTS_MAX = 1_000;

    private final Queue<StoreEvent> queue = new ArrayDeque<>();
    private long firstNumber = 1;

    synchronized void add(StoreEvent event) {
        if (queue.size() < EVENTS_MAX) {
            String reason = event.reason();
            // The journal keeps no more, and a heartbeat must stay within the coordinators' limit for a body.
            queue.add(new StoreEvent(
                    event.kind(), reason.substring(0, Math.min(reason.length(), Limits.EVENT_REASON_CHARS_MAX))));
        }
    }

    /** The oldest events, as many as coordinators accept in one heartbeat. They stay queued until {@link #sent}. */
    synchronized List<StoreEvent> next() {
        return queue.stream().limit(Limits.NOTICES_MAX).toList();
    }

    /** Sequence number of the oldest event, by which coordinators recognize an event that is sent again. */
    synchronized long firstNumber() {
        return firstNumber;
    }

    /** Removes the events of a heartbeat that got a response. */
    synchronized void sent(List<StoreEvent> events) {
        events.forEach(event -> queue.remove());
        firstNumber += events.size();
        notifyAll();
    }

    /** Waits until no event is left, at most for the given time. */
    synchronized void awaitSent(long ms) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (!queue.isEmpty() && endNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
        }
    }
}
