package dev.ashlar.access.answer;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/** Errors as {@code application/problem+json} (RFC 9457). On the event loop of the request. */
public final class ProblemAnswer {
    public static final String MEDIA_TYPE = "application/problem+json";

    /** Prefix of the type of every problem. */
    public static final String TYPE = "https://ashlar.dev/problems/";

    private static final CharSequence OPTIMIZED_TYPE = HttpHeaders.createOptimized(MEDIA_TYPE);
    private static final CharSequence EVENT_STREAM = HttpHeaders.createOptimized("text/event-stream");
    private static final long CLOSE_AFTER_MS = 500;

    private ProblemAnswer() {}

    /** Names a kind of problem. Clients compare it, so it stays; docs/errors.md is its documentation. */
    public static String type(ErrorCode code) {
        return TYPE + code.code();
    }

    /** The body. Also the response of a REST endpoint. */
    public static String body(ErrorCode code, String detail) {
        StringBuilder out = new StringBuilder(256);
        out.append("{\"type\":\"").append(type(code)).append("\",\"title\":");
        quote(out, code.title());
        out.append(",\"status\":").append(code.status()).append(",\"detail\":");
        quote(out, detail);
        return out.append(",\"code\":\"").append(code.code()).append("\"}\n").toString();
    }

    private static void quote(StringBuilder out, String text) {
        out.append('"');
        JsonStringEncoder.getInstance().quoteAsString(text, out);
        out.append('"');
    }

    /** Seconds for {@code Retry-After}, at least one; -1 for none. */
    private static long retryAfterS(ApiException problem) {
        boolean always =
                switch (problem.code()) {
                    case NO_LEADER, DRAINING, DISK_FULL, STALE, RESTORING, TOO_MANY_REQUESTS -> true;
                    default -> problem.retryAfterMs() >= 0;
                };
        return always ? Math.max(1, (problem.retryAfterMs() + 999) / 1000) : -1;
    }

    /** Responds with a problem; does nothing when the request already has a response. */
    public static void send(HttpServerRequest request, ApiException problem) {
        send(request, problem, "");
    }

    /** The same; {@code members} are further members of the body, as JSON without braces, or empty. */
    public static void send(HttpServerRequest request, ApiException problem, String members) {
        HttpServerResponse response = request.response();
        if (response.ended() || response.closed()) {
            return;
        }
        int status = problem.code().status();
        if ((status == 429 || status == 503) && isEventSource(request)) {
            comeAgain(response, problem);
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

    /** Sets the headers that tell a client what to do about a problem. */
    public static void advise(HttpServerRequest request, ApiException problem) {
        long retryAfterS = retryAfterS(problem);
        if (retryAfterS >= 0) {
            request.response().putHeader(HttpHeaders.RETRY_AFTER, Long.toString(retryAfterS));
        }
        challenge(request, problem.code());
    }

    /**
     * Whether an {@code EventSource} of a browser asks: no other client, nor another call of a browser, sends all
     * three.
     */
    private static boolean isEventSource(HttpServerRequest request) {
        MultiMap headers = request.headers();
        return EVENT_STREAM.toString().equals(headers.get(HttpHeaders.ACCEPT))
                && "no-cache".equals(headers.get(HttpHeaders.CACHE_CONTROL))
                && String.valueOf(headers.get(HttpHeaders.USER_AGENT)).startsWith("Mozilla/");
    }

    /**
     * Ends an event stream before its first event. An {@code EventSource} connects again after the end of a stream, but
     * never after a status other than 200 (WHATWG HTML, section 9.2.3).
     */
    private static void comeAgain(HttpServerResponse response, ApiException problem) {
        String why = String.valueOf(problem.getMessage()).replaceAll("[\\r\\n]+", " ");
        response.putHeader(HttpHeaders.CONTENT_TYPE, EVENT_STREAM)
                .end("retry: " + 1_000 * retryAfterS(problem) + "\n: "
                        + problem.code().code() + ": " + why + "\n\n");
    }

    /** Says what kind of token is missing, or what is wrong with the one that was shown (RFC 6750, section 3). */
    private static void challenge(HttpServerRequest request, ErrorCode code) {
        boolean shown = request.headers().contains(HttpHeaders.AUTHORIZATION);
        String error =
                switch (code) {
                    case UNAUTHENTICATED -> shown ? ", error=\"invalid_token\"" : "";
                    case FORBIDDEN -> shown ? ", error=\"insufficient_scope\"" : null;
                    default -> null;
                };
        if (error != null) {
            request.response().putHeader("WWW-Authenticate", "Bearer realm=\"ashlar\"" + error);
        }
    }

    /**
     * To be called before the response to a request whose body nobody reads: what still comes is thrown away. Unless that
     * is little, the connection ends with the response, but not at once: that would reset it before the client has read
     * the response.
     */
    public static void discardBody(Vertx vertx, HttpServerRequest request) {
        if (request.isEnded()) {
            return;
        }
        request.handler(discarded -> {});
        if (!isShort(request)) {
            request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            vertx.setTimer(CLOSE_AFTER_MS, timer -> request.connection().close());
        }
    }

    /**
     * Whether at most a little is still to come. A client that waits for 100 may send its body after a refusal, or not.
     */
    private static boolean isShort(HttpServerRequest request) {
        if (request.headers().contains(HttpHeaders.TRANSFER_ENCODING)
                || request.headers().contains(HttpHeaders.EXPECT)) {
            return false;
        }
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return length == null || length.matches("\\d{1,5}");
    }
}
