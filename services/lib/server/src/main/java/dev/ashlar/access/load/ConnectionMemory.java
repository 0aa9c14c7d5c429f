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
 * Memory accounting for one HTTP/1.1 connection: the body of its current request, and the response bytes that are not
 * yet sent. The handler is next to the socket, so no route can bypass it. When memory is short, a client that has
 * stopped reading is disconnected. Confined to the connection's event loop.
 */
public final class ConnectionMemory extends ChannelDuplexHandler {
    private static final AttributeKey<ConnectionMemory> KEY = AttributeKey.valueOf("ashlar.memory");
    /**
     * Interval for checking whether a client is still reading its response. Polling is needed because Netty reports no
     * progress within a single write.
     */
    private static final long POLL_MS = 100;
    /**
     * How long, in nanoseconds, another store may pause reading a response before its connection counts as stalled, and
     * may be closed to free memory. Stores get this grace period because even a healthy one stops reading until its own
     * memory budget has room for the response.
     */
    private static final long PEER_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(Limits.WRITE_TIMEOUT_MS);

    private final List<Runnable> atEnd = new ArrayList<>(2);
    private ChannelHandlerContext context;
    /** The current response. The reference is weak, so that an idle connection does not retain it. */
    private WeakReference<HttpServerResponse> response = new WeakReference<>(null);

    private Account account;
    /** Memory reserved for the response bytes that are not yet sent; null if there are none. */
    private Reservation unsent;
    /**
     * The buffer that Netty was writing to the socket at the last check for a stalled client. If the next check finds a
     * different buffer, the client is still reading.
     */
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

    /**
     * Returns the handler that tracks a connection's request and response memory. The first call installs the handler,
     * which then counts that memory against {@code account}, a share of the process's memory budget, such as a
     * keyspace's.
     */
    public static ConnectionMemory of(Channel channel, Account account) {
        ConnectionMemory memory = channel.attr(KEY).get();
        if (memory == null) {
            memory = new ConnectionMemory(account);
            channel.attr(KEY).set(memory);
            channel.pipeline().addFirst(memory);
        }
        return memory;
    }

    /**
     * Returns the handler that tracks the memory of request bodies and unsent responses on a request's connection. The
     * request must have passed {@link Admission}.
     */
    public static ConnectionMemory of(HttpServerRequest request) {
        return ((ConnectionBase) request.connection()).channel().attr(KEY).get();
    }

    /**
     * The share of the memory budget, such as a keyspace's, that the current request and its response count against.
     */
    public Account account() {
        return account;
    }

    /**
     * Makes the current request reserve its memory from {@code payer}, a share of the process's memory budget such as
     * its keyspace's, instead of the share that {@link Admission} selected. Call it before the request reserves any
     * memory.
     */
    public void chargeTo(Account payer) {
        account = payer;
    }

    /**
     * Starts tracking a new request, which reserves its memory from {@code payer}, the clients' or the peers' share of
     * the memory budget. First releases any memory and concurrency permit that the connection's previous request still
     * holds.
     */
    void begin(HttpServerResponse next, Account payer, boolean ofPeer) {
        end();
        isOfPeer = ofPeer;
        response = new WeakReference<>(next);
        account = payer;
        received();
    }

    /**
     * Marks the request body as still uploading. The adaptive concurrency limit ignores the time until
     * {@link #received}, since a slow upload does not indicate overload.
     */
    public void receiving() {
        isReceiving = true;
    }

    /**
     * Starts measuring the request's latency for the adaptive concurrency limit. Called when the headers have arrived,
     * and again when the body is complete, which discards the upload time.
     */
    public void received() {
        isReceiving = false;
        receivedNanos = System.nanoTime();
    }

    /**
     * Nanoseconds since the current request was fully received, which the concurrency limit uses to detect overload.
     * Upload time is excluded, since a slow client does not indicate overload.
     */
    public long latencyNanos() {
        return isReceiving ? 0 : System.nanoTime() - receivedNanos;
    }

    /**
     * Runs a task when the current response ends, or at the latest when the next request begins or the connection
     * closes.
     */
    public void atEnd(Runnable task) {
        HttpServerResponse own = response.get();
        if (own == null || !context.channel().isActive()) {
            task.run();
            return;
        }
        atEnd.add(task);
        // With HTTP pipelining, the next request may begin before this response's end handler runs. The handler must
        // not release that newer request's resources.
        own.endHandler(ended -> {
            if (response.refersTo(own)) {
                end();
            }
        });
    }

    /** Releases the given memory reservation when the current request ends. */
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
            // Close from this handler's context, which skips the Vert.x and TLS handlers. Those handlers would first
            // wait for the stalled client to read the unsent bytes.
            unsent.evictWhenStalled(context::close);
        } else if (left < unsentBytes || buffer.current() != sending) {
            progressNanos = now;
            unsent.progressed();
        } else if (isOfPeer && now - progressNanos < PEER_STALL_NANOS) {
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
