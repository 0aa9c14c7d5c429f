package dev.ashlar.access.load;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.impl.ConnectionBase;

import dev.ashlar.common.Limits;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/**
 * The memory of one HTTP/1.1 connection: the body of its current request, and the bytes that its client has not received yet.
 * It sits next to the socket, so no route can bypass it. A client that has stopped reading loses the connection when the budget
 * is short of room. Belongs to the event loop of the connection.
 */
public final class ConnectionMemory extends ChannelDuplexHandler {
    private static final AttributeKey<ConnectionMemory> KEY = AttributeKey.valueOf("ashlar.memory");
    /** Netty reports no progress within a write, so a connection with unsent bytes is polled. */
    private static final long POLL_MS = 100;
    /** Another store does not read a response while it waits for memory, which is no stall. */
    private static final long PEER_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(Limits.WRITE_TIMEOUT_MS);

    private final List<Runnable> atEnd = new ArrayList<>(2);
    private ChannelHandlerContext context;
    /** Weak, so that an idle connection does not keep its last request. */
    private WeakReference<HttpServerResponse> response = new WeakReference<>(null);

    private Account account;
    /** Null while the client has received everything. */
    private Reservation unsent;
    /** The first of the unsent buffers at the last count. */
    private Object sending;

    private long unsentBytes;
    private boolean isPolling;
    private boolean isOfPeer;
    private boolean isReceiving;
    private long progressNanos;
    private long receivedNanos;

    private ConnectionMemory(Account account) {
        this.account = account;
    }

    /** The memory of a connection. The first call starts to count it, for the given account. */
    public static ConnectionMemory of(Channel channel, Account account) {
        ConnectionMemory memory = channel.attr(KEY).get();
        if (memory == null) {
            memory = new ConnectionMemory(account);
            channel.attr(KEY).set(memory);
            channel.pipeline().addFirst(memory);
        }
        return memory;
    }

    /** The memory of the connection of a request that has passed the {@link Admission}. */
    public static ConnectionMemory of(HttpServerRequest request) {
        return ((ConnectionBase) request.connection()).channel().attr(KEY).get();
    }

    /** The account of the current request. */
    public Account account() {
        return account;
    }

    /** Charges the current request to another account, before it has reserved anything. */
    public void chargeTo(Account payer) {
        account = payer;
    }

    /** Starts a request of an account, and ends the one before. */
    void begin(HttpServerResponse next, Account payer, boolean ofPeer) {
        end();
        isOfPeer = ofPeer;
        response = new WeakReference<>(next);
        account = payer;
        received();
    }

    /** Records that the current request waits for its body, until {@link #received}. */
    public void receiving() {
        isReceiving = true;
    }

    /** Records that the current request has arrived: its head, or later its whole body. */
    public void received() {
        isReceiving = false;
        receivedNanos = System.nanoTime();
    }

    /** The time since the current request has arrived. The time that a slow client takes to send is no sign of overload. */
    public long latencyNanos() {
        return isReceiving ? 0 : System.nanoTime() - receivedNanos;
    }

    /** Runs a task when the response of the current request has ended, at the latest with the next request or the connection. */
    public void atEnd(Runnable task) {
        HttpServerResponse own = response.get();
        if (own == null || !context.channel().isActive()) {
            task.run();
            return;
        }
        atEnd.add(task);
        // A pipelined request may begin before this handler runs.
        own.endHandler(ended -> {
            if (response.refersTo(own)) {
                end();
            }
        });
    }

    /** Keeps a reservation until the current request ends. */
    public void holdUntilEnd(Reservation reservation) {
        atEnd(reservation::close);
    }

    private void end() {
        while (!atEnd.isEmpty()) {
            atEnd.removeLast().run();
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext own) {
        context = own;
    }

    @Override
    public void flush(ChannelHandlerContext own) {
        own.flush();
        count();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext own) {
        count();
        own.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext own) {
        end();
        count();
        own.fireChannelInactive();
    }

    private void count() {
        ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
        long held = buffer == null ? 0 : buffer.totalPendingWriteBytes();
        if (held == 0) {
            if (unsent != null) {
                unsent.close();
                unsent = null;
                sending = null;
            }
            return;
        }
        long left = held - buffer.currentProgress();
        long now = System.nanoTime();
        if (unsent == null) {
            progressNanos = now;
            unsent = account.empty(Resource.RESPONSE_BYTES);
            // The handlers of Vert.x and of TLS would first wait for the client to read.
            unsent.evictWhenStalled(context::close);
        } else if (left < unsentBytes || buffer.current() != sending) {
            progressNanos = now;
            unsent.progressed();
        } else if (isOfPeer && now - progressNanos < PEER_PATIENCE_NANOS) {
            unsent.progressed();
        }
        unsentBytes = left;
        sending = buffer.current();
        unsent.resize(held);
        if (!isPolling) {
            isPolling = true;
            var unused = context.executor().schedule(this::poll, POLL_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        isPolling = false;
        count();
    }
}
