package dev.ashlar.store.http.scan;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.store.api.Connections;

/**
 * Writes the pages of a key listing to a client with backpressure.
 *
 * <ol>
 *   <li>A page is written in chunks. Each accepted chunk shows that a slow client is still reading, and the event loop
 *       can serve other connections between two chunks.
 *   <li>After the last chunk is written, a callback lets the caller read the next page.
 *   <li>If the client accepts no chunk within the timeout, its connection is closed and the unsent bytes are dropped.
 * </ol>
 *
 * <p>Runs on the event loop of the request.
 */
final class PageWriter {
    private final Vertx vertx;
    private final HttpServerRequest request;
    private final long stalledMs;
    private final Context context;

    /** @param stalledMs milliseconds after which a client that has stopped reading is disconnected */
    PageWriter(Vertx vertx, HttpServerRequest request, long stalledMs) {
        this.vertx = vertx;
        this.request = request;
        this.stalledMs = stalledMs;
        this.context = vertx.getOrCreateContext();
    }

    /**
     * Sends a non-empty page of scan results to the client in chunks. The previous page must have been sent completely.
     * {@code taken} runs after the last chunk is written, but not if the client disconnects.
     */
    void write(PageText page, Runnable taken) {
        long timer = vertx.setTimer(stalledMs, late -> Connections.cut(request));
        request.response().write(page.next()).onComplete(sent -> {
            vertx.cancelTimer(timer);
            if (sent.succeeded() && page.hasNext()) {
                context.runOnContext(now -> write(page, taken));
            } else if (sent.succeeded()) {
                taken.run();
            }
        });
    }
}
