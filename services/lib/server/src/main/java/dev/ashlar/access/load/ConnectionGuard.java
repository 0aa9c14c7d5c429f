package dev.ashlar.access.load;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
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
 * Watches every connection that a process accepts, on any port (S8).
 *
 * <ol>
 *   <li>All connections together stay within the {@link ConnectionBudget}, and each has its {@link ConnectionCost}.
 *   <li>The connections of {@link DeadClients} are closed.
 *   <li>An address may have so many connections to one port; a further one is closed.
 *   <li>The head of an HTTP request must be whole within ten seconds of its first byte: a client that sends it a byte
 *       at a time is closed.
 *   <li>A body must go on: one that is read but brings next to nothing in half a minute is closed.
 *   <li>The management port speaks {@link Http1Only}.
 * </ol>
 *
 * <p>It also gives {@link TlsBuffers} to these connections, and to those that the process opens.
 *
 * <p>The framework has no hook for this, so it is a service of the network library, found by its name in
 * {@code META-INF/services} once {@link #install} has asked for such services. Each connection is on its event loop.
 */
public final class ConnectionGuard extends ChannelInitializerExtension {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionGuard.class);
    private static final String SETTING = "ASHLAR_CONNECTIONS_PER_CLIENT_MAX";
    private static final String DECODER = "httpDecoder";
    private static final int HTTP2_PREFACE_BYTES = 24;
    private static final long LOOK_MS = 5_000;
    private static final long HEAD_NANOS_MAX = 10_000_000_000L;
    private static final long BODY_NANOS_MAX = 30_000_000_000L;
    private static final long BODY_BYTES_MIN = 64;
    private static final long LOG_EVERY_NANOS = 60_000_000_000L;

    private static volatile BiConsumer<ChannelHandlerContext, Runnable> beforeFirstRead = (first, requestRead) -> {};

    /** Created at run time: a native image must not keep the clock and the limits of its build. */
    private static ConnectionBudget budget;

    private static ConnectionHeap heap;
    private static DeadClients deadClients;

    private record Client(int port, InetAddress address) {}

    private final int perClientMax = perClientMax(System.getenv().getOrDefault(SETTING, ""));
    private final Map<Client, Integer> connections = new ConcurrentHashMap<>();
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

    /** To be called before anything listens. */
    public static void install() {
        System.setProperty("io.netty.bootstrap.extensions", "serviceload");
    }

    /**
     * Has a task run for each connection before its first byte is read; there is only one. The task gets the first handler of
     * the connection, and what it must call for each request that it keeps from the HTTP decoder.
     */
    public static void beforeFirstRead(BiConsumer<ChannelHandlerContext, Runnable> task) {
        beforeFirstRead = task;
    }

    /** Whether connections have taken all file descriptors that they may, so that new ones may be closed. */
    public static boolean descriptorsLow() {
        return budget().isExhausted();
    }

    /** Maximum size of a pool of outgoing connections whose number depends on the clients. */
    public static int poolSize() {
        return budget().descriptors().poolSize();
    }

    /** Counts further connections in the budget of the process. Without this call, they have a budget of their own. */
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
     * Reads the setting.
     *
     * @throws IllegalArgumentException when it is no number from 1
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

    private boolean comes(Client client) {
        return connections.merge(client, 1, Integer::sum) <= perClientMax;
    }

    private void goes(Client client) {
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

    /** The first handler of a connection: it sees the bytes as they come. */
    private final class Guard extends ChannelInboundHandlerAdapter {
        private final Heads heads = new Heads();
        private final Optional<ConnectionCost> cost;
        private final DeadClients dead = deadClients();
        private boolean hasRead;
        private long bytes;
        private long bytesThen;
        private long bytesThenNanos;

        Guard(Optional<ConnectionCost> cost) {
            this.cost = cost;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (context.channel().remoteAddress() instanceof InetSocketAddress remote
                    && context.channel().localAddress() instanceof InetSocketAddress local) {
                Client client = new Client(local.getPort(), remote.getAddress());
                context.channel().closeFuture().addListener(closed -> goes(client));
                if (!comes(client)) {
                    log(client);
                    context.close();
                    return;
                }
            }
            var look = context.executor()
                    .scheduleWithFixedDelay(() -> look(context), LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS);
            context.channel().closeFuture().addListener(closed -> look.cancel(false));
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
                        // Vert.x adds the decoder after the handshake, and the same read may bring the first request.
                        context.pipeline()
                                .addAfter(context.pipeline().context(tls).name(), null, new FirstPlaintext());
                    }
                    Http1Only.install(context.pipeline());
                    hasRead = true;
                    beforeFirstRead.accept(context, () -> heads.headSinceNanos = 0);
                }
                bytes += part.readableBytes();
                BudgetedAccepts.noteRead(context.channel());
                watchDecoder(context.pipeline());
                if (heads.watching && !heads.inBody && heads.headSinceNanos == 0) {
                    heads.headSinceNanos = System.nanoTime() | 1; // never 0
                }
                if (!heads.watching && bytes - part.readableBytes() < HTTP2_PREFACE_BYTES) {
                    // A port that detects HTTP/2 adds its decoder during this read, when UnpooledBodies is not there
                    // yet.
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
            if (!heads.watching && pipeline.context(DECODER) != null) {
                heads.watching = true;
                pipeline.addAfter(DECODER, "ashlar-heads", heads);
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

        private void look(ChannelHandlerContext context) {
            Channel channel = context.channel();
            if (channel.remoteAddress() instanceof InetSocketAddress remote
                    && channel.localAddress() instanceof InetSocketAddress local
                    && dead.isDead(local.getPort(), remote)) {
                channel.config().setOption(ChannelOption.SO_LINGER, 0); // Frees the kernel's buffers, too.
                BudgetedAccepts.abort(channel);
                return;
            }
            cost.ifPresent(ConnectionCost::countInput);
            if (context.pipeline().context(DECODER) == null) {
                return; // The connection speaks another protocol.
            }
            long now = System.nanoTime();
            if (heads.headSinceNanos != 0 && !heads.inBody && now - heads.headSinceNanos > HEAD_NANOS_MAX) {
                context.close();
            }
            boolean stalls =
                    heads.inBody && context.channel().config().isAutoRead() && bytes - bytesThen < BODY_BYTES_MIN;
            if (!stalls) {
                bytesThen = bytes;
                bytesThenNanos = now;
            } else if (now - bytesThenNanos > BODY_NANOS_MAX) {
                context.close();
            }
        }
    }

    /** Behind the decoder: it sees where heads and bodies end. */
    private static final class Heads extends ChannelInboundHandlerAdapter {
        private boolean watching;
        private boolean inBody;
        private long headSinceNanos;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest) {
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
