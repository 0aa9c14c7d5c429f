package dev.ashlar.store.http.scan;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The lists that are under way, and those that wait until one of them has ended, in the order in which they came. A
 * client that is told to come again would ask at once, and that costs the store more than to let it wait. Any thread.
 */
final class ScanLine {
    private final int atOnce;
    private final int waitingMax;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int running;

    ScanLine(int atOnce, int waitingMax) {
        this.atOnce = atOnce;
        this.waitingMax = waitingMax;
    }

    /**
     * Has a list begin, now or when it is its turn; {@link #ended} follows then.
     *
     * @return false when too many wait; then it never begins
     */
    boolean enter(Runnable list) {
        synchronized (this) {
            if (running == atOnce) {
                return waiting.size() < waitingMax && waiting.offerLast(list);
            }
            running++;
        }
        list.run();
        return true;
    }

    /** Takes a list out that waits; false when it has begun. */
    synchronized boolean leave(Runnable list) {
        return waiting.remove(list);
    }

    /** A list that had begun is over. */
    void ended() {
        Runnable next;
        synchronized (this) {
            next = waiting.pollFirst();
            if (next == null) {
                running--;
            }
        }
        if (next != null) {
            next.run();
        }
    }
}
