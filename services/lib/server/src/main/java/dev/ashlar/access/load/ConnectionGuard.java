package dev.ashlar.access.load;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

import io.netty.bootstrap.ChannelInitializerExtension;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ServerChannel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.common.Limits;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.ConnectionHeap;

/**
 * Enforces limits on every connection that the process accepts, on any port (promise S8 in docs/architecture.md).
 *
 * <ol>
 *   <li>All connections together stay within limits on file descriptors and memory ({@link ConnectionBudget},
 *       {@link ConnectionCost}).
 *   <li>The connections of {@link DeadClients} are closed.
 *   <li>The connections from one address to one port are limited; further ones are closed.
 *   <li>The headers of an HTTP request must be complete within ten seconds of their first byte.
 *   <li>A connection is closed if its request body makes almost no progress for 30 seconds while the server is reading.
 *   <li>The management port accepts only HTTP/1 ({@link Http1Only}).
 * </ol>
 *
 * <p>This class also installs {@link TlsBuffers} on incoming and outgoing connections.
 *
 * <p>Quarkus has no hook for this, so the class is a Netty extension, which is loaded through {@code META-INF/services}
 * once {@link #install} has enabled such extensions. Each connection is handled on its event loop.
 */
public final class ConnectionGuard extends ChannelInitializerExtension {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionGuard.class);
    private static final String SETTING = "ASHLAR_CONNECTIONS_PER_CLIENT_MAX";
    private static final String DECODER = "httpDecoder";
    private static final int HTTP2_PREFACE_BYTES = 24;
    private static final long CHECK_INTERVAL_NANOS = 5_000_000_000L;

    /** Checks are due at multiples of this time, so that those of many idle connections share one wake-up. */
    private static final long CHECK_GRID_NANOS = 250_000_000;

    private static final long HEAD_NANOS_MAX = 10_000_000_000L;
    private static final long BODY_NANOS_MAX = 30_000_000_000L;
    private static final long BODY_BYTES_MIN = 64;
    private static final long LOG_EVERY_NANOS = 60_000_000_000L;

    private static volatile BiConsumer<ChannelHandlerContext, Runnable> beforeFirstRead = (first, requestRead) -> {};

    /**
     * The process-wide limiter of incoming connections. Created lazily, so that a native image does not capture the
     * clock and the file descriptor limit of the build machine.
     */
    private static ConnectionBudget budget;

    private static ConnectionHeap heap;
    private static DeadClients deadClients;

    private record Client(int port, InetAddress address) {}

    private final int perClientMax = perClientMax(System.getenv().getOrDefault(SETTING, ""));
    private final Map<Client, Integer> connections = new ConcurrentHashMap<>();
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

    /**
     * Turns on the connection limits, by telling Netty to find this class through {@code ServiceLoader} and call it for
     * every new channel. Must be called before any port is opened.
     */
    public static void install() {
        System.setProperty("io.netty.bootstrap.extensions", "serviceload");
    }

    /**
     * Sets a callback that can add Netty handlers to each connection before its first read. Replaces any previous
     * callback. The callback receives the context of the first Netty handler, and a {@code Runnable} that clears the
     * deadline for receiving request headers. Code that parses requests itself, bypassing the HTTP decoder, must call
     * that {@code Runnable} for each request, or the connection is closed as too slow.
     */
    public static void beforeFirstRead(BiConsumer<ChannelHandlerContext, Runnable> task) {
        beforeFirstRead = task;
    }

    /** Whether connections have used up their share of the file descriptors, so that new ones may be refused. */
    public static boolean descriptorsLow() {
        return budget().isAlarmed();
    }

    /**
     * Maximum size of a pool of outgoing connections, such as those that forward requests to another store. Derived
     * from the file descriptor limit, so that many clients cannot make the pool use up the descriptors.
     */
    public static int poolSize() {
        return budget().descriptors().poolSize();
    }

    /**
     * Sets the memory budget that new connections reserve their heap usage from. Without this call, they use a separate
     * budget, a fraction of the maximum heap size.
     */
    public static synchronized void countIn(Budget memory) {
        heap = memory.connections();
    }

    private static synchronized ConnectionHeap heap() {
        if (heap == null) {
            countIn(Budget.ofHeap());
        }
        return heap;
    }

    private static synchronized DeadClients deadClients() {
        if (deadClients == null) {
            deadClients = DeadClients.start();
        }
        return deadClients;
    }

    private static synchronized ConnectionBudget budget() {
        if (budget == null) {
            budget = new ConnectionBudget(Descriptors::measure, System::nanoTime);
        }
        return budget;
    }

    /**
     * Parses the maximum number of connections per client address. A blank value selects the default.
     *
     * @throws IllegalArgumentException if the value is not a positive integer
     */
    static int perClientMax(String setting) {
        if (setting.isBlank()) {
            return Limits.CONNECTIONS_PER_CLIENT_MAX;
        }
        int max = Integer.parseInt(setting.strip());
        if (max < 1) {
            throw new IllegalArgumentException(SETTING + " is " + max + "; it must be at least 1");
        }
        return max;
    }

    @Override
    public void postInitializeServerListenerChannel(ServerChannel listener) {
        listener.pipeline().addFirst("ashlar-budget", new BudgetedAccepts(budget(), ConnectionGuard::heap));
    }

    @Override
    public void postInitializeServerChildChannel(Channel channel) {
        channel.pipeline().addFirst("ashlar-guard", new Guard(BudgetedAccepts.costOf(channel)));
        TlsBuffers.install(channel);
    }

    @Override
    public void postInitializeClientChannel(Channel channel) {
        TlsBuffers.install(channel);
    }

    private boolean tryAddConnection(Client client) {
        return connections.merge(client, 1, Integer::sum) <= perClientMax;
    }

    private void removeConnection(Client client) {
        connections.computeIfPresent(client, (key, count) -> count == 1 ? null : count - 1);
    }

    private void log(Client client) {
        long now = System.nanoTime();
        long next = nextLogNanos.get();
        if (now - next >= 0 && nextLogNanos.compareAndSet(next, now + LOG_EVERY_NANOS)) {
            LOG.warn(
                    "{} has more than {} connections to port {}: further ones are closed",
                    client.address().getHostAddress(),
                    perClientMax,
                    client.port());
        }
    }

    /**
     * The first handler of a connection. It sees the raw input, and enforces the limit on connections per client
     * address, and the timeouts for receiving request headers and bodies.
     */
    private final class Guard extends ChannelInboundHandlerAdapter {
        private final RequestProgress progress = new RequestProgress();
        private final Optional<ConnectionCost> cost;
        private final DeadClients dead = deadClients();
        private boolean hasRead;
        private long bytes;
        private long bytesAtProgress;
        private long progressNanos;
        private Future<?> nextCheck;

        Guard(Optional<ConnectionCost> cost) {
            this.cost = cost;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (context.channel().remoteAddress() instanceof InetSocketAddress remote
                    && context.channel().localAddress() instanceof InetSocketAddress local) {
                Client client = new Client(local.getPort(), remote.getAddress());
                context.channel().closeFuture().addListener(closed -> removeConnection(client));
                if (!tryAddConnection(client)) {
                    log(client);
                    context.close();
                    return;
                }
            }
            scheduleCheck(context);
            context.channel().closeFuture().addListener(closed -> nextCheck.cancel(false));
            context.fireChannelActive();
            DeadClients.probe(context.channel());
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof ByteBuf part) {
                if (!hasRead) {
                    SslHandler tls = context.pipeline().get(SslHandler.class);
                    if (tls != null && cost.isPresent() && !cost.get().startTls(tls)) {
                        part.release();
                        return;
                    }
                    if (tls != null) {
                        // The handlers that track requests attach to the HTTP decoder, which Vert.x adds only after the
                        // TLS handshake. Attach them as soon as decrypted bytes appear: the next socket read may be too
                        // late, since one read can hold both the end of the handshake and the first request.
                        context.pipeline()
                                .addAfter(context.pipeline().context(tls).name(), null, new FirstPlaintext());
                    }
                    Http1Only.install(context.pipeline());
                    hasRead = true;
                    beforeFirstRead.accept(context, () -> progress.headSinceNanos = 0);
                }
                bytes += part.readableBytes();
                BudgetedAccepts.noteRead(context.channel());
                watchDecoder(context.pipeline());
                if (progress.watching && !progress.inBody && progress.headSinceNanos == 0) {
                    progress.headSinceNanos = System.nanoTime() | 1; // never 0, which means unset
                }
                if (!progress.watching && bytes - part.readableBytes() < HTTP2_PREFACE_BYTES) {
                    // Vert.x may drop pipelined requests without releasing their pooled buffers. The UnpooledBodies
                    // handler prevents that leak, but cannot be installed until Vert.x has chosen HTTP/1 or HTTP/2 from
                    // the connection's first bytes. So copy those bytes to an unpooled buffer here.
                    ByteBuf copy = Unpooled.copiedBuffer(part);
                    part.release();
                    context.fireChannelRead(copy);
                    return;
                }
            }
            context.fireChannelRead(message);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            context.fireChannelReadComplete();
            cost.ifPresent(ConnectionCost::countInput);
        }

        private void watchDecoder(ChannelPipeline pipeline) {
            if (!progress.watching && pipeline.context(DECODER) != null) {
                progress.watching = true;
                pipeline.addAfter(DECODER, "ashlar-heads", progress);
                pipeline.addAfter(DECODER, "ashlar-bodies", new UnpooledBodies());
                cost.ifPresent(counted -> counted.startHttp(pipeline.context(DECODER)));
            }
        }

        private final class FirstPlaintext extends ChannelInboundHandlerAdapter {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                watchDecoder(context.pipeline());
                context.pipeline().remove(this);
                context.fireChannelRead(message);
            }
        }

        /** A fixed rate would repeat every check that a paused process has missed. */
        private void scheduleCheck(ChannelHandlerContext context) {
            long delayNanos = CHECK_INTERVAL_NANOS - Math.floorMod(System.nanoTime(), CHECK_GRID_NANOS);
            nextCheck = context.executor().schedule(() -> checkConnection(context), delayNanos, TimeUnit.NANOSECONDS);
        }

        private void checkConnection(ChannelHandlerContext context) {
            scheduleCheck(context);
            Channel channel = context.channel();
            if (channel.remoteAddress() instanceof InetSocketAddress remote
                    && channel.localAddress() instanceof InetSocketAddress local
                    && dead.isDead(local.getPort(), remote)) {
                // Closing with SO_LINGER 0 also frees the kernel's buffers.
                channel.config().setOption(ChannelOption.SO_LINGER, 0);
                BudgetedAccepts.abort(channel);
                return;
            }
            cost.ifPresent(ConnectionCost::countInput);
            if (context.pipeline().context(DECODER) == null) {
                return; // The HTTP/1.1 timeouts do not apply to other protocols.
            }
            long now = System.nanoTime();
            if (progress.headSinceNanos != 0 && !progress.inBody && now - progress.headSinceNanos > HEAD_NANOS_MAX) {
                context.close();
            }
            boolean stalls = progress.inBody
                    && context.channel().config().isAutoRead()
                    && bytes - bytesAtProgress < BODY_BYTES_MIN;
            if (!stalls) {
                bytesAtProgress = bytes;
                progressNanos = now;
            } else if (now - progressNanos > BODY_NANOS_MAX) {
                context.close();
            }
        }
    }

    /** Handler after the HTTP decoder that tracks whether the connection is receiving headers or a body. */
    private static final class RequestProgress extends ChannelInboundHandlerAdapter {
        private boolean watching;
        private boolean inBody;
        private long headSinceNanos;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest request) {
                OversizedHeaders.explain(context, request);
                inBody = true;
                headSinceNanos = 0;
            }
            if (message instanceof LastHttpContent) {
                inBody = false;
                headSinceNanos = 0;
            }
            context.fireChannelRead(message);
        }
    }
}
