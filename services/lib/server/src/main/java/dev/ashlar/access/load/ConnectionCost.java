package dev.ashlar.access.load;

import java.util.Iterator;
import java.util.Map;
import javax.net.ssl.SSLPeerUnverifiedException;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;

import dev.ashlar.common.memory.ConnectionHeap;

/**
 * Counts one connection in the {@link ConnectionHeap}, and closes it when it grows without room. HTTP/2 adds its streams. The
 * sizes are measured without compressed references, as in a native executable. Belongs to the event loop of the connection,
 * once that is admitted.
 */
final class ConnectionCost extends ChannelDuplexHandler {
    /** The channel and its handlers. In a native store, those of the HTTP port are the largest, with 7,602 bytes. */
    static final int SOCKET_BYTES = 7_680;

    private static final int TLS_BYTES = 7 << 10;
    private static final int HANDSHAKE_BYTES = 16 << 10;
    /** An open HTTP/1.1 request, such as a watch, with a head of up to {@link #USUAL_HEAD_BYTES}. */
    static final int REQUEST_BYTES = 4 << 10;

    private static final int USUAL_HEAD_BYTES = 3 << 10;
    private static final int CERTIFICATE_BYTES = 6 << 10;
    private static final int HEADER_BYTES = 160;
    private static final AsciiString FORWARDED = AsciiString.cached("Ashlar-Forwarded");

    private final Channel channel;
    private final ConnectionHeap.Charge charge;
    private final PartialInput records = new PartialInput();
    private final PartialInput lines = new PartialInput();

    /** The largest head so far. The decoder keeps a buffer for its longest line. */
    private int headBytes = USUAL_HEAD_BYTES;

    private int inputBytes;
    private boolean isInOverflow;
    private boolean isInRequest;
    private boolean isRefused;
    /** Whether the last request seemed to come from a peer or a probe. An overflow pool assumes so until the first one. */
    private boolean mayBePeer;

    ConnectionCost(Channel channel, ConnectionHeap heap) {
        this.channel = channel;
        this.charge = heap.newCharge();
    }

    /** Counts the new connection, if there is room for it and for a TLS handshake. */
    boolean tryAdmit() {
        boolean fits = charge.tryAdmit(SOCKET_BYTES + TLS_BYTES + HANDSHAKE_BYTES);
        if (fits) {
            charge.add(-TLS_BYTES - HANDSHAKE_BYTES);
        }
        return fits;
    }

    /** Counts a new connection of an overflow pool, whose size is the bound. */
    void admitToOverflow() {
        isInOverflow = true;
        mayBePeer = true;
        charge.add(SOCKET_BYTES);
    }

    void closed() {
        charge.close();
    }

    /** Counts TLS before its handshake. Returns false when the connection was closed instead. */
    boolean startTls(SslHandler tls) {
        if (isInOverflow) {
            charge.add(TLS_BYTES);
        } else if (charge.tryAdmit(TLS_BYTES + HANDSHAKE_BYTES)) {
            var unused = tls.handshakeFuture().addListener(_ -> charge.add(certificateBytes(tls) - HANDSHAKE_BYTES));
        } else {
            refuse();
        }
        // Only Raft's port demands a certificate. Its links are few, and must not end for lack of room.
        if (!tls.engine().getNeedClientAuth()) {
            tls.setCumulator(records);
        }
        return !isRefused;
    }

    private static int certificateBytes(SslHandler tls) {
        try {
            return CERTIFICATE_BYTES * tls.engine().getSession().getPeerCertificates().length;
        } catch (SSLPeerUnverifiedException none) {
            return 0;
        }
    }

    /** Counts the requests of an HTTP/1.1 decoder from now on. */
    void startHttp(ChannelHandlerContext decoder) {
        ((ByteToMessageDecoder) decoder.handler()).setCumulator(lines);
        if (decoder.pipeline().get("httpEncoder") != null) {
            decoder.pipeline().addAfter("httpEncoder", "ashlar-cost", this);
        }
    }

    /** Counts the buffers that the last read has left in the decoders. */
    void countInput() {
        int bytes = records.heldBytes() + lines.heldBytes();
        grow(bytes - inputBytes);
        inputBytes = bytes;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request) {
            count(request);
        }
        if (isRefused) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    private void count(HttpRequest request) {
        boolean isInternal =
                request.uri().startsWith("/internal/") || request.uri().startsWith("/q/");
        mayBePeer = isInternal || request.headers().contains(FORWARDED);
        int more = Math.max(0, sizeOf(request) - headBytes);
        if (!(mayBePeer ? charge.tryOverdraw(more) : charge.tryAdmit(more))) {
            refuse();
        }
        headBytes += more;
        // Internal requests and probes are few, and must get through.
        if (!isInRequest && !isInternal) {
            isInRequest = true;
            grow(REQUEST_BYTES);
        }
    }

    private static int sizeOf(HttpRequest request) {
        int bytes = 2 * request.uri().length();
        for (Iterator<Map.Entry<CharSequence, CharSequence>> all =
                        request.headers().iteratorCharSequence();
                all.hasNext(); ) {
            Map.Entry<CharSequence, CharSequence> header = all.next();
            bytes += HEADER_BYTES
                    + 2 * (header.getKey().length() + header.getValue().length());
        }
        return bytes;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (isInRequest && message instanceof LastHttpContent) {
            isInRequest = false;
            charge.add(-REQUEST_BYTES);
        }
        var unused = context.write(message, promise);
    }

    private void grow(int bytes) {
        if (!(mayBePeer ? charge.tryOverdraw(bytes) : charge.tryAdd(bytes))) {
            refuse();
        }
    }

    private void refuse() {
        isRefused = true;
        charge.close();
        BudgetedAccepts.abort(channel);
    }

    /** Observer of the buffer in which a decoder waits for the rest of a TLS record or a line. Netty does not expose it. */
    private static final class PartialInput implements ByteToMessageDecoder.Cumulator {
        private ByteBuf buffer;

        @Override
        public ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf before, ByteBuf more) {
            buffer = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, before, more);
            return buffer;
        }

        int heldBytes() {
            if (buffer != null && (buffer.refCnt() == 0 || !buffer.isReadable())) {
                buffer = null;
            }
            return buffer == null ? 0 : buffer.capacity();
        }
    }
}
