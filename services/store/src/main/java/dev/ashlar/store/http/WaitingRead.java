package dev.ashlar.store.http;

import io.vertx.core.Vertx;

/**
 * A read that waits for a change ({@code ?wait=}), at the store that the client asked.
 *
 * <ol>
 *   <li>Listen to the key first, then read: a change after the read is sure to be heard.
 *   <li>An answer that tells the client nothing new is not given but parked: 304; 404 when the client has not seen the
 *       key.
 *   <li>After each change, and once more when the time is over, read again, as linearizable as any read; what the last
 *       one says is the answer.
 * </ol>
 *
 * <p>On the event loop of the request.
 */
final class WaitingRead {
    /** Reads, for one exchange. */
    interface Reader {
        void read(PendingRequest exchange);
    }

    /** Source of the changes of the key. */
    interface Changes {
        /**
         * Runs {@code ready} once, when no later change can be missed, then {@code changed} after each change, and {@code ended} if
         * it cannot go on. All run in later tasks of the request's event loop. Returns what stops it.
         */
        Runnable listen(Runnable ready, Runnable changed, Runnable ended);
    }

    private final Vertx vertx;
    private final Reader reader;
    private final ReadOptions options;
    private PendingRequest exchange;
    private Runnable stopListening = () -> {};

    /** No timer has a negative number, so a read whose listener was refused cancels none. */
    private long timer = -1;

    private boolean parked;
    private boolean changed;
    private boolean timeIsOver;

    private WaitingRead(Vertx vertx, PendingRequest first, ReadOptions options, Reader reader) {
        this.vertx = vertx;
        this.exchange = first;
        this.options = options;
        this.reader = reader;
    }

    /**
     * Begins to wait.
     *
     * @param once reads for {@code first}, which has its deadline already
     * @param reader reads for those after it
     */
    static void start(
            Vertx vertx, Changes changes, PendingRequest first, ReadOptions options, Reader once, Reader reader) {
        WaitingRead waiting = new WaitingRead(vertx, first, options, reader);
        first.waits(waiting);
        waiting.stopListening = changes.listen(() -> once.read(first), waiting::changed, waiting::timeIsOver);
        waiting.timer = vertx.setTimer(options.waitMs(), over -> waiting.timeIsOver());
        // Not the end handler: it is that of the admission. Whoever answers closes this, see PendingRequest.claim.
        first.request().response().closeHandler(gone -> waiting.close());
    }

    /** Whether this answer is not to be given now. */
    boolean parks(int status) {
        boolean nothingNew =
                status == 304 || (status == 404 && !options.conditions().hasNoneMatch());
        if (timeIsOver || !nothingNew) {
            return false;
        }
        parked = true;
        if (changed) {
            // Not from within the read that is just ending.
            exchange.onLoop(this::again);
        }
        return true;
    }

    private void changed() {
        changed = true;
        again();
    }

    private void timeIsOver() {
        timeIsOver = true;
        changed = true;
        again();
    }

    private void again() {
        if (parked && changed) {
            parked = false;
            changed = false;
            exchange = exchange.again();
            exchange.waits(this);
            reader.read(exchange);
        }
    }

    /** It is answered, or nobody waits any more. */
    void close() {
        vertx.cancelTimer(timer);
        stopListening.run();
    }
}
