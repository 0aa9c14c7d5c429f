package dev.ashlar.store.api;

import java.util.Optional;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import org.eclipse.microprofile.config.inject.ConfigProperty;

import dev.ashlar.access.Access;
import dev.ashlar.access.answer.UnroutedRequests;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.Origins;
import dev.ashlar.access.filter.Permission;
import dev.ashlar.access.filter.RuleTable;
import dev.ashlar.common.Limits;
import dev.ashlar.common.admission.ConcurrencyLimit;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.query.Durations;
import dev.ashlar.common.query.PercentDecoder;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.config.StoreConfig;

/** Puts the access filter in front of all routes of the store, and says what they need. */
@Singleton
public class AccessRoute {
    /**
     * What each route needs. A route that does not stand here needs an administrator. Keys and prefixes are decoded as
     * the routes decode them, so that both speak of the same. The rows for keys also apply below
     * {@code /v1/keyspaces/{name}}, with the grants for that keyspace.
     */
    public static final RuleTable RULES = RuleTable.of(AccessRoute::key, AccessRoute::prefix)
            .readKey("GET HEAD", "/v1/kv/{key}")
            .writeKey("PUT DELETE", "/v1/kv/{key}")
            .readRange("GET HEAD", "/v1/kv")
            .writeRange("DELETE", "/v1/kv")
            .readRange("GET HEAD", "/v1/watch")
            .readRange("GET HEAD", "/v1/history")
            .readRange("GET HEAD", "/v1/locks")
            .readKey("GET HEAD", "/v1/locks/{name}")
            .writeKey("POST DELETE", "/v1/locks/{name}")
            .anyToken("GET HEAD", "/v1/cluster")
            // Their keys stand in the body: they check each of them with require.
            .anyToken("POST", "/v1/txn")
            .anyToken("POST", "/v1/batch")
            // The keyspace checks the rights on a lease, as for etcd's API.
            .anyToken("POST", "/v1/leases")
            .anyToken("GET HEAD POST DELETE", "/v1/leases/{id}")
            // The response has the keyspaces that the token is for.
            .anyToken("GET HEAD", "/v1/keyspaces")
            .admin("GET HEAD", "/v1/backup")
            .admin("PUT", "/v1/archive")
            .admin("GET", "/v1/archive/marks/{shard}")
            .admin("GET", "/v1/archive/entries/{shard}")
            .admin("GET", "/v1/archive/checkpoints/{shard}")
            .admin("POST", "/v1/revision")
            .admin("PUT POST", "/v1/restore")
            .admin("PUT DELETE POST", "/v1/keyspaces/{name}")
            .peer("GET HEAD POST PUT DELETE", "/internal/{call}")
            .build();

    private final AccessFilter filter;
    private final Origins origins;
    private final StoreAdmission admission;
    private final MeterRegistry metrics;

    @Inject
    AccessRoute(Access access, StoreConfig config, StoreAdmission admission, MeterRegistry metrics) {
        this.admission = admission;
        this.origins = Origins.of(config.corsOrigins());
        this.filter = access.filter(RULES, origins);
        this.metrics = metrics;
    }

    void register(@Observes Router router, RequestRecorder recorder) {
        // Routes of the same order run in the order of their registration.
        router.route().order(AccessFilter.ORDER).handler(recorder::handle);
        origins.register(router);
        router.route().order(AccessFilter.ORDER).handler(filter::handle);
        UnroutedRequests.register(router);
        admission.register(router, metrics);
        count("unauthenticated", filter, AccessFilter::unauthenticated);
        count("forbidden", filter, AccessFilter::forbidden);
        count("slowed", filter, AccessFilter::slowed);
    }

    /**
     * Why a request that has passed, and whose response lasts, would be refused now. See {@link AccessFilter#refusalNow}.
     */
    public Optional<ApiException> refusalNow(HttpServerRequest request, String path) {
        return filter.refusalNow(request, path);
    }

    public ConcurrencyLimit limit() {
        return admission.limits().of(Keyspaces.DEFAULT);
    }

    /** See {@link AccessFilter#passesAgain}. */
    public boolean passesAgain(Channel channel, Optional<String> authorization, Permission need) {
        return filter.passesAgain(channel, authorization, need);
    }

    /** Refuses what the token of a request does not permit now. See {@link AccessFilter#require}. */
    public void require(HttpServerRequest request, Permission need) {
        filter.require(request, need);
    }

    /** Whether the token of a request permits something. See {@link AccessFilter#permits}. */
    public boolean permits(HttpServerRequest request, Permission need) {
        return filter.permits(request, need);
    }

    private void count(String reason, AccessFilter filter, java.util.function.ToDoubleFunction<AccessFilter> count) {
        FunctionCounter.builder("ashlar_access_refused", filter, count)
                .description("Requests refused by the access filter, by reason")
                .tag("reason", reason)
                .register(metrics);
    }

    static boolean isShort(HttpServerRequest request) {
        return isShort(request.path(), request.query(), request.getHeader(HttpHeaders.CONTENT_TYPE));
    }

    /**
     * Requests for keys that are meant to end soon. Those that wait for a change and batches that are streamed are not;
     * they have bounds of their own. A message with forwarded commands counts as one request. Each argument may be null.
     */
    public static boolean isShort(String path, String query, String contentType) {
        if (path == null) {
            return false;
        }
        if (path.startsWith("/v1/kv/")) {
            return !waits(query);
        }
        if (path.startsWith("/internal/")) {
            return path.endsWith("/commands");
        }
        return path.startsWith("/v1/txn") || (path.startsWith("/v1/batch") && !Headers.isLines(contentType));
    }

    /**
     * Whether a read waits for a change: by the parameter as the route decodes it, and only when it waits for any time.
     */
    private static boolean waits(String query) {
        // The text alone decides for nearly all requests; only a parameter with an escape needs to be decoded.
        if (query == null || (query.indexOf('%') < 0 && !query.contains("wait"))) {
            return false;
        }
        try {
            String wait = QueryString.find(query, "wait");
            return !wait.isEmpty() && Durations.parseMs("parameter 'wait'", wait, 0, Limits.WAIT_MS_MAX) > 0;
        } catch (ApiException invalid) {
            // Refused in a moment, by the route.
            return false;
        }
    }

    private static String key(String raw) {
        return PercentDecoder.decode(raw, false, "the key");
    }

    private static String prefix(String query) {
        String prefix = QueryString.find(query, "prefix");
        return prefix.isEmpty() ? QueryString.find(query, "key") : prefix;
    }

    /** The settings of the store as {@link Access}. */
    @Singleton
    static class Setting {
        @Produces
        @Singleton
        Access access(StoreConfig config, @ConfigProperty(name = "quarkus.http.host") String httpHost) {
            return Access.of(config.auth(), config.authTokensFile(), config.authPeerTokenFile(), httpHost)
                    .withCertificates(config.tlsDir());
        }

        void close(@Disposes Access access) {
            access.close();
        }
    }
}
