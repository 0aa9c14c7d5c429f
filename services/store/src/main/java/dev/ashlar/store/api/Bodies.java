package dev.ashlar.store.api;

import java.util.function.Consumer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.access.answer.BodyForm;
import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.store.config.StoreConfig;

/** Reads request bodies for the routes; see {@link BodyReader}. */
@Singleton
public class Bodies {
    private final BodyReader reader;

    @Inject
    Bodies(Vertx vertx, StoreConfig config) {
        reader = new BodyReader(vertx, config.valueBytesMax());
    }

    public BodyReader values() {
        return reader;
    }

    /**
     * Reads a request body of at most {@code bytesMax} bytes. Passes the body to {@code whole} or an error to
     * {@code refused}, unless the client disconnects first. Must be called on the event loop of the request.
     */
    public void read(HttpServerRequest request, int bytesMax, Consumer<byte[]> whole, Consumer<ApiException> refused) {
        reader.read(request, bytesMax, whole, refused);
    }

    /**
     * Throws if the request declares a compressed body ({@code Content-Encoding}) or a partial one
     * ({@code Content-Range}). A route that streams its body must call this itself.
     */
    public void check(HttpServerRequest request) {
        BodyForm.refusal(request).ifPresent(refused -> {
            throw refused;
        });
    }

    /** Sends {@code 100 Continue} if the client expects it. A route that streams its body calls this before reading. */
    public void sendContinue(HttpServerRequest request) {
        BodyReader.sendContinue(request);
    }

    /** Sends an error response and discards the unread request body. Closes the connection if that body is large. */
    public void refuse(HttpServerRequest request, ApiException problem) {
        reader.refuse(request, refused -> ProblemAnswer.send(request, refused), problem);
    }
}
