package dev.ashlar.access.answer;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/** Writes error responses as {@code application/problem+json} (RFC 9457). Runs on the request's event loop. */
public final class ProblemAnswer {
    public static final String MEDIA_TYPE = "application/problem+json";

    /** Common prefix of the {@code type} URIs in error responses. */
    public static final String TYPE = "https://ashlar.dev/problems/";

    private static final JsonFactory JSON = new JsonFactory();
    private static final CharSequence OPTIMIZED_TYPE = HttpHeaders.createOptimized(MEDIA_TYPE);
    private static final CharSequence EVENT_STREAM = HttpHeaders.createOptimized("text/event-stream");
    private static final long CLOSE_AFTER_MS = 500;

    private ProblemAnswer() {}

    /**
     * Returns the {@code type} URI of an error code, as listed in docs/api.md. Clients match on it: keep it stable.
     */
    public static String type(ErrorCode code) {
        return TYPE + code.code();
    }

    /** Builds the JSON body of an error response, for both Vert.x routes and Jakarta REST resources. */
    public static String body(ErrorCode code, String detail) {
        StringWriter out = new StringWriter(256);
        try (JsonGenerator json = JSON.createGenerator(out)) {
            json.writeStartObject();
            json.writeStringField("type", type(code));
            json.writeStringField("title", code.title());
            json.writeNumberField("status", code.status());
            json.writeStringField("detail", detail);
            json.writeStringField("code", code.code());
            json.writeEndObject();
            json.writeRaw('\n');
        } catch (IOException bug) {
            throw new UncheckedIOException(bug);
        }
        return out.toString();
    }

    /** Returns the value of {@code Retry-After} in seconds, at least 1; or -1 if the header is to be omitted. */
    private static long retryAfterS(ApiException problem) {
        boolean always =
                switch (problem.code()) {
                    case NO_LEADER, DRAINING, DISK_FULL, STALE, RESTORING, TOO_MANY_REQUESTS, LOGIN_UNAVAILABLE -> true;
                    default -> problem.retryAfterMs() >= 0;
                };
        return always ? Math.max(1, (problem.retryAfterMs() + 999) / 1000) : -1;
    }

    /** Sends an error response, unless the response has already ended or the connection is closed. */
    public static void send(HttpServerRequest request, ApiException problem) {
        send(request, problem, "");
    }

    /**
     * Sends an error response whose JSON body has extra fields. {@code members} is the JSON text of those fields,
     * without enclosing braces, and may be empty.
     */
    public static void send(HttpServerRequest request, ApiException problem, String members) {
        HttpServerResponse response = request.response();
        if (response.ended() || response.closed()) {
            return;
        }
        int status = problem.code().status();
        if ((status == 429 || status == 503) && isEventSource(request)) {
            sendEmptyEventStream(response, problem);
            return;
        }
        String text = body(problem.code(), String.valueOf(problem.getMessage()));
        Buffer body = Buffer.buffer(
                members.isEmpty() ? text : text.substring(0, text.lastIndexOf('}')) + "," + members + "}\n");
        response.setStatusCode(status);
        response.headers()
                .set(HttpHeaders.CONTENT_TYPE, OPTIMIZED_TYPE)
                .set(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length()));
        advise(request, problem);
        if (request.method().equals(HttpMethod.HEAD)) {
            response.end();
        } else {
            response.end(body);
        }
    }

    /** Sets {@code Retry-After} and {@code WWW-Authenticate} on an error response, where they apply. */
    public static void advise(HttpServerRequest request, ApiException problem) {
        long retryAfterS = retryAfterS(problem);
        if (retryAfterS >= 0) {
            request.response().putHeader(HttpHeaders.RETRY_AFTER, Long.toString(retryAfterS));
        }
        challenge(request, problem.code());
    }

    /**
     * Whether the request comes from a browser's {@code EventSource}, which never reconnects after an error status. No
     * other client asks for {@code text/event-stream} with {@code no-cache} and a {@code Mozilla/} user agent.
     */
    private static boolean isEventSource(HttpServerRequest request) {
        MultiMap headers = request.headers();
        return EVENT_STREAM.toString().equals(headers.get(HttpHeaders.ACCEPT))
                && "no-cache".equals(headers.get(HttpHeaders.CACHE_CONTROL))
                && String.valueOf(headers.get(HttpHeaders.USER_AGENT)).startsWith("Mozilla/");
    }

    /**
     * Makes an {@code EventSource} retry, by responding with an event stream that has no events. Browsers reconnect
     * after a stream ends, but never after a status other than 200 (WHATWG HTML, section 9.2.3).
     */
    private static void sendEmptyEventStream(HttpServerResponse response, ApiException problem) {
        String why = String.valueOf(problem.getMessage()).replaceAll("[\\r\\n]+", " ");
        response.putHeader(HttpHeaders.CONTENT_TYPE, EVENT_STREAM)
                .end("retry: " + 1_000 * retryAfterS(problem) + "\n: "
                        + problem.code().code() + ": " + why + "\n\n");
    }

    /** Sets {@code WWW-Authenticate} for a token that is missing, invalid or insufficient (RFC 6750, section 3). */
    private static void challenge(HttpServerRequest request, ErrorCode code) {
        boolean hasToken = request.headers().contains(HttpHeaders.AUTHORIZATION);
        String error =
                switch (code) {
                    case UNAUTHENTICATED -> hasToken ? ", error=\"invalid_token\"" : "";
                    case FORBIDDEN -> hasToken ? ", error=\"insufficient_scope\"" : null;
                    default -> null;
                };
        if (error != null) {
            request.response().putHeader("WWW-Authenticate", "Bearer realm=\"ashlar\"" + error);
        }
    }

    /**
     * Discards the unread body of a request. Call it before sending the response. Unless the body is small, the
     * connection is closed after a short delay: an immediate close would reset it before the client has read the
     * response.
     */
    public static void discardBody(Vertx vertx, HttpServerRequest request) {
        if (request.isEnded()) {
            return;
        }
        request.handler(discarded -> {});
        if (!hasSmallBody(request)) {
            request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            vertx.setTimer(CLOSE_AFTER_MS, timer -> request.connection().close());
        }
    }

    /**
     * Whether the request body is known to be under 100,000 bytes, and so is cheap to read and discard. False with
     * {@code Expect: 100-continue}, since such a client may or may not send its body after an error response.
     */
    private static boolean hasSmallBody(HttpServerRequest request) {
        if (request.headers().contains(HttpHeaders.TRANSFER_ENCODING)
                || request.headers().contains(HttpHeaders.EXPECT)) {
            return false;
        }
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return length == null || length.matches("\\d{1,5}");
    }
}
