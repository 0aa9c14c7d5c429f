package dev.ashlar.bench.grpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

import com.google.protobuf.ByteString;

import dev.ashlar.bench.load.Client;
import dev.ashlar.bench.load.Loop;
import dev.ashlar.bench.load.Outcome;

/**
 * One HTTP/2 connection with many unary gRPC calls in flight.
 *
 * <ol>
 *   <li>A call is a HEADERS frame and a DATA frame that ends the stream. All calls of one event loop iteration are sent
 *       in one write.
 *   <li>A call that exceeds the connection's flow-control window waits for a WINDOW_UPDATE.
 *   <li>A response is complete when its trailers arrive, which carry {@code grpc-status}.
 * </ol>
 */
final class GrpcLink extends Http2Link {
    private static final int STREAMS = 4096;

    /** Size of gRPC's message prefix: one byte for the compression flag, which is off, and four for the length. */
    private static final int PREFIX_BYTES = 5;

    /**
     * Maximum size of a gRPC request message, in bytes. A message is sent as one HTTP/2 frame, so it must fit both the
     * default maximum frame size (16,384 bytes) and a stream's initial flow-control window.
     */
    private static final int MESSAGE_BYTES_MAX = 16_000;

    private record Pending(Client client, Calls.Call call) {}

    private final Calls calls;
    private final Pending[] waiting = new Pending[STREAMS];
    private final ByteString[] responses = new ByteString[STREAMS];
    private final ArrayDeque<Pending> blocked = new ArrayDeque<>();
    private int nextStream = 1;
    private long sendWindow = Frames.DEFAULT_WINDOW_BYTES;

    GrpcLink(Loop loop, Calls calls, InetSocketAddress server) throws IOException {
        super(loop, server);
        this.calls = calls;
    }

    /** Throws if a request is too large to be sent in one frame. */
    static void checkSize(Calls.Call call) {
        if (dataBytes(call) > MESSAGE_BYTES_MAX) {
            throw new IllegalArgumentException("the gRPC client sends messages of at most " + MESSAGE_BYTES_MAX
                    + " bytes; choose smaller values or the JSON gateway");
        }
    }

    private static int dataBytes(Calls.Call call) {
        return PREFIX_BYTES + call.request().getSerializedSize();
    }

    void send(Client client) {
        client.link = this;
        blocked.add(new Pending(client, calls.next(client)));
        sendBlocked();
    }

    private void encode(Pending pending) {
        while (waiting[slot(nextStream)] != null) {
            nextStream += 2;
        }
        int stream = nextStream;
        nextStream += 2;
        waiting[slot(stream)] = pending;
        responses[slot(stream)] = ByteString.EMPTY;
        Calls.Call call = pending.call();
        int data = dataBytes(call);
        openStream(stream, call.path());
        ByteBuffer out = out(Frames.HEADER_BYTES + data);
        Frames.header(out, data, Frames.DATA, Frames.END_STREAM, stream);
        out.put((byte) 0).putInt(data - PREFIX_BYTES).put(call.request().toByteArray());
        sendWindow -= data;
    }

    private static int slot(int stream) {
        return stream >>> 1 & STREAMS - 1;
    }

    @Override
    protected void windowGrew(long bytes) {
        sendWindow += bytes;
        sendBlocked();
    }

    @Override
    protected void data(int stream, byte[] bytes, int from, int to) {
        int slot = slot(stream);
        if (waiting[slot] != null) {
            responses[slot] = responses[slot].concat(ByteString.copyFrom(bytes, from, to - from));
        }
    }

    @Override
    protected void ended(int stream, int status) {
        Pending pending = waiting[slot(stream)];
        if (pending == null) {
            return;
        }
        waiting[slot(stream)] = null;
        ByteString response = responses[slot(stream)];
        responses[slot(stream)] = null;
        loop.completed(pending.client(), status == 0 ? outcome(pending.call(), response) : Outcome.GRPC + status);
    }

    private int outcome(Calls.Call call, ByteString response) {
        try {
            boolean succeeded =
                    response.size() >= PREFIX_BYTES && calls.succeeded(call, response.substring(PREFIX_BYTES));
            return succeeded ? Outcome.OK : Outcome.WRONG_ANSWER;
        } catch (IOException malformed) {
            return Outcome.WRONG_ANSWER;
        }
    }

    private void sendBlocked() {
        while (!blocked.isEmpty() && dataBytes(blocked.peek().call()) <= sendWindow) {
            encode(blocked.poll());
            flushLater();
        }
    }

    @Override
    protected void lost(int outcome) {
        for (int i = 0; i < STREAMS; i++) {
            Pending pending = waiting[i];
            if (pending != null) {
                waiting[i] = null;
                loop.completed(pending.client(), outcome);
            }
        }
        while (!blocked.isEmpty()) {
            loop.completed(blocked.poll().client(), outcome);
        }
    }
}
