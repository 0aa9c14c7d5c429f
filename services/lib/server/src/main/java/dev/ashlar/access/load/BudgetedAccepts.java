package dev.ashlar.access.load;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;

import dev.ashlar.common.memory.ConnectionHeap;

/**
 * Applies the {@link ConnectionBudget} to a listening socket. Connections are refused on the acceptor thread: if they
 * had to wait for a busy event loop, they could hold an unbounded number of file descriptors.
 */
final class BudgetedAccepts extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<Accepted> ACCEPTED = AttributeKey.valueOf("ashlar-accepted");

    private final ConnectionBudget budget;
    private final Supplier<ConnectionHeap> heap;

    BudgetedAccepts(ConnectionBudget budget, Supplier<ConnectionHeap> heap) {
        this.budget = budget;
        this.heap = heap;
    }

    /**
     * Returns the tracker of a connection's heap usage. Only incoming TCP connections are tracked, so the result is
     * empty for others, such as outgoing connections or Unix domain sockets.
     */
    static Optional<ConnectionCost> costOf(Channel channel) {
        return Optional.ofNullable(channel.attr(ACCEPTED).get()).map(Accepted::cost);
    }

    /**
     * Closes a connection without a graceful shutdown; callable from any thread. Bypasses the Netty pipeline, whose TLS
     * and HTTP/2 handlers would first wait for the client.
     */
    static void abort(Channel channel) {
        channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
    }

    /** Records when a connection last received bytes, so that an active connection is not evicted as idle. */
    static void noteRead(Channel channel) {
        Accepted accepted = channel.attr(ACCEPTED).get();
        if (accepted != null) {
            accepted.readNanos.lazySet(System.nanoTime());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Channel channel
                && channel.remoteAddress() instanceof InetSocketAddress remote
                && context.channel().localAddress() instanceof InetSocketAddress local) {
            ConnectionCost cost = new ConnectionCost(channel, heap.get());
            Accepted accepted = new Accepted(
                    channel, local.getPort(), remote.getAddress(), new AtomicLong(System.nanoTime()), cost);
            boolean hasMemory = cost.tryAdmit();
            if (!budget.admit(accepted, hasMemory)) {
                cost.closed();
                // Channel.close() would fail: the newly accepted channel is not yet registered with an event loop.
                channel.unsafe().closeForcibly();
                return;
            }
            if (!hasMemory) {
                cost.admitToOverflow();
            }
            channel.attr(ACCEPTED).set(accepted);
            channel.closeFuture().addListener(_ -> {
                cost.closed();
                budget.closed(accepted);
            });
        }
        context.fireChannelRead(message);
    }

    private record Accepted(Channel channel, int port, InetAddress address, AtomicLong readNanos, ConnectionCost cost)
            implements ConnectionBudget.Connection {
        @Override
        public long activeNanos() {
            return readNanos.get();
        }

        @Override
        public void evict() {
            abort(channel);
        }
    }
}
