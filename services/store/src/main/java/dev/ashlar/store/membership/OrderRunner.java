package dev.ashlar.store.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

import org.jboss.logging.Logger;

import dev.ashlar.common.cluster.Order;
import dev.ashlar.common.cluster.OrderResult;
import dev.ashlar.common.cluster.OrderType;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ReplicaKind;
import dev.ashlar.raft.Member;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.ReplicaReports;
import dev.ashlar.store.replica.Replicas;

/**
 * Executor for the orders of the coordinators. It has threads of its own, since a membership change may take as long as
 * a shard has no quorum.
 *
 * <ol>
 *   <li>An order that comes again while it runs is not started again.
 *   <li>Its result waits for the next heartbeat. If that heartbeat is lost, the order comes again and is executed
 *       again, which is harmless.
 *   <li>A leadership transfer succeeds at once on a replica that no longer leads. The reports tell who leads now, and
 *       an order that comes again after its success has not failed.
 *   <li>An order that waited for a thread is skipped if the last heartbeat did not bring it again: the coordinator gave
 *       it up.
 *   <li>A membership change is executed only on the members that it was decided for, so a late order changes nothing.
 * </ol>
 */
final class OrderRunner implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(OrderRunner.class);
    private static final int THREADS = 4;
    private static final int QUEUE_MAX = 1_024;
    private static final long CHANGE_TIMEOUT_MS = 60_000;

    private final Replicas replicas;
    private final ExecutorService threads;
    private final Map<Long, Order> running = new ConcurrentHashMap<>();
    private final Map<Long, OrderResult> results = new ConcurrentHashMap<>();

    /** Ids of the orders in the last heartbeat. */
    private volatile Set<Long> orderedNow = Set.of();

    OrderRunner(Replicas replicas) {
        this(
                replicas,
                new ThreadPoolExecutor(
                        THREADS,
                        THREADS,
                        0,
                        TimeUnit.MILLISECONDS,
                        new LinkedBlockingQueue<>(QUEUE_MAX),
                        Thread.ofPlatform().daemon().name("orders-", 0).factory(),
                        new ThreadPoolExecutor.DiscardPolicy()));
    }

    OrderRunner(Replicas replicas, ExecutorService threads) {
        this.replicas = replicas;
        this.threads = threads;
    }

    /** Starts the orders that are neither running nor waiting to be reported. */
    void take(List<Order> orders) {
        if (orders == null) {
            return;
        }
        orderedNow = orders.stream().map(Order::id).collect(Collectors.toUnmodifiableSet());
        for (Order order : orders) {
            if (!results.containsKey(order.id())
                    && running.size() < QUEUE_MAX
                    && running.putIfAbsent(order.id(), order) == null) {
                threads.execute(() -> run(order));
            }
        }
    }

    /** Results for the next heartbeat. They stay until {@link #reported}. */
    List<OrderResult> results() {
        return new ArrayList<>(results.values());
    }

    /** Removes results that a coordinator has received. */
    void reported(List<OrderResult> told) {
        told.forEach(result -> results.remove(result.id(), result));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private void run(Order order) {
        if (!orderedNow.contains(order.id())) {
            running.remove(order.id());
            return;
        }
        OrderResult result;
        try {
            perform(order);
            result = new OrderResult(order.id(), true, "");
            LOG.infof("order %d done: %s shard %d %s", order.id(), order.type(), order.shard(), order.target());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            result = new OrderResult(order.id(), false, "the store is stopping");
        } catch (Exception failed) {
            Throwable cause =
                    failed instanceof ExecutionException && failed.getCause() != null ? failed.getCause() : failed;
            String detail = cause.getMessage() == null ? cause.toString() : cause.getMessage();
            result = new OrderResult(order.id(), false, detail);
            LOG.warnf("order %d failed: %s shard %d: %s", order.id(), order.type(), order.shard(), detail);
        }
        results.put(order.id(), result);
        running.remove(order.id());
    }

    private void perform(Order order) throws Exception {
        Member target = member(order.target());
        switch (isForSeed(order) ? OrderType.SEED_REPLICA : OrderType.of(order.type())) {
            case CREATE_REPLICA ->
                replicas.create(
                        order.shard(), target, members(order, ReplicaKind.VOTER), members(order, ReplicaKind.LEARNER));
            case SEED_REPLICA -> replicas.createFromSeed(order.shard(), target);
            case DESTROY_REPLICA -> replicas.destroy(order.shard(), target.replicaId());
            case ADD_LEARNER -> await(replicaToChange(order).group().addLearner(target));
            case PROMOTE -> await(replicaToChange(order).group().promote(target));
            case REMOVE -> await(replicaToChange(order).group().remove(target));
            case TRANSFER_LEADER -> transfer(replica(order), target);
            case UNKNOWN -> throw new IllegalArgumentException("this version does not know the order " + order.type());
        }
    }

    /** Protects the seed from an order that would create an empty replica in its place. */
    private boolean isForSeed(Order order) {
        return OrderType.of(order.type()) == OrderType.CREATE_REPLICA
                && order.members().equals(List.of(order.target()))
                && replicas.seed().filter(seed -> seed.holds(order.shard())).isPresent();
    }

    static void transfer(Replica replica, Member target)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (replica.leads()) {
            await(replica.group().transferLeadership(target));
        }
    }

    private static void await(CompletableFuture<Void> change)
            throws InterruptedException, ExecutionException, TimeoutException {
        change.get(CHANGE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private Replica replica(Order order) {
        Replica replica = replicas.of(order.shard());
        if (replica == null) {
            throw new IllegalStateException("no replica of shard " + order.shard() + " runs here");
        }
        return replica;
    }

    private Replica replicaToChange(Order order) {
        Replica replica = replica(order);
        Set<ReplicaInfo> decidedFor = Set.copyOf(order.members());
        Set<ReplicaInfo> now = Set.copyOf(ReplicaReports.members(replica.group().status()));
        if (!decidedFor.isEmpty() && !now.equals(decidedFor) && !isDone(order, now)) {
            throw new IllegalStateException(
                    "the members of shard " + order.shard() + " have changed since this order was decided");
        }
        return replica;
    }

    private static boolean isDone(Order order, Set<ReplicaInfo> members) {
        Optional<ReplicaInfo> target = members.stream()
                .filter(member -> member.replica() == order.target().replica())
                .findFirst();
        return switch (OrderType.of(order.type())) {
            case ADD_LEARNER -> target.isPresent();
            case PROMOTE -> target.filter(ReplicaInfo::votes).isPresent();
            case REMOVE -> target.isEmpty();
            default -> false;
        };
    }

    private static Member member(ReplicaInfo info) {
        return new Member(info.store(), info.replica());
    }

    private static List<Member> members(Order order, ReplicaKind kind) {
        return order.members().stream()
                .filter(info -> info.kind().equals(kind.word()))
                .map(OrderRunner::member)
                .toList();
    }
}
