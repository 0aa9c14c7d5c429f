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
 *   <li>Such a request also states its sender, and the receiver refuses a copy of its own cluster in the same way
 *       ({@link Senders}).
 *   <li>Only a refusal that demonstrably comes from an Ashlar process proves that nothing was executed. A caller that
 *       acts on a refusal asks {@link Responses}.
 *   <li>A failed lookup keeps the last address for as long as this cluster responds there ({@link Names}).
 * </ol>
 */
public final class PeerRules {
    private static final CharSequence CLUSTER = HttpHeaders.createOptimized(ClusterHeader.NAME);
    private static final CharSequence SENDER = HttpHeaders.createOptimized(ClusterHeader.SENDER);

    /** The read by which coordinators learn each other's addresses. A coordinator that has moved needs it first. */
    public static final String BOOTSTRAP = "/internal/v1/bootstrap";

    private final Names names;
    private final Senders senders = new Senders(System::nanoTime);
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

    /** The check of senders, which the Raft port shares. */
    public Senders senders() {
        return senders;
    }

    /**
     * Whether a request comes from another cluster than that of this process, or from a copy of it.
     *
     * @param named the cluster that the request names; empty for none
     * @param sender the statement of its sender; empty for none
     */
    public boolean isOtherCluster(String named, String sender) {
        String own = named.isEmpty() ? "" : clusterId.get();
        return !own.isEmpty() && !(own.equals(named) && senders.admits(sender));
    }

    /**
     * Checks the cluster and the sender that a received request names, and marks the response. A process without a cluster has no data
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
        String sender = request.getHeader(SENDER);
        if (isOtherCluster(named, sender == null || BOOTSTRAP.equals(request.path()) ? "" : sender)) {
            // Behind a Service, only a new connection can reach another pod.
            request.response()
                    .putHeader(CLUSTER, ClusterHeader.OTHER)
                    .putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            if (own.equals(named)) {
                request.response().putHeader(SENDER, "refused");
                throw new ApiException(
                        ErrorCode.NO_LEADER,
                        "this cluster knows the sender at another address. Nothing was changed. A process that has moved"
                                + " is admitted once the coordinators have announced its address");
            }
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
            request.putHeader(CLUSTER, own).putHeader(SENDER, senders.own());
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
