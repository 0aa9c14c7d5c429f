package dev.ashlar.client.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Body of a response as a stream with a read timeout. The JDK's own stream waits forever for a frozen server, and
 * changes threads for each buffer. One reading thread.
 */
final class BodyStream extends InputStream implements HttpResponse.BodySubscriber<InputStream> {
    /** Deliveries that may wait to be read. Each has a few buffers of 16 KiB. */
    private static final int WINDOW = 32;

    /** @param failure null unless the body broke off */
    private record Delivery(List<ByteBuffer> buffers, boolean isLast, Throwable failure) {}

    private final Duration timeout;
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final BlockingQueue<Delivery> arrived = new LinkedBlockingQueue<>();
    private Delivery delivery = new Delivery(List.of(), false, null);
    private Iterator<ByteBuffer> buffers = Collections.emptyIterator();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private long taken;

    BodyStream(Duration timeout) {
        this.timeout = timeout;
    }

    @Override
    public CompletionStage<InputStream> getBody() {
        return subscription.thenApply(subscribed -> this);
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
        subscription.complete(given);
        given.request(WINDOW);
    }

    @Override
    public void onNext(List<ByteBuffer> more) {
        arrived.add(new Delivery(more, false, null));
    }

    @Override
    public void onError(Throwable failure) {
        subscription.completeExceptionally(failure);
        arrived.add(new Delivery(List.of(), true, failure));
    }

    @Override
    public void onComplete() {
        arrived.add(new Delivery(List.of(), true, null));
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? Byte.toUnsignedInt(buffer.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !hasMore()) {
            return -1;
        }
        int count = Math.min(length, buffer.remaining());
        buffer.get(into, offset, count);
        return count;
    }

    /** Copies the bytes once. The inherited method copies them twice, and takes 16 KiB for the smallest body. */
    @Override
    public byte[] readAllBytes() throws IOException {
        List<ByteBuffer> parts = new ArrayList<>();
        int bytes = 0;
        while (hasMore()) {
            parts.add(buffer.slice());
            bytes = Math.addExact(bytes, buffer.remaining());
            buffer.position(buffer.limit());
        }
        ByteBuffer all = ByteBuffer.allocate(bytes);
        parts.forEach(all::put);
        return all.array();
    }

    private boolean hasMore() throws IOException {
        while (!buffer.hasRemaining()) {
            if (buffers.hasNext()) {
                buffer = buffers.next();
            } else if (delivery.failure() != null) {
                throw new IOException("the connection was closed in the middle of the response", delivery.failure());
            } else if (delivery.isLast()) {
                return false;
            } else {
                delivery = take();
                buffers = delivery.buffers().iterator();
            }
        }
        return true;
    }

    private Delivery take() throws IOException {
        try {
            Delivery next = arrived.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (next == null) {
                throw new HttpTimeoutException("the server has sent nothing for " + timeout.toSeconds() + " s");
            }
            if (++taken % (WINDOW / 2) == 0) {
                subscription.join().request(WINDOW / 2);
            }
            return next;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download was interrupted");
        }
    }

    /** Closes the connection from any thread. A read fails after the bytes that have arrived. */
    void abort() {
        arrived.add(new Delivery(List.of(), true, new IOException("the stream is closed")));
        subscription.thenAccept(Flow.Subscription::cancel);
    }

    /** Closes the connection, unless the body was read to its end. */
    @Override
    public void close() {
        if (!delivery.isLast()) {
            delivery = new Delivery(List.of(), true, new IOException("the stream is closed"));
            subscription.join().cancel();
        }
    }
}
