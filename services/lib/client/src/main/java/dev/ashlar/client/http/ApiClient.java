package dev.ashlar.client.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

import dev.ashlar.client.error.AshlarException;

/** Sends one {@link Call} after another to the first of several servers that can serve it. Threads may share it. */
public final class ApiClient implements AutoCloseable {
    private static final Duration STREAM_TIMEOUT = Duration.ofMinutes(10);

    private final Connection connection;
    private final boolean patient;
    private final Transport transport;
    /** For writes of single keys. */
    private final Transport gathered;

    private final CountDownLatch closed = new CountDownLatch(1);

    private final Map<String, String> commonHeaders = new ConcurrentHashMap<>();

    private ApiClient(Connection connection, boolean patient, Transport transport) {
        this.connection = connection;
        this.patient = patient;
        this.transport = transport;
        this.gathered = transport instanceof Transport.Pooled pooled ? new GatheredWrites(pooled) : transport;
    }

    /**
     * Tries until the timeout, also while nobody can be reached: for programs, which outlive a restart of the servers.
     */
    public static ApiClient patient(Connection connection) {
        return new ApiClient(connection, true, pooled(connection));
    }

    /** Gives up as soon as nobody can be reached at all: for people, who want to know. */
    public static ApiClient impatient(Connection connection) {
        return new ApiClient(connection, false, pooled(connection));
    }

    /**
     * The same for a process that makes a few calls and ends: it starts in a tenth of the time, and opens a connection
     * for each call. An interrupt does not end a call.
     */
    public static ApiClient brief(Connection connection) {
        return new ApiClient(connection, false, new OneSocket(connection));
    }

    /** Like {@link #patient} or {@link #impatient}, on an HTTP client that has other users. */
    public static ApiClient sharing(SharedHttp http, Connection connection, boolean patient) {
        return new ApiClient(connection, patient, new Transport.Pooled(http.use(), connection));
    }

    private static Transport.Pooled pooled(Connection connection) {
        return new Transport.Pooled(new SharedHttp(connection).use(), connection);
    }

    /** Sends a header with all further calls. */
    public void addHeader(String name, String value) {
        commonHeaders.put(name, value);
    }

    private Call withCommonHeaders(Call call) {
        if (commonHeaders.isEmpty()) {
            return call;
        }
        Map<String, String> headers = new HashMap<>(call.headers());
        headers.putAll(commonHeaders);
        return new Call(call.method(), call.path(), headers, call.body());
    }

    /** The response, or an {@link AshlarException} that says what went wrong when it is not a success. */
    public Answer ask(Call call) throws InterruptedException {
        return ask(call, Route.inOrder(connection.endpoints()));
    }

    /** The same, by a route of its own. */
    public Answer ask(Call call, Route route) throws InterruptedException {
        Answer answer = send(call, route);
        if (!answer.ok()) {
            throw Problem.of(answer);
        }
        return answer;
    }

    /** The response, whatever its status; throws when nobody was there, or the outcome of a write is unknown. */
    public Answer send(Call call) throws InterruptedException {
        return send(call, Route.inOrder(connection.endpoints()));
    }

    /** The same, by a route of its own. */
    public Answer send(Call call, Route route) throws InterruptedException {
        return new Attempts(transport, connection, patient, closed, withCommonHeaders(call), route).run();
    }

    /** The same for a write of one key, which may share a request with those of other threads. */
    public Answer sendGathered(Call call, Route route) throws InterruptedException {
        // A shared request has no headers of its calls.
        return commonHeaders.isEmpty()
                ? new Attempts(gathered, connection, patient, closed, call, route).run()
                : send(call, route);
    }

    /** Sends it once, to one server. */
    public Answer once(URI endpoint, Call call) throws IOException, InterruptedException {
        return transport.send(endpoint, withCommonHeaders(call), connection.timeout());
    }

    /**
     * As {@link #once}, with the body as a stream that the caller closes.
     *
     * @param timeout how long the server may send nothing, before and during the body
     */
    public HttpResponse<InputStream> open(URI endpoint, Call call, Duration timeout)
            throws IOException, InterruptedException {
        return (transport instanceof Transport.Pooled own ? own : pooled(connection))
                .open(endpoint, withCommonHeaders(call), timeout);
    }

    /**
     * The body of a response as it comes, from the first endpoint that gives it; an {@link AshlarException} otherwise.
     * To be closed. A body that breaks off ends with an {@link IOException}: it is not asked for again.
     */
    public InputStream stream(String path) throws InterruptedException {
        Failures failures = new Failures();
        Optional<Answer> refused = Optional.empty();
        for (URI endpoint : connection.endpoints()) {
            try {
                HttpResponse<InputStream> response = open(endpoint, Call.get(path), STREAM_TIMEOUT);
                if (response.statusCode() == 200) {
                    return response.body();
                }
                try (InputStream body = response.body()) {
                    refused = Optional.of(
                            new Answer(endpoint, response.statusCode(), response.headers(), body.readNBytes(64 << 10)));
                }
                if (!Verdict.of(refused.get()).comesLater()) {
                    break;
                }
            } catch (IOException failure) {
                failures.add(endpoint, failure);
            }
        }
        throw refused.map(Problem::of).orElseGet(failures::nobody);
    }

    /** Sends a stream once, to one server, as the body of a call that has none. */
    public Answer upload(URI endpoint, Call call, InputStream body) throws IOException, InterruptedException {
        return (transport instanceof Transport.Pooled own ? own : pooled(connection))
                .upload(endpoint, withCommonHeaders(call), body, STREAM_TIMEOUT);
    }

    public Connection connection() {
        return connection;
    }

    /** Aborts the requests in flight. */
    @Override
    public void close() {
        closed.countDown();
        transport.close();
    }
}
