package dev.ashlar.store.etcd.local;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.mvcc.ChangeQuery;
import dev.ashlar.mvcc.Changes;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;
import dev.ashlar.store.membership.CutOffShards;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * This store's replica of the keyspaces, and who waits for its changes. The replica may move away, be rebuilt under a new
 * number, or come for the first time. Any thread.
 */
@Singleton
public class LocalKeyspaces {
    /** Staleness of the replica from which the leader is asked for changes. */
    private static final long STALE_MS = 2_000;

    private static final long CATCH_UP_MS = 5_000;
    private static final long SOON_MS = 500;
    /** In place of the revision of a keyspace that was deleted. */
    public static final long GONE = -1;

    private final Vertx vertx;
    private final Replicas replicas;
    private final CutOffShards cutOff;
    private final Map<Integer, Listeners> listeners = new ConcurrentHashMap<>();
    /** Who waits for an entry of the log. */
    private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();

    private final LeaderSilence silence = new LeaderSilence();

    private volatile Replica heard;
    /** The last replica that was seen settled. */
    private volatile Replica settled;

    /** Who waits for changes of one keyspace. */
    private static final class Listeners {
        private final Set<Runnable> tasks = ConcurrentHashMap.newKeySet();
        private volatile long revision;

        void tell(long now) {
            if (now != revision) {
                revision = now;
                tasks.forEach(Runnable::run);
            }
        }
    }

    @Inject
    LocalKeyspaces(Vertx vertx, Replicas replicas, CutOffShards cutOff) {
        this.cutOff = cutOff;
        this.vertx = vertx;
        this.replicas = replicas;
    }

    /** The replica, if it runs. */
    public Optional<Replica> replica() {
        Replica replica = replicas.of(Replicas.KEYSPACES);
        if (replica == null || replica.stopped()) {
            return Optional.empty();
        }
        if (replica != heard) {
            heard = replica;
            replica.kv().listenToKeyspaces(() -> written(replica));
        }
        return Optional.of(replica);
    }

    /** A keyspace in the replica; empty without a replica, and when that does not know the keyspace. */
    public Optional<Seen> seen(int number) {
        return replica().flatMap(replica -> replica.kv().keyspaces().get(number));
    }

    /** Whether there is a replica that has lately had everything the leader had. */
    public boolean isSettled() {
        Optional<Replica> fresh = replica().filter(replica -> replica.group().stalenessMs() < STALE_MS);
        if (fresh.isPresent() && fresh.get() != settled) {
            settled = fresh.get();
        }
        return fresh.isPresent();
    }

    /** Whether the present replica has been settled at any time. */
    public boolean wasSettled() {
        return isSettled() || replica().filter(replica -> replica == settled).isPresent();
    }

    /** Kept by whoever asks the leader while the replica is not settled. */
    public LeaderSilence silence() {
        return silence;
    }

    public boolean hearsLeader() {
        return !silence.isTooLong() || isSettled();
    }

    public boolean isCutOff() {
        return cutOff.contains(Replicas.KEYSPACES);
    }

    private void written(Replica replica) {
        waiting.forEach(Runnable::run);
        VisibleKeyspaces keyspaces = replica.kv().keyspaces();
        listeners.forEach((number, waiters) ->
                waiters.tell(keyspaces.get(number).map(Seen::revision).orElse(GONE)));
    }

    /** Completes when the replica has applied an entry of the log. Fails when that takes long. On an event loop. */
    public Future<Void> applied(long index) {
        return applied(index, CATCH_UP_MS, EtcdError.TIMEOUT);
    }

    /** The same for a watch, which would retry after a timeout: fails with {@link EtcdError#BEHIND}. */
    public Future<Void> appliedForWatch(long index) {
        return applied(index, CATCH_UP_MS, EtcdError.BEHIND);
    }

    /** The same for a caller that can turn to the leader instead: waits only as long as a healthy replica needs. */
    public Future<Void> appliedSoon(long index) {
        return applied(index, SOON_MS, EtcdError.BEHIND);
    }

    /** Fails a call with {@link EtcdError#NO_LEADER} once an election would have ended. On an event loop. */
    public <T> Future<T> withinElection(Future<T> call) {
        Promise<T> result = Promise.promise();
        long deadline = vertx.setTimer(STALE_MS, late -> result.tryFail(EtcdError.NO_LEADER.exception()));
        call.onComplete(result::tryComplete, result::tryFail);
        return result.future().onComplete(done -> vertx.cancelTimer(deadline));
    }

    private Future<Void> applied(long index, long waitMs, EtcdError whenLate) {
        Promise<Void> applied = Promise.promise();
        Context context = vertx.getOrCreateContext();
        Runnable look = () -> {
            if (replica()
                    .filter(replica -> replica.kv().keyspaces().index() >= index)
                    .isPresent()) {
                context.runOnContext(now -> applied.tryComplete());
            }
        };
        waiting.add(look);
        long deadline = vertx.setTimer(waitMs, late -> applied.tryFail(whenLate.exception()));
        look.run();
        return applied.future().onComplete(done -> {
            waiting.remove(look);
            vertx.cancelTimer(deadline);
        });
    }

    /** Tells the listeners of a keyspace a revision that another store has named. */
    public void told(int number, long revision) {
        Listeners waiters = listeners.get(number);
        if (waiters != null) {
            waiters.tell(revision);
        }
    }

    /** Has a task run after each change of a keyspace. Returns what ends that. */
    public Runnable listen(int number, Runnable task) {
        listeners.compute(number, (same, waiters) -> {
            Listeners all = waiters == null ? new Listeners() : waiters;
            all.tasks.add(task);
            return all;
        });
        return () -> listeners.computeIfPresent(number, (same, waiters) -> {
            waiters.tasks.remove(task);
            return waiters.tasks.isEmpty() ? null : waiters;
        });
    }

    /** Compacts the files of a keyspace. A store without a replica has none. On an event loop. */
    public Future<Void> defragment(int number) {
        return replica()
                .map(replica -> Future.fromCompletionStage(replica.kv().defragment(number), vertx.getOrCreateContext()))
                .orElseGet(Future::succeededFuture)
                .recover(logged -> Future.failedFuture(EtcdError.NOT_DEFRAGMENTED.exception()));
    }

    /** Reads a page of changes. Fails with {@link EtcdError#NO_LEADER} when the replica has gone. */
    public Future<Changes> changes(int number, ChangeQuery query) {
        return vertx.executeBlocking(
                () -> {
                    try {
                        return replica()
                                .orElseThrow(EtcdError.NO_LEADER::exception)
                                .kv()
                                .readKeyspace(number, keyspace -> keyspace.changes(query));
                    } catch (IOException closed) {
                        throw EtcdError.NO_LEADER.exception();
                    }
                },
                false);
    }
}
