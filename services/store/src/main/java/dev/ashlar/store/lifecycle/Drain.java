package dev.ashlar.store.lifecycle;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import org.jboss.logging.Logger;

import dev.ashlar.raft.Member;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Moves every leadership off this store (S6).
 *
 * <ol>
 *   <li>Each shard that this store leads is asked to hand over to the voter that has most of its log: one hand-over at
 *       a time for a shard, all shards at once.
 *   <li>This goes on until the store leads nothing or the time is over, since a leadership may come back in the
 *       meantime.
 *   <li>A voter that did not take over, because it does not answer or lags, is asked again only after another voter.
 *   <li>A shard without another voter that follows keeps its leader. Its data is unavailable while this store is away.
 * </ol>
 */
@Singleton
public class Drain {
    private static final Logger LOG = Logger.getLogger(Drain.class);
    private static final long POLL_INTERVAL_MS = 20;

    private final Replicas replicas;

    @Inject
    Drain(Replicas replicas) {
        this.replicas = replicas;
    }

    /** Blocks until this store leads no shard, at most {@code timeoutMs}. Returns whether it leads none. */
    public boolean run(long timeoutMs) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        Map<Integer, Move> moving = new HashMap<>();
        while (true) {
            List<Replica> led = replicas.all().stream()
                    .filter(Replica::leads)
                    .filter(replica -> replica.group().status().voters().size() > 1)
                    .toList();
            if (led.isEmpty()) {
                return true;
            }
            if (System.nanoTime() - endNanos >= 0) {
                LOG.warnf(
                        "still leading %d shards after %d ms; each elects a new leader if this store exits",
                        led.size(), timeoutMs);
                return false;
            }
            for (Replica replica : led) {
                Move move = moving.get(replica.shard());
                Set<Member> refused = move == null ? Set.of() : move.refused();
                Optional<Member> successor = replica.bestSuccessor(refused);
                if ((move == null || move.done().isDone()) && successor.isPresent()) {
                    moving.put(
                            replica.shard(),
                            new Move(successor.get(), replica.group().transferLeadership(successor.get())));
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_INTERVAL_MS));
        }
    }

    /** Requested hand-over of one shard's leadership. */
    private record Move(Member to, CompletableFuture<Void> done) {
        Set<Member> refused() {
            return done.isCompletedExceptionally() ? Set.of(to) : Set.of();
        }
    }
}
