package dev.ashlar.coordinator.http;

import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import org.eclipse.microprofile.config.inject.ConfigProperty;

import dev.ashlar.access.Access;
import dev.ashlar.access.answer.UnroutedRequests;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.AccessMetrics;
import dev.ashlar.access.filter.Origins;
import dev.ashlar.access.filter.RuleTable;
import dev.ashlar.coordinator.boot.CoordinatorConfig;
import dev.ashlar.node.login.LoginSettings;
import dev.ashlar.node.login.LoginSetup;

/** Puts the access filter in front of all routes of the coordinator, and says what they need. */
@Singleton
public class AccessRoute {
    /**
     * What each route needs. A route that does not stand here needs an administrator. The pages of the dashboard need
     * no token: they hold nothing of the cluster, which they ask for like every other client. A store that is asked for
     * keys, locks and keyspaces is shown the same token, and checks it for the key.
     */
    public static final RuleTable RULES = RuleTable.of(raw -> raw, query -> "")
            .nothing("GET HEAD", "/")
            .nothing("GET HEAD", "/index.html")
            .nothing("GET HEAD", "/dashboard/{file}")
            .anyToken("GET HEAD DELETE", "/v1/kv")
            .anyToken("POST", "/v1/batch")
            .anyToken("GET HEAD", "/v1/history")
            .anyToken("GET HEAD", "/v1/locks")
            .anyToken("GET HEAD", "/v1/keyspaces")
            .anyToken("GET HEAD PUT DELETE", "/v1/kv/{key}")
            .anyToken("GET HEAD DELETE", "/v1/locks/{name}")
            .anyToken("GET HEAD", "/v1/cluster")
            .anyToken("GET HEAD", "/v1/events")
            .anyToken("GET HEAD", "/v1/events/stream")
            .anyToken("GET HEAD", "/v1/gate")
            .admin("POST", "/v1/stores/{order}")
            .admin("POST", "/v1/shards/{order}")
            .admin("GET HEAD POST", "/v1/finalize")
            .admin("GET HEAD", "/v1/backup")
            .peer("GET HEAD POST PUT DELETE", "/internal/{call}")
            .build();

    private final MeterRegistry metrics;
    private final Origins origins;
    private final AccessFilter filter;

    @Inject
    AccessRoute(Access access, MeterRegistry metrics, CoordinatorConfig config) {
        this.metrics = metrics;
        this.origins = Origins.of(config.corsOrigins());
        this.filter = access.filter(RULES, origins);
    }

    void register(@Observes Router router) {
        origins.register(router);
        router.route().order(AccessFilter.ORDER).handler(filter::handle);
        UnroutedRequests.register(router);
        AccessMetrics.register(filter, metrics);
    }

    /** Whether the token of a long-running request still authorizes it. See {@link AccessFilter#refusalNow}. */
    boolean stillPermits(HttpServerRequest request, String path) {
        return filter.refusalNow(request, path).isEmpty();
    }

    /** The settings of the coordinator as {@link Access}. */
    @Singleton
    static class Setting {
        @Produces
        @Singleton
        Access access(
                CoordinatorConfig config,
                LoginSettings logins,
                Vertx vertx,
                @ConfigProperty(name = "quarkus.http.host") String httpHost) {
            Access access = Access.of(config.auth(), config.authTokensFile(), config.authPeerTokenFile(), httpHost)
                    .withCertificates(config.tlsDir());
            return LoginSetup.addTo(access, logins, vertx);
        }

        void close(@Disposes Access access) {
            access.close();
        }
    }
}
