package dev.ashlar.store.forward;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

import dev.ashlar.common.Limits;

/**
 * The client through which requests of both APIs reach the leader of their shard, on this store or on another one.
 *
 * <p>A {@link ShardCall} retries what is safe to retry, a {@link Batcher} puts concurrent calls into one message, and a
 * {@link Protocol} translates. Must be called on an event loop. The future completes on the same loop and never fails.
 * Unless this store executes a read itself, that takes {@link Limits#WRITE_TIMEOUT_MS} at most.
 */
@Singleton
public class LeaderClient {
    /** For a request that goes on when its client has gone. */
    public static final BooleanSupplier NEVER_CANCELLED = () -> false;

    /** Interval at which an event loop drops its idle batchers, such as those of deleted keyspaces. */
    static final long SWEEP_MS = 5_000;

    /** A batch waits for its slowest call, so keyspaces, reads and keep-alives each have batches of their own. */
    private record Destination(Protocol<?, ?> protocol, int shard, int keyspace, boolean readsOnly, boolean isUrgent) {}

    private final Vertx vertx;
    private final Forwarder forwarder;
    private final LeaderChanges changes;
    private final RequestDeadlines deadlines;
    private final LongSupplier nanoClock;
    private final DistributionSummary messageSizes;
    private final ThreadLocal<Map<Destination, Batcher<?, ?>>> batchers = ThreadLocal.withInitial(HashMap::new);
    private final ThreadLocal<ConnectionShares> connections = ThreadLocal.withInitial(ConnectionShares::new);

    @Inject
    LeaderClient(
            Vertx vertx,
            Forwarder forwarder,
            LeaderChanges changes,
            RequestDeadlines deadlines,
            MeterRegistry registry) {
        this(vertx, forwarder, changes, deadlines, registry, System::nanoTime);
    }

    LeaderClient(
            Vertx vertx,
            Forwarder forwarder,
            LeaderChanges changes,
            RequestDeadlines deadlines,
            MeterRegistry registry,
            LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.messageSizes = DistributionSummary.builder("ashlar_forwarded_batch_size")
                .description("Requests in each message that this store has sent to a leader")
                .register(registry);
        this.vertx = vertx;
        this.forwarder = forwarder;
        this.changes = changes;
        this.deadlines = deadlines;
    }

    /**
     * Has the leader execute a request.
     *
     * @param isCancelled whether the client has gone. From then on the request is not sent, and a read is aborted
     */
    public <Q, R> Future<Result<R>> send(Protocol<Q, R> protocol, int shard, Q request, BooleanSupplier isCancelled) {
        return sendAll(protocol, shard, List.of(request), isCancelled).map(List::getFirst);
    }

    /** Has the leader execute requests in their order. Each has a result of its own. */
    public <Q, R> Future<List<Result<R>>> sendAll(
            Protocol<Q, R> protocol, int shard, List<Q> requests, BooleanSupplier isCancelled) {
        LeaderWait wait = new LeaderWait(changes, shard, Limits.LEADER_WAIT_MS, nanoClock);
        return start(new ShardCall<>(protocol, shard, requests, isCancelled, wait, this::forward));
    }

    /**
     * Executes a request that another store has forwarded: here and once, so that no loop can form. That store retries.
     */
    public <Q, R> Future<Result<R>> serve(Protocol<Q, R> protocol, int shard, Q request) {
        ShardCall<Q, R> call = new ShardCall<>(
                protocol,
                shard,
                List.of(request),
                NEVER_CANCELLED,
                new LeaderWait(changes, shard, 0),
                refused -> refused.failed(Failure.noLeader(shard, "this store does not lead it")));
        return start(call).map(List::getFirst);
    }

    /** Address of a shard's leader, as a hint for another store; empty when it is unknown. */
    public String leaderOf(int shard) {
        return forwarder.leaderOf(shard);
    }

    private <Q, R> Future<List<Result<R>>> start(ShardCall<Q, R> call) {
        deadlines.add(call, nanoClock.getAsLong());
        call.attempt();
        return call.results();
    }

    @SuppressWarnings("unchecked") // The key holds the protocol, which fixes the types.
    private <Q, R> void forward(ShardCall<Q, R> call) {
        boolean isUrgent = !call.pending().isEmpty()
                && call.protocol().isUrgent(call.pending().getFirst());
        int keyspace = call.pending().isEmpty()
                ? 0
                : call.protocol().keyspace(call.pending().getFirst());
        Destination destination = new Destination(call.protocol(), call.shard(), keyspace, call.readsOnly(), isUrgent);
        Map<Destination, Batcher<?, ?>> ofLoop = batchers.get();
        if (ofLoop.isEmpty()) {
            scheduleSweep(ofLoop);
        }
        Batcher<Q, R> batcher = (Batcher<Q, R>) ofLoop.computeIfAbsent(
                destination,
                _ -> new Batcher<>(
                        vertx,
                        forwarder,
                        connections.get(),
                        call.protocol(),
                        call.shard(),
                        nanoClock,
                        messageSizes::record));
        batcher.add(call);
    }

    private void scheduleSweep(Map<Destination, Batcher<?, ?>> ofLoop) {
        vertx.setTimer(SWEEP_MS, now -> {
            ofLoop.values().removeIf(Batcher::isIdle);
            if (!ofLoop.isEmpty()) {
                scheduleSweep(ofLoop);
            }
        });
    }

    /** Number of batchers that this event loop holds. */
    int batcherCount() {
        return batchers.get().size();
    }
}
