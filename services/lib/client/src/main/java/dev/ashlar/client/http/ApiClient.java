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

/** Sends each {@link Call} to the first of several servers that can serve it. Thread-safe. */
public final class ApiClient implements AutoCloseable {
    private static final Duration STREAM_TIMEOUT = Duration.ofMinutes(10);

    private final Connection connection;
    private final boolean patient;
    private final Transport.Pooled transport;
    /** The transport for writes of single keys, which may batch them. */
    private final Transport gathered;

    private final CountDownLatch closed = new CountDownLatch(1);

    private final Map<String, String> commonHeaders = new ConcurrentHashMap<>();
    private volatile Runnable onFailedAttempt = () -> {};

    private ApiClient(Connection connection, boolean patient, Transport.Pooled transport) {
        this.connection = connection;
        this.patient = patient;
        this.transport = transport;
        this.gathered = new GatheredWrites(transport);
    }

    /**
     * Returns a client that retries until the timeout, even while no server can be reached. For programs, which outlive
     * a restart of the servers.
     */
    public static ApiClient patient(Connection connection) {
        return new ApiClient(connection, true, pooled(connection));
    }

    /**
     * Returns a client that fails as soon as no server can be reached. For interactive use, where the user wants to
     * know at once.
     */
    public static ApiClient impatient(Connection connection) {
        return new ApiClient(connection, false, pooled(connection));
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

    /** Runs a listener after each attempt that has failed in a way that allows a retry, on the thread of the call. */
    public void onFailedAttempt(Runnable listener) {
        onFailedAttempt = listener;
    }

    private Call withCommonHeaders(Call call) {
        if (commonHeaders.isEmpty()) {
            return call;
        }
        Map<String, String> headers = new HashMap<>(call.headers());
        headers.putAll(commonHeaders);
        return new Call(call.method(), call.path(), headers, call.body());
    }

    /** Sends a call and returns the response. Throws an {@link AshlarException} unless the response is a success. */
    public Answer ask(Call call) throws InterruptedException {
        return ask(call, Route.inOrder(connection.endpoints()));
    }

    /** Like {@link #ask(Call)}, with the given route. */
    public Answer ask(Call call, Route route) throws InterruptedException {
        Answer answer = send(call, route);
        if (!answer.ok()) {
            throw Problem.of(answer);
        }
        return answer;
    }

    /**
     * Sends a call and returns the response, whatever its status. Throws if no server can be reached, or the outcome of
     * a write is unknown.
     */
    public Answer send(Call call) throws InterruptedException {
        return send(call, Route.inOrder(connection.endpoints()));
    }

    /** Like {@link #send(Call)}, with the given route. */
    public Answer send(Call call, Route route) throws InterruptedException {
        return send(transport, withCommonHeaders(call), route, newAge(call));
    }

    /** Like {@link #send(Call)}, for a batch with idempotency keys. All calls with the same keys share one age. */
    public Answer send(Call call, RetryAge age) throws InterruptedException {
        return send(transport, withCommonHeaders(call), Route.inOrder(connection.endpoints()), Optional.of(age));
    }

    private Answer send(Transport via, Call call, Route route, Optional<RetryAge> age) throws InterruptedException {
        return new Attempts(via, connection, patient, closed, call, route, age, onFailedAttempt).run();
    }

    private static Optional<RetryAge> newAge(Call call) {
        return call.idempotencyKey().map(key -> new RetryAge());
    }

    /**
     * Like {@link #send(Call, Route)}, for a write of one key, which may be batched with the writes of other threads.
     */
    public Answer sendGathered(Call call, Route route) throws InterruptedException {
        // A batch does not carry the headers of its calls, so writes are not batched while there are common headers.
        return commonHeaders.isEmpty() ? send(gathered, call, route, newAge(call)) : send(call, route);
    }

    /** Sends a call to one server. The only retry is that with a new token, after a refusal of the old one. */
    public Answer once(URI endpoint, Call call) throws IOException, InterruptedException {
        Optional<String> token = connection.bearer();
        Answer answer = transport.send(endpoint, withCommonHeaders(call), connection.timeout());
        return answer.status() == 401 && connection.hasReplaced(token)
                ? transport.send(endpoint, withCommonHeaders(call), connection.timeout())
                : answer;
    }

    /**
     * As {@link #once}, with the body as a stream that the caller closes.
     *
     * @param timeout how long the server may send nothing, before and during the body
     */
    public HttpResponse<InputStream> open(URI endpoint, Call call, Duration timeout)
            throws IOException, InterruptedException {
        Optional<String> token = connection.bearer();
        HttpResponse<InputStream> response = transport.open(endpoint, withCommonHeaders(call), timeout);
        if (response.statusCode() != 401 || !connection.hasReplaced(token)) {
            return response;
        }
        response.body().close();
        return transport.open(endpoint, withCommonHeaders(call), timeout);
    }

    /**
     * Sends a GET, and returns the body as a stream from the first endpoint that serves it. Throws an
     * {@link AshlarException} if none does. The caller must close the stream. A body that is cut off ends with an
     * {@link IOException}, and is not requested again.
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
        return transport.upload(endpoint, withCommonHeaders(call), body, STREAM_TIMEOUT);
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
