package dev.ashlar.store.forward;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.access.Access;
import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.common.cluster.ClusterHeader;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.replica.Replicas;

import static org.assertj.core.api.Assertions.assertThat;

/** Results of requests to a real server that answers, does not answer, or does not exist. */
class ForwarderTest {
    private static final int SECONDS_MAX = 30;

    private final Vertx vertx = Vertx.vertx();
    private final CompletableFuture<Void> arrived = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Budget budget = new Budget(new Budget.Sizes(1 << 20, 1 << 20, 4 << 20, 100));
    private volatile String answer = "here";
    private volatile long answersAfterMs;
    private volatile boolean moved;
    private volatile String sentTo = "";

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void anAnswerWithinTheGraceCountsWhoeverLeadsByThen() throws Exception {
        answersAfterMs = AwaitedAnswers.GRACE_MS / 2;
        moved = true;
        assertThat(send(server()).get(SECONDS_MAX, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(Forwarded.Answered.class, answer -> {
                    assertThat(answer.status()).isEqualTo(200);
                    assertThat(answer.body()).isEqualTo(Buffer.buffer("here"));
                });
    }

    /**
     * Regression: a request forwarded to a leader that was cut off waited 5 s or more, although another store led
     * long before.
     */
    @Test
    void aStoreThatStandsStillIsWaitedForNoLongerOnceAnotherOneLeads() throws Exception {
        CompletableFuture<Forwarded> result = send(server());
        arrived.get(SECONDS_MAX, TimeUnit.SECONDS);
        assertThat(result).isNotDone();
        moved = true;
        // Far below the general timeout for an answer, which also applies to the request.
        assertThat(result.get(4, TimeUnit.SECONDS)).isInstanceOf(Forwarded.Lost.class);
    }

    @Test
    void aStoreWhoseAnswerIsAwaitedForLongCountsAsSilent() throws Exception {
        int port = server();
        Forwarder forwarder = forwarder(vertx);
        Context loop = vertx.getOrCreateContext();
        CompletableFuture<String> asked = new CompletableFuture<>();
        CompletableFuture<Forwarded> result = send(loop, forwarder, port);
        assertThat(leaderOf(loop, forwarder)).as("just sent").isEqualTo("the reported leader");
        vertx.setPeriodic(
                50,
                timer -> loop.runOnContext(now -> {
                    if (forwarder.leaderOf(3).equals("another voter")) {
                        asked.complete("another voter");
                    }
                }));
        assertThat(asked.get(SECONDS_MAX, TimeUnit.SECONDS)).isEqualTo("another voter");
        assertThat(result).isNotDone();
    }

    @Test
    void anAbandonedRequestIsAbortedSoThatTheOtherStoreSeesIt() throws Exception {
        CompletableFuture<Forwarded> result = sendMessage(server(), () -> true);

        assertThat(result.get(SECONDS_MAX, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        Forwarded.Lost.class, lost -> assertThat(lost.reason()).doesNotContain("timeout"));
        assertThat(closed).succeedsWithin(SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Test
    void aLargeResponseWaitsForMemoryAndGivesItBack() throws Exception {
        answer = "x".repeat(1 << 20);
        answersAfterMs = 1;
        Reservation others = budget.defaultAccount()
                .tryReserve(Resource.RESPONSE_BYTES, 2 << 20)
                .orElseThrow();

        CompletableFuture<Forwarded> result = sendMessage(server(), () -> false);
        when(() -> budget.waiting(Resource.RESPONSE_BYTES) == 1).get(SECONDS_MAX, TimeUnit.SECONDS);
        assertThat(result).isNotDone();
        others.close();

        assertThat(result.get(SECONDS_MAX, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        Forwarded.Answered.class,
                        response -> assertThat(response.body().length()).isEqualTo(1 << 20));
        when(() -> budget.reserved(Resource.RESPONSE_BYTES) == 0).get(SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Test
    void aCallerThatHoldsMemoryDoesNotWaitForMore() throws Exception {
        answer = "x".repeat(1 << 20);
        answersAfterMs = 1;
        String address = "127.0.0.1:" + server();
        Protocol.Message message =
                new Protocol.Message(HttpMethod.GET, "/", MultiMap.caseInsensitiveMultiMap(), null, true);
        CompletableFuture<Forwarded> result = new CompletableFuture<>();
        budget.defaultAccount().empty(Resource.RESPONSE_BYTES).resize(2 << 20);

        vertx.runOnContext(now -> forwarder(vertx).send(3, address, message, () -> false, result::complete));

        assertThat(result.get(SECONDS_MAX, TimeUnit.SECONDS)).isInstanceOf(Forwarded.Answered.class);
    }

    @Test
    void aResponseWithoutRoomFailsAndLeavesItsConnectionToOthers() throws Exception {
        answer = "x".repeat(1 << 20);
        answersAfterMs = 1;
        int port = server();
        budget.defaultAccount().empty(Resource.RESPONSE_BYTES).resize(2 << 20);
        HttpClient client = vertx.createHttpClient(new HttpClientOptions().setMaxPoolSize(1));

        assertThat(get(client, port, new ReservedBody(budget.peers(), 1, false)))
                .failsWithin(SECONDS_MAX, TimeUnit.SECONDS)
                .withThrowableThat()
                .withRootCauseInstanceOf(TimeoutException.class);

        assertThat(get(client, port, new ReservedBody(budget.peers(), 0, false))
                        .get(SECONDS_MAX, TimeUnit.SECONDS)
                        .length())
                .isEqualTo(1 << 20);
        assertThat(closed).isNotDone();
    }

    /** Regression: a sidecar's 503 for a crashed leader counted as a refusal, and the write was applied twice. */
    @ParameterizedTest
    @ValueSource(ints = {200, 302, 400, 404, 408, 429, 502, 503})
    void theResponseOfAProxyLeavesTheOutcomeUnknown(int status) throws Exception {
        assertThat(sendMessage(proxy(status), () -> false).get(SECONDS_MAX, TimeUnit.SECONDS))
                .isInstanceOf(Forwarded.Lost.class);
    }

    @Test
    void theRefusalOfAStoreCounts() throws Exception {
        int port = serve(request -> ProblemAnswer.send(request, new ApiException(ErrorCode.NO_LEADER, "starting")));

        assertThat(sendMessage(port, () -> false).get(SECONDS_MAX, TimeUnit.SECONDS))
                .isInstanceOf(Forwarded.Answered.class);
    }

    @Test
    void requestsAreHeldOnceAProxyHasRespondedForASilentLeader() throws Exception {
        String address = "127.0.0.1:" + proxy(503);
        Forwarder forwarder = forwarder(vertx);
        CompletableFuture<Boolean> isHeld = new CompletableFuture<>();

        vertx.runOnContext(now -> forwarder.send(
                3,
                address,
                HttpMethod.GET,
                "/",
                MultiMap.caseInsensitiveMultiMap(),
                null,
                lost -> isHeld.complete(forwarder.isFrozen(3, address))));

        assertThat(isHeld.get(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aRequestThatAnotherClusterRefusesMayBeSentAgain() throws Exception {
        int port = serve(request -> request.response()
                .setStatusCode(503)
                .putHeader(ClusterHeader.NAME, ClusterHeader.OTHER)
                .end());

        assertThat(sendMessage(port, () -> false).get(SECONDS_MAX, TimeUnit.SECONDS))
                .isInstanceOf(Forwarded.NotSent.class);
    }

    private int proxy(int status) throws Exception {
        return serve(request -> request.response()
                .setStatusCode(status)
                .putHeader("Content-Type", "text/plain")
                .end("upstream reset"));
    }

    private CompletableFuture<Buffer> get(HttpClient client, int port, ReservedBody body) {
        CompletableFuture<Buffer> read = new CompletableFuture<>();
        vertx.runOnContext(now -> client.request(HttpMethod.GET, port, "127.0.0.1", "/")
                .compose(request -> request.send().compose(body::read))
                .onComplete(read::complete, read::completeExceptionally));
        return read;
    }

    private CompletableFuture<Void> when(BooleanSupplier condition) {
        CompletableFuture<Void> holds = new CompletableFuture<>();
        vertx.setPeriodic(10, timer -> {
            if (condition.getAsBoolean()) {
                holds.complete(null);
            }
        });
        return holds;
    }

    private CompletableFuture<Forwarded> sendMessage(int port, BooleanSupplier isAbandoned) {
        Protocol.Message message = new Protocol.Message(HttpMethod.GET, "/", MultiMap.caseInsensitiveMultiMap(), null);
        CompletableFuture<Forwarded> result = new CompletableFuture<>();
        vertx.runOnContext(
                now -> forwarder(vertx).send(3, "127.0.0.1:" + port, message, isAbandoned, result::complete));
        return result;
    }

    private static String leaderOf(Context loop, Forwarder forwarder) throws Exception {
        CompletableFuture<String> address = new CompletableFuture<>();
        loop.runOnContext(now -> address.complete(forwarder.leaderOf(3)));
        return address.get(SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Test
    void nothingIsSentWithoutAConnection() throws Exception {
        int port = server();
        vertx.close().toCompletionStage().toCompletableFuture().get(SECONDS_MAX, TimeUnit.SECONDS);
        Vertx other = Vertx.vertx();
        try {
            assertThat(send(other, port).get(SECONDS_MAX, TimeUnit.SECONDS)).isInstanceOf(Forwarded.NotSent.class);
        } finally {
            other.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    private int server() throws Exception {
        return serve(request -> {
            request.connection().closeHandler(gone -> closed.complete(null));
            arrived.complete(null);
            if (answersAfterMs > 0) {
                vertx.setTimer(answersAfterMs, now -> request.response().end(answer));
            }
        });
    }

    private int serve(Handler<HttpServerRequest> handler) throws Exception {
        return vertx.createHttpServer()
                .requestHandler(handler)
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(SECONDS_MAX, TimeUnit.SECONDS)
                .actualPort();
    }

    private CompletableFuture<Forwarded> send(int port) {
        return send(vertx, port);
    }

    private CompletableFuture<Forwarded> send(Vertx from, int port) {
        return send(from.getOrCreateContext(), forwarder(from), port);
    }

    private Forwarder forwarder(Vertx from) {
        Leaders leaders = new Leaders(new ClusterMap(), new Replicas()) {
            @Override
            boolean hasMovedFrom(int shard, String address, String before) {
                return moved;
            }

            @Override
            boolean isSilent(int shard) {
                return true;
            }

            @Override
            String address(int shard, Predicate<String> silent) {
                return silent.test(sentTo) ? "another voter" : "the reported leader";
            }
        };
        return new Forwarder(from, Access.of("auto", Optional.empty(), Optional.empty(), "127.0.0.1"), leaders, budget);
    }

    private CompletableFuture<Forwarded> send(Context loop, Forwarder forwarder, int port) {
        sentTo = "127.0.0.1:" + port;
        CompletableFuture<Forwarded> result = new CompletableFuture<>();
        loop.runOnContext(now -> forwarder.send(
                3,
                sentTo,
                HttpMethod.PUT,
                "/v1/kv/a",
                MultiMap.caseInsensitiveMultiMap(),
                Buffer.buffer("b"),
                result::complete));
        return result;
    }
}
