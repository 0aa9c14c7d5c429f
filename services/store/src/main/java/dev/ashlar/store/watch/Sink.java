package dev.ashlar.store.watch;

import io.vertx.core.buffer.Buffer;

/** Receiver of the events of one watch. All methods are called on the event loop of the watch, in order. */
public interface Sink {
    /** Reports that the watch has started at {@code cursor}. Called before any events are written. */
    void open(String cursor);

    /** Writes encoded events. The receiver calls {@code written} when the bytes have left, or never will. */
    void write(Buffer bytes, Runnable written);

    /**
     * Ends the watch: the events that come next are no longer in the history. The last call, perhaps without
     * {@link #open}.
     */
    void compacted(String detail);

    /**
     * Ends the watch: the client receives its events too slowly. The last call. The client may resume from the last
     * event that it received. Bytes that it has not received a moment later must be discarded, with its connection.
     */
    void tooSlow(String detail);

    /** Ends the watch: this store cannot continue, and the client should watch through another store. The last call. */
    void end(String why);
}
