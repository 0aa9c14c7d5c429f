package dev.ashlar.store.etcd.local;

import java.util.function.BooleanSupplier;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.Message;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.etcd.call.RequestMapper;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.raft.Scope;
import dev.ashlar.store.forward.Deadlines;
import dev.ashlar.store.forward.RequestDeadlines;
import dev.ashlar.store.membership.MigrationGate;
import dev.ashlar.store.replica.Replica;

/** Read barriers of etcd's API: they complete when the local replica is recent enough for a request, and fail while
 * the {@link MigrationGate} closes it. On event loops. */
@Singleton
public class Freshness {
    private final Vertx vertx;
    private final MigrationGate gate;

    private final RequestDeadlines deadlines;

    @Inject
    Freshness(Vertx vertx, RequestDeadlines deadlines, MigrationGate gate) {
        this.gate = gate;
        this.deadlines = deadlines;
        this.vertx = vertx;
    }

    /** Completes when the replica may serve a read. */
    Future<Void> forRead(Replica replica, int number, Message request) {
        if (!replica.isMigrated() || !RequestMapper.isSerializable(request)) {
            return confirmed(replica, number);
        }
        BooleanSupplier canServe = () -> !replica.stopped()
                && replica.kv()
                        .keyspaces()
                        .get(number)
                        .filter(keyspace -> keyspace.revision() >= RequestMapper.revisionNeeded(request))
                        .isPresent();
        return SerializableRead.ready(replica.leads(), canServe, () -> confirmed(replica, number));
    }

    /** Completes when the replica has every write that was acknowledged before the call. */
    public Future<Void> confirmed(Replica replica) {
        return confirmed(replica, Scope.ALL);
    }

    /** Like {@link #confirmed(Replica)}, for one {@link Scope}, such as the number of a keyspace. */
    public Future<Void> confirmed(Replica replica, int scope) {
        return replica.isMigrated()
                ? barrier(replica, scope)
                : barrier(replica, scope).compose(_ -> open(replica));
    }

    /** Like {@link #confirmed(Replica, int)}, for a request that may end a restore for which the migration waits. */
    Future<Void> forRestore(Replica replica, int scope) {
        return gate.awaitsRestore(replica) ? barrier(replica, scope) : confirmed(replica, scope);
    }

    private Future<Void> open(Replica replica) {
        return replica.isMigrated()
                ? Future.succeededFuture()
                : Future.failedFuture((gate.opensSoon(replica) ? EtcdError.NO_LEADER : EtcdError.JOINING).exception());
    }

    /** The read barrier alone, which a closed replica passes too. */
    Future<Void> barrier(Replica replica, int scope) {
        Barrier barrier = new Barrier();
        deadlines.add(barrier, System.nanoTime());
        Context context = vertx.getOrCreateContext();
        replica.group()
                .readBarrier(
                        scope,
                        () -> context.runOnContext(now -> barrier.passed()),
                        failure -> context.runOnContext(now -> barrier.failed()));
        return barrier.result.future();
    }

    /** A read barrier with a deadline: the engine does not end it while the disk keeps the state from being written. */
    private static final class Barrier extends Deadlines.Entry {
        private final Promise<Void> result = Promise.promise();

        void passed() {
            done();
            result.tryComplete();
        }

        void failed() {
            done();
            result.tryFail(EtcdError.NO_LEADER.exception());
        }

        @Override
        protected void expired() {
            failed();
        }
    }
}
