package dev.ashlar.etcd.http;

import io.netty.handler.codec.http2.Http2Headers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.memory.Budget;

import static org.assertj.core.api.Assertions.assertThat;

/** Requests that RFC 9113 calls malformed, and the GOAWAY frames of a connection. */
class MalformedRequestsTest {
    private final FrameClient client = new FrameClient(Budget.ofHeap());

    @AfterEach
    void disconnect() {
        client.close();
    }

    private static Http2Headers withLength(String length) {
        return FrameClient.request().add("content-length", length);
    }

    @ParameterizedTest
    @ValueSource(strings = {"4", "6", "-5", "five"})
    void aBodyThatLacksItsDeclaredLengthNeverCompletes(String length) {
        client.headers(1, withLength(length), false).data(1, new byte[5], 0, true);

        assertThat(client.send().received()).containsExactly("1 reset PROTOCOL_ERROR");
        assertThat(client.streams).noneMatch(Http2Stream::hasWholeRequest);
    }

    @Test
    void paddingIsNoPartOfTheLength() {
        client.headers(1, withLength("5"), false).data(1, new byte[2], 9, false).data(1, new byte[3], 0, true);

        assertThat(client.send().received()).isEmpty();
        assertThat(client.streams.getFirst().hasWholeRequest()).isTrue();
    }

    @Test
    void aRequestWithoutSchemeOrWithoutItsDeclaredBodyIsReset() {
        Http2Headers noScheme = FrameClient.request();
        noScheme.remove(":scheme");

        client.headers(1, noScheme, true).headers(3, withLength("1"), true);

        assertThat(client.send().received()).containsExactly("1 reset PROTOCOL_ERROR", "3 reset PROTOCOL_ERROR");
        assertThat(client.streams).isEmpty();
    }

    @Test
    void aSecondGoAwayNamesNoHigherStream() {
        client.open(1);
        client.connection.drain();

        client.headers(3, FrameClient.request(), true).headers(4, FrameClient.request(), true);

        assertThat(client.send().received())
                .containsExactly(
                        "go away after 1 NO_ERROR", "3 reset REFUSED_STREAM", "go away after 1 PROTOCOL_ERROR");
    }
}
