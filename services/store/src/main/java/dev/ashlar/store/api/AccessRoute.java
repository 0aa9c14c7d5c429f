package dev.ashlar.store.api;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import org.eclipse.microprofile.config.inject.ConfigProperty;

import dev.ashlar.access.Access;
import dev.ashlar.access.answer.UnroutedRequests;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.AccessMetrics;
import dev.ashlar.access.filter.Origins;
import dev.ashlar.access.filter.Permission;
import dev.ashlar.access.filter.RuleTable;
import dev.ashlar.access.token.Grant;
import dev.ashlar.access.token.Token;
import dev.ashlar.common.admission.ConcurrencyLimit;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.query.PercentDecoder;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.node.login.LoginSettings;
import dev.ashlar.node.login.LoginSetup;
import dev.ashlar.store.config.StoreConfig;

/**
 * Registers the routes that precede all others: the {@link RequestRecorder} for metrics and the access log, the access
 * filter, and admission control.
 */
@Singleton
public class AccessRoute {
    private final Access access;
    private final AccessFilter filter;
    private final Origins origins;
    private final StoreAdmission admission;
    private final MeterRegistry metrics;

    @Inject
    AccessRoute(
            Access access,
            StoreConfig config,
            StoreAdmission admission,
            MeterRegistry metrics,
            @ConfigProperty(name = "quarkus.http.host") String httpHost) {
        this.access = access;
        this.admission = admission;
        List<String> ownHosts = Stream.concat(
                        Stream.of(config.advertiseHost()), config.etcdDefaultHosts().orElse(List.of()).stream())
                .toList();
        this.origins = Origins.of(config.corsOrigins()).listeningOn(httpHost, access.isOn(), ownHosts);
        this.filter = access.filter(rules(), origins);
        this.metrics = metrics;
    }

    void register(@Observes Router router, RequestRecorder recorder) {
        // Register RequestRecorder before the access filter, so that refused requests also appear in the metrics and
        // the access log. Both have the same order() value, so Vert.x runs them in the sequence in which they are
        // added.
        router.route().order(AccessFilter.ORDER).handler(recorder::handle);
        origins.register(router);
        router.route().order(AccessFilter.ORDER).handler(filter::handle);
        UnroutedRequests.register(router);
        admission.register(router, metrics);
        AccessMetrics.register(filter, metrics);
    }

    /**
     * Checks again that the bearer token of a long-running request, such as a watch, still authorizes it. Returns the
     * error to send if it does not. See {@link AccessFilter#refusalNow}.
     */
    public Optional<ApiException> refusalNow(HttpServerRequest request, String path) {
        return filter.refusalNow(request, path);
    }

    /** See {@link AccessFilter#onRevocation}. */
    public void onRevocation(HttpServerRequest request, String path, Consumer<ApiException> end) {
        filter.onRevocation(request, path, end);
    }

    public Origins origins() {
        return origins;
    }

    /** Whether the filter refuses a request whose {@code Host} is a foreign domain. */
    public boolean checksHost() {
        return origins.checksHost();
    }

    public ConcurrencyLimit limit() {
        return admission.limits().of(Keyspaces.DEFAULT);
    }

    /**
     * Whether a request can skip the access filter: authentication is off, or its token has the needed permission
     * and is already known, as a login or from this connection. See {@link AccessFilter#passesAgain}.
     */
    public boolean passesAgain(Channel channel, Optional<String> authorization, Permission need) {
        return filter.passesAgain(channel, authorization, need);
    }

    /** Throws unless the request's bearer token has the given permission. See {@link AccessFilter#require}. */
    public void require(HttpServerRequest request, Permission need) {
        filter.require(request, need);
    }

    /** Whether the request's token has a permission. See {@link AccessFilter#permits}. */
    public boolean permits(HttpServerRequest request, Permission need) {
        return filter.permits(request, need);
    }

    /** The prefixes that the request's token may read in a keyspace, in order. */
    public List<String> readable(HttpServerRequest request, String keyspace) {
        Token token = access.tokenOf(request).orElse(Token.NOBODY).in(keyspace);
        return token.mayRead("")
                ? List.of("")
                : token.grants().stream().map(Grant::prefix).distinct().sorted().toList();
    }

    /**
     * Builds the authorization rules from the endpoints in {@link HttpCall}. A request to any other endpoint needs an
     * administrator's token. Keys and prefixes are decoded as the routes decode them, so that the key that is
     * authorized is the key that is served.
     */
    static RuleTable rules() {
        return RuleTable.of(HttpCall.ofStores(), AccessRoute::key, AccessRoute::prefix);
    }

    private static String key(String raw) {
        return PercentDecoder.decode(raw, false, "the key");
    }

    private static String prefix(String query) {
        String prefix = QueryString.find(query, "prefix");
        return prefix.isEmpty() ? QueryString.find(query, "key") : prefix;
    }

    /** Produces the {@link Access} bean from the store's token and TLS settings. */
    @Singleton
    static class Setting {
        @Produces
        @Singleton
        Access access(
                StoreConfig config,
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
