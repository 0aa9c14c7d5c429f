package dev.ashlar.store.forward;

import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

import dev.ashlar.access.Access;
import dev.ashlar.access.load.ConnectionGuard;
import dev.ashlar.access.peer.Responses;
import dev.ashlar.common.Limits;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.store.config.StoreMemory;

/**
 * Client for requests to other stores.
 *
 * <ol>
 *   <li>Every event loop has a client and connections of its own, so that a request and its response never change
 *       threads.
 *   <li>Each connection carries one request at a time. A server handles pipelined requests one after the other, and
 *       writes that wait for each other's fsync would undo the batching.
 *   <li>The result is {@code NotSent} only when no byte can have left, or another cluster has refused the request.
 *       Every other failure is {@code Lost}. That includes a response that does not {@linkplain Responses come from a
 *       store}, and one that has not come some time after another store has become the leader ({@link AwaitedAnswers}).
 * </ol>
 *
 * <p>Must be called on an event loop. The callback runs on the same loop, exactly once.
 */
@Singleton
public class Forwarder {
    /** On the response to a forwarded request: nothing was executed. The value is the leader's address, or empty. */
    public static final CharSequence NOT_LEADER = HttpHeaders.createOptimized("Ashlar-Not-Leader");

    private static final int CONNECTIONS_PER_STORE_MAX = 512;
    private static final int WAITING_PER_STORE_MAX = 4_096;
    private static final int CONNECT_TIMEOUT_MS = 1_000;
    // Shorter than the idle timeout of the server, so that no request uses a connection that the server is closing.
    private static final int KEEP_ALIVE_S = 60;
    private static final long ANSWER_TIMEOUT_MS = Limits.WRITE_TIMEOUT_MS + 1_000;

    private final Vertx vertx;
    private final Access access;
    private final Leaders leaders;
    private final Budget budget;
    private final ThreadLocal<HttpClient> clients = ThreadLocal.withInitial(this::client);
    private final ThreadLocal<AwaitedAnswers> answers = ThreadLocal.withInitial(this::answers);

    @Inject
    Forwarder(Vertx vertx, Access access, Leaders leaders, StoreMemory memory) {
        this(vertx, access, leaders, memory.budget());
    }

    Forwarder(Vertx vertx, Access access, Leaders leaders, Budget budget) {
        this.budget = budget;
        this.vertx = vertx;
        this.access = access;
        this.leaders = leaders;
    }

    /**
     * Address of a shard's leader, or of another voter, which names the leader; empty when neither is known. A store
     * without a replica learns late from the coordinators that a leader was replaced: while that leader is silent, another
     * voter is asked.
     */
    public String leaderOf(int shard) {
        return leaders.address(shard, answers.get()::isSilent);
    }

    /** Whether both the heartbeats and the responses of the leader at an address are overdue. */
    boolean isFrozen(int shard, String address) {
        return leaders.isSilent(shard) && answers.get().isOverdue(address);
    }

    /** Size of an event loop's pool of connections to one store. A low limit of open files reduces it. */
    static int connectionsPerStore() {
        return Math.min(CONNECTIONS_PER_STORE_MAX, ConnectionGuard.poolSize());
    }

    String nameOf(String address) {
        return leaders.nameOf(address);
    }

    /**
     * Sends a request and reports the result. The caller accounts for the memory of the response.
     *
     * @param shard whose leader is to respond
     * @param address {@code host:port} of that leader
     * @param uri path and query as received
     * @param body null when there is none
     */
    public void send(
            int shard,
            String address,
            HttpMethod method,
            String uri,
            MultiMap headers,
            Buffer body,
            Consumer<Forwarded> result) {
        Protocol.Message message = new Protocol.Message(method, uri, headers, body);
        exchange(shard, address, message, () -> false, HttpClientResponse::body, result);
    }

    /**
     * Sends a message of the {@link LeaderClient}. A large response is read only when the memory budget has room for it,
     * and counts until the callback returns.
     *
     * @param isAbandoned whether the request may be aborted, which tells the other store to stop working on it
     */
    void send(
            int shard,
            String address,
            Protocol.Message message,
            BooleanSupplier isAbandoned,
            Consumer<Forwarded> result) {
        // Only the internal routes have headers that no client can set.
        OptionalInt keyspace =
                message.uri().startsWith("/internal/") ? KeyspaceHeader.of(message.headers()) : OptionalInt.empty();
        Account memory = keyspace.isPresent() ? budget.peers(keyspace.getAsInt()) : budget.peers();
        ReservedBody body =
                new ReservedBody(memory, message.holdsMemory() ? 0 : Limits.WRITE_TIMEOUT_MS, message.writes());
        exchange(shard, address, message, isAbandoned, body::read, forwarded -> {
            try (body) {
                result.accept(forwarded);
            }
        });
    }

    private void exchange(
            int shard,
            String address,
            Protocol.Message message,
            BooleanSupplier isAbandoned,
            Function<HttpClientResponse, Future<Buffer>> readBody,
            Consumer<Forwarded> result) {
        MultiMap headers = message.headers();
        Buffer body = message.body();
        access.sign(headers);
        int colon = address.lastIndexOf(':');
        RequestOptions options = new RequestOptions()
                .setMethod(message.method())
                .setHost(address.substring(0, colon))
                .setPort(Integer.parseInt(address, colon + 1, address.length(), 10))
                .setURI(message.uri())
                .setConnectTimeout(CONNECT_TIMEOUT_MS)
                .setIdleTimeout(ANSWER_TIMEOUT_MS);
        access.request(clients.get(), options).onComplete(connected -> {
            if (connected.failed()) {
                answers.get().unreachable(address);
                result.accept(new Forwarded.NotSent(reason(connected.cause())));
                return;
            }
            HttpClientRequest request = connected.result();
            request.headers().addAll(headers);
            AwaitedAnswers waiting = answers.get();
            AwaitedAnswers.Awaited awaited = waiting.add(request, shard, address, isAbandoned);
            (body == null ? request.send() : request.send(body))
                    .compose(response -> readBody.apply(response).map(bytes -> answered(response, bytes)))
                    .onComplete(answer -> {
                        Forwarded forwarded =
                                answer.succeeded() ? answer.result() : new Forwarded.Lost(reason(answer.cause()));
                        boolean isOfStore = forwarded instanceof Forwarded.Answered;
                        waiting.done(awaited, isOfStore);
                        if (answer.succeeded() && !isOfStore) {
                            waiting.displaced(address);
                        }
                        result.accept(forwarded);
                    });
        });
    }

    private AwaitedAnswers answers() {
        return new AwaitedAnswers(vertx, leaders);
    }

    private static Forwarded answered(HttpClientResponse response, Buffer body) {
        if (Responses.isOfOtherCluster(response.headers())) {
            return new Forwarded.NotSent("the store" + Responses.describeOtherCluster(response.headers()));
        }
        int status = response.statusCode();
        return Responses.isProxyError(status, response.headers(), body) || isForeignSuccess(response)
                ? new Forwarded.Lost(Responses.describeProxy(status))
                : new Forwarded.Answered(status, response.headers(), body);
    }

    /**
     * Whether a success is the page of another program, which must pass neither for a value nor for an acknowledgement.
     * In every release a client's read has Ashlar's headers, and the result of a POST has no content type. The callers
     * of internal GET routes validate the body.
     */
    private static boolean isForeignSuccess(HttpClientResponse response) {
        HttpClientRequest request = response.request();
        return response.statusCode() / 100 == 2
                && response.headers().contains(HttpHeaders.CONTENT_TYPE)
                && !Responses.isMarked(response.headers())
                && !(request.getMethod().equals(HttpMethod.GET)
                        && request.getURI().startsWith("/internal/"));
    }

    private HttpClient client() {
        return access.client(
                vertx,
                new HttpClientOptions()
                        .setMaxPoolSize(connectionsPerStore())
                        .setMaxWaitQueueSize(WAITING_PER_STORE_MAX)
                        .setConnectTimeout(CONNECT_TIMEOUT_MS)
                        .setKeepAlive(true)
                        .setKeepAliveTimeout(KEEP_ALIVE_S)
                        .setTcpNoDelay(true)
                        .setDecompressionSupported(false));
    }

    private static String reason(Throwable cause) {
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }
}
