package dev.ashlar.store.forward;

/**
 * Division of the connections to leaders between the senders of unbatched calls. A sender may hold as many connections as it
 * leaves free, so it gets half of them at most, and always one. The last eighth is for batches. Belongs to one event loop.
 */
final class ConnectionShares {
    private final int shared = shared();

    private int used;

    static int shared() {
        return Forwarder.connectionsPerStore() * 7 / 8;
    }

    /** Takes a connection for a sender that holds {@code held} already, if its share permits. */
    boolean tryTake(int held) {
        if (held > 0 && held >= shared - used) {
            return false;
        }
        used++;
        return true;
    }

    void release() {
        used--;
    }
}
