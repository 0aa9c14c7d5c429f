package dev.ashlar.client.http;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Batches the concurrent single-key writes of several threads into one request.
 *
 * <ol>
 *   <li>While fewer than {@value #REQUESTS_MAX} requests with writes are in flight to a server, a write is sent at once
 *       and alone. Further writes wait, and are sent as one batch when a request in flight has ended.
 *   <li>Each write gets the response that it would have got alone, or the failure of the request. So the caller retries
 *       the write like any other call: its Idempotency-Key is in the batch, too.
 *   <li>A write is sent alone when no batch item can express it ({@link KeyWrite}), when it has waited for
 *       {@value #WAIT_MS_MAX} ms, and when the batch was refused as a whole.
 * </ol>
 *
 * <p>Thread-safe.
 */
final class GatheredWrites implements Transport {
    /**
     * Requests in flight to one server before writes are batched. With only one, the server would be idle while
     * responses are in transit.
     */
    static final int REQUESTS_MAX = 4;

    private static final int ITEMS_MAX = 256;
    /** Limit for the JSON of all items of a batch. Many proxies limit a body to 1 MiB. */
    private static final int ITEM_CHARS_MAX = 512 << 10;

    private static final long WAIT_MS_MAX = 500;

    private final Transport.Pooled alone;
    private final Map<URI, Lane> lanes = new ConcurrentHashMap<>();

    GatheredWrites(Transport.Pooled alone) {
        this.alone = alone;
    }

    @Override
    public Answer send(URI endpoint, Call call, Duration limit) throws IOException, InterruptedException {
        Lane lane = lanes.computeIfAbsent(endpoint, Lane::new);
        if (!lane.begins()) {
            long endNanos = System.nanoTime() + limit.toNanos();
            Optional<KeyWrite> write = lane.refusesBatches ? Optional.empty() : KeyWrite.of(call);
            if (write.isEmpty()) {
                return alone.send(endpoint, call, limit);
            }
            Waiting waiting = new Waiting(write.get(), endNanos);
            if (!lane.beginsOrWaits(waiting)) {
                Optional<Answer> answer = lane.await(waiting);
                return answer.isPresent() ? answer.get() : alone.send(endpoint, call, left(endNanos));
            }
        }
        try {
            return alone.send(endpoint, call, limit);
        } finally {
            lane.ended();
        }
    }

    @Override
    public void close() {
        alone.close();
    }

    private static Duration left(long endNanos) {
        return Duration.ofNanos(Math.max(1_000_000, endNanos - System.nanoTime()));
    }

    /** A write that shares a request. */
    private static final class Waiting {
        private final KeyWrite write;
        private final long endNanos;
        /** Becomes empty when the write is to be sent alone. */
        private final CompletableFuture<Optional<Answer>> answer = new CompletableFuture<>();

        Waiting(KeyWrite write, long endNanos) {
            this.write = write;
            this.endNanos = endNanos;
        }

        Optional<Answer> await(long nanos) throws IOException, InterruptedException, TimeoutException {
            try {
                return answer.get(nanos, TimeUnit.NANOSECONDS);
            } catch (ExecutionException broken) {
                throw broken.getCause() instanceof IOException failure ? failure : new IOException(broken.getCause());
            }
        }
    }

    /** The writes for one server. */
    private final class Lane {
        private final URI endpoint;
        private final Deque<Waiting> queue = new ArrayDeque<>();
        private int underWay;
        private volatile boolean refusesBatches;

        Lane(URI endpoint) {
            this.endpoint = endpoint;
        }

        /** Whether a request may be sent now. It must be reported as {@link #ended}. */
        synchronized boolean begins() {
            boolean free = underWay < REQUESTS_MAX;
            underWay += free ? 1 : 0;
            return free;
        }

        /** Like {@link #begins}, but queues the write if no request may be sent now. */
        synchronized boolean beginsOrWaits(Waiting write) {
            boolean begins = begins();
            if (!begins) {
                queue.addLast(write);
            }
            return begins;
        }

        private synchronized boolean leaves(Waiting write) {
            return queue.remove(write);
        }

        /** Records the end of a request, and sends the waiting writes as a batch in its place. */
        void ended() {
            List<Waiting> next = next();
            if (!next.isEmpty()) {
                send(next);
            }
        }

        private synchronized List<Waiting> next() {
            List<Waiting> next = new ArrayList<>();
            int chars = 0;
            while (!queue.isEmpty() && next.size() < ITEMS_MAX) {
                chars += queue.getFirst().write.item().length();
                if (chars > ITEM_CHARS_MAX) {
                    break;
                }
                next.add(queue.removeFirst());
            }
            if (next.isEmpty()) {
                underWay--;
            }
            return next;
        }

        private void send(List<Waiting> writes) {
            if (refusesBatches) {
                writes.forEach(one -> one.answer.complete(Optional.empty()));
                ended();
                return;
            }
            StringBuilder body = new StringBuilder("{\"items\":[");
            long endNanos = writes.get(0).endNanos;
            for (Waiting write : writes) {
                body.append(body.length() == 10 ? "" : ",").append(write.write.item());
                endNanos = Math.max(endNanos, write.endNanos);
            }
            byte[] json = body.append("]}").toString().getBytes(StandardCharsets.UTF_8);
            Call batch = new Call("POST", "/v1/batch", Map.of("Content-Type", "application/json"), Optional.of(json));
            var unused = alone.begin(endpoint, batch, left(endNanos)).whenComplete((answer, failure) -> {
                try {
                    tell(writes, answer, failure);
                } finally {
                    ended();
                }
            });
        }

        private void tell(List<Waiting> writes, Answer answer, Throwable failure) {
            try {
                if (failure == null) {
                    answered(writes, answer);
                } else {
                    writes.forEach(one -> one.answer.completeExceptionally(failure));
                }
            } catch (IOException notUnderstood) {
                writes.forEach(one -> one.answer.completeExceptionally(notUnderstood));
            }
        }

        private void answered(List<Waiting> writes, Answer answer) throws IOException {
            if (answer.status() == 200 || answer.status() == 207) {
                JsonValue items = JsonValue.parse(answer.body()).path("items");
                if (items.size() != writes.size()) {
                    throw new IOException("the response has " + items.size() + " items of " + writes.size());
                }
                Iterator<JsonValue> item = items.iterator();
                writes.forEach(one -> one.answer.complete(Optional.of(one.write.answer(answer, item.next()))));
                return;
            }
            // An error of the whole batch applies to each write. The exception is a 4xx that rejects the batch itself:
            // nothing was written, and each write is sent alone.
            boolean batchIsWrong = answer.status() / 100 == 4 && answer.status() != 401 && answer.status() != 429;
            refusesBatches |= batchIsWrong && answer.status() != 400;
            writes.forEach(one -> one.answer.complete(batchIsWrong ? Optional.empty() : Optional.of(answer)));
        }

        /** The response; empty when the write is to be sent alone. */
        Optional<Answer> await(Waiting write) throws IOException, InterruptedException {
            try {
                return write.await(Math.min(left(write.endNanos).toNanos(), WAIT_MS_MAX * 1_000_000));
            } catch (TimeoutException slow) {
                return leaves(write) ? Optional.empty() : awaitSent(write);
            } catch (InterruptedException interrupted) {
                leaves(write);
                throw interrupted;
            }
        }

        private Optional<Answer> awaitSent(Waiting write) throws IOException, InterruptedException {
            try {
                return write.await(left(write.endNanos).toNanos());
            } catch (TimeoutException late) {
                throw new HttpTimeoutException("no response in time");
            }
        }
    }
}
