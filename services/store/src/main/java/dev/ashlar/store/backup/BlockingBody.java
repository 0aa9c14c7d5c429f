package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/** The body of a request or response as a stream that blocks, with backpressure. For one platform thread. */
public class BlockingBody extends InputStream {
    private static final long STALLED_MS = 60_000;
    private static final Object END = new Object();

    private final ReadStream<Buffer> body;
    private final String sender;
    private final int windowChunks;
    private final Context context;
    private final BlockingQueue<Object> arrived = new LinkedBlockingQueue<>();
    private Buffer current = Buffer.buffer();
    private int position;
    private long chunks;
    private boolean ended;

    /**
     * On the event loop of the body, before any of it has arrived.
     *
     * @param sender names the other side in errors
     * @param windowChunks how many chunks may wait to be read
     */
    public BlockingBody(ReadStream<Buffer> body, Context context, String sender, int windowChunks) {
        this.body = body;
        this.sender = sender;
        this.windowChunks = windowChunks;
        this.context = context;
        body.pause();
        body.handler(arrived::add);
        body.exceptionHandler(
                failed -> arrived.add(new IOException(sender + " aborted the transfer: " + failed.getMessage())));
        body.endHandler(end -> arrived.add(END));
        body.fetch(windowChunks);
    }

    /** Whether the body has ended or broken off. */
    final boolean hasEnded() {
        return ended;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (position == current.length() && !more()) {
            return -1;
        }
        int count = Math.min(length, current.length() - position);
        current.getBytes(position, position + count, into, offset);
        position += count;
        return count;
    }

    private boolean more() throws IOException {
        if (ended) {
            return false;
        }
        try {
            switch (arrived.poll(STALLED_MS, TimeUnit.MILLISECONDS)) {
                case null -> throw new IOException(sender + " has sent nothing for " + STALLED_MS / 1_000 + " s");
                case IOException failed -> {
                    ended = true;
                    throw failed;
                }
                case Buffer chunk -> {
                    current = chunk;
                    position = 0;
                    if (++chunks % (windowChunks / 2) == 0) {
                        context.runOnContext(now -> body.fetch(windowChunks / 2));
                    }
                    return chunk.length() > 0 || more();
                }
                default -> {
                    ended = true;
                    return false;
                }
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the store is stopping");
        }
    }
}
