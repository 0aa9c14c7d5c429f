package dev.ashlar.access.peer;

import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;

import dev.ashlar.common.cluster.ClusterHeader;
import dev.ashlar.common.dns.Names;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/**
 * The rules for every HTTP call between stores and coordinators, on both sides. Thread-safe.
 *
 * <ol>
 *   <li>A request names its cluster once the sender knows it, and the receiver refuses another cluster before it acts.
 *       A request that names none is served.
 *   <li>Only a refusal that demonstrably comes from an Ashlar process proves that nothing was executed. A caller that
 *       acts on a refusal asks {@link Responses}.
 *   <li>A failed lookup keeps the last address for as long as this cluster responds there ({@link Names}).
 * </ol>
 */
public final class PeerRules {
    private static final CharSequence CLUSTER = HttpHeaders.createOptimized(ClusterHeader.NAME);

    private final Names names;
    private volatile Supplier<String> clusterId = () -> "";

    public PeerRules(Names names) {
        this.names = names;
    }

    /** Returns {@code host:port}, with an IPv6 address in brackets. */
    public static String address(String host, int port) {
        return (host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Sets the source of this process's cluster id, which is empty until a new disk has joined a cluster. */
    public void memberOf(Supplier<String> cluster) {
        clusterId = cluster;
    }

    /**
     * Resolves the {@code host:port} of a peer in the background, since DNS may be down at the first call to that peer.
     */
    public void prefetch(String address) {
        int colon = address.lastIndexOf(':');
        if (colon > 0) {
            names.prefetch(address.substring(0, colon));
        }
    }

    /** Whether a request names another cluster than that of this process; an empty id names none. */
    public boolean isOtherCluster(String named) {
        String own = named.isEmpty() ? "" : clusterId.get();
        return !own.isEmpty() && !own.equals(named);
    }

    /**
     * Checks the cluster that a received request names, and marks the response. A process without a cluster has no data
     * to protect, and must respond to the coordinators that it is about to join.
     *
     * @throws ApiException {@code no_leader}, which every sender understands as "nothing was executed, try again"
     */
    public void admit(HttpServerRequest request) {
        String named = request.getHeader(CLUSTER);
        String own = named == null ? "" : clusterId.get();
        if (own.isEmpty()) {
            return;
        }
        if (isOtherCluster(named)) {
            // Behind a Service, only a new connection can reach another pod.
            request.response()
                    .putHeader(CLUSTER, ClusterHeader.OTHER)
                    .putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            throw new ApiException(
                    ErrorCode.NO_LEADER,
                    "the request has reached a process of another cluster. Nothing was changed. If this lasts, check the"
                            + " address and its DNS record");
        }
        request.response().putHeader(CLUSTER, own);
    }

    /**
     * Opens a request to a peer. The name is looked up off the event loop. Connections are pooled by address, so a pod
     * that comes back with another one is found.
     *
     * @param then continues with the request as the client provides it, before any change of threads
     */
    public <T> Future<T> open(
            HttpClient client, RequestOptions request, Function<Future<HttpClientRequest>, Future<T>> then) {
        String own = clusterId.get();
        if (!own.isEmpty()) {
            request.putHeader(CLUSTER, own);
        }
        CompletableFuture<InetAddress> found = names.address(request.getHost());
        // The usual case, on the way of every forwarded request: no hop to another turn of the loop.
        if (found.isDone() && !found.isCompletedExceptionally()) {
            return then.apply(connect(client, request, found.join()));
        }
        Context context = Vertx.currentContext();
        return (context == null ? Future.fromCompletionStage(found) : Future.fromCompletionStage(found, context))
                .compose(address -> then.apply(connect(client, request, address)));
    }

    private Future<HttpClientRequest> connect(HttpClient client, RequestOptions request, InetAddress address) {
        String host = request.getHost();
        try {
            Future<HttpClientRequest> opened = client.request(
                    request.setServer(SocketAddress.inetSocketAddress(request.getPort(), address.getHostAddress())));
            return names.isUnconfirmed(host)
                    ? opened.onSuccess(
                            open -> open.response().onSuccess(response -> checkFallback(host, address, response)))
                    : opened;
        } catch (IllegalStateException closed) {
            // This process stops: its clients may be closed before its last requests are answered.
            return Future.failedFuture(closed);
        }
    }

    /** A proxy's response decides nothing: the right peer may be restarting behind it. */
    private void checkFallback(String host, InetAddress address, HttpClientResponse response) {
        if (Responses.isOfOtherCluster(response.headers())) {
            names.reject(host, address);
        } else if (clusterId.get().equals(response.getHeader(CLUSTER))) {
            names.confirm(host, address);
        }
    }
}
