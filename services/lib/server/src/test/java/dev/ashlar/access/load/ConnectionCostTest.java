package dev.ashlar.access.load;

import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.ConnectionHeap;

import static org.assertj.core.api.Assertions.assertThat;

class ConnectionCostTest {
    private final ConnectionHeap heap = Budget.ofHeap().connections();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ConnectionCost cost = new ConnectionCost(channel, heap);

    @BeforeEach
    void accept() {
        channel.pipeline().addLast(new HttpRequestDecoder()).addLast("httpEncoder", new HttpResponseEncoder());
        assertThat(cost.tryAdmit()).isTrue();
        cost.startHttp(channel.pipeline().firstContext());
    }

    @Test
    void aRequestCountsUntilItsResponseEnds() {
        receive("GET /v1/watch HTTP/1.1\r\n\r\n");
        assertThat(heap.usedBytes()).isEqualTo(ConnectionCost.SOCKET_BYTES + ConnectionCost.REQUEST_BYTES);

        respond();
        assertThat(heap.usedBytes()).isEqualTo(ConnectionCost.SOCKET_BYTES);
    }

    @Test
    void aLongHeaderCountsFromItsFirstPartUntilTheConnectionEnds() {
        receive("GET / HTTP/1.1\r\nLong: " + "x".repeat(8_000));
        assertThat(heap.usedBytes()).isGreaterThan(ConnectionCost.SOCKET_BYTES + 8_000);

        receive("\r\n\r\n");
        respond();
        assertThat(heap.usedBytes() - ConnectionCost.SOCKET_BYTES).isBetween(8_000L, 16_000L);

        cost.closed();
        assertThat(heap.usedBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"/v1/kv/a, false", "/internal/v1/etcd/put, true", "/q/health/live, true"})
    void withoutRoomOnlyRequestsOfPeersAndProbesPass(String path, boolean passes) {
        heap.newCharge().add(heap.maxBytes());

        receive("GET " + path + " HTTP/1.1\r\n\r\n");

        assertThat(channel.isOpen()).isEqualTo(passes);
        assertThat(channel.inboundMessages().isEmpty()).isNotEqualTo(passes);
    }

    @Test
    void withoutRoomAForwardedRequestWithALongKeyPasses() {
        exhaust();

        receive("GET /v1/kv/" + "%20".repeat(1_000) + " HTTP/1.1\r\nAshlar-Forwarded: 1\r\n\r\n");

        assertThat(channel.isOpen()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"/v1/kv/a, false", "/internal/v1/etcd/put, true"})
    void withoutRoomOnlyAPeerMaySendInParts(String path, boolean passes) {
        receive("GET " + path + " HTTP/1.1\r\n\r\n");
        respond();
        exhaust();

        receive("GET " + path);

        assertThat(channel.isOpen()).isEqualTo(passes);
    }

    @ParameterizedTest
    @CsvSource({"/v1/kv/a, false", "/q/health/live, true"})
    void aConnectionOfTheOverflowStaysUntilItProvesToBeAClient(String path, boolean passes) {
        exhaust();
        cost.admitToOverflow();

        receive("GET " + path);
        assertThat(channel.isOpen()).isTrue();

        receive(" HTTP/1.1\r\n\r\n");
        assertThat(channel.isOpen()).isEqualTo(passes);
    }

    @Test
    void theMemoryOfAllegedPeersHasALimit() {
        heap.newCharge().add(heap.maxBytes() + heap.maxBytes() / 20);

        receive("GET /v1/watch HTTP/1.1\r\nAshlar-Forwarded: 1\r\n\r\n");

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void withoutRoomOnlyAConnectionOfTheOverflowBeginsAHandshake() throws NoSuchAlgorithmException {
        SslHandler tls = new SslHandler(SSLContext.getDefault().createSSLEngine());
        heap.newCharge().add(heap.maxBytes());
        ConnectionCost peer = new ConnectionCost(new EmbeddedChannel(), heap);
        assertThat(peer.tryAdmit()).isFalse();
        peer.admitToOverflow();

        assertThat(peer.startTls(tls)).isTrue();
        assertThat(cost.startTls(tls)).isFalse();
    }

    /** Takes all the room that clients can get. */
    private void exhaust() {
        for (long bytes = Budget.SMALL_BYTES; bytes > 0; ) {
            if (!heap.newCharge().tryAdd(bytes)) {
                bytes /= 2;
            }
        }
    }

    private void receive(String text) {
        channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
        cost.countInput();
        channel.runPendingTasks();
    }

    private void respond() {
        channel.writeOutbound(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK));
    }
}
