package dev.ashlar.etcd.http;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Objects;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;

import dev.ashlar.common.memory.Account;

import static io.netty.handler.codec.http2.Http2Flags.ACK;
import static io.netty.handler.codec.http2.Http2Flags.END_HEADERS;
import static io.netty.handler.codec.http2.Http2Flags.END_STREAM;

/**
 * Writer of a connection's frames. All frames of one round of the event loop leave in one system call. Between rounds the
 * writer holds no buffer.
 */
final class FrameWriter {
    /** Limit for the payload of a frame in both directions: the one that every peer must accept. */
    static final int PAYLOAD_BYTES_MAX = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

    private static final int FIRST_BYTES = 1 << 10;
    private static final byte[] NONE = {};
    /** Free buffers of each event loop, so that busy connections do not allocate one in each round. */
    private static final ThreadLocal<Deque<byte[]>> SPARES = ThreadLocal.withInitial(ArrayDeque::new);
    /** A buffer has at most about 100 KiB, so an event loop keeps less than 1 MiB outside the memory budget. */
    private static final int SPARES_MAX = 8;
    /** Size from which frames leave at once. With one more frame it stays below the channel's high water mark of 64 KiB. */
    private static final int GATHERED_BYTES_MAX = 46 << 10;
    /** A longer payload goes to the channel as a buffer of its own, which saves a copy. */
    private static final int COPIED_BYTES_MAX = 8 << 10;
    /** HPACK's instruction that the dynamic table has the size 0, which suits whatever size a client permits. */
    private static final byte NO_TABLE = 0x20;

    private final ChannelHandlerContext context;
    private final Runnable flush = this::flushWhenDue;
    private byte[] bytes = NONE;
    private int size;
    /** Bytes that the channel has, and that are not flushed yet. */
    private int writtenBytes;

    /** Stream of the last buffered frame, if that is a DATA frame that may grow; otherwise 0. */
    private int openStream;
    /** Position of that frame in {@link #bytes}. */
    private int openFrame;

    /** The last write that is not flushed yet; null for none. */
    private ChannelFuture lastWrite;
    /** The account of the last DATA frame. */
    private Account payer;
    /** Flushed frames that the socket has not taken; null until there are any. */
    private Unsent unsent;

    private boolean isFlushDue;
    private boolean hasSentHeaders;

    FrameWriter(ChannelHandlerContext context, Account anonymous) {
        this.payer = anonymous;
        this.context = context;
    }

    /** @param settings identifiers and their values, in turn */
    void settings(int... settings) {
        head(settings.length / 2 * Http2CodecUtil.SETTING_ENTRY_LENGTH, Http2FrameTypes.SETTINGS, 0, 0);
        for (int i = 0; i < settings.length; i += 2) {
            number(settings[i], Short.BYTES);
            number(settings[i + 1], Integer.BYTES);
        }
    }

    void settingsAck() {
        head(0, Http2FrameTypes.SETTINGS, ACK, 0);
    }

    void pingAck(long payload) {
        head(Long.BYTES, Http2FrameTypes.PING, ACK, 0);
        number(payload, Long.BYTES);
    }

    void windowUpdate(int stream, int increment) {
        head(Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, stream);
        number(increment, Integer.BYTES);
    }

    void reset(int stream, Http2Error error) {
        head(Integer.BYTES, Http2FrameTypes.RST_STREAM, 0, stream);
        number(error.code(), Integer.BYTES);
    }

    void goAway(int lastStream, Http2Error error) {
        head(2 * Integer.BYTES, Http2FrameTypes.GO_AWAY, 0, 0);
        number(lastStream, Integer.BYTES);
        number(error.code(), Integer.BYTES);
    }

    void headers(int stream, HeaderBlock block, boolean last) {
        byte[] encoded = block.bytes();
        int flags = END_HEADERS | (last ? END_STREAM : 0);
        head(encoded.length + (hasSentHeaders ? 0 : 1), Http2FrameTypes.HEADERS, flags, stream);
        if (!hasSentHeaders) {
            hasSentHeaders = true;
            bytes[size++] = NO_TABLE;
        }
        append(encoded, 0, encoded.length);
    }

    /** The data must not be changed afterwards. */
    void data(int stream, Account account, byte[] data, int from, int length) {
        payer = account;
        if (length <= COPIED_BYTES_MAX) {
            if (!extend(stream, length)) {
                head(length, Http2FrameTypes.DATA, 0, stream);
                openStream = stream;
                openFrame = size - Http2CodecUtil.FRAME_HEADER_LENGTH;
            }
            append(data, from, length);
            return;
        }
        head(length, 0, Http2FrameTypes.DATA, 0, stream);
        writeGathered();
        lastWrite = context.write(Unpooled.wrappedBuffer(data, from, length));
        writtenBytes += length;
        flushLater();
    }

    /** Makes room in the last frame if it has data of the same stream, so that consecutive watch events share a frame. */
    private boolean extend(int stream, int length) {
        int payload = size - openFrame - Http2CodecUtil.FRAME_HEADER_LENGTH + length;
        if (stream == openStream && payload <= PAYLOAD_BYTES_MAX) {
            makeRoom(length);
            bytes[openFrame + 1] = (byte) (payload >>> Byte.SIZE);
            bytes[openFrame + 2] = (byte) payload;
            return true;
        }
        return false;
    }

    private void makeRoom(int length) {
        if (bytes.length == 0) {
            bytes = Objects.requireNonNullElse(SPARES.get().poll(), NONE);
        }
        if (size + length > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(size + length, Math.max(FIRST_BYTES, 2 * bytes.length)));
        }
    }

    /** Ends a stream that has no trailers. */
    void end(int stream) {
        head(0, Http2FrameTypes.DATA, END_STREAM, stream);
    }

    private void head(int length, byte type, int flags, int stream) {
        head(length, length, type, flags, stream);
    }

    /** @param appended bytes of the payload that follow in the buffer */
    private void head(int length, int appended, byte type, int flags, int stream) {
        if (writtenBytes + size >= GATHERED_BYTES_MAX) {
            flush();
        }
        openStream = 0;
        makeRoom(Http2CodecUtil.FRAME_HEADER_LENGTH + appended);
        number(length, 3);
        bytes[size++] = type;
        bytes[size++] = (byte) flags;
        number(stream, Integer.BYTES);
        flushLater();
    }

    private void flushLater() {
        if (!isFlushDue) {
            isFlushDue = true;
            context.executor().execute(flush);
        }
    }

    private void number(long value, int length) {
        for (int shift = Byte.SIZE * (length - 1); shift >= 0; shift -= Byte.SIZE) {
            bytes[size++] = (byte) (value >>> shift);
        }
    }

    private void append(byte[] data, int from, int length) {
        System.arraycopy(data, from, bytes, size, length);
        size += length;
    }

    private void flushWhenDue() {
        isFlushDue = false;
        flush();
        if (size == 0) { // Otherwise the flush has caused new frames, and another one is due.
            if (bytes.length > 0 && SPARES.get().size() < SPARES_MAX) {
                SPARES.get().push(bytes);
            }
            bytes = NONE;
        }
    }

    /** Sends the buffered frames. */
    void flush() {
        writeGathered();
        if (writtenBytes > 0) {
            int length = writtenBytes;
            ChannelFuture sent = lastWrite;
            writtenBytes = 0;
            lastWrite = null;
            context.flush();
            if (sent != null && !sent.isDone()) {
                holdUntil(sent, length + Unsent.PART_OVERHEAD_BYTES);
            }
        }
    }

    private void holdUntil(ChannelFuture sent, int length) {
        if (unsent == null || unsent.isEmpty()) {
            unsent = new Unsent(payer, () -> HttpPort.abort(context.channel()));
        }
        unsent.add(length);
        var unused = sent.addListener(_ -> {
            unsent.progressed();
            unsent.remove(length);
        });
    }

    /** Size of the buffer that the writer holds. */
    int bufferBytes() {
        return bytes.length;
    }

    private void writeGathered() {
        int length = size;
        if (length > 0) {
            size = 0;
            openStream = 0;
            writtenBytes += length;
            lastWrite = context.write(context.alloc().ioBuffer(length).writeBytes(bytes, 0, length));
        }
    }
}
