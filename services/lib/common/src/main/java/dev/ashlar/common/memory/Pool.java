package dev.ashlar.common.memory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A weighted semaphore for one {@link Resource}, shared fairly between accounts. Thread-safe; callbacks run outside its
 * lock.
 *
 * <ol>
 *   <li>The more an account holds, the more it must leave free. This is the dynamic threshold of shared-memory switches
 *       (Choudhury and Hahne, 1998): one account can use most of an idle pool, and an account that holds little finds
 *       room.
 *   <li>Large reservations leave an eighth of the pool to small ones, and small ones never queue behind them. The last
 *       sixteenth is for accounts that hold less than {@link #little}.
 *   <li>Of the accounts that wait, the one that holds least is served first, and within an account the oldest request.
 *       Medium amounts, up to a 32nd of the pool, overtake larger ones that do not fit yet.
 *   <li>While the pool is short of room, reservations whose clients have stalled are evicted.
 * </ol>
 */
final class Pool {
    private static final int SMALL_ONLY_DIVISOR = 8;
    /** An account leaves free a quarter of what it holds, or a sixteenth when it asks for a small amount. */
    private static final int LARGE_HEADROOM_DIVISOR = 4;

    private static final int SMALL_HEADROOM_DIVISOR = 16;
    private static final int MEDIUM_DIVISOR = 32;
    private static final int LITTLE_DIVISOR = 1_024;

    private final long capacity;
    /** Threshold, a 1,024th of the capacity, below which an account may use the last sixteenth of the pool. */
    private final long little;

    private final long stallNanos;
    private final Executor later;
    private final Lane small = new Lane();
    private final Lane medium = new Lane();
    private final Lane large = new Lane();
    private final Map<Reservation, Runnable> evictable = new HashMap<>();

    /** The part of the capacity that the {@link ConnectionHeap} uses. */
    private long lent;

    private long reserved;
    /** The sum of what the accounts hold, each counted up to {@link #little}. */
    private long reservedLittle;

    private long evicted;
    private boolean isCheckScheduled;

    /** The amount that one account holds of a pool. Guarded by the pool. */
    static final class Share {
        final Pool pool;
        final long max;
        private long held;

        private Share(Pool pool, long max) {
            this.pool = pool;
            this.max = max;
        }
    }

    private record Waiter(Reservation reservation, long amount, CompletableFuture<Reservation> granted) {}

    /** The waiters of one size class, by account. */
    private static final class Lane {
        private final Map<Share, SequencedSet<Waiter>> queues = new LinkedHashMap<>();

        void add(Waiter waiter) {
            queues.computeIfAbsent(waiter.reservation().share, first -> new LinkedHashSet<>())
                    .add(waiter);
        }

        /**
         * Removes a waiter. Its account moves to the end of the order, so that accounts which hold the same amount take
         * turns.
         */
        void remove(Waiter waiter) {
            Share share = waiter.reservation().share;
            SequencedSet<Waiter> queue = queues.get(share);
            if (queue != null && queue.remove(waiter)) {
                queues.remove(share);
                if (!queue.isEmpty()) {
                    queues.put(share, queue);
                }
            }
        }

        /** The waiter whose turn is next; null for none. An account at its own maximum holds up no other account. */
        Waiter next() {
            if (queues.isEmpty()) {
                return null;
            }
            Share least = null;
            for (Share share : queues.keySet()) {
                if (share.held < share.max && (least == null || share.held < least.held)) {
                    least = share;
                }
            }
            return least == null ? null : queues.get(least).getFirst();
        }

        int size() {
            return queues.values().stream().mapToInt(SequencedSet::size).sum();
        }
    }

    Pool(long capacity, Duration stall, Executor later) {
        this.later = later;
        this.capacity = capacity;
        this.little = Math.max(1, capacity / LITTLE_DIVISOR);
        this.stallNanos = stall.toNanos();
    }

    Share newShare(long max) {
        return new Share(this, max);
    }

    // ---- Reserving

    synchronized boolean tryGrow(Reservation reservation, long more) {
        if (reservation.isClosed) {
            return false;
        }
        Waiter next = laneOf(reservation.amount + more).next();
        boolean isTurn = (next == null || reservation.share.held < next.reservation().share.held)
                && !yieldsToLarge(reservation.share, reservation.amount + more);
        if (more == 0 || (isTurn && fits(reservation, more))) {
            add(reservation, more);
            return true;
        }
        scheduleCheck();
        return false;
    }

    synchronized boolean tryGrowOutOfTurn(Reservation reservation, long more) {
        boolean fits = !reservation.isClosed && hasRoom(reservation, more);
        if (fits) {
            add(reservation, more);
        }
        return fits;
    }

    /**
     * Whether a medium amount must wait behind the next large waiter. An account that holds much more than the waiter's
     * account must not starve that waiter.
     */
    private boolean yieldsToLarge(Share share, long amount) {
        Waiter next = laneOf(amount) == medium ? large.next() : null;
        return next != null && share.held > next.reservation().share.held + capacity / SMALL_ONLY_DIVISOR;
    }

    CompletableFuture<Reservation> enqueue(Reservation reservation, long amount, long waitMs) {
        Waiter waiter = new Waiter(reservation, amount, new CompletableFuture<>());
        synchronized (this) {
            laneOf(amount).add(waiter);
        }
        var unused = waiter.granted().orTimeout(waitMs, TimeUnit.MILLISECONDS).whenComplete((granted, failure) -> {
            if (failure != null) {
                synchronized (this) {
                    laneOf(amount).remove(waiter);
                }
                grant();
            }
        });
        grant();
        return waiter.granted();
    }

    synchronized boolean hasRoom(Reservation empty, long amount) {
        boolean fits = fits(empty, amount);
        if (!fits) {
            scheduleCheck();
        }
        return fits;
    }

    private Lane laneOf(long amount) {
        return amount <= Budget.SMALL_BYTES ? small : amount <= capacity / MEDIUM_DIVISOR ? medium : large;
    }

    private boolean fits(Reservation reservation, long amount) {
        Share share = reservation.share;
        if (share.held + amount > share.max) {
            return false;
        }
        long size = capacity - lent;
        long free = size - reserved;
        if (reservation.amount + amount <= Budget.SMALL_BYTES) {
            // An account that holds little is served even when others have overdrawn the pool.
            return share.held < little
                    ? free >= amount || reservedLittle + amount <= size / SMALL_HEADROOM_DIVISOR
                    : free - amount >= (size + share.held) / SMALL_HEADROOM_DIVISOR;
        }
        long smallOnly = size / SMALL_ONLY_DIVISOR;
        // The second condition grants an amount of any size when the pool is almost empty, so an undersized pool only
        // slows requests down.
        return free - amount >= smallOnly + share.held / LARGE_HEADROOM_DIVISOR
                || (amount > size / 2 && reserved <= smallOnly / 2 && (lent == 0 || amount <= size));
    }

    private void add(Reservation reservation, long difference) {
        reservation.amount += difference;
        Share share = reservation.share;
        reservedLittle += Math.min(share.held + difference, little) - Math.min(share.held, little);
        share.held += difference;
        reserved += difference;
    }

    /** Serves the waiters that have room now. */
    private void grant() {
        for (Waiter waiter = takeNext(); waiter != null; waiter = takeNext()) {
            if (!waiter.granted().complete(waiter.reservation())) {
                synchronized (this) {
                    add(waiter.reservation(), -waiter.amount());
                }
            }
        }
    }

    private synchronized Waiter takeNext() {
        Waiter waiter = takeNext(small);
        waiter = waiter != null ? waiter : takeNext(medium);
        return waiter != null ? waiter : takeNext(large);
    }

    private Waiter takeNext(Lane lane) {
        Waiter next = lane.next();
        if (next == null
                || !fits(next.reservation(), next.amount())
                || yieldsToLarge(next.reservation().share, next.amount())) {
            return null;
        }
        lane.remove(next);
        add(next.reservation(), next.amount());
        return next;
    }

    synchronized boolean isWaiting(Share share) {
        return small.queues.containsKey(share) || medium.queues.containsKey(share) || large.queues.containsKey(share);
    }

    private boolean hasWaiters() {
        return !small.queues.isEmpty() || !medium.queues.isEmpty() || !large.queues.isEmpty();
    }

    // ---- Giving back

    void resize(Reservation reservation, long amount) {
        synchronized (this) {
            add(reservation, reservation.isClosed ? 0 : amount - reservation.amount);
            if (reserved > capacity - lent) {
                scheduleCheck();
            }
            if (!hasWaiters()) {
                return;
            }
        }
        grant();
    }

    void release(Reservation reservation, long part) {
        synchronized (this) {
            add(reservation, -Math.min(part, reservation.amount));
            if (!hasWaiters()) {
                return;
            }
        }
        grant();
    }

    void close(Reservation reservation) {
        synchronized (this) {
            add(reservation, -reservation.amount);
            reservation.isClosed = true;
            if (!evictable.isEmpty()) {
                evictable.remove(reservation);
            }
            if (!hasWaiters()) {
                return;
            }
        }
        grant();
    }

    synchronized Reservation split(Reservation reservation, long part) {
        Reservation other = new Reservation(reservation.share);
        other.amount = Math.min(part, reservation.amount);
        reservation.amount -= other.amount;
        return other;
    }

    synchronized void absorb(Reservation reservation, Reservation other) {
        long amount = reservation.isClosed ? 0 : other.amount;
        add(other, -amount);
        add(reservation, amount);
    }

    // ---- Lending

    long lendable() {
        return capacity / 3 * 2;
    }

    /** Shrinks the pool by an amount that no reservation holds or waits for. */
    synchronized boolean tryLend(long amount) {
        if (lent + amount > lendable()) {
            return false;
        }
        long size = capacity - lent - amount;
        boolean isSpare = !hasWaiters() && reserved <= size - size / SMALL_ONLY_DIVISOR;
        if (isSpare) {
            lent += amount;
        } else {
            scheduleCheck();
        }
        return isSpare;
    }

    /** Undoes {@link #tryLend} for up to an amount. Returns how much the pool has grown. */
    long takeBack(long amount) {
        long taken;
        synchronized (this) {
            taken = Math.min(lent, amount);
            lent -= taken;
        }
        grant();
        return taken;
    }

    // ---- Eviction

    synchronized void watch(Reservation reservation, Runnable evict) {
        if (!reservation.isClosed) {
            evictable.put(reservation, evict);
        }
    }

    synchronized void unwatch(Reservation reservation) {
        evictable.remove(reservation);
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            later.execute(this::evictStalled);
        }
    }

    private void evictStalled() {
        List<Runnable> evictions = new ArrayList<>();
        synchronized (this) {
            long now = System.nanoTime();
            evictable.entrySet().removeIf(entry -> {
                boolean isStalled = entry.getKey().amount > 0 && now - entry.getKey().progressNanos >= stallNanos;
                return isStalled && evictions.add(entry.getValue());
            });
            evicted += evictions.size();
            isCheckScheduled = false;
            if (hasWaiters() || reserved > capacity - lent) {
                scheduleCheck();
            }
        }
        evictions.forEach(Runnable::run);
    }

    // ---- Gauges

    long capacity() {
        return capacity;
    }

    synchronized long reserved() {
        return reserved;
    }

    synchronized long reserved(Share share) {
        return share.held;
    }

    synchronized int waiting() {
        return small.size() + medium.size() + large.size();
    }

    synchronized long evicted() {
        return evicted;
    }
}
