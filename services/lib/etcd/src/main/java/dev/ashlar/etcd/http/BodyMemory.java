package dev.ashlar.etcd.http;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import dev.ashlar.common.Limits;
import dev.ashlar.common.admission.Load;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/**
 * The memory of one {@link Inbox}, which gives backpressure when the budget has no room. Belongs to one event loop.
 *
 * <ol>
 *   <li>A message reserves {@link Resource#REQUEST_BYTES} for its whole length before the client may send more than its start.
 *   <li>Without room it waits, and holds nothing of that pool, so partial messages cannot deadlock. The bytes that have arrived
 *       count as {@linkplain Account#tryReserveQueued queued}.
 *   <li>On a slow connection, a message gives back the memory for the bytes that have not arrived.
 *   <li>A proxy such as HAProxy delivers no stream of a client while one of them lacks credit (head-of-line blocking). So before
 *       a connection counts as slow, its waiting messages are <i>read ahead</i>: they keep their turn, but may arrive. They borrow
 *       {@link Resource#RESPONSE_BYTES}, the largest pool, since such a burst completes only when nearly all of it has arrived.
 * </ol>
 */
final class BodyMemory {
    /** A connection is slow if it receives less than {@link #PACE_BYTES} in this time. */
    static final long PACE_MS = 1_000;

    private static final int PACE_BYTES = 128 << 10;

    /** The transport of the body. */
    interface Source {
        /** Runs a task on the event loop. Any thread. */
        void later(Runnable task);

        ScheduledExecutorService timers();

        /** Bytes of bodies that the connection has received so far. */
        long receivedBytes();

        /** Stops the client. Returns how many bytes the transport may still buffer outside the inbox. */
        int pause();

        /** Undoes {@link #pause}. */
        void resume();

        /** Lets the waiting messages of the connection arrive. Returns false when none waits. */
        default boolean startReadAhead() {
            return false;
        }

        default boolean isReadingAhead() {
            return false;
        }

        /** Ends a request that cannot wait. */
        void refuse();

        /** Ends the request of a client that has stopped sending. Any thread. */
        void evict();
    }

    private final Source source;
    private Account account;
    private Reservation held;
    /** Memory for which {@link #held} has no room. This field and the next three are null while unused. */
    private Reservation queued;
    /** Memory of a message that is read ahead. */
    private Reservation borrowed;

    private CompletableFuture<Reservation> awaited;
    private ScheduledFuture<?> paceTimer;
    /** Length of the message that is being received; 0 for none. */
    private int expected;
    /** Amount that stays reserved for that message, however little has arrived. */
    private long advanceBytes;
    /** Cost of waiting, beside the buffer. */
    private long waitingBytes;

    private int bufferBytes;
    private boolean isComplete;
    private boolean isEvictable;

    BodyMemory(Account account, Source source) {
        this.account = account;
        this.source = source;
        this.held = account.empty(Resource.REQUEST_BYTES);
    }

    /** Moves the memory to another account, before a message is expected. */
    void charge(Account payer) {
        account = payer;
        Reservation before = take();
        if (before.amount() > 0) {
            held.absorb(before);
        }
        watchStall();
    }

    /** Hands the reservation over. */
    Reservation take() {
        setEvictable(false);
        Reservation taken = held;
        held = account.empty(Resource.REQUEST_BYTES);
        return taken;
    }

    private boolean isWaiting() {
        return awaited != null;
    }

    /** Whether the client must not send more. */
    boolean isPaused() {
        return isWaiting() && !source.isReadingAhead();
    }

    int expected() {
        return expected;
    }

    /** See {@link Inbox#expect}. */
    boolean expect(int length) {
        if (length > expected && !isWaiting()) {
            expected = length;
            long amount = (long) Load.REQUEST_COPIES * length;
            if (amount <= held.amount() || held.tryGrow(amount - held.amount())) {
                admit(amount);
            } else {
                await(amount);
            }
        }
        return !isWaiting();
    }

    private void admit(long amount) {
        advanceBytes = amount;
        if (!isComplete && expected > Inbox.SHORT_BYTES) {
            watchPace(true);
        }
    }

    private void await(long amount) {
        stopPaceTimer();
        take().close();
        advanceBytes = 0;
        waitingBytes = Budget.QUEUED_REQUEST_BYTES + Math.min(expected, source.pause());
        CompletableFuture<Reservation> room = account.reserve(Resource.REQUEST_BYTES, amount, Limits.UPLOAD_WAIT_MS);
        awaited = room;
        watchQueue();
        var unused = room.whenComplete((granted, late) -> source.later(() -> {
            if (awaited == room && late == null) {
                stopPaceTimer();
                held.absorb(granted);
                admit(amount);
                stopWaiting();
            } else if (awaited == room) {
                source.refuse();
            } else if (late == null) {
                granted.close();
            }
        }));
    }

    /** Ends the wait, unless the connection is busy with earlier messages: then its link is the bottleneck. */
    private void watchQueue() {
        long dueBytes = source.receivedBytes() + PACE_BYTES * Limits.ADMISSION_WAIT_MS / PACE_MS;
        Runnable check = () -> {
            if (source.receivedBytes() >= dueBytes) {
                watchQueue();
            } else {
                awaited.cancel(false);
            }
        };
        paceTimer = source.timers().schedule(check, Limits.ADMISSION_WAIT_MS, TimeUnit.MILLISECONDS);
    }

    private void stopWaiting() {
        awaited.cancel(false);
        awaited = null;
        waitingBytes = 0;
        source.resume();
    }

    /** Ends the expectation of a message. Its memory stays until {@link #take} or {@link #hold}. */
    void endMessage() {
        expected = 0;
        advanceBytes = 0;
        stopPaceTimer();
        if (isWaiting()) {
            stopWaiting();
        }
    }

    /** Adjusts the memory to the size of the buffer. Returns false when the budget has no room for it. */
    boolean hold(int capacity) {
        bufferBytes = capacity;
        long needed = Math.max(capacity + waitingBytes, advanceBytes);
        long missing = needed - held.amount();
        if (missing < 0) {
            held.resize(needed);
        }
        boolean isHeld = missing <= 0 || (!isWaiting() && held.tryGrowOutOfTurn(missing));
        boolean fits = holdQueued(borrow(isHeld ? 0 : missing));
        watchStall();
        return fits;
    }

    /** Borrows up to an amount for a message that is read ahead, and gives back any surplus. Returns what is still missing. */
    private long borrow(long amount) {
        boolean mayGrow = isWaiting() && source.isReadingAhead() && bufferBytes > Inbox.SHORT_BYTES;
        if (borrowed == null) {
            if (!mayGrow) {
                return amount;
            }
            setEvictable(false);
            borrowed = account.empty(Resource.RESPONSE_BYTES);
        }
        long more = amount - borrowed.amount();
        if (more < 0) {
            borrowed.resize(amount);
        } else if (more > 0 && mayGrow && account.hasRoom(Resource.RESPONSE_BYTES, Budget.SMALL_BYTES + more)) {
            // The limit of a large reservation applies, so that small responses find room.
            borrowed.tryGrowOutOfTurn(more);
        }
        return amount - borrowed.amount();
    }

    private boolean holdQueued(long amount) {
        long before = queued == null ? 0 : queued.amount();
        if (amount < before) {
            queued.resize(amount);
        }
        if (amount <= before) {
            return true;
        }
        Optional<Reservation> more = account.tryReserveQueued(amount - before);
        more.ifPresent(grown -> {
            setEvictable(false);
            if (queued != null) {
                grown.absorb(queued);
            }
            queued = grown;
        });
        return more.isPresent();
    }

    // ---- Slow clients

    /** Records that bytes have arrived. */
    void progressed() {
        if (isEvictable) {
            forEach(Reservation::progressed);
        }
    }

    /** Records that no more bytes arrive. */
    void complete() {
        isComplete = true;
        setEvictable(false);
    }

    private void watchPace(boolean mayBeBlocked) {
        stopPaceTimer();
        long before = source.receivedBytes();
        paceTimer = source.timers().schedule(() -> checkPace(before, mayBeBlocked), PACE_MS, TimeUnit.MILLISECONDS);
    }

    private void checkPace(long receivedBefore, boolean mayBeBlocked) {
        if (source.receivedBytes() - receivedBefore >= PACE_BYTES) {
            watchPace(true);
        } else if (mayBeBlocked && source.startReadAhead()) {
            watchPace(false);
        } else {
            advanceBytes = 0;
            hold(bufferBytes);
        }
    }

    private void stopPaceTimer() {
        if (paceTimer != null) {
            paceTimer.cancel(false);
            paceTimer = null;
        }
    }

    /** The client cannot send while its request is paused, which is no stall. */
    private void watchStall() {
        setEvictable(!isComplete && !isPaused() && bufferBytes + advanceBytes > 0);
    }

    private void setEvictable(boolean evictable) {
        if (evictable != isEvictable) {
            isEvictable = evictable;
            forEach(evictable ? each -> each.evictWhenStalled(source::evict) : Reservation::keep);
        }
    }

    private void forEach(Consumer<Reservation> action) {
        action.accept(held);
        if (queued != null) {
            action.accept(queued);
        }
        if (borrowed != null) {
            action.accept(borrowed);
        }
    }
}
