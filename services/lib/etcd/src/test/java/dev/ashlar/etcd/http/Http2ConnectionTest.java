package dev.ashlar.etcd.http;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.vertx.core.net.HostAndPort;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.Limits;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

import static org.assertj.core.api.Assertions.assertThat;

class Http2ConnectionTest {
    private static final int POOL_BYTES = 8 << 20;
    private static final Budget.Sizes SIZES = new Budget.Sizes(POOL_BYTES, POOL_BYTES, POOL_BYTES, 100);
    private static final int FIRST_WINDOW = 65_535;
    private static final HeaderBlock TRAILERS = HeaderBlock.of("status", "done");

    private final Budget budget = new Budget(SIZES);
    private final List<FrameClient> clients = new ArrayList<>();
    private final FrameClient client = connect(budget);
    private final Random random = new Random(1);

    private FrameClient connect(Budget of) {
        clients.add(new FrameClient(of));
        return clients.getLast();
    }

    @AfterEach
    void disconnect() {
        clients.forEach(FrameClient::close);
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "cancel", "reset", "disconnect"})
    void theSlicesOfAListLeakNeitherBuffersNorBudget(String end) {
        UnpooledByteBufAllocator buffers = new UnpooledByteBufAllocator(false);
        client.server.config().setAllocator(buffers);
        Http2Stream stream = client.open(1);
        byte[] piece = bytes(100_000);
        stream.write(ByteBuffer.wrap(piece, 7, 90_000));
        assertThat(budget.reserved(Resource.RESPONSE_BYTES)).isGreaterThanOrEqualTo(piece.length);

        switch (end) {
            case "read" -> client.window(0, 100_000).window(1, 100_000).send();
            case "cancel" -> client.cancel(1).send();
            case "reset" -> stream.reset(Http2Error.INTERNAL_ERROR);
            default -> client.server.close().syncUninterruptibly();
        }
        client.received();

        int sent = end.equals("read") ? 90_000 : client.data.size();
        assertThat(client.data.toByteArray()).isEqualTo(Arrays.copyOfRange(piece, 7, 7 + sent));
        assertThat(budget.reserved(Resource.RESPONSE_BYTES)).isZero();
        assertThat(buffers.metric().usedHeapMemory() + buffers.metric().usedDirectMemory())
                .isZero();
    }

    @Test
    void onlyAClientWithALongTokenKeepsTheLargeHeaderTable() {
        FrameClient withJwt = connect(budget);
        withJwt.open(1);

        for (int id = 3; id < 20; id += 2) {
            client.headers(id, FrameClient.request().add("token", "t".repeat(43)), true)
                    .send()
                    .received();
            withJwt.headers(id, FrameClient.request().add("token", "t".repeat(1_150)), true)
                    .send()
                    .received();
        }

        assertThat(client.headerTableLimits).containsExactly(1_024L);
        assertThat(withJwt.headerTableLimits).isEmpty();
        assertThat(withJwt.streams.getLast().header("token")).hasSize(1_150);
    }

    @Test
    void consecutiveMessagesOfAStreamShareFramesUpToTheirLimit() {
        Http2Stream one = client.open(1);
        Http2Stream other = client.open(3);
        client.received();
        byte[] all = bytes(24_000);

        for (int i = 0; i < 8; i++) {
            (i == 6 ? other : one).write(ByteBuffer.wrap(all, i * 3_000, 3_000));
        }

        assertThat(client.received()).containsExactly("1 data 15000", "1 data 3000", "3 data 3000", "1 data 3000");
        assertThat(client.data.toByteArray()).isEqualTo(all);
    }

    @Test
    void aRequestComesWholeHoweverItsBytesAreCut() {
        byte[] body = bytes(40_000);
        byte[] wire = client.headers(1, FrameClient.request().add("token", "secret"), false)
                .data(1, body, 7, true)
                .bytes();

        for (int from = 0, length; from < wire.length; from += length) {
            length = Math.min(wire.length - from, 1 + random.nextInt(from < 200 ? 3 : 5_000));
            client.server.writeInbound(Unpooled.wrappedBuffer(wire, from, length));
        }

        Http2Stream stream = client.streams.getFirst();
        List<byte[]> read = new ArrayList<>();
        stream.read(body.length, read::add, () -> {});
        assertThat(read).containsExactly(body);
        assertThat(List.of(stream.method(), stream.path(), stream.header("token"), stream.header("other")))
                .containsExactly("POST", "/call", "secret", "");
        assertThat(stream.origin().url()).isEqualTo("http://team:2379");
    }

    @Test
    void eachRequestHasTheHostThatItNames() {
        client.open(1);
        client.headers(3, FrameClient.request().authority("other"), true).send();
        client.open(5);
        client.headers(7, FrameClient.request().authority("team:99999"), true).send();
        client.headers(9, FrameClient.request().authority("10.0.0.1:2379,10.0.0.2:2379"), true)
                .send();

        assertThat(client.streams)
                .extracting(stream -> Origin.endpointOf(stream.origin().url())
                        .map(HostAndPort::host)
                        .orElse("invalid"))
                .containsExactly("team", "other", "team", "invalid", "10.0.0.1");
    }

    @Test
    void theAnswersOfOneRoundLeaveInOneWrite() {
        String longText = "x".repeat(300);
        List<Http2Stream> streams = List.of(client.open(1), client.open(3));

        streams.getFirst().answer(404, "text/plain", bytes(3));
        streams.getLast().end(HeaderBlock.of(":status", "200", "text", longText));

        client.server.runPendingTasks();
        assertThat(client.server.outboundMessages()).hasSize(1);
        assertThat(client.received())
                .containsExactly(
                        "1 :status=404 content-type=text/plain content-length=3",
                        "1 data 3",
                        "1 data 0 end",
                        "3 :status=200 text=" + longText + " end");
        assertThat(streams).allMatch(stream -> stream.gone().isComplete());
    }

    @Test
    void anAnswerWaitsForTheWindowsOfStreamAndConnection() {
        byte[] answer = bytes(200_000);
        Http2Stream stream = client.open(1);
        stream.write(answer);
        stream.end(TRAILERS);

        client.received();
        assertThat(client.data.size()).isEqualTo(FIRST_WINDOW);
        assertThat(client.window(1, 1_000_000).send().received()).isEmpty();
        assertThat(client.window(0, 10).send().received()).containsExactly("1 data 10");
        assertThat(client.window(0, 1_000_000).send().received()).endsWith("1 status=done end");
        assertThat(client.data.toByteArray()).isEqualTo(answer);
    }

    @Test
    void aChangeOfTheSettingsMovesTheWindowsOfOpenStreams() {
        client.streamWindows(10).send().open(1).write(bytes(100));
        assertThat(client.received()).containsExactly("1 data 10");

        assertThat(client.streamWindows(0).window(1, 10).send().received()).isEmpty();

        assertThat(client.streamWindows(30).send().received()).containsExactly("1 data 30");
    }

    @Test
    void aShortAnswerDoesNotStandBehindALongOne() {
        client.streamWindows(1 << 20).send().open(1).write(bytes(1 << 20));
        client.open(3).write(bytes(5));
        client.received();

        assertThat(client.window(0, 20_000).send().received())
                .containsExactly("1 data 16384", "3 data 5", "1 data 3611");
    }

    @Test
    void aWriterLearnsWhenTheClientHasReadEverything() {
        Http2Stream stream = client.open(1);
        AtomicInteger told = new AtomicInteger();
        stream.whenRead(told::incrementAndGet);
        stream.write(bytes(3 * FIRST_WINDOW));
        assertThat(stream.isFull()).isTrue();

        client.window(0, 1 << 20).window(1, 2 * FIRST_WINDOW - 1).send();
        assertThat(told).hasValue(0);
        client.window(1, 1).send();

        assertThat(told).hasValue(1);
        assertThat(stream.isFull()).isFalse();
    }

    @Test
    void aClientThatDoesNotReadIsNeitherReadNorWrittenTo() {
        Http2Stream stream = client.open(1);
        client.server.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        stream.write(bytes(5));

        assertThat(client.received()).isEmpty();
        assertThat(client.server.config().isAutoRead()).isFalse();

        client.server.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        assertThat(client.received()).containsExactly("1 data 5");
        assertThat(client.server.config().isAutoRead()).isTrue();
    }

    @Test
    void aClientGetsNewCreditAlsoForStreamsThatHaveEnded() {
        int half = Http2Connection.WINDOW_BYTES / 2;
        client.headers(1, FrameClient.request(), false).send();
        client.streams.getFirst().read(body -> body.take(body.size(), 0));

        String credit = "1 window " + Http2Stream.CREDIT_BYTES;
        assertThat(client.data(1, bytes(half), 0, false).send().received())
                .containsOnly(credit, "0 window " + half)
                .hasSize(half / Http2Stream.CREDIT_BYTES + 1);

        client.streams.getFirst().end(TRAILERS);
        assertThat(client.data(1, bytes(half), 0, false).send().received())
                .containsExactly("1 status=done end", "1 reset NO_ERROR", "0 window " + half);
    }

    @Test
    void aCancelledStreamSendsNothingMore() {
        Http2Stream stream = client.open(1);
        stream.write(bytes(2 * FIRST_WINDOW));
        client.received();

        client.cancel(1).window(0, 1 << 20).window(1, 1 << 20).ping(7).send();
        stream.write(bytes(1));
        stream.end(TRAILERS);

        assertThat(stream.gone().isComplete()).isTrue();
        assertThat(client.received()).containsExactly("pong 7");
        assertThat(client.connection.outbox().queuedBytes()).isZero();
        assertThat(budget.reserved(Resource.RESPONSE_BYTES)).isZero();
    }

    @Test
    void allStreamsEndWithTheirConnection() {
        Http2Stream stream = client.open(1);

        var unused = client.server.close();

        assertThat(stream.gone().isComplete()).isTrue();
    }

    @Test
    void aDrainedConnectionEndsAfterItsLastAnswer() {
        client.server.freezeTime();
        Http2Stream stream = client.open(1);

        client.connection.drain();
        client.headers(3, FrameClient.request(), false)
                .data(3, bytes(1), 0, true)
                .send();

        assertThat(client.received()).containsExactly("go away after 1 NO_ERROR", "3 reset REFUSED_STREAM");
        assertThat(client.server.isOpen()).isTrue();
        stream.end(TRAILERS);
        assertThat(client.received()).containsExactly("1 status=done end");
        assertThat(client.server.isOpen())
                .as("while the client may still be reading")
                .isTrue();
        client.server.advanceTimeBy(Http2Connection.LINGER_MS, TimeUnit.MILLISECONDS);
        client.server.runPendingTasks();
        assertThat(client.server.isOpen()).isFalse();
    }

    @Test
    void streamsBeyondTheLimitAreRefused() {
        int beyond = 2 * Http2Connection.STREAMS_MAX + 1;
        for (int id = 1; id <= beyond; id += 2) {
            client.headers(id, FrameClient.request(), true);
        }

        assertThat(client.send().received()).containsExactly(beyond + " reset REFUSED_STREAM");
    }

    @Test
    void aClientThatHasFilledTheBudgetKeepsItsResponsesAndGetsNoMore() {
        List<Http2Stream> streams = List.of(client.open(1), client.open(3));
        streams.getFirst().write(new byte[POOL_BYTES]);
        streams.getLast().write(bytes(100_000));
        client.received();

        assertThat(client.headers(7, FrameClient.request(), true).send().received())
                .containsExactly("7 reset ENHANCE_YOUR_CALM");
        assertThat(streams).noneMatch(stream -> stream.gone().isComplete());
        assertThat(connect(budget).open(1).gone().isComplete()).isFalse();
    }

    @Test
    void aStreamOfRequestsGoesOnWhileUnreadResponsesFillTheBudget() {
        client.open(1).write(new byte[POOL_BYTES]);
        client.headers(3, FrameClient.request(), false).send().received();
        AtomicInteger taken = new AtomicInteger();
        client.streams.getLast().read(body -> taken.addAndGet(body.take(0, body.size()).length));

        client.data(3, bytes(10), 0, false).data(3, bytes(10), 0, true).send();

        assertThat(client.received()).isEmpty();
        assertThat(taken).hasValue(20);
    }

    @Test
    void aReaderThatPausesHoldsBackTheCreditOfItsStream() {
        client.headers(1, FrameClient.request(), false).send();
        assertThat(client.data(1, bytes(1 << 20), 0, false).send().received()).isEmpty();

        client.streams.getFirst().read(body -> body.take(body.size(), 0));

        assertThat(client.received()).containsExactly("1 window " + (1 << 20));
        assertThat(budget.reserved(Resource.REQUEST_BYTES)).isZero();
    }

    @Test
    void aMassOfCancellationsCostsTheConnection() {
        for (int id = 1; id <= 2 * Http2Connection.STREAMS_MAX + 1; id += 2) {
            client.headers(id, FrameClient.request(), true).cancel(id);
        }

        client.headers(20_003, FrameClient.request(), true);

        assertThat(client.send().received()).containsExactly("go away after 20001 ENHANCE_YOUR_CALM");
        assertThat(client.streams).as("no request behind the last stream").hasSize(10_001);
        assertThat(client.server.isOpen()).isFalse();
    }

    @Test
    void aBodyWithoutRoomToWaitIsRefusedAndTheOthersStay() {
        budget.account(1).empty(Resource.SESSION_BYTES).resize(POOL_BYTES);
        for (int id = 1; id <= 15; id += 2) {
            client.headers(id, FrameClient.request(), false).send();
            Http2Stream stream = client.streams.getLast();
            stream.charge(budget.account(1), () -> stream.end(TRAILERS));
            client.data(id, new byte[1 << 20], 0, false).send();
        }

        assertThat(client.received()).contains("15 status=done end");
        assertThat(client.streams.getFirst().gone().isComplete()).isFalse();
        assertThat(budget.account(1).reserved(Resource.REQUEST_BYTES)).isBetween(4L << 20, 7L << 20);
        var unused = client.server.close();
        assertThat(budget.reserved(Resource.REQUEST_BYTES)).isZero();
    }

    /** Sends the first 1,000 bytes of a body of 1 MiB. */
    private void beginLargeBody(int id) {
        client.headers(id, FrameClient.request().addInt("content-length", 1 << 20), false)
                .send();
        client.streams.getLast().read(1 << 20, whole -> {}, () -> {});
        client.data(id, bytes(1_000), 0, false).send();
    }

    @Test
    void aBodyGetsCreditOnlyWhenItsMemoryIsReserved() {
        client.server.freezeTime();
        List.of(1, 3, 5, 7).forEach(this::beginLargeBody);
        assertThat(client.received()).containsExactly("1 window 1048576", "3 window 1048576", "5 window 1048576");

        assertThat(client.cancel(1).send().received()).containsExactly("7 window 1048576");
        assertThat(budget.reserved(Resource.SESSION_BYTES)).isZero();
    }

    @Test
    void aBodyWaitsLongerOnlyWhileItsConnectionDeliversOthers() {
        client.server.freezeTime();
        budget.anonymous().empty(Resource.REQUEST_BYTES).resize(POOL_BYTES);
        beginLargeBody(1);
        client.headers(3, FrameClient.request(), false).send();
        client.streams.getLast().read(body -> body.take(body.size(), 0));
        client.data(3, new byte[4 << 20], 0, false).send().received();

        client.server.advanceTimeBy(Limits.ADMISSION_WAIT_MS, TimeUnit.MILLISECONDS);
        client.server.runPendingTasks();
        assertThat(client.received()).isEmpty();

        client.server.advanceTimeBy(Limits.ADMISSION_WAIT_MS, TimeUnit.MILLISECONDS);
        client.server.runPendingTasks();
        assertThat(client.received()).containsExactly("1 reset ENHANCE_YOUR_CALM");
    }

    @Test
    void aSlowConnectionHoldsMemoryOnlyForWhatHasArrived() {
        client.server.freezeTime();
        beginLargeBody(1);
        assertThat(budget.reserved(Resource.REQUEST_BYTES)).isEqualTo(2 << 20);

        client.server.advanceTimeBy(BodyMemory.PACE_MS, TimeUnit.MILLISECONDS);
        client.server.runPendingTasks();

        assertThat(budget.reserved(Resource.REQUEST_BYTES)).isEqualTo(1_000);
    }

    /** Regression: HAProxy delivers no stream while one lacks credit, so the admitted bodies lost their memory. */
    @Test
    void waitingBodiesThatBlockAProxyAreReadAheadAndKeepTheirTurn() {
        client.server.freezeTime();
        List.of(1, 3, 5, 7).forEach(this::beginLargeBody);
        List<byte[]> bodies = new ArrayList<>();
        client.streams.getLast().read(1 << 20, bodies::add, () -> {});
        client.received();

        pace();
        assertThat(client.received()).containsExactly("7 window 1048576");
        client.data(7, bytes((1 << 20) - 1_000), 0, true).send();

        assertThat(bodies).isEmpty();
        assertThat(budget.reserved(Resource.REQUEST_BYTES)).isEqualTo(6 << 20);
        assertThat(budget.reserved(Resource.RESPONSE_BYTES)).isGreaterThanOrEqualTo(1 << 20);
        client.cancel(1).send().received();
        assertThat(bodies).hasSize(1);
        assertThat(budget.reserved(Resource.RESPONSE_BYTES)).isZero();
    }

    @Test
    void aBodyWithoutRoomToBeReadAheadIsRefused() {
        client.server.freezeTime();
        List.of(1, 3, 5, 7).forEach(this::beginLargeBody);
        pace();
        budget.anonymous().empty(Resource.RESPONSE_BYTES).resize(POOL_BYTES);
        budget.anonymous().empty(Resource.SESSION_BYTES).resize(POOL_BYTES);
        client.received();

        client.data(7, bytes(500_000), 0, false).send();

        assertThat(client.received()).containsExactly("7 reset ENHANCE_YOUR_CALM");
    }

    @Test
    void aConnectionThatStaysSlowAfterTheReadAheadGivesItsMemoryBack() {
        client.server.freezeTime();
        List.of(1, 3, 5, 7).forEach(this::beginLargeBody);

        for (int i = 0; i < 3; i++) {
            pace();
        }

        assertThat(budget.reserved(Resource.REQUEST_BYTES)).isEqualTo(4_000);
    }

    private void pace() {
        client.server.advanceTimeBy(BodyMemory.PACE_MS, TimeUnit.MILLISECONDS);
        client.server.runPendingTasks();
        client.server.runPendingTasks();
    }

    @Test
    void clientsThatStallAreEvictedWhenOthersNeedTheRoom() {
        List<Runnable> checks = new ArrayList<>();
        Budget quick = new Budget(SIZES, Duration.ZERO, checks::add);
        FrameClient stalled = connect(quick);
        stalled.open(1).write(new byte[POOL_BYTES / 2]);
        stalled.headers(3, FrameClient.request(), false)
                .data(3, new byte[POOL_BYTES / 4], 0, false)
                .send()
                .received();

        for (Resource resource : List.of(Resource.RESPONSE_BYTES, Resource.REQUEST_BYTES)) {
            CompletableFuture<Reservation> waiter = quick.account(1).reserve(resource, POOL_BYTES * 3 / 4, 60_000);
            checks.removeLast().run();
            stalled.server.runPendingTasks();
            assertThat(waiter).isCompleted();
        }

        assertThat(stalled.received()).containsExactly("1 reset INTERNAL_ERROR", "3 reset ENHANCE_YOUR_CALM");
    }

    @Test
    void aResponseCountsWholeUntilItsLastByteHasLeft() {
        byte[] answer = new byte[1 << 20];
        client.streamWindows(answer.length - 1).send().open(1).write(answer);
        client.window(0, answer.length).send().received();
        assertThat(budget.reserved(Resource.RESPONSE_BYTES)).isGreaterThanOrEqualTo(answer.length);

        client.window(1, 1).send().received();

        assertThat(budget.reserved(Resource.RESPONSE_BYTES)).isZero();
    }

    @Test
    void aSharedPartIsNotCountedAndIsGivenBackWhenSentOrDropped() {
        byte[] part = new byte[1 << 20];
        AtomicInteger done = new AtomicInteger();
        client.open(1).writeShared(part, done::incrementAndGet);
        client.open(3).writeShared(part, done::incrementAndGet);
        assertThat(budget.reserved(Resource.RESPONSE_BYTES)).isEqualTo(2 * Unsent.PART_OVERHEAD_BYTES);
        assertThat(done).hasValue(0);

        client.cancel(1).window(0, 2 << 20).window(3, 1 << 20).send().received();

        assertThat(done).hasValue(2);
    }

    @Test
    void aWrongRequestCostsItsStreamAlone() {
        client.headers(1, FrameClient.request().add("long", "x".repeat(Http2Connection.HEADERS_BYTES_MAX)), false);
        client.data(1, bytes(1), 0, true);
        Http2Headers withoutPath = FrameClient.request();
        withoutPath.remove(":path");
        client.headers(3, withoutPath, true).send().open(5);
        client.data(5, bytes(1), 0, true).send();

        assertThat(client.received())
                .containsExactly("1 reset PROTOCOL_ERROR", "3 reset PROTOCOL_ERROR", "5 reset STREAM_CLOSED");
        assertThat(client.server.isOpen()).isTrue();
    }

    @Test
    void aBreachOfTheProtocolCostsTheConnection() {
        assertThat(client.data(9, bytes(1), 0, true).send().received())
                .containsExactly("go away after 0 PROTOCOL_ERROR");
        assertThat(connect(budget).window(0, Integer.MAX_VALUE).send().received())
                .containsExactly("go away after 0 FLOW_CONTROL_ERROR");
    }

    /** An exception of the connection would fail the write, and a broken frame the read. */
    @Test
    void damagedFramesGetValidAnswers() {
        for (int round = 0; round < 2_000; round++) {
            FrameClient damaged = connect(budget);
            byte[] wire = damaged.streamWindows(100)
                    .headers(1, FrameClient.request(), false)
                    .data(1, bytes(20), 3, false)
                    .window(1, 5)
                    .ping(1)
                    .headers(3, FrameClient.request(), true)
                    .cancel(3)
                    .bytes();
            for (int i = random.nextInt(3); i >= 0; i--) {
                wire[random.nextInt(wire.length)] =
                        (byte) (random.nextBoolean() ? random.nextInt(10) : random.nextInt());
            }

            damaged.server.writeInbound(Unpooled.wrappedBuffer(wire));
            damaged.streams.forEach(stream -> stream.answer(200, "text/plain", bytes(200)));

            assertThat(damaged.received()).noneMatch(frame -> frame.contains("INTERNAL_ERROR"));
            var unused = damaged.server.close();
            assertThat(damaged.streams).allMatch(stream -> stream.gone().isComplete());
        }
    }

    /** Regression: each connection kept up to 100 KiB, and 3,000 quiet clients exhausted the heap. */
    @Test
    void aQuietConnectionHoldsNothingOfAnEarlierBurst() {
        client.open(1);
        long quiet = budget.connections().usedBytes();
        for (int id = 3; id <= 201; id += 2) {
            client.open(id);
        }
        assertThat(budget.connections().usedBytes()).isGreaterThan(quiet + 100 * 2_000);

        client.streams.subList(1, 101).forEach(stream -> stream.answer(200, "text/plain", bytes(600)));
        client.received();

        assertThat(client.connection.frames().bufferBytes()).isZero();
        assertThat(budget.connections().usedBytes()).isEqualTo(quiet);
        var unused = client.server.close();
        assertThat(client.streams.getFirst().gone().isComplete()).isTrue();
        assertThat(budget.connections().usedBytes()).isZero();
    }

    @Test
    void aStreamWithoutMemoryIsRefusedAndTheConnectionGoesOn() {
        try (var others = budget.connections().newCharge()) {
            others.add(budget.connections().maxBytes());

            assertThat(client.headers(1, FrameClient.request(), true).send().received())
                    .containsExactly("1 reset REFUSED_STREAM");
        }

        assertThat(client.streams).isEmpty();
        assertThat(client.open(3).path()).isEqualTo("/call");
    }

    @Test
    void aPartialFrameCountsUntilItIsWhole() {
        client.headers(1, FrameClient.request(), false).send();
        long before = budget.connections().usedBytes();
        byte[] frame = client.data(1, bytes(16_000), 0, false).bytes();

        client.server.writeInbound(Unpooled.copiedBuffer(frame, 0, 15_000));
        assertThat(budget.connections().usedBytes()).isEqualTo(before + 15_000);

        client.server.writeInbound(Unpooled.copiedBuffer(frame, 15_000, frame.length - 15_000));
        assertThat(budget.connections().usedBytes()).isEqualTo(before);
    }

    @Test
    void framesCountAsResponsesUntilTheSocketTakesThem() {
        Http2Stream stream = client.open(1);
        stream.charge(budget.account(1), () -> {});
        client.server.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext fullSocket) {}
        });

        stream.write(bytes(30_000));
        client.received();
        assertThat(budget.account(1).reserved(Resource.RESPONSE_BYTES)).isGreaterThan(30_000);

        client.server.pipeline().firstContext().flush();
        assertThat(budget.reserved(Resource.RESPONSE_BYTES)).isZero();
    }
}
