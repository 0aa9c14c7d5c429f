package dev.ashlar.access.peer;

import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.dns.DnsClientOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class DiscoveryTest {
    /** Regression: five coordinators in the namespace ashlar-staging waited for the fifth for ever. */
    @Test
    void podsThatAnAnswerOfDnsHasCutOffAreAdded() {
        assertThat(Discovery.withOtherPods(pods(4, 0, 1, 3), 5)).isEqualTo(pods(0, 1, 2, 3, 4));
    }

    @Test
    void otherAnswersStayAsTheyAre() {
        assertThat(Discovery.withOtherPods(pods(1, 2, 3), 3)).isEqualTo(pods(1, 2, 3));
        assertThat(Discovery.withOtherPods(List.of(), 3)).isEmpty();
        assertThat(Discovery.withOtherPods(List.of("http://east.example:8080"), 3))
                .containsExactly("http://east.example:8080");
    }

    @ParameterizedTest
    @ValueSource(strings = {"servfail", "silent"})
    void theLastRecordsAreUsedWhileDnsFails(String failure) throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            AtomicReference<String> mode = new AtomicReference<>("ok");
            DatagramSocket dns = vertx.createDatagramSocket();
            dns.handler(query -> {
                if (!mode.get().equals("silent")) {
                    dns.send(
                            response(query.data(), mode.get().equals("ok")),
                            query.sender().port(),
                            "127.0.0.1");
                }
            });
            int port = await(dns.listen(0, "127.0.0.1")).localAddress().port();
            Discovery discovery = new Discovery(
                    vertx,
                    "srv:coordinators.test",
                    0,
                    new DnsClientOptions().setHost("127.0.0.1").setPort(port));
            assertThat(await(discovery.find())).containsExactly("http://c:8080");

            mode.set(failure);

            assertThat(await(discovery.find())).containsExactly("http://c:8080");
        } finally {
            await(vertx.close());
        }
    }

    /** A DNS response with one SRV record for {@code c:8080}, or SERVFAIL. */
    private static Buffer response(Buffer query, boolean succeeds) {
        Buffer response = query.copy().setUnsignedShort(2, succeeds ? 0x8180 : 0x8182);
        return succeeds
                ? response.setUnsignedShort(6, 1)
                        .appendBytes(HexFormat.of().parseHex("c00c00210001000000050009000000001f90016300"))
                : response;
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static List<String> pods(int... ordinals) {
        return IntStream.of(ordinals)
                .mapToObj("http://coordinator-%d.coordinator-headless.ashlar-staging.svc.cluster.local:8080"::formatted)
                .toList();
    }
}
