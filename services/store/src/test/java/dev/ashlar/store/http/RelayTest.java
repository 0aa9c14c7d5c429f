package dev.ashlar.store.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.RequestOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.access.HttpAnswer;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.forward.Forwarded;
import dev.ashlar.store.forward.Protocol;
import dev.ashlar.store.kv.command.KeyspaceRef;

import static org.assertj.core.api.Assertions.assertThat;

/** Golden test: a forwarded read and its response as the stores of release 0.5.0 exchange them. */
class RelayTest {
    private static final String URI = "/v1/keyspaces/team/kv/a%20b//c?consistency=stale&wait=1s";

    private final Vertx vertx = Vertx.vertx();
    private final HttpClient client = vertx.createHttpClient();

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void aForwardedReadHasTheRawUriTheConditionsAndTheNameOfItsSender() throws Exception {
        CompletableFuture<Protocol.Message> forwarded = new CompletableFuture<>();

        get(
                List.of(
                        "If-Match: \"1\"",
                        "If-Match: \"2\"",
                        "If-None-Match: \"3\"",
                        "Authorization: Bearer t",
                        "Cookie: c"),
                request -> {
                    forwarded.complete(Relay.request(request, "store-1"));
                    request.response().end();
                });

        Protocol.Message message = forwarded.join();
        assertThat(message.method()).isEqualTo(HttpMethod.GET);
        assertThat(message.uri()).isEqualTo(URI);
        assertThat(message.body()).isNull();
        assertThat(lines(message.headers()))
                .containsExactlyInAnyOrder(
                        "if-match: \"1\", \"2\"",
                        "if-none-match: \"3\"",
                        "authorization: Bearer t",
                        "Ashlar-Forwarded: store-1");
    }

    @Test
    void theClientGetsTheStatusTheBodyAndTheHeadersOfTheLeader() throws Exception {
        List<String> released = List.of(
                "content-type: application/octet-stream",
                "etag: \"7\"",
                "retry-after: 1",
                "Ashlar-Shard: 0",
                "Ashlar-Revision: 9",
                "Ashlar-Served-By: store-0",
                "Ashlar-Consistency: stale",
                "Ashlar-Expires-In-Ms: 500",
                "Ashlar-Lease: 1f");
        Forwarded.Answered ofLeader = new Forwarded.Answered(200, headers(released), Buffer.buffer("value"));

        HttpAnswer response = get(
                List.of(),
                request -> Relay.respond(
                        new PendingRequest(request, vertx.getOrCreateContext(), KeyspaceRef.KEY_TABLE, "a", 0),
                        ofLeader));

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.body()).isEqualTo(Buffer.buffer("value"));
        assertThat(lines(response.headers())).containsAll(released);
    }

    @Test
    void theRefusalOfAStoreThatDoesNotLeadKeepsItsHeader() {
        assertThat(Headers.NOT_LEADER).hasToString("Ashlar-Not-Leader");
    }

    private HttpAnswer get(List<String> headers, Handler<HttpServerRequest> store) throws Exception {
        Future<HttpAnswer> response = vertx.createHttpServer()
                .requestHandler(store)
                .listen(0, "127.0.0.1")
                .compose(server -> HttpAnswer.of(
                        client.request(new RequestOptions()
                                .setHost("127.0.0.1")
                                .setPort(server.actualPort())
                                .setURI(URI)
                                .setHeaders(headers(headers))),
                        Buffer.buffer()));
        return response.toCompletionStage().toCompletableFuture().get(1, TimeUnit.MINUTES);
    }

    private static MultiMap headers(List<String> lines) {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        lines.stream().map(line -> line.split(": ", 2)).forEach(parts -> headers.add(parts[0], parts[1]));
        return headers;
    }

    private static List<String> lines(MultiMap headers) {
        return headers.entries().stream()
                .map(header -> header.getKey() + ": " + header.getValue())
                .toList();
    }
}
