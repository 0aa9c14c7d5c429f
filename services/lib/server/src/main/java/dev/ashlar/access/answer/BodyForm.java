package dev.ashlar.access.answer;

import java.util.Optional;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/** Form in which bodies are taken: whole, and not encoded. */
public final class BodyForm {
    private BodyForm() {}

    /**
     * Why a body would be misunderstood: it is encoded, which nobody could tell a reader later, or it is a part of a
     * value, which would replace the whole.
     */
    public static Optional<ApiException> refusal(HttpServerRequest request) {
        String encoding = request.getHeader(HttpHeaders.CONTENT_ENCODING);
        if (encoding != null && !encoding.isBlank() && !encoding.strip().equalsIgnoreCase("identity")) {
            request.response().putHeader(HttpHeaders.ACCEPT_ENCODING, HttpHeaders.IDENTITY);
            return Optional.of(new ApiException(
                    ErrorCode.UNSUPPORTED_MEDIA_TYPE,
                    "Content-Encoding " + encoding
                            + " is not supported. Nothing was changed; send the body without it, or"
                            + " give a packed value its own Content-Type, such as application/gzip"));
        }
        if (request.headers().contains(HttpHeaders.CONTENT_RANGE)) {
            return Optional.of(new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Content-Range is not supported: a value is written as a whole. Nothing was changed"));
        }
        return Optional.empty();
    }
}
