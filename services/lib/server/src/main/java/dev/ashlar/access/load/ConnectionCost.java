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
 * Estimates the heap usage of one connection, and reserves it in {@link ConnectionHeap}, the memory budget that all
 * connections share. Closes the connection if it needs more than the budget has left. HTTP/2 streams are accounted for
 * separately. The sizes were measured without compressed references, as in a native executable. Once the connection is
 * accepted, this object is confined to its event loop.
 */
final class ConnectionCost extends ChannelDuplexHandler {
    /**
     * Estimated heap usage of a Netty channel and its handlers. The measured maximum is 7,602 bytes, on the HTTP port
     * of a store built as a native executable.
     */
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

    /**
     * Estimated heap usage of the largest request line and headers on this connection so far. That memory stays
     * reserved between requests, since the HTTP decoder keeps its line buffer.
     */
    private int headBytes = USUAL_HEAD_BYTES;

    private int inputBytes;
    private boolean isInOverflow;
    private boolean isInRequest;
    private boolean isRefused;
    /**
     * Whether this connection may slightly exceed the memory budget, because its last request appeared to come from
     * another process of the cluster or from a health probe. A connection that is accepted while the budget is full
     * also has this allowance, until its first request shows who the sender is.
     */
    private boolean mayBePeer;

    ConnectionCost(Channel channel, ConnectionHeap heap) {
        this.channel = channel;
        this.charge = heap.newCharge();
    }

    /**
     * Reserves heap for a new connection's socket in the memory budget that all connections share. Returns false, and
     * reserves nothing, unless there is also room for the TLS handshake and session that may follow.
     */
    boolean tryAdmit() {
        boolean fits = charge.tryAdmit(SOCKET_BYTES + TLS_BYTES + HANDSHAKE_BYTES);
        if (fits) {
            charge.add(-TLS_BYTES - HANDSHAKE_BYTES);
        }
        return fits;
    }

    /**
     * Adds a new connection's heap usage to the memory budget even though the budget is full. Each port accepts a few
     * connections over budget, too few to exhaust the heap, so that peers and health probes can still connect.
     */
    void admitToOverflow() {
        isInOverflow = true;
        mayBePeer = true;
        charge.add(SOCKET_BYTES);
    }

    void closed() {
        charge.close();
    }

    /**
     * Reserves heap for the connection's TLS session before the handshake starts. If the memory budget for connections
     * refuses the reservation, closes the connection and returns false.
     */
    boolean startTls(SslHandler tls) {
        if (isInOverflow) {
            charge.add(TLS_BYTES);
        } else if (charge.tryAdmit(TLS_BYTES + HANDSHAKE_BYTES)) {
            var unused = tls.handshakeFuture().addListener(_ -> charge.add(certificateBytes(tls) - HANDSHAKE_BYTES));
        } else {
            refuse();
        }
        // Count buffered TLS input against the memory budget, except on the Raft port, whose few connections must not
        // be closed for lack of memory. Only that port requires client certificates, so getNeedClientAuth() identifies
        // it.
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

    /** Starts counting this connection's HTTP/1.1 requests and unparsed input against the memory budget. */
    void startHttp(ChannelHandlerContext decoder) {
        ((ByteToMessageDecoder) decoder.handler()).setCumulator(lines);
        if (decoder.pipeline().get("httpEncoder") != null) {
            decoder.pipeline().addAfter("httpEncoder", "ashlar-cost", this);
        }
    }

    /**
     * Updates the connection's memory reservation to cover the partial TLS records and HTTP lines that its decoders
     * have buffered. Closes the connection if the memory budget cannot cover them.
     */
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
        // Reserve heap for the request until its response ends. Cluster-internal requests and health probes are exempt:
        // they are few, and must be served even when memory is short.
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
