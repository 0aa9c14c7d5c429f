package dev.ashlar.store.http;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

/** The decoder is a handler that passes bytes on, so a test sees what it would get. */
class ShortcutTest {
    private static final String HEAD = "PUT /wanted HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\n\r\n";
    private static final String WANTED = "GET /wanted HTTP/1.1\r\nHost: a\r\n\r\n";
    private static final String OTHER = HEAD.replace("wanted", "other") + "body";

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<String> taken = new ArrayList<>();
    private final List<String> tokens = new ArrayList<>();
    private Shortcut.Reply reply;
    private int requestsRead;

    @BeforeEach
    void connect() {
        channel.pipeline()
                .addLast("first", new ChannelInboundHandlerAdapter())
                .addLast("httpDecoder", new ChannelInboundHandlerAdapter())
                .addLast("httpEncoder", new HttpResponseEncoder());
        Shortcut.FastPath fastPath = new Shortcut.FastPath() {
            @Override
            public boolean wants(RequestHead head) {
                return head.target().equals("/wanted");
            }

            @Override
            public void take(Channel from, RequestHead head, Shortcut.Reply outcome) {
                taken.add(head.target());
                tokens.add(head.authorization().orElse(""));
                reply = outcome;
            }
        };
        Shortcut.add(channel.pipeline().firstContext(), fastPath, new AuthorizationTable(), () -> requestsRead++);
    }

    @AfterEach
    void disconnect() {
        channel.finishAndReleaseAll();
    }

    private void send(String bytes) {
        channel.writeInbound(Unpooled.copiedBuffer(bytes, US_ASCII));
    }

    private String decoded() {
        return text(channel::readInbound);
    }

    private static String text(Supplier<ByteBuf> parts) {
        StringBuilder all = new StringBuilder();
        for (ByteBuf part; (part = parts.get()) != null; part.release()) {
            all.append(part.toString(US_ASCII));
        }
        return all.toString();
    }

    private void answerByDecoder() {
        channel.writeOutbound(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK));
        channel.releaseOutbound();
    }

    private void respond() {
        reply.respond("head ", "body".getBytes(US_ASCII));
    }

    private boolean hasLeft() {
        return channel.pipeline().get(Shortcut.class) == null;
    }

    @Test
    void aRequestIsTakenHoweverItsBytesAreCut() {
        WANTED.chars().forEach(one -> send(Character.toString(one)));
        respond();

        assertThat(taken).containsExactly("/wanted");
        assertThat(requestsRead).isOne();
        assertThat(text(channel::readOutbound)).isEqualTo("head body");
        assertThat(decoded()).isEmpty();
    }

    @Test
    void eachRequestOfAConnectionHasItsOwnToken() {
        String jwt = "Bearer ea." + "s".repeat(1_000);
        String ofSameSlot = jwt.replace("ea.", "eb.");
        List<String> sent = List.of(jwt, jwt, ofSameSlot, "", jwt, "Bearer static", jwt);
        for (String token : sent) {
            send(token.isEmpty() ? WANTED : WANTED.replace("Host", "Authorization: " + token + "\r\nHost"));
            respond();
        }

        assertThat(tokens).isEqualTo(sent);
        assertThat(tokens.get(1)).as("a repeated token is not copied").isSameAs(tokens.get(0));
    }

    @Test
    void requestsOfBothWaysShareAConnection() {
        send(OTHER);
        answerByDecoder();
        send(WANTED);
        reply.fallBack();
        answerByDecoder();
        send(WANTED);

        assertThat(decoded()).isEqualTo(OTHER + WANTED);
        assertThat(taken).hasSize(2);
    }

    @Test
    void aBodyThatLooksLikeARequestStaysABodyAfterAnEarlyAnswer() {
        String head = "PUT /other HTTP/1.1\r\nContent-Length: " + WANTED.length() + "\r\n\r\n";
        send(head);
        answerByDecoder();

        send(WANTED);

        assertThat(decoded()).isEqualTo(head + WANTED);
        assertThat(taken).isEmpty();
        assertThat(hasLeft()).isFalse();
    }

    @Test
    void aRequestWithABodyGoesToTheDecoderAsItArrives() {
        send(HEAD + "bo");
        assertThat(decoded()).isEqualTo(HEAD + "bo");

        send("dy");

        assertThat(decoded()).isEqualTo("dy");
        assertThat(taken).isEmpty();
    }

    @Test
    void aRequestBehindATakenOneWaitsForItsAnswer() {
        send(WANTED);
        send(OTHER);
        assertThat(decoded()).isEmpty();
        assertThat(channel.config().isAutoRead()).isFalse();

        respond();

        assertThat(decoded()).isEqualTo(OTHER);
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void aRequestThatIsGivenBackKeepsItsPlace() {
        send(WANTED);
        send(OTHER);

        reply.fallBack();

        assertThat(decoded()).isEqualTo(WANTED + OTHER);
    }

    @Test
    void noRequestOvertakesOneAtTheDecoder() {
        send(OTHER);
        send(WANTED);

        assertThat(decoded()).isEqualTo(OTHER + WANTED);
        assertThat(hasLeft()).isTrue();
    }

    @Test
    void requestsInOnePacketGoToTheDecoder() {
        send(WANTED + WANTED);

        assertThat(decoded()).isEqualTo(WANTED + WANTED);
        assertThat(taken).isEmpty();
    }

    @Test
    void nothingIsTakenBehindAnUnusualRequest() {
        String chunked = "PUT /wanted HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";
        send(chunked);
        answerByDecoder();
        send(WANTED);

        assertThat(decoded()).isEqualTo(chunked + WANTED);
    }

    @Test
    void aClientThatHasGoneGetsNothing() {
        send(WANTED);
        var unused = channel.close();

        respond();

        assertThat(channel.outboundMessages()).isEmpty();
    }
}
