package dev.ashlar.etcd.http;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;

import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.ConnectionHeap;

import static io.netty.handler.codec.http2.Http2Error.ENHANCE_YOUR_CALM;
import static io.netty.handler.codec.http2.Http2Error.FLOW_CONTROL_ERROR;
import static io.netty.handler.codec.http2.Http2Error.NO_ERROR;
import static io.netty.handler.codec.http2.Http2Error.PROTOCOL_ERROR;
import static io.netty.handler.codec.http2.Http2Error.REFUSED_STREAM;

/**
 * A connection of HTTP/2, behind its preface. Netty's reader parses and checks the frames.
 *
 * <ol>
 *   <li>The connection gets new credit at once, and a stream when the {@link Budget} has room for its message. While many
 *       streams wait for room, new ones get a small initial window, so that thousands can wait in little memory.
 *   <li>Responses wait in their streams until the client has room for them ({@link Outbox}).
 *   <li>Nothing is read from a client that does not read. A client with too many streams is refused further ones.
 *   <li>Streams and partial frames count in the {@link ConnectionHeap}. A stream without room is refused.
 *   <li>Frames of streams that have ended are dropped: the client may have sent them before it knew.
 *   <li>A client that breaks the protocol, or cancels streams in masses, loses the connection.
 * </ol>
 */
final class Http2Connection extends ByteToMessageDecoder {
    /**
     * The connection's flow-control window: bytes that a client may send on all streams before it needs a
     * WINDOW_UPDATE.
     */
    static final int WINDOW_BYTES = 4 << 20;

    /** Initial window of a stream, as in etcd. */
    static final int STREAM_WINDOW_BYTES = 64 << 10;

    /** Initial window from the time that {@link #BURST_STREAMS} wait for memory, until none does. */
    static final int BURST_WINDOW_BYTES = 1 << 10;

    static final int BURST_STREAMS = 8;
    /** A client has one connection for everything: each lock that it waits for is a stream. */
    static final int STREAMS_MAX = 10_000;

    static final int HEADERS_BYTES_MAX = 16 << 10;
    /** Time for which a drained connection stays open after its last response, unless the client closes it. */
    static final long LINGER_MS = 1_000;

    /** Time in which a client may cancel {@link #STREAMS_MAX} streams. */
    private static final long RESETS_NANOS = 30_000_000_000L;

    /**
     * Size of the HPACK table that clients are asked to keep to. Each gRPC call adds its timeout, so the default of 4 KiB fills
     * with entries that take three times as much heap. The size is not enforced, since not every client confirms it.
     */
    private static final int HEADER_TABLE_BYTES = 1 << 10;

    /** Heap of that table when it is full. */
    private static final int HEADER_TABLE_HEAP_BYTES = 3 << 10;

    /**
     * Further heap for a client with a long token, such as a JWT, which keeps the table of 4 KiB. A token that does not fit
     * into the table is sent and Huffman-decoded again for each call, which makes a get 60 % more expensive.
     */
    private static final int LONG_TOKEN_HEAP_BYTES = 3 * HEADER_TABLE_HEAP_BYTES;

    /**
     * Calls without a long token after which the table is limited. A client's first calls log in, and the limit cannot be
     * lifted later, since gRPC for Go never enlarges a table.
     */
    private static final int CALLS_BEFORE_TABLE_LIMIT = 4;

    private static final AsciiString TOKEN = AsciiString.cached("token");

    /** Tables for up to so many streams are not worth shrinking. */
    private static final int FEW_STREAMS = 32;

    /** In place of a content length. */
    private static final long UNDECLARED = -1;

    private static final long INVALID = -2;

    private final Executor inContext;
    private final Function<String, Origin> origins;
    private final Budget budget;
    private final Consumer<Exchange> handler;
    private final DefaultHttp2FrameReader reader =
            new DefaultHttp2FrameReader(new DefaultHttp2HeadersDecoder(true, HEADERS_BYTES_MAX));
    private final Listener listener = new Listener();
    private final ConnectionHeap.Charge heap;
    /** Further calls until the size of the client's HPACK table is decided. */
    private int callsUntilTableLimit = CALLS_BEFORE_TABLE_LIMIT;

    private IntObjectMap<Http2Stream> streams = new IntObjectHashMap<>();
    /** For each request with a {@code content-length}, the bytes of its body that are still to come. */
    private IntObjectMap<Long> missingBytes = new IntObjectHashMap<>();

    private ChannelHandlerContext context;
    private FrameWriter frames;
    private Outbox outbox;

    /** Most streams that were open since the tables were shrunk. */
    private int peakStreams;
    /** Size of the buffer that holds a partial frame. */
    private int inputBytes;

    private int lastStream;
    /** The last stream in the first GOAWAY. A second one must not name a higher stream (RFC 9113, section 6.8). */
    private int lastPromised = Integer.MAX_VALUE;

    private int streamWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    /** Received bytes for which the client has no new credit yet. */
    private int received;

    private long receivedBytes;
    private int waitingStreams;
    private int initialWindow = STREAM_WINDOW_BYTES;
    private boolean isReadingAhead;
    private int resets;
    private long resetsSinceNanos = System.nanoTime();
    private boolean isDraining;
    private boolean isBroken;
    /** The authority of the last request, and what it means; null before the first one. */
    private CharSequence authority;

    private Origin origin;

    /**
     * @param inContext runs a task at once, in the Vert.x context of the connection
     * @param origins takes the authority of a request
     */
    Http2Connection(Executor inContext, Function<String, Origin> origins, Budget budget, Consumer<Exchange> handler) {
        this.inContext = inContext;
        this.origins = origins;
        this.budget = budget;
        this.handler = handler;
        this.heap = budget.connections().newCharge();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        frames = new FrameWriter(added, budget.anonymous());
        outbox = new Outbox(added.channel());
        var unused = added.channel().closeFuture().addListener(_ -> heap.close());
        frames.settings(
                Http2CodecUtil.SETTINGS_MAX_CONCURRENT_STREAMS, STREAMS_MAX,
                Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, STREAM_WINDOW_BYTES,
                Http2CodecUtil.SETTINGS_MAX_HEADER_LIST_SIZE, HEADERS_BYTES_MAX);
        frames.windowUpdate(0, WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    }

    FrameWriter frames() {
        return frames;
    }

    Outbox outbox() {
        return outbox;
    }

    Budget budget() {
        return budget;
    }

    ScheduledExecutorService timers() {
        return context.executor();
    }

    long receivedBytes() {
        return receivedBytes;
    }

    /** The credit with which the client begins a stream. A change also moves the credit of open streams (RFC 9113, 6.9.2). */
    int initialWindow() {
        return initialWindow;
    }

    /** Counts a stream that begins or ceases to wait for memory. */
    void countWaiting(int difference) {
        waitingStreams += difference;
        isReadingAhead &= waitingStreams > 0;
        int window = waitingStreams == 0
                ? STREAM_WINDOW_BYTES
                : waitingStreams >= BURST_STREAMS ? BURST_WINDOW_BYTES : initialWindow;
        if (window != initialWindow && !isBroken) {
            initialWindow = window;
            frames.settings(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, window);
            later(() -> streams.values().forEach(Http2Stream::grantCredit));
        }
    }

    /** Gives credit to the streams that wait for memory, until none waits. Returns false when none waits now. */
    boolean startReadAhead() {
        if (waitingStreams > 0 && !isReadingAhead) {
            isReadingAhead = true;
            later(() -> streams.values().forEach(Http2Stream::grantCredit));
        }
        return isReadingAhead;
    }

    boolean isReadingAhead() {
        return isReadingAhead;
    }

    /** Runs a task after the present one, in the Vert.x context of the connection. Any thread. */
    void later(Runnable task) {
        context.executor().execute(() -> inContext.execute(task));
    }

    @Override
    protected void decode(ChannelHandlerContext ignored, ByteBuf in, List<Object> none) {
        inContext.execute(() -> {
            try {
                if (!isBroken) {
                    reader.readFrame(context, in, listener);
                    outbox.proceed();
                }
            } catch (Http2Exception.StreamException broken) {
                refuse(broken.streamId(), broken.error());
                outbox.proceed();
            } catch (Http2Exception broken) {
                fail(broken.error());
            } catch (RuntimeException bug) {
                fail(Http2Error.INTERNAL_ERROR);
                throw bug;
            }
        });
        if (isBroken) {
            in.skipBytes(in.readableBytes());
        }
    }

    private void refuse(int id, Http2Error error) {
        Http2Stream stream = streams.get(id);
        if (stream == null) {
            lastStream = Math.max(lastStream, id);
            frames.reset(id, error);
        } else {
            stream.reset(error);
        }
        countReset();
    }

    private void countReset() {
        long now = System.nanoTime();
        if (now - resetsSinceNanos > RESETS_NANOS) {
            resetsSinceNanos = now;
            resets = 0;
        }
        if (++resets > STREAMS_MAX) {
            fail(ENHANCE_YOUR_CALM);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ignored) {
        // The inherited method would ask for more bytes while nothing shall be read.
        discardSomeReadBytes();
        int capacity = internalBuffer().capacity();
        if (heap.tryAdd(capacity - inputBytes)) {
            inputBytes = capacity;
        } else {
            fail(ENHANCE_YOUR_CALM);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ignored) {
        boolean isWritable = context.channel().isWritable();
        context.channel().config().setAutoRead(isWritable);
        if (isWritable) {
            // This call may come from within a write.
            later(outbox::proceed);
        }
    }

    // ---- The end

    /** Takes no more requests, and closes the connection after the last response. */
    void drain() {
        if (!isDraining) {
            isDraining = true;
            goAway(NO_ERROR);
            closeWhenDrained();
        }
    }

    private void goAway(Http2Error error) {
        lastPromised = Math.min(lastPromised, lastStream);
        frames.goAway(lastPromised, error);
    }

    void closed(int id, int heapBytes) {
        heap.add(-heapBytes);
        missingBytes.remove(id);
        streams.remove(id);
        if (peakStreams > FEW_STREAMS && streams.size() <= peakStreams / 8) {
            peakStreams = streams.size();
            streams = shrunk(streams);
            missingBytes = shrunk(missingBytes);
            outbox.shrink();
        }
        closeWhenDrained();
    }

    private static <T> IntObjectMap<T> shrunk(IntObjectMap<T> table) {
        IntObjectMap<T> copy = new IntObjectHashMap<>();
        copy.putAll(table);
        return copy;
    }

    private void closeWhenDrained() {
        if (isDraining && streams.isEmpty()) {
            frames.flush();
            var unused = context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> linger());
        }
    }

    /** Closes a little later. A socket that is closed responds to the client's next frame with a reset, and drops what it still had. */
    private void linger() {
        var unused = context.executor().schedule(() -> context.close(), LINGER_MS, TimeUnit.MILLISECONDS);
    }

    private void fail(Http2Error error) {
        if (!isBroken) {
            isBroken = true;
            goAway(error);
            frames.flush();
            var unused = context.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ignored) throws Exception {
        isBroken = true;
        inContext.execute(() -> List.copyOf(streams.values()).forEach(Http2Stream::close));
        reader.close();
        super.channelInactive(context);
    }

    /** Receiver of the client's frames. */
    private final class Listener extends Http2FrameAdapter {
        @Override
        public void onHeadersRead(
                ChannelHandlerContext ignored,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean last)
                throws Http2Exception {
            onHeadersRead(context, id, headers, padding, last);
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext ignored, int id, Http2Headers headers, int padding, boolean last)
                throws Http2Exception {
            if (id % 2 == 0) {
                throw Http2Exception.connectionError(PROTOCOL_ERROR, "the streams of a client have odd numbers");
            }
            if (isBroken) {
                return; // The client was told that no later stream is processed, and may send its request elsewhere.
            }
            if (id > lastStream) {
                open(id, headers, last);
            } else if (streams.containsKey(id) && last) {
                receive(id, streams.get(id), Unpooled.EMPTY_BUFFER, 0, true);
            } else if (streams.containsKey(id)) {
                refuse(id, PROTOCOL_ERROR);
            }
        }

        private void open(int id, Http2Headers headers, boolean last) {
            long length = contentLength(headers);
            int heapBytes = Http2Stream.heapBytes(headers);
            if (isDraining || streams.size() >= STREAMS_MAX) {
                lastStream = id;
                frames.reset(id, REFUSED_STREAM);
            } else if (isIncomplete(headers) || length == INVALID || (last && length > 0)) {
                refuse(id, PROTOCOL_ERROR);
            } else if (!heap.tryAdd(heapBytes + (origin == null ? HEADER_TABLE_HEAP_BYTES : 0))) {
                lastStream = id;
                frames.reset(id, REFUSED_STREAM);
            } else {
                lastStream = id;
                limitHeaderTable(headers);
                Http2Stream stream =
                        new Http2Stream(Http2Connection.this, id, headers, originOf(headers), streamWindow, heapBytes);
                streams.put(id, stream);
                peakStreams = Math.max(peakStreams, streams.size());
                if (length != UNDECLARED) {
                    missingBytes.put(id, Long.valueOf(length));
                }
                if (last) {
                    stream.receive(Unpooled.EMPTY_BUFFER, 0, true);
                }
                handler.accept(stream);
            }
        }

        private void limitHeaderTable(Http2Headers headers) {
            if (callsUntilTableLimit == 0) {
                return;
            }
            if (headers.get(TOKEN, "").length() > HEADER_TABLE_BYTES / 2 && heap.tryAdd(LONG_TOKEN_HEAP_BYTES)) {
                callsUntilTableLimit = 0;
            } else if (--callsUntilTableLimit == 0) {
                frames.settings(Http2CodecUtil.SETTINGS_HEADER_TABLE_SIZE, HEADER_TABLE_BYTES);
            }
        }

        /** RFC 9113, section 8.3.1. */
        private static boolean isIncomplete(Http2Headers headers) {
            return headers.method() == null
                    || headers.scheme() == null
                    || headers.path() == null
                    || headers.path().isEmpty();
        }

        private static long contentLength(Http2Headers headers) {
            if (!headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
                return UNDECLARED;
            }
            try {
                return HttpUtil.normalizeAndGetContentLength(
                        headers.getAll(HttpHeaderNames.CONTENT_LENGTH), false, true);
            } catch (IllegalArgumentException invalid) {
                return INVALID;
            }
        }

        /** Counts a part of a body. Returns false when the body does not have its declared length (RFC 9113, section 8.1.1). */
        private boolean hasDeclaredLength(int id, int bytes, boolean last) {
            Long before = missingBytes.get(id);
            if (before == null) {
                return true;
            }
            long missing = before - bytes;
            missingBytes.put(id, Long.valueOf(missing));
            return last ? missing == 0 : missing >= 0;
        }

        private Origin originOf(Http2Headers headers) {
            CharSequence named = headers.authority();
            CharSequence used = named == null ? headers.get("host", "") : named;
            if (!AsciiString.contentEquals(used, authority)) {
                authority = used;
                origin = origins.apply(used.toString());
            }
            return origin;
        }

        @Override
        public int onDataRead(ChannelHandlerContext ignored, int id, ByteBuf data, int padding, boolean last)
                throws Http2Exception {
            int length = data.readableBytes() + padding;
            received += length;
            receivedBytes += length;
            if (received >= WINDOW_BYTES / 2) {
                frames.windowUpdate(0, received);
                received = 0;
            }
            Http2Stream stream = begun(id);
            if (stream != null) {
                receive(id, stream, data, length, last);
            }
            return length;
        }

        private void receive(int id, Http2Stream stream, ByteBuf data, int length, boolean last) {
            if (stream.hasWholeRequest()) {
                refuse(id, Http2Error.STREAM_CLOSED);
            } else if (!hasDeclaredLength(id, data.readableBytes(), last)) {
                refuse(id, PROTOCOL_ERROR);
            } else {
                stream.receive(data, length, last);
            }
        }

        /** The stream of a frame; null when it has ended. */
        private Http2Stream begun(int id) throws Http2Exception {
            if (id > lastStream) {
                throw Http2Exception.connectionError(PROTOCOL_ERROR, "a stream begins with headers");
            }
            return streams.get(id);
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext ignored, int id, long code) throws Http2Exception {
            Http2Stream stream = begun(id);
            if (stream != null) {
                stream.close();
                countReset();
            }
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext ignored, int id, int increment) throws Http2Exception {
            if (id == 0) {
                checkWindow(outbox.widen(increment));
                return;
            }
            Http2Stream stream = begun(id);
            if (stream != null && !stream.widen(increment)) {
                refuse(id, FLOW_CONTROL_ERROR);
            }
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext ignored, Http2Settings settings) throws Http2Exception {
            Integer window = settings.initialWindowSize();
            if (window != null && window != streamWindow) {
                for (Http2Stream stream : streams.values()) {
                    checkWindow(stream.widen(window - streamWindow));
                }
                streamWindow = window;
                // Each change costs a step for every stream, as a mass of cancellations would.
                countReset();
            }
            frames.settingsAck();
        }

        private static void checkWindow(boolean isValid) throws Http2Exception {
            if (!isValid) {
                throw Http2Exception.connectionError(FLOW_CONTROL_ERROR, "a window is too large");
            }
        }

        @Override
        public void onPingRead(ChannelHandlerContext ignored, long payload) {
            frames.pingAck(payload);
        }

        @Override
        public void onPushPromiseRead(
                ChannelHandlerContext ignored, int id, int promised, Http2Headers headers, int padding)
                throws Http2Exception {
            throw Http2Exception.connectionError(PROTOCOL_ERROR, "a client does not push");
        }
    }
}
