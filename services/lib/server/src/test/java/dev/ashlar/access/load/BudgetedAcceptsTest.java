package dev.ashlar.access.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.memory.Budget;

import static org.assertj.core.api.Assertions.assertThat;

/** The budget on real sockets, in a process whose own files leave only the reserve. */
class BudgetedAcceptsTest {
    private static final Descriptors FEW = new Descriptors(100, 100);

    private final EventLoopGroup loop = new NioEventLoopGroup(1);
    private final List<Socket> sockets = new ArrayList<>();
    private final AtomicLong nowNanos = new AtomicLong(System.nanoTime());

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        loop.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void aFullPoolRefusesUntilAConnectionIsIdle() throws IOException {
        SocketAddress server = listen();
        for (int i = 0; i < FEW.poolSize(); i++) {
            assertThat(firstByteFrom(server)).isEqualTo(1);
        }
        assertThat(firstByteFrom(server)).isEqualTo(-1);

        nowNanos.set(System.nanoTime() + ConnectionBudget.IDLE_NANOS);

        assertThat(firstByteFrom(server)).isEqualTo(1);
        assertThat(sockets.getFirst().getInputStream().read()).isEqualTo(-1);
    }

    private SocketAddress listen() {
        return new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .handler(new BudgetedAccepts(
                        new ConnectionBudget(() -> Optional.of(FEW), nowNanos::get), Budget.ofHeap()::connections))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        var unused = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {1}));
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel()
                .localAddress();
    }

    private int firstByteFrom(SocketAddress server) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        socket.connect(server);
        return socket.getInputStream().read();
    }
}
