package dev.ashlar.raft.state;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.StampedLock;

/**
 * Lock that keeps native calls away from a database that is being closed or replaced: a call on a closed database would
 * crash the process. Entering costs a volatile read and a compare-and-set.
 *
 * <p>In a {@link StampedLock} new readers overtake a waiting writer, so under load the writer might wait for ever.
 * Therefore new readers queue at the gate as soon as a thread wants exclusive access.
 *
 * <p>Long work (flushes, checkpoints, scans) is marked as such. A thread that must not wait first calls
 * {@link #quiet()} repeatedly, and requests exclusive access only when no long work is left.
 */
final class DatabaseGuard {
    private final StampedLock lock = new StampedLock();
    private final ReentrantLock gate = new ReentrantLock();
    private volatile boolean closing;

    /**
     * Duration for which one call of {@link #quiet} keeps long work out. The call is repeated with each offer of a
     * snapshot.
     */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final AtomicInteger longWork = new AtomicInteger();
    private volatile boolean quietWanted;
    private volatile long quietUntilNanos;

    /** Enters shared; {@link #exit} must follow with the returned stamp. Not reentrant. */
    @SuppressWarnings("LockNotBeforeTry") // Passing the gate is the only purpose.
    long enter() {
        if (closing) {
            gate.lock();
            gate.unlock();
        }
        return lock.readLock();
    }

    void exit(long stamp) {
        lock.unlockRead(stamp);
    }

    /** Like {@link #enter()}, for long work; {@link #exitLong} must follow. */
    long enterLong() {
        longWork.incrementAndGet();
        return enter();
    }

    void exitLong(long stamp) {
        exit(stamp);
        longWork.decrementAndGet();
    }

    /**
     * Asks all long work to end soon and to stay out for a while, which {@link #closing()} reports. Returns at once.
     *
     * @return whether no long work is inside, so that {@link #enterAlone} would wait only for short calls
     */
    boolean quiet() {
        quietUntilNanos = System.nanoTime() + QUIET_NANOS;
        quietWanted = true;
        return longWork.get() == 0;
    }

    /** Waits for exclusive access, which lasts until {@link #leaveAlone}. */
    @SuppressWarnings("LockNotBeforeTry") // Released by leaveAlone.
    long enterAlone() {
        gate.lock();
        closing = true;
        return lock.writeLock();
    }

    void leaveAlone(long stamp) {
        lock.unlockWrite(stamp);
        closing = false;
        quietWanted = false;
        gate.unlock();
    }

    /** Whether a thread has, awaits or prepares exclusive access. Long work should then end, and no new one begin. */
    boolean closing() {
        return closing || (quietWanted && quietUntilNanos - System.nanoTime() > 0);
    }
}
