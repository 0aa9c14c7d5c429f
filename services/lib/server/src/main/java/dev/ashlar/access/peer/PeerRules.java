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
 * The rules that sender and receiver follow in every HTTP request between the cluster's processes. Thread-safe.
 *
 * <ol>
 *   <li>A request carries the cluster id once the sender knows it, and the receiver refuses a foreign id before it
 *       acts. A request without an id is served.
 *   <li>A request with an id also carries the sender's name and advertised address. A clone, started from copies of
 *       this cluster's disks, has the same id and names but other addresses, and is refused for that ({@link Senders}).
 *   <li>Only a refusal from an Ashlar process, not an error from a proxy, proves that nothing was executed and that a
 *       retry is safe. Callers check this with {@link Responses}.
 *   <li>If a DNS lookup fails, the sender keeps using the peer's last IP address for as long as the responses from
 *       there carry this cluster's id ({@link Names}).
 * </ol>
 */
public final class PeerRules {
    private static final CharSequence CLUSTER = HttpHeaders.createOptimized(ClusterHeader.NAME);
    private static final CharSequence SENDER = HttpHeaders.createOptimized(ClusterHeader.SENDER);

    /**
     * Path of the endpoint through which coordinators learn each other's addresses. Other endpoints refuse a sender
     * whose advertised address has changed. This one does not, since a coordinator that has moved must call it first.
     */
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

    /**
     * Sets the supplier of the cluster id. A process with a new data directory has an empty id until it joins a
     * cluster.
     */
    public void memberOf(Supplier<String> cluster) {
        clusterId = cluster;
    }

    /**
     * Resolves a peer's host name in the background and caches the result, so that the first request to that peer can
     * succeed even if DNS is down by then. Takes the address as {@code host:port}.
     */
    public void prefetch(String address) {
        int colon = address.lastIndexOf(':');
        if (colon > 0) {
            names.prefetch(address.substring(0, colon));
        }
    }

    /**
     * Returns the check that refuses a peer whose advertised address differs from the one on record for its name. It
     * keeps out clones started from copies of this cluster's disks, whose processes have the same names but run at
     * other addresses. HTTP and Raft connections share it.
     */
    public Senders senders() {
        return senders;
    }

    /**
     * Whether a request comes from another cluster, or from a clone of this one.
     *
     * @param named the cluster id in the request; empty if absent
     * @param sender the sender's identity, as {@link Senders#own} formats it; empty if absent
     */
    public boolean isOtherCluster(String named, String sender) {
        String own = named.isEmpty() ? "" : clusterId.get();
        return !own.isEmpty() && !(own.equals(named) && senders.admits(sender));
    }

    /**
     * Refuses a request with a foreign cluster id, or from a suspected clone: a sender whose advertised address differs
     * from the one on record for its name. Otherwise adds the cluster id to the response. A process that has not joined
     * a cluster accepts every request: it has no data to protect, and cannot join without responding to the
     * coordinators.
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
            // The sender may have reached the wrong cluster. Close the connection, so that its retry opens a new one,
            // which a Kubernetes Service may route to a pod of the right cluster.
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
     * Opens a request to a peer, resolving its host name off the event loop. Connections are pooled by IP address, not
     * by name, so requests follow a pod that restarts with a new address.
     *
     * @param then callback that sends the request. It gets the possibly incomplete future from
     *     {@link HttpClient#request}. It runs on the calling thread if the peer's IP address is cached, and otherwise
     *     after the DNS lookup, in the caller's Vert.x context if there is one
     */
    public <T> Future<T> open(
            HttpClient client, RequestOptions request, Function<Future<HttpClientRequest>, Future<T>> then) {
        String own = clusterId.get();
        if (!own.isEmpty()) {
            request.putHeader(CLUSTER, own).putHeader(SENDER, senders.own());
        }
        CompletableFuture<InetAddress> found = names.address(request.getHost());
        // Fast path of every forwarded request: the peer's IP address was cached, so the DNS lookup is already
        // complete. Connect right away; a completion callback on the lookup would cost an extra event loop task.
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
            // Vert.x throws if the HTTP client is already closed, as during shutdown. Report that as a failed request.
            return Future.failedFuture(closed);
        }
    }

    /**
     * While DNS is down, uses a response to decide whether a peer's last known IP address is still valid. The address
     * is confirmed if the response has this cluster's id, and rejected if another cluster refused the request. An error
     * from a proxy proves nothing, since the right peer may be restarting behind the proxy.
     */
    private void checkFallback(String host, InetAddress address, HttpClientResponse response) {
        if (Responses.isOfOtherCluster(response.headers())) {
            names.reject(host, address);
        } else if (clusterId.get().equals(response.getHeader(CLUSTER))) {
            names.confirm(host, address);
        }
    }
}
