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
     * Reads a whole body of at most {@code bytesMax} bytes; calls at most one of the two. On the event loop of the
     * request.
     */
    public void read(HttpServerRequest request, int bytesMax, Consumer<byte[]> whole, Consumer<ApiException> refused) {
        reader.read(request, bytesMax, whole, refused);
    }

    /** For a route that reads a body itself, piece by piece: throws when it would be misunderstood. */
    public void check(HttpServerRequest request) {
        BodyForm.refusal(request).ifPresent(refused -> {
            throw refused;
        });
    }

    /** For such a route, when it begins to read: lets a client go on that waits for 100 before it sends its body. */
    public void invite(HttpServerRequest request) {
        BodyReader.invite(request);
    }

    /** Answers that the request is refused although its body is not read: the connection ends with the answer. */
    public void refuse(HttpServerRequest request, ApiException problem) {
        reader.refuse(request, refused -> ProblemAnswer.send(request, refused), problem);
    }
}
