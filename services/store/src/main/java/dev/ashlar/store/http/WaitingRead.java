package dev.ashlar.store.http;

import io.vertx.core.Vertx;

/**
 * A long poll ({@code ?wait=}), which waits at the store that the client called.
 *
 * <ol>
 *   <li>Subscribe to the key before reading it, so that no later change is missed.
 *   <li>Withhold ("park") a response that tells the client nothing new: a 304, or a 404 without {@code If-None-Match}
 *       (the client has no ETag, so it is waiting for the key to be created).
 *   <li>Read again after each change, and once more at the timeout. Respond as soon as a read finds something new, or
 *       else at the timeout. Each read has the requested consistency.
 * </ol>
 *
 * <p>Runs on the event loop of the request.
 */
final class WaitingRead {
    /** Reads the key that a long poll is waiting on. A poll may read its key several times. */
    interface Reader {
        void read(PendingRequest exchange);
    }

    /** Notifies a long poll when the key that it is waiting on changes. */
    interface Changes {
        /**
         * Subscribes to the key. Runs {@code ready} once no later change can be missed, {@code changed} after each
         * change, and {@code ended} if the subscription fails. All run in later tasks of the request's event loop.
         * Returns the action that unsubscribes.
         */
        Runnable listen(Runnable ready, Runnable changed, Runnable ended);
    }

    private final Vertx vertx;
    private final Reader reader;
    private final ReadOptions options;
    private PendingRequest exchange;
    private Runnable stopListening = () -> {};

    /** ID of the timeout's timer. Vert.x's IDs are never negative, so cancelling -1 does nothing. */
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
     * Starts a long poll.
     *
     * @param once the reader for the first read of the key, whose request timeout is already running
     * @param reader the reader for later reads: after each change, and when the wait times out. It must start a new
     *     request timeout, since a timeout covers one read and not the wait, and check the client's token again
     */
    static void start(
            Vertx vertx, Changes changes, PendingRequest first, ReadOptions options, Reader once, Reader reader) {
        WaitingRead waiting = new WaitingRead(vertx, first, options, reader);
        first.waits(waiting);
        waiting.stopListening = changes.listen(() -> once.read(first), waiting::changed, waiting::timeIsOver);
        waiting.timer = vertx.setTimer(options.waitMs(), over -> waiting.timeIsOver());
        // End the long poll if the client disconnects. (After a response, PendingRequest ends the poll.) Use
        // closeHandler because Vert.x allows only one endHandler per response, and admission control uses that.
        first.request().response().closeHandler(gone -> waiting.close());
    }

    /**
     * Suspends the long poll until the key changes or the wait times out, if a response with this HTTP status would
     * tell the client nothing new. Returns true if so; the caller must then not send the response.
     */
    boolean parks(int status) {
        boolean nothingNew =
                status == 304 || (status == 404 && !options.conditions().hasNoneMatch());
        if (timeIsOver || !nothingNew) {
            return false;
        }
        parked = true;
        if (changed) {
            // The key changed during this read, so read it again. Use a new event loop task to avoid recursion.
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

    /** Cancels the long poll's timer and its subscription to the key, after a response or a client disconnect. */
    void close() {
        vertx.cancelTimer(timer);
        stopListening.run();
    }
}
