package dev.ashlar.common.memory;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The part of the {@link Budget} that the clients of one keyspace use. Thread-safe. */
public final class Account {
    private final Map<Resource, Pool.Share> shares;

    Account(Map<Resource, Pool.Share> shares) {
        this.shares = shares;
    }

    /** A reservation that holds nothing yet. */
    public Reservation empty(Resource resource) {
        return new Reservation(shares.get(resource));
    }

    /** Reserves an amount if there is room now. */
    public Optional<Reservation> tryReserve(Resource resource, long amount) {
        Reservation reservation = empty(resource);
        return reservation.tryGrow(amount) ? Optional.of(reservation) : Optional.empty();
    }

    /** Reserves an amount if there is room now, ahead of all waiters. For work that would fail if it had to wait. */
    public Optional<Reservation> tryReserveOutOfTurn(Resource resource, long amount) {
        Reservation reservation = empty(resource);
        return reservation.tryGrowOutOfTurn(amount) ? Optional.of(reservation) : Optional.empty();
    }

    /**
     * Reserves an amount as soon as there is room. See {@link Resource} for who may wait. An amount above the size of
     * the pool is granted when no other large reservation is left.
     *
     * @return completes on any thread, or fails with a {@link java.util.concurrent.TimeoutException} after
     *     {@code waitMs}. Cancelling the future removes the request from the queue; when {@code cancel} returns false,
     *     the caller still has to close the result
     */
    public CompletableFuture<Reservation> reserve(Resource resource, long amount, long waitMs) {
        Reservation reservation = empty(resource);
        return reservation.tryGrow(amount)
                ? CompletableFuture.completedFuture(reservation)
                : reservation.share.pool.enqueue(reservation, amount, waitMs);
    }

    /**
     * Reserves {@link Resource#SESSION_BYTES} for a request that waits for another resource. The limit of a large
     * reservation applies, so that a burst leaves room for the account's watches and locks.
     */
    public Optional<Reservation> tryReserveQueued(long bytes) {
        return hasRoom(Resource.SESSION_BYTES, Math.max(bytes, Budget.SMALL_BYTES + 1))
                ? tryReserve(Resource.SESSION_BYTES, bytes)
                : Optional.empty();
    }

    /** Whether reservations of this account wait for room. */
    public boolean isWaiting(Resource resource) {
        Pool.Share share = shares.get(resource);
        return share.pool.isWaiting(share);
    }

    /** Whether the pool has room for the smallest reservation of this account. */
    public boolean hasRoom(Resource resource) {
        return hasRoom(resource, 1);
    }

    /** Whether the pool has room for an amount, regardless of waiters. If not, stalled clients are evicted soon. */
    public boolean hasRoom(Resource resource, long amount) {
        return shares.get(resource).pool.hasRoom(empty(resource), amount);
    }

    /** Amount that this account holds now. */
    public long reserved(Resource resource) {
        Pool.Share share = shares.get(resource);
        return share.pool.reserved(share);
    }

    /** Maximum that this account may hold, however much room the pool has. */
    public long max(Resource resource) {
        return shares.get(resource).max;
    }
}
