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
 *   <li>A request carries the cluster id once the sender knows it, and the receiver refuses a foreign id before it
 *       acts. A request without an id is served.
 *   <li>A request with an id also identifies its sender, so the receiver can refuse the processes of a cluster that was
 *       cloned from its disks ({@link Senders}).
 *   <li>Only a refusal that demonstrably comes from an Ashlar process proves that nothing was executed. Callers check
 *       this with {@link Responses}.
 *   <li>After a failed DNS lookup, a process keeps the last address for as long as this cluster responds there
 *       ({@link Names}).
 * </ol>
 */
public final class PeerRules {
    private static final CharSequence CLUSTER = HttpHeaders.createOptimized(ClusterHeader.NAME);
    private static final CharSequence SENDER = HttpHeaders.createOptimized(ClusterHeader.SENDER);

    /**
     * Path of the call by which coordinators learn each other's addresses. It is exempt from the check of the sender's
     * address, since a coordinator that has moved must make this call first.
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

    /** Returns the check that tells peers from the processes of a cloned cluster. The Raft port uses it too. */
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
     * Checks the cluster id and the sender of an incoming request, and adds the cluster id to the response. A process
     * that has not joined a cluster accepts every request: it has no data to protect, and must respond to the
     * coordinators that it is about to join.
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
            // Close the connection: behind a Kubernetes Service, only a new one can reach another pod.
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
     * Opens a request to a peer, resolving its host name off the event loop. Connections are pooled by IP address, so a
     * pod that restarts with a new address is reached.
     *
     * @param then receives the HTTP client's future directly, without a switch of threads
     */
    public <T> Future<T> open(
            HttpClient client, RequestOptions request, Function<Future<HttpClientRequest>, Future<T>> then) {
        String own = clusterId.get();
        if (!own.isEmpty()) {
            request.putHeader(CLUSTER, own).putHeader(SENDER, senders.own());
        }
        CompletableFuture<InetAddress> found = names.address(request.getHost());
        // Fast path of every forwarded request: the address is cached, so continue without rescheduling.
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
            // During shutdown, the HTTP client may be closed while requests are still being served.
            return Future.failedFuture(closed);
        }
    }

    /**
     * Checks a cached IP address that is still in use because DNS failed. A response with this cluster's id confirms
     * the address, and a refusal by another cluster rejects it. A proxy's response does neither, since the right peer
     * may be restarting behind the proxy.
     */
    private void checkFallback(String host, InetAddress address, HttpClientResponse response) {
        if (Responses.isOfOtherCluster(response.headers())) {
            names.reject(host, address);
        } else if (clusterId.get().equals(response.getHeader(CLUSTER))) {
            names.confirm(host, address);
        }
    }
}
