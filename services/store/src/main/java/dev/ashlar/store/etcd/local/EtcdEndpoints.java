package dev.ashlar.store.etcd.local;

import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.ext.web.Router;

import dev.ashlar.access.Access;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.dns.Names;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.etcd.local.MemberUrls.Endpoint;

/**
 * Where the stores serve etcd's API. The map of the cluster does not have that port, so each store tells its own at {@code GET
 * /internal/v1/etcd-port}: 0 for none. On event loops.
 */
@Singleton
class EtcdEndpoints {
    private static final String PATH = "/internal/v1/etcd-port";
    private static final int TIMEOUT_MS = 1_000;
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A request to a store, shared by all event loops. It never fails. */
    private record Lookup(long startNanos, CompletableFuture<Optional<Endpoint>> endpoint) {}

    private final Vertx vertx;
    private final Access access;
    private final StoreConfig config;
    private final HttpClient http;
    private final Names names = new Names();
    private final Map<String, Lookup> lookups = new ConcurrentHashMap<>();

    @Inject
    EtcdEndpoints(Vertx vertx, Access access, StoreConfig config) {
        this.vertx = vertx;
        this.access = access;
        this.config = config;
        this.http = access.client(
                vertx, new HttpClientOptions().setConnectTimeout(TIMEOUT_MS).setKeepAlive(false));
    }

    void register(@Observes Router router) {
        router.route(HttpMethod.GET, PATH).order(RouteSupport.ORDER).handler(routing -> routing.response()
                .end(Integer.toString(config.etcdPort())));
    }

    Future<Endpoint> own() {
        return endpoint(config.name(), config.advertiseHost(), config.etcdPort());
    }

    /** The endpoint of another store; the last known one while the store does not respond. */
    Future<Optional<Endpoint>> of(StoreInfo store) {
        long now = System.nanoTime();
        Lookup lookup = lookups.compute(store.name(), (name, last) -> {
            if (last != null && now - last.startNanos() < KEPT_NANOS) {
                return last;
            }
            Optional<Endpoint> known =
                    last == null ? Optional.empty() : last.endpoint().getNow(Optional.empty());
            return new Lookup(
                    now,
                    ask(store)
                            .map(Optional::of)
                            .otherwise(known)
                            .toCompletionStage()
                            .toCompletableFuture());
        });
        return Future.fromCompletionStage(lookup.endpoint(), vertx.getOrCreateContext());
    }

    private Future<Endpoint> ask(StoreInfo store) {
        int colon = store.httpAddress().lastIndexOf(':');
        String host = store.httpAddress().substring(0, colon);
        RequestOptions request = new RequestOptions()
                .setHost(host)
                .setPort(Integer.parseInt(store.httpAddress().substring(colon + 1)))
                .setURI(PATH)
                .setTimeout(TIMEOUT_MS);
        return access.exchange(http, request, Buffer.buffer())
                .timeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .compose(response -> response.status() == 200
                        ? endpoint(
                                store.name(),
                                host,
                                Integer.parseInt(response.body().toString()))
                        : Future.failedFuture(store.name() + " responded with " + response.status()));
    }

    private Future<Endpoint> endpoint(String name, String host, int port) {
        String plain = MemberUrls.plain(host);
        return Future.fromCompletionStage(names.address(host), vertx.getOrCreateContext())
                .map(InetAddress::getHostAddress)
                .otherwise(plain)
                .map(address -> new Endpoint(name, plain, address, port));
    }
}
