package dev.ashlar.store.http.scan;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.store.api.Connections;

/**
 * Writes pages to a client that takes them at its own pace.
 *
 * <ol>
 *   <li>A page goes in pieces: so a client that is slow is told from one that takes nothing. Between two pieces the
 *       event loop serves others.
 *   <li>When the last piece has left, whoever wrote the page hears of it, once, and may read the next.
 *   <li>A client that takes no piece in time loses its connection, and with it what waits to be sent.
 * </ol>
 *
 * <p>On the event loop of the request.
 */
final class PageWriter {
    private final Vertx vertx;
    private final HttpServerRequest request;
    private final long stalledMs;
    private final Context context;

    /** @param stalledMs how long a client may take nothing, in milliseconds */
    PageWriter(Vertx vertx, HttpServerRequest request, long stalledMs) {
        this.vertx = vertx;
        this.request = request;
        this.stalledMs = stalledMs;
        this.context = vertx.getOrCreateContext();
    }

    /**
     * Writes a page that is not empty; the one before has been taken. {@code taken} is not called when the client goes
     * away.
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
