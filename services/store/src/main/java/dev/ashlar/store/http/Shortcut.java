package dev.ashlar.store.http;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateHandler;

/**
 * Netty handler before the HTTP decoder that offers simple requests without a body to the fast path,
 * {@link PlainRequests}. HTTP decoding and Vert.x's request handling and routing cost more than a read itself (ADR
 * 016).
 *
 * <ol>
 *   <li>The handler finds the end of each request. A request that the fast path does not serve reaches the decoder
 *       unchanged.
 *   <li>It offers a request only while no other request is in flight, so responses keep their order.
 *   <li>It removes itself from the connection at an {@linkplain RequestHead.NoHead#UNUSUAL unusual} request, such as a
 *       malformed or chunked one, and when the client pipelines requests.
 * </ol>
 *
 * <p>Confined to the event loop of its connection.
 */
final class Shortcut extends ChannelInboundHandlerAdapter {
    /** Names under which Vert.x registers its handlers in the Netty pipeline. */
    private static final String DECODER = "httpDecoder";

    private static final String ENCODER = "httpEncoder";
    private static final String IDLE = "idle";

    /** Serves GETs of one key without a query or conditions, bypassing Netty's HTTP decoder and the Vert.x router. */
    interface FastPath {
        /**
         * Whether a request's method and URL make it a candidate for being served without the HTTP decoder and router.
         * If so, it is offered to {@link #take}.
         */
        boolean wants(RequestHead head);

        /**
         * Tries to serve a request without the HTTP decoder and router. Must either respond ({@code reply.respond}) or
         * hand the request back to them ({@code reply.fallBack}): exactly once, on the event loop, now or later.
         */
        void take(Channel channel, RequestHead head, Reply reply);
    }

    /** Completes a request that bypassed the HTTP decoder: sends its response, or hands it back to the decoder. */
    interface Reply {
        void respond(CharSequence head, byte[] body);

        /**
         * Hands a request that the fast path cannot serve to the regular HTTP decoder and router. This is safe because
         * the fast path has changed no data.
         */
        void fallBack();
    }

    private final FastPath fastPath;
    private final AuthorizationTable authorizations;
    private final Runnable requestRead;
    private ChannelHandlerContext context;
    /**
     * Received bytes, buffered until it is known whether they go to Netty's HTTP decoder or bypass it. They begin a new
     * request if {@link #bodyLeft} is 0, and otherwise continue the request that the decoder is reading.
     */
    private ByteBuf unread = Unpooled.EMPTY_BUFFER;
    /**
     * Number of bytes left in a request that is being passed through to Netty's HTTP decoder. Counted to find where the
     * next request starts.
     */
    private long bodyLeft;

    /** The slot of {@link #authorizations} that probably has the token of this connection's next request. */
    private int slot = AuthorizationTable.NO_SLOT;

    private boolean isTaken;
    private boolean isPaused;
    private boolean isAtDecoder;
    private boolean hasLeft;

    private Shortcut(FastPath fastPath, AuthorizationTable authorizations, Runnable requestRead) {
        this.authorizations = authorizations;
        this.fastPath = fastPath;
        this.requestRead = requestRead;
    }

    /**
     * Installs this fast-path handler in a connection's Netty pipeline, before the first byte is read.
     *
     * @param first the pipeline's first handler; the new handler goes after it, or after the TLS handler if present
     * @param requestRead called for each request that bypasses Netty's HTTP decoder
     */
    static void add(
            ChannelHandlerContext first, FastPath fastPath, AuthorizationTable authorizations, Runnable requestRead) {
        ChannelPipeline pipeline = first.pipeline();
        pipeline.addAfter(
                pipeline.get("ssl") == null ? first.name() : "ssl",
                null,
                new Shortcut(fastPath, authorizations, requestRead));
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object message) {
        if (context == null && !begin(from)) {
            from.pipeline().remove(this);
            from.fireChannelRead(message);
            return;
        }
        ByteBuf more = (ByteBuf) message;
        if (unread.isReadable()) {
            ByteBuf both = from.alloc().buffer(unread.readableBytes() + more.readableBytes());
            both.writeBytes(unread).writeBytes(more);
            unread.release();
            more.release();
            more = both;
        }
        unread = more;
        proceed();
    }

    /**
     * Prepares the Netty pipeline for this handler's fast path, which serves simple GETs without the HTTP/1.1 codec.
     * Returns false if the pipeline lacks that codec. Adds a {@link ResponseEndDetector}, so that the fast path can
     * stay off until a regular response has ended, and never overtakes one. Moves the idle timeout ahead of this
     * handler, so that fast path requests also reset it.
     */
    private boolean begin(ChannelHandlerContext own) {
        ChannelPipeline pipeline = own.pipeline();
        if (pipeline.get(DECODER) == null || pipeline.get(ENCODER) == null) {
            return false;
        }
        context = own;
        pipeline.addAfter(ENCODER, null, new ResponseEndDetector());
        if (pipeline.get(IDLE) instanceof IdleStateHandler behind) {
            pipeline.remove(behind);
            pipeline.addBefore(
                    own.name(),
                    IDLE,
                    new IdleStateHandler(0, 0, behind.getAllIdleTimeInMillis(), TimeUnit.MILLISECONDS));
        }
        return true;
    }

    private void proceed() {
        if (isTaken) {
            isPaused = true;
            context.channel().config().setAutoRead(false);
        } else if (bodyLeft > 0) {
            pass();
        } else if (isAtDecoder || !context.channel().isWritable()) {
            leave();
        } else {
            byte[] bytes = new byte[Math.min(unread.readableBytes(), RequestHead.BYTES_MAX)];
            unread.getBytes(unread.readerIndex(), bytes);
            KnownAuthorization known = authorizations.get(slot);
            RequestHead.Parsed parsed = RequestHead.parse(bytes, bytes.length, known);
            if (parsed instanceof RequestHead.Whole whole) {
                request(whole.head(), bytes, known);
            } else if (parsed == RequestHead.NoHead.UNUSUAL) {
                leave();
            } else if (!unread.isReadable()) {
                take(0).release();
            }
        }
    }

    private void request(RequestHead head, byte[] bytes, KnownAuthorization known) {
        if (!head.isPlain() || head.bodyBytes() > 0 || !fastPath.wants(head)) {
            isAtDecoder = true;
            bodyLeft = head.bytes() + head.bodyBytes();
            pass();
        } else if (unread.readableBytes() > head.bytes()) {
            leave();
        } else {
            take(head.bytes()).release();
            requestRead.run();
            isTaken = true;
            Optional<String> newToken = known.wasFoundIn(head) ? Optional.empty() : head.authorization();
            fastPath.take(context.channel(), head, new Taken(bytes, newToken));
        }
    }

    private ByteBuf take(int length) {
        if (length < unread.readableBytes()) {
            return unread.readRetainedSlice(length);
        }
        ByteBuf all = unread;
        unread = Unpooled.EMPTY_BUFFER;
        return all;
    }

    private void pass() {
        if (unread.readableBytes() > bodyLeft) {
            leave();
        } else {
            bodyLeft -= unread.readableBytes();
            context.fireChannelRead(take(unread.readableBytes()));
        }
    }

    private void leave() {
        hasLeft = true;
        ByteBuf rest = take(unread.readableBytes());
        context.pipeline().remove(this);
        context.fireChannelRead(rest);
    }

    @Override
    public void channelInactive(ChannelHandlerContext own) {
        hasLeft = true;
        take(unread.readableBytes()).release();
        own.fireChannelInactive();
    }

    /**
     * A request in flight that has bypassed Netty's HTTP decoder. Keeps the raw bytes to replay them to the decoder if
     * the request needs regular handling after all, for example because the requested key does not exist.
     */
    private final class Taken implements Reply {
        private final byte[] request;
        private final Optional<String> newToken;

        Taken(byte[] request, Optional<String> newToken) {
            this.request = request;
            this.newToken = newToken;
        }

        @Override
        public void respond(CharSequence head, byte[] body) {
            isTaken = false;
            if (newToken.isPresent()) {
                slot = authorizations.add(newToken.get());
            }
            if (!hasLeft) {
                ByteBuf response = context.alloc().ioBuffer(head.length() + body.length);
                // writeCharSequence would store each byte with a call of its own.
                response.writeBytes(head.toString().getBytes(StandardCharsets.ISO_8859_1));
                var unused = context.writeAndFlush(response.writeBytes(body));
                leaveWhenPaused();
            }
        }

        @Override
        public void fallBack() {
            isTaken = false;
            if (!hasLeft) {
                isAtDecoder = true;
                resume();
                context.fireChannelRead(Unpooled.wrappedBuffer(request));
                context.fireChannelReadComplete();
                leaveWhenPaused();
            }
        }

        private void resume() {
            if (isPaused) {
                isPaused = false;
                context.channel().config().setAutoRead(true);
            }
        }

        private void leaveWhenPaused() {
            resume();
            if (!hasLeft && unread.isReadable()) {
                leave();
                context.fireChannelReadComplete();
            }
        }
    }

    /**
     * Detects the end of each response that the Vert.x router sends. Until then no request may bypass the router, since
     * HTTP/1.1 responses must be sent in request order.
     */
    private final class ResponseEndDetector extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext own, Object message, ChannelPromise promise) {
            if (message instanceof LastHttpContent) {
                isAtDecoder = false;
            }
            var unused = own.write(message, promise);
        }
    }
}
