package dev.ashlar.etcd.http;

import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/**
 * The memory of one response that its client has not received yet. It takes over from the reservation of the code that wrote
 * the response, so it is never refused. A response that leaves at once costs no lock. Belongs to one event loop.
 */
final class Unsent {
    /** What a waiting part costs beside its bytes, so that masses of short ones count, too. */
    static final int PART_OVERHEAD_BYTES = 512;

    private final Runnable evict;
    private Reservation held;

    /** @param evict ends the response of a client that has stopped reading; any thread calls it */
    Unsent(Account account, Runnable evict) {
        this.held = account.empty(Resource.RESPONSE_BYTES);
        this.evict = evict;
    }

    /** Moves the memory to another account. */
    void charge(Account account) {
        long bytes = held.amount();
        if (bytes > 0) {
            held.close();
        }
        held = account.empty(Resource.RESPONSE_BYTES);
        if (bytes > 0) {
            add(bytes);
        }
    }

    boolean isEmpty() {
        return held.amount() == 0;
    }

    void add(long bytes) {
        if (held.amount() == 0) {
            held.evictWhenStalled(evict);
        }
        held.resize(held.amount() + bytes);
    }

    void remove(long bytes) {
        held.release(bytes);
        if (held.amount() == 0) {
            held.keep();
        }
    }

    /** Records that the client has read something. */
    void progressed() {
        held.progressed();
    }
}
