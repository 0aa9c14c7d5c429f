package dev.ashlar.common.memory;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The heap that accepted connections hold beside the bodies of requests and responses: their handlers, TLS state,
 * headers, open streams and partial input. A connection may serve many keyspaces, so it belongs to no {@link Account}.
 *
 * <ol>
 *   <li>Connections have a share of their own, which full pools do not reduce. Beyond it they borrow up to two thirds
 *       of each pool of bytes, while that pool has the room.
 *   <li>New connections are refused first, then the growth of large ones. So clients that are already connected keep
 *       working.
 *   <li>Peers and probes may exceed the limit a little, so clients cannot shut them out.
 * </ol>
 *
 * <p>Thread-safe, and lock-free unless the borrowed amount changes.
 */
public final class ConnectionHeap {
    /**
     * Divides the connections' dedicated share to give the headroom. A large connection must leave the headroom free,
     * and a new connection twice as much. Peers may exceed the limit by the headroom.
     */
    private static final int HEADROOM_DIVISOR = 24;

    private final long ownBytes;
    private final long headroomBytes;
    private final List<Pool> lenders;
    private final AtomicLong usedBytes = new AtomicLong();
    private final LongAdder refused = new LongAdder();
    /** Written under the lock. */
    private volatile long borrowedBytes;

    /** @param lenders the pools to borrow from, in order of preference */
    ConnectionHeap(long ownBytes, List<Pool> lenders) {
        this.ownBytes = ownBytes;
        this.headroomBytes = ownBytes / HEADROOM_DIVISOR;
        this.lenders = lenders;
    }

    /** The memory charged to one connection. Belongs to one thread at a time. */
    public final class Charge implements AutoCloseable {
        private long bytes;
        private boolean isClosed;

        private Charge() {}

        /** Adds memory that stays as long as the connection, if there is room for a new connection. */
        public boolean tryAdmit(long more) {
            return tryAdd(more, 2 * headroomBytes);
        }

        /** Adds memory of a peer or a probe. This has a limit too, since any client can claim to be one. */
        public boolean tryOverdraw(long more) {
            return tryAdd(more, -headroomBytes);
        }

        /** Adds memory if there is room. A negative amount always succeeds. */
        public boolean tryAdd(long more) {
            return tryAdd(more, bytes + more > Budget.SMALL_BYTES ? headroomBytes : 0);
        }

        private boolean tryAdd(long more, long leftFree) {
            if (more > 0 && !hasRoom(more + leftFree)) {
                refused.increment();
                return false;
            }
            add(more);
            return true;
        }

        /**
         * Adds memory without a check, because another limit bounds it, or releases memory. Does nothing after
         * {@link #close}.
         */
        public void add(long difference) {
            if (difference != 0 && !isClosed) {
                bytes += difference;
                usedBytes.addAndGet(difference);
                if (surplus() > 0) {
                    repay();
                }
            }
        }

        @Override
        public void close() {
            add(-bytes);
            isClosed = true;
        }
    }

    /** A charge that holds nothing yet. */
    public Charge newCharge() {
        return new Charge();
    }

    private boolean hasRoom(long bytes) {
        return missing(bytes) <= 0 || borrow(bytes);
    }

    private long missing(long bytes) {
        return usedBytes.get() + bytes - ownBytes - borrowedBytes;
    }

    private synchronized boolean borrow(long bytes) {
        long missing = missing(bytes);
        if (missing > 0 && lenders.stream().anyMatch(pool -> pool.tryLend(missing))) {
            borrowedBytes += missing;
            return true;
        }
        return missing <= 0;
    }

    /** The borrowed bytes that are needed neither by the connections nor as headroom. */
    private long surplus() {
        return Math.min(borrowedBytes, -missing(2 * headroomBytes));
    }

    private void repay() {
        long surplus;
        synchronized (this) {
            surplus = Math.max(0, surplus());
            borrowedBytes -= surplus;
        }
        for (Pool pool : lenders.reversed()) {
            surplus -= pool.takeBack(surplus);
        }
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    /** The connections' dedicated share, plus the most that they can borrow from the pools. */
    public long maxBytes() {
        return ownBytes + lenders.stream().mapToLong(Pool::lendable).sum();
    }

    /** How often a connection found no room, since the start. */
    public long refused() {
        return refused.sum();
    }
}
