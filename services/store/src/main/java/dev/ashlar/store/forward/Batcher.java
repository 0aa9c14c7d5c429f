package dev.ashlar.store.forward;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

import io.vertx.core.Vertx;

/**
 * Sender of the calls of one protocol and keyspace to the leader of one shard, which puts concurrent calls into one message.
 *
 * <ol>
 *   <li>Small calls leave at the end of the event loop's round. While {@value #IN_FLIGHT_MAX} batches are in flight, they
 *       wait for one of them. So a lone call waits for nobody, and many cost little more than one.
 *   <li>A full batch leaves at once, which bounds the queue. A batch for a former leader, or one that has been in flight
 *       for {@value #STALLED_MS} ms, makes nobody wait.
 *   <li>A call that is large or may take long has a message of its own, and neither waits for batches nor delays them.
 *       Such calls queue beyond their {@linkplain ConnectionShares share of the connections}.
 *   <li>A store that does not lead executes nothing and names the leader. The message is then sent there, once.
 *   <li>Nothing is sent to a leader that {@linkplain Forwarder#isFrozen seems frozen}, since the outcome would be unknown.
 *       Held calls can go to the next leader safely.
 * </ol>
 *
 * <p>Belongs to one event loop.
 */
final class Batcher<Q, R> {
    static final int IN_FLIGHT_MAX = 2;
    static final int FULL_REQUESTS = 64;
    static final int FULL_BYTES = 256 << 10;

    /** Size above which a call has a message of its own. */
    static final int SMALL_BYTES_MAX = 64 << 10;

    /** Longer than an election: calls that wait behind a frozen leader are still unsent, and safe to send to the next. */
    static final long STALLED_MS = 2_000;

    private static final long CHECK_INTERVAL_MS = 100;

    /** Batch without a response; compared by identity. */
    private static final class InFlight {
        private final long sentNanos;
        private final String address;

        InFlight(String address, long sentNanos) {
            this.sentNanos = sentNanos;
            this.address = address;
        }
    }

    private final Vertx vertx;
    private final Forwarder forwarder;
    private final Protocol<Q, R> protocol;
    private final int shard;
    private final LongSupplier nanoClock;
    private final IntConsumer sent;
    private final List<InFlight> inFlight = new ArrayList<>();

    private List<ShardCall<Q, R>> queue = new ArrayList<>();
    private final ConnectionShares connections;
    private final Queue<ShardCall<Q, R>> unbatched = new ArrayDeque<>();
    private int unbatchedInFlight;
    private boolean isSendingUnbatched;
    private int queuedRequests;
    private long queuedBytes;
    private boolean isFlushScheduled;
    private boolean isCheckScheduled;

    /** @param sent is told the number of requests in each message */
    Batcher(
            Vertx vertx,
            Forwarder forwarder,
            ConnectionShares connections,
            Protocol<Q, R> protocol,
            int shard,
            LongSupplier nanoClock,
            IntConsumer sent) {
        this.vertx = vertx;
        this.forwarder = forwarder;
        this.connections = connections;
        this.protocol = protocol;
        this.shard = shard;
        this.nanoClock = nanoClock;
        this.sent = sent;
    }

    /** Sends the pending requests of a call, and ends its attempt. */
    void add(ShardCall<Q, R> call) {
        long bytes = batchBytes(call);
        if (bytes > SMALL_BYTES_MAX) {
            unbatched.add(call);
            sendUnbatched();
            return;
        }
        queue.add(call);
        queuedRequests += call.pending().size();
        queuedBytes += bytes;
        if (isFull()) {
            flush();
        } else if (!isFlushScheduled) {
            isFlushScheduled = true;
            vertx.runOnContext(now -> {
                isFlushScheduled = false;
                flush();
            });
        }
    }

    boolean isIdle() {
        return queue.isEmpty() && inFlight.isEmpty() && unbatchedInFlight == 0;
    }

    private void sendUnbatched() {
        // A call that is not sent ends at once. Thousands of them must not recurse.
        if (isSendingUnbatched) {
            return;
        }
        isSendingUnbatched = true;
        try {
            while (!unbatched.isEmpty() && connections.tryTake(unbatchedInFlight)) {
                unbatchedInFlight++;
                send(List.of(unbatched.remove()), forwarder.leaderOf(shard), false, true, () -> {
                    unbatchedInFlight--;
                    connections.release();
                    sendUnbatched();
                });
            }
        } finally {
            isSendingUnbatched = false;
        }
    }

    private long batchBytes(ShardCall<Q, R> call) {
        if (call.pending().size() >= FULL_REQUESTS || call.needsOwnMessage()) {
            return Long.MAX_VALUE;
        }
        long sum = 0;
        for (Q request : call.pending()) {
            OptionalInt bytes = protocol.batchBytes(request);
            if (bytes.isEmpty()) {
                return Long.MAX_VALUE;
            }
            sum += bytes.getAsInt();
        }
        return sum;
    }

    private boolean isFull() {
        return queuedRequests >= FULL_REQUESTS || queuedBytes >= FULL_BYTES;
    }

    private void flush() {
        if (queue.isEmpty()) {
            return;
        }
        String address = forwarder.leaderOf(shard);
        long nowNanos = nanoClock.getAsLong();
        inFlight.removeIf(batch -> !batch.address.equals(address)
                || nowNanos - batch.sentNanos > TimeUnit.MILLISECONDS.toNanos(STALLED_MS));
        if (inFlight.size() >= IN_FLIGHT_MAX && !isFull() && !forwarder.isFrozen(shard, address)) {
            scheduleCheck();
            return;
        }
        List<ShardCall<Q, R>> calls = queue;
        queue = new ArrayList<>();
        queuedRequests = 0;
        queuedBytes = 0;
        InFlight batch = new InFlight(address, nowNanos);
        inFlight.add(batch);
        send(calls, address, true, true, () -> {
            inFlight.remove(batch);
            flush();
        });
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            vertx.setTimer(CHECK_INTERVAL_MS, now -> {
                isCheckScheduled = false;
                flush();
            });
        }
    }

    /** @param afterwards runs when the attempts of all calls have ended */
    private void send(
            List<ShardCall<Q, R>> offered, String address, boolean isBatch, boolean followsHint, Runnable afterwards) {
        List<ShardCall<Q, R>> calls = new ArrayList<>(offered.size());
        List<Q> requests = new ArrayList<>(offered.size());
        boolean isFrozen = forwarder.isFrozen(shard, address);
        for (ShardCall<Q, R> call : offered) {
            if (address.isEmpty()) {
                call.failed(Failure.noLeader(shard, "it may be electing one"));
            } else if (isFrozen) {
                call.hold();
            } else if (call.departs()) {
                calls.add(call);
                requests.addAll(call.pending());
            }
        }
        if (calls.isEmpty()) {
            afterwards.run();
            return;
        }
        sent.accept(requests.size());
        Protocol.Message message = protocol.encode(shard, requests)
                .sentAs(isBatch, !calls.getFirst().readsOnly());
        forwarder.send(
                shard, address, message, () -> calls.stream().allMatch(ShardCall::isAbandonedRead), forwarded -> {
                    String hint = hint(forwarded).orElse("");
                    if (followsHint && !hint.isEmpty() && !hint.equals(address)) {
                        calls.forEach(ShardCall::turnedAway);
                        send(calls, hint, isBatch, false, afterwards);
                    } else {
                        received(calls, requests, address, forwarded);
                        afterwards.run();
                    }
                });
    }

    /** Present when the store does not lead and has executed nothing: the leader's address, or an empty string. */
    private static Optional<String> hint(Forwarded forwarded) {
        return forwarded instanceof Forwarded.Answered response
                ? Optional.ofNullable(response.headers().get(Forwarder.NOT_LEADER))
                : Optional.empty();
    }

    private void received(List<ShardCall<Q, R>> calls, List<Q> requests, String address, Forwarded forwarded) {
        Optional<List<Result<R>>> results = forwarded instanceof Forwarded.Answered response
                        && hint(forwarded).isEmpty()
                ? protocol.decode(shard, requests, response, forwarder.nameOf(address))
                        .filter(decoded -> decoded.size() == requests.size())
                : Optional.empty();
        if (results.isEmpty()) {
            Failure failure = failure(address, forwarded);
            calls.forEach(call -> call.failed(failure));
            return;
        }
        int from = 0;
        for (ShardCall<Q, R> call : calls) {
            int to = from + call.pending().size();
            call.ended(results.get().subList(from, to));
            from = to;
        }
    }

    private Failure failure(String address, Forwarded forwarded) {
        return switch (forwarded) {
            case Forwarded.NotSent(String reason) ->
                Failure.noLeader(shard, "the store at " + address + " cannot be reached (" + reason + ")");
            case Forwarded.Lost _ -> Failure.unknown("the leader of shard " + shard + " gave no response");
            case Forwarded.Answered response ->
                hint(response).isPresent()
                        ? Failure.noLeader(shard, "leadership is moving")
                        : failure(address, response.status());
        };
    }

    /** A store responds with 4xx or 503 only before it executes anything. */
    private Failure failure(String address, int status) {
        if (status == 429) {
            return Failure.overloaded(shard);
        }
        return status / 100 == 4 || status == 503
                ? Failure.noLeader(shard, "the store at " + address + " responds with status " + status)
                : Failure.unknown("the leader of shard " + shard + " gave no valid response");
    }
}
