package dev.ashlar.store.audit;

import java.math.BigDecimal;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import org.jboss.logging.Logger;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.audit.LogLine;
import dev.ashlar.store.config.StoreConfig;

/** Optional log with one line for each request of a client, in the same form for both APIs. Thread-safe. */
@Singleton
public class AccessLog {
    private static final Logger LOG = Logger.getLogger(AccessLog.class);

    /**
     * A request, without its body and its credentials.
     *
     * @param method HTTP method, or the name of the gRPC method
     * @param path path without the query
     * @param keyspace empty when the request was refused before its keyspace was known
     * @param headers returns the value of a header by its lower-case name, or the empty string
     */
    public record Request(
            String api,
            String method,
            String path,
            String keyspace,
            KeySpan keys,
            Actor actor,
            UnaryOperator<String> headers) {}

    private final boolean isOn;
    private final Consumer<String> log;

    @Inject
    AccessLog(StoreConfig config) {
        this(config.accessLog(), LOG::info);
    }

    /** An access log that goes to the given log. */
    public AccessLog(boolean isOn, Consumer<String> log) {
        this.isOn = isOn;
        this.log = log;
    }

    /** Whether requests are logged. Callers check this first, so that the log costs nothing while it is off. */
    public boolean isOn() {
        return isOn;
    }

    /**
     * Logs a request.
     *
     * @param status HTTP status, or the name of the gRPC code; empty when the client got none
     * @param outcome as in the metrics
     */
    public void write(Request request, String status, String outcome, long nanos) {
        LogLine line = new LogLine()
                .add("api", request.api())
                .add("method", request.method())
                .add("path", request.path())
                .add("keyspace", request.keyspace());
        request.keys()
                .addTo(line)
                .add("status", status)
                .add("outcome", outcome)
                .add("ms", BigDecimal.valueOf(nanos / 1_000, 3).toPlainString());
        request.actor()
                .addTo(line)
                .add("request_id", request.headers().apply("x-request-id"))
                .add("traceparent", request.headers().apply("traceparent"));
        log.accept(line.toString());
    }
}
