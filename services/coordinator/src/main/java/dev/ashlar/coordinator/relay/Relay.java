package dev.ashlar.coordinator.relay;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.RequestOptions;
import org.jboss.logging.Logger;

import dev.ashlar.access.Access;
import dev.ashlar.access.HttpAnswer;
import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.peer.Responses;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/**
 * Passes a request on to the first of several processes that can be reached, and brings its response back.
 *
 * <ol>
 *   <li>A process that cannot be reached has received nothing, so the next one is tried. Without one the failure is
 *       {@code no_leader}. The same holds for a process of another cluster, but a streamed body cannot be repeated.
 *   <li>Any other request that was sent is never sent again. If its response is lost, a read fails with
 *       {@code no_leader}, and a write with {@code timeout}: its outcome is unknown. The
 *       {@linkplain Responses error of a proxy} counts as a lost response.
 *   <li>A streamed response that is aborted closes the client's connection, so that it cannot look complete.
 * </ol>
 *
 * <p>Each instance has its own connections, so a long backup delays no other request. Call it on an event loop.
 */
public final class Relay {
    private static final Logger LOG = Logger.getLogger(Relay.class);
    private static final int CONNECT_TIMEOUT_MS = 1_500;
    private static final int RETRY_AFTER_MS = 1_000;

    /**
     * A request to pass on.
     *
     * @param addresses {@code host:port} of the processes that may serve it, best first
     * @param headers edits the headers, which at first have the token of this process
     */
    public record Request(List<String> addresses, HttpMethod method, String uri, Consumer<MultiMap> headers) {}

    /** @param index position of the address in its {@link Request} */
    private record Opened(int index, String address, HttpClientRequest request) {
        String foreignReason(MultiMap refusal) {
            return address + Responses.describeOtherCluster(refusal);
        }
    }

    private final String peer;
    private final Access access;
    private final HttpClient http;

    /** @param peer what the other process is, for messages, such as "store" */
    public Relay(String peer, Vertx vertx, Access access, HttpClientOptions limits) {
        this.peer = peer;
        this.access = access;
        this.http = access.client(vertx, limits.setConnectTimeout(CONNECT_TIMEOUT_MS));
    }

    /** Sends a small request and reads the whole response. Fails with an {@link ApiException}. */
    public Future<HttpAnswer> exchange(Request request, Buffer body, long timeoutMs) {
        return exchange(open(request, 0, timeoutMs, "none is up"), request, body, timeoutMs);
    }

    private Future<HttpAnswer> exchange(Future<Opened> opening, Request request, Buffer body, long timeoutMs) {
        return opening.compose(opened -> HttpAnswer.of(opened.request(), body)
                .compose(response -> response.isProxyError()
                        ? Relay.<HttpAnswer>proxyError(response.status())
                        : Future.succeededFuture(response))
                .recover(cause -> Future.failedFuture(lost(opened, cause)))
                .compose(response -> Responses.isOfOtherCluster(response.headers())
                        ? exchange(
                                open(request, opened.index() + 1, timeoutMs, opened.foreignReason(response.headers())),
                                request,
                                body,
                                timeoutMs)
                        : Future.succeededFuture(response)));
    }

    /**
     * Streams the response to the client, or sends it a problem.
     *
     * @param withBody whether the client's body, if it has one, is streamed to the other process
     * @param responseHeaders fills the client's headers, the second argument, from those of the response
     */
    public void stream(
            HttpServerRequest client,
            Request request,
            boolean withBody,
            BiConsumer<MultiMap, MultiMap> responseHeaders) {
        boolean sendsBody = withBody && hasBody(client);
        if (sendsBody) {
            // Read the body only when the other process is ready to take it.
            client.pause();
        }
        stream(open(request, 0, 0, "none is up"), client, request, sendsBody, responseHeaders);
    }

    private void stream(
            Future<Opened> opening,
            HttpServerRequest client,
            Request request,
            boolean sendsBody,
            BiConsumer<MultiMap, MultiMap> responseHeaders) {
        opening.onFailure(unreachable -> refuse(client, (ApiException) unreachable))
                .onSuccess(opened -> {
                    client.response().closeHandler(gone -> opened.request().reset());
                    (sendsBody
                                    ? opened.request().send(client)
                                    : opened.request().send())
                            .compose(response -> {
                                if (!Responses.isOfOtherCluster(response.headers())) {
                                    return respond(client, response, responseHeaders);
                                }
                                int next = sendsBody ? request.addresses().size() : opened.index() + 1;
                                stream(
                                        open(request, next, 0, opened.foreignReason(response.headers())),
                                        client,
                                        request,
                                        sendsBody,
                                        responseHeaders);
                                return Future.succeededFuture();
                            })
                            .onFailure(cause -> refuse(client, lost(opened, cause)));
                });
    }

    /** Copies the headers with these names. */
    public static void copy(List<CharSequence> names, MultiMap from, MultiMap to) {
        for (CharSequence name : names) {
            List<String> values = from.getAll(name);
            if (!values.isEmpty()) {
                to.set(name.toString(), values);
            }
        }
    }

    /** @param timeoutMs for the connection and the head of the response; 0 for none */
    private Future<Opened> open(Request request, int next, long timeoutMs, String lastFailure) {
        if (next == request.addresses().size()) {
            return Future.failedFuture(new ApiException(
                    ErrorCode.NO_LEADER,
                    "this coordinator can reach no " + peer + ": " + lastFailure + ". Nothing was changed",
                    RETRY_AFTER_MS));
        }
        String address = request.addresses().get(next);
        int colon = address.lastIndexOf(':');
        RequestOptions options = new RequestOptions()
                .setMethod(request.method())
                .setHost(address.substring(0, colon))
                .setPort(Integer.parseInt(address, colon + 1, address.length(), 10))
                .setURI(request.uri())
                .setTimeout(timeoutMs);
        return access.request(http, options)
                .compose(
                        opened -> {
                            request.headers().accept(opened.headers());
                            return Future.succeededFuture(new Opened(next, address, opened));
                        },
                        unreachable -> open(request, next + 1, timeoutMs, address + ": " + unreachable.getMessage()));
    }

    private ApiException lost(Opened opened, Throwable cause) {
        HttpMethod method = opened.request().getMethod();
        String what = "the " + peer + " at " + opened.address() + " did not respond: " + cause.getMessage();
        return method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD)
                ? new ApiException(ErrorCode.NO_LEADER, what, RETRY_AFTER_MS)
                : new ApiException(
                        ErrorCode.TIMEOUT,
                        what + ". The change may or may not have been applied; read the state to find out",
                        RETRY_AFTER_MS);
    }

    private static <T> Future<T> proxyError(int status) {
        return Future.failedFuture(Responses.describeProxy(status));
    }

    /** Passes a response on. Fails, with nothing sent to the client, for the error of a proxy. */
    private Future<Void> respond(
            HttpServerRequest client, HttpClientResponse from, BiConsumer<MultiMap, MultiMap> headers) {
        int status = from.statusCode();
        if (!Responses.isUnmarkedError(status, from.headers())) {
            pipe(client, from, head(client, from, headers));
            return Future.succeededFuture();
        }
        if (!Responses.isProblem(from.headers())) {
            return proxyError(status);
        }
        return from.body()
                .compose(body -> Responses.isProxyError(status, from.headers(), body)
                        ? proxyError(status)
                        : head(client, from, headers).end(body));
    }

    private static HttpServerResponse head(
            HttpServerRequest client, HttpClientResponse from, BiConsumer<MultiMap, MultiMap> headers) {
        HttpServerResponse to = client.response().setStatusCode(from.statusCode());
        headers.accept(from.headers(), to.headers());
        if (from.statusCode() >= 400 && hasBody(client) && !client.isEnded()) {
            // The request was refused before its body was read. Close the connection, since nobody reads the rest. (A
            // batch that is accepted gets its response while its lines still arrive.)
            to.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        return to;
    }

    private void pipe(HttpServerRequest client, HttpClientResponse from, HttpServerResponse to) {
        if (client.method().equals(HttpMethod.HEAD) || from.statusCode() == 204 || from.statusCode() == 304) {
            to.end();
            return;
        }
        to.setChunked(!to.headers().contains(HttpHeaders.CONTENT_LENGTH));
        from.pipe().endOnFailure(false).to(to).onFailure(broken -> {
            if (!to.closed()) {
                LOG.warnf("the response of a %s was aborted: %s", peer, broken.getMessage());
            }
            client.connection().close();
        });
    }

    private static boolean hasBody(HttpServerRequest request) {
        return request.headers().contains(HttpHeaders.CONTENT_LENGTH)
                || request.headers().contains(HttpHeaders.TRANSFER_ENCODING);
    }

    private static void refuse(HttpServerRequest client, ApiException problem) {
        if (!client.isEnded()) {
            client.resume();
        }
        ProblemAnswer.send(client, problem);
    }
}
