package dev.ashlar.store.api;

import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.Access;
import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.call.Kind;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.api.RequestMetrics.Outcome;
import dev.ashlar.store.audit.AccessLog;
import dev.ashlar.store.audit.KeySpan;

/**
 * The first route of the HTTP API: records each request in the metrics and the access log when its response begins. It
 * precedes the access filter and admission control, so it records their refusals too. A forwarded request is recorded
 * only by the store that the client called. Runs on event loops.
 */
@Singleton
class RequestRecorder {
    private static final String ARCHIVE = HttpCall.ARCHIVE_REPORT.path();
    private static final Pattern ARCHIVER = Pattern.compile(CallPath.all().stream()
            .map(CallPath::template)
            .filter(template -> template.startsWith(ARCHIVE))
            .map(template -> template.replace("{shard}", "\\d+"))
            .collect(Collectors.joining("|")));

    private final RequestMetrics metrics;
    private final AccessLog accessLog;
    private final Access access;

    @Inject
    RequestRecorder(RequestMetrics metrics, AccessLog accessLog, Access access) {
        this.metrics = metrics;
        this.accessLog = accessLog;
        this.access = access;
    }

    void handle(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        String path = Objects.requireNonNullElse(request.path(), "");
        long startNanos = System.nanoTime();
        Kind kind = CallPath.kind(request.method().name(), KeyspacePath.plain(path));
        boolean countsAsLoad = kind.countsAsLoad()
                && (request.query() == null || !request.query().contains("wait="));
        routing.addHeadersEndHandler(head -> {
            if (!isInternal(request, path)) {
                metrics.recordHttp(
                        kind, request.response().getStatusCode(), System.nanoTime() - startNanos, countsAsLoad);
            }
        });
        if (accessLog.isOn()) {
            log(routing, path, startNanos);
        }
        routing.next();
    }

    /**
     * Whether a request comes from another node or from the archiver, which continuously backs up changes. Both try
     * stores until they find the leader, so the "not leader" responses they get must not count as failures in the
     * request metrics. False if the response is 401 or 403, since anyone may have sent that request; call this only
     * after the access filter has run.
     */
    private static boolean isInternal(HttpServerRequest request, String path) {
        int status = request.response().getStatusCode();
        boolean isPeer = (path.startsWith("/internal/") || request.headers().contains(Headers.FORWARDED))
                && AccessFilter.isPeer(request);
        return (isPeer || isOfArchiver(path)) && status != 401 && status != 403;
    }

    /**
     * Whether a raw request path is a backup endpoint below {@code /v1/archive}, whose requests are left out of the
     * metrics and the access log. False for a path that the router normalizes to another route, such as
     * {@code /v1/archive/../txn}.
     */
    static boolean isOfArchiver(String path) {
        return path.startsWith(ARCHIVE) && ARCHIVER.matcher(path).matches();
    }

    /**
     * Arranges for a request to be written to the access log, even if its client disconnects before the response: a
     * write may have been applied all the same.
     */
    private void log(RoutingContext routing, String path, long startNanos) {
        HttpServerRequest request = routing.request();
        Actor atArrival = Actor.of(access, request);
        // A login that is seen for the first time has no name until the access filter has verified it.
        Supplier<AccessLog.Request> logged = () -> new AccessLog.Request(
                "http",
                request.method().name(),
                path,
                KeyspacePath.of(path)
                        .map(KeyspacePath::keyspace)
                        .filter(Keyspaces::isName)
                        .orElse(Keyspaces.DEFAULT_NAME),
                prefix(request),
                atArrival.token().isEmpty() ? Actor.of(access, request) : atArrival,
                name -> Objects.requireNonNullElse(request.getHeader(name), ""));
        ChannelFuture closed = ((ConnectionBase) request.connection()).channel().closeFuture();
        ChannelFutureListener canceled = gone -> {
            if (!isInternal(request, path)) {
                accessLog.write(logged.get(), "", Outcome.CANCELED.label(), System.nanoTime() - startNanos);
            }
        };
        closed.addListener(canceled);
        routing.addHeadersEndHandler(head -> {
            closed.removeListener(canceled);
            if (!closed.isDone() && !isInternal(request, path)) {
                int status = request.response().getStatusCode();
                accessLog.write(
                        logged.get(),
                        Integer.toString(status),
                        Outcome.of(status).label(),
                        System.nanoTime() - startNanos);
            }
        });
    }

    /**
     * Returns the query parameter {@code prefix} for the access log. No other parameter is logged, since an unknown
     * parameter might hold a secret.
     */
    private static KeySpan prefix(HttpServerRequest request) {
        try {
            String prefix = QueryString.find(request.query(), "prefix");
            return prefix.isEmpty() ? KeySpan.NONE : KeySpan.prefix(prefix);
        } catch (ApiException undecodable) {
            return KeySpan.NONE;
        }
    }
}
