package dev.ashlar.raft.transport;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;

import dev.ashlar.raft.transport.Handshake.Purpose;

/**
 * Fetches snapshots, each on a connection and a thread of its own. If there are several event loops, it uses another
 * one than the frame connections.
 */
final class SnapshotClient {
    private final Local local;
    private final Context loop;
    private final Dialer dialer;
    private final StreamThreads threads;
    private final AtomicInteger active = new AtomicInteger();

    SnapshotClient(Local local, Context loop, StreamThreads threads) {
        this.local = local;
        this.loop = loop;
        this.dialer = new Dialer(local);
        this.threads = threads;
    }

    CompletableFuture<Long> fetch(String nodeId, int groupId, SnapshotDirectory into) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        if (active.incrementAndGet() > TransportLimits.STREAMS_IN_MAX) {
            active.decrementAndGet();
            result.completeExceptionally(
                    new IOException("busy: " + TransportLimits.STREAMS_IN_MAX + " snapshots are being fetched"));
            return result;
        }
        loop.runOnContext(_ -> dialer.dial(nodeId, Purpose.SNAPSHOT).onComplete(opened -> {
            if (opened.failed()) {
                active.decrementAndGet();
                result.completeExceptionally(failure(nodeId, groupId, opened.cause()));
            } else {
                stream(opened.result(), nodeId, groupId, into, result);
            }
        }));
        return result;
    }

    private void stream(
            Dialer.Accepted peer, String nodeId, int groupId, SnapshotDirectory into, CompletableFuture<Long> result) {
        NetSocket socket = peer.socket();
        SocketInput in = new SocketInput(socket, loop, local.timings().streamIdleMs());
        in.listen();
        Buffer request = Buffer.buffer();
        into.held().appendTo(request);
        socket.write(request.appendBuffer(SnapshotWire.request(groupId)));
        var _ = result.whenComplete((_, _) -> loop.runOnContext(_ -> socket.close()));
        threads.start("snapshot-from-" + nodeId, () -> {
            try {
                SpaceLimit limit = SpaceLimit.of(into.path(), local.options().snapshotFreeBytesMin());
                long index = new SnapshotReceiver(in, into, local.counters().snapshotBytesReceived, limit).receive();
                active.decrementAndGet();
                local.counters().snapshotsFetched.increment();
                if (!result.complete(index)) {
                    into.clear(); // cancelled at the last moment
                }
            } catch (IOException | RuntimeException e) {
                active.decrementAndGet();
                result.completeExceptionally(failure(nodeId, groupId, e));
            }
        });
    }

    private static IOException failure(String nodeId, int groupId, Throwable cause) {
        return cause instanceof NoDiskSpaceException noRoom
                ? noRoom
                : new IOException(
                        "snapshot of group " + groupId + " from " + nodeId + ": " + cause.getMessage(), cause);
    }
}
