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
 * Charges the heap usage of one connection to the {@link ConnectionHeap}, and closes the connection if it outgrows that
 * budget. HTTP/2 streams are charged in addition. The sizes were measured without compressed references, as in a native
 * executable. After admission, this object is confined to the connection's event loop.
 */
final class ConnectionCost extends ChannelDuplexHandler {
    /** Heap size of a channel and its handlers. The largest, on a native store's HTTP port, takes 7,602 bytes. */
    static final int SOCKET_BYTES = 7_680;

    private static final int TLS_BYTES = 7 << 10;
    private static final int HANDSHAKE_BYTES = 16 << 10;
    /** Heap size of an open HTTP/1.1 request, such as a watch, with headers of up to {@link #USUAL_HEAD_BYTES}. */
    static final int REQUEST_BYTES = 4 << 10;

    private static final int USUAL_HEAD_BYTES = 3 << 10;
    private static final int CERTIFICATE_BYTES = 6 << 10;
    private static final int HEADER_BYTES = 160;
    private static final AsciiString FORWARDED = AsciiString.cached("Ashlar-Forwarded");

    private final Channel channel;
    private final ConnectionHeap.Charge charge;
    private final PartialInput records = new PartialInput();
    private final PartialInput lines = new PartialInput();

    /** Size of the largest request head so far. It stays charged, since the HTTP decoder keeps its line buffer. */
    private int headBytes = USUAL_HEAD_BYTES;

    private int inputBytes;
    private boolean isInOverflow;
    private boolean isInRequest;
    private boolean isRefused;
    /**
     * Whether the last request appeared to come from a peer or a health probe, whose connections may exceed the memory
     * budget. A connection that was admitted beyond the budget, to an overflow pool, is assumed to be a peer's until
     * its first request.
     */
    private boolean mayBePeer;

    ConnectionCost(Channel channel, ConnectionHeap heap) {
        this.channel = channel;
        this.charge = heap.newCharge();
    }

    /** Charges a new connection, if the budget has room for it and for a TLS handshake. */
    boolean tryAdmit() {
        boolean fits = charge.tryAdmit(SOCKET_BYTES + TLS_BYTES + HANDSHAKE_BYTES);
        if (fits) {
            charge.add(-TLS_BYTES - HANDSHAKE_BYTES);
        }
        return fits;
    }

    /** Charges a new connection of an overflow pool unconditionally, since the pool's size limits the total. */
    void admitToOverflow() {
        isInOverflow = true;
        mayBePeer = true;
        charge.add(SOCKET_BYTES);
    }

    void closed() {
        charge.close();
    }

    /** Charges the TLS state before the handshake. Without room, closes the connection and returns false. */
    boolean startTls(SslHandler tls) {
        if (isInOverflow) {
            charge.add(TLS_BYTES);
        } else if (charge.tryAdmit(TLS_BYTES + HANDSHAKE_BYTES)) {
            var unused = tls.handshakeFuture().addListener(_ -> charge.add(certificateBytes(tls) - HANDSHAKE_BYTES));
        } else {
            refuse();
        }
        // Track buffered TLS input except on the Raft port, the only port that requires client certificates. The few
        // Raft connections must not be closed for lack of memory.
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

    /** Starts charging the requests and the buffered input of an HTTP/1.1 decoder. */
    void startHttp(ChannelHandlerContext decoder) {
        ((ByteToMessageDecoder) decoder.handler()).setCumulator(lines);
        if (decoder.pipeline().get("httpEncoder") != null) {
            decoder.pipeline().addAfter("httpEncoder", "ashlar-cost", this);
        }
    }

    /** Charges the incomplete input that the last read has left in the TLS and HTTP decoders. */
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
        // Internal requests and health probes are not charged REQUEST_BYTES of heap: they are few, and must be served
        // even when memory is short.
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

    /**
     * Measures the buffer in which a Netty decoder keeps an incomplete TLS record or HTTP line. Netty does not expose
     * the size of that buffer.
     */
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
