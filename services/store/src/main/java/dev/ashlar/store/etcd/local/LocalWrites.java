package dev.ashlar.store.etcd.local;

import java.io.IOException;
import java.util.function.IntPredicate;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.common.Limits;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseRevokeResponse;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.MvccKeyspace;
import dev.ashlar.raft.Command;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.replica.Replica;

/** Submits commands of keyspaces to the log of the local replica, which leads. On event loops. */
@Singleton
public class LocalWrites {
    private final Vertx vertx;
    private final ThisStore store;
    private final LocalReads reads;
    private final Budget budget;
    private final LeaseLimit leases = new LeaseLimit(Limits.LEASES_MAX, System::nanoTime);

    @Inject
    LocalWrites(Vertx vertx, StoreMemory memory, ThisStore store, LocalReads reads) {
        this.vertx = vertx;
        this.store = store;
        this.reads = reads;
        this.budget = memory.budget();
    }

    /** Throws if a client's command would exceed the limit on leases. */
    void admit(Replica replica, KeyspaceCommand.Builder command) {
        int number = command.getKeyspace();
        if (command.hasLeaseGrant()) {
            leases.admit(number, () -> reads.measure(replica, number, all -> all.leaseCount(Limits.LEASES_MAX)));
        }
    }

    /** Submits a client's command for one term, once the budget has room for its response. */
    Future<ByteString> change(Replica replica, KeyspaceCommand.Builder command, int term, Asker asker) {
        int number = command.getKeyspace();
        try {
            return ResponseMemory.ofCommand(
                    budget.account(number),
                    replica.kv().responseBytes(command.build()),
                    !asker.isBatched(),
                    () -> submit(replica, command, term)
                            .compose(applied -> finished(replica, number, applied))
                            .map(applied -> store.encode(applied, asker)));
        } catch (IOException unreadable) {
            return Future.failedFuture(LocalReads.failure(unreadable));
        }
    }

    /**
     * Continues the revocation of a large lease until all its keys are gone. The lease has ended by then, so every failure is an
     * unknown outcome; the next leader deletes the rest.
     */
    private Future<Applied> finished(Replica replica, int number, Applied applied) {
        if (!MvccKeyspace.isUnfinished(applied)) {
            return Future.succeededFuture(applied);
        }
        return submit(
                        replica,
                        KeyspaceCommand.newBuilder().setKeyspace(number).setCleaning(Cleaning.getDefaultInstance()))
                .recover(failed -> Future.failedFuture(EtcdError.TIMEOUT.exception()))
                .compose(step -> finished(replica, number, step))
                .map(last -> new Applied(LeaseRevokeResponse.getDefaultInstance(), last.revision()));
    }

    /** Drops the lease counts of deleted keyspaces. */
    public void forget(IntPredicate isDeleted) {
        leases.forget(isDeleted);
    }

    /** Submits a command without admission. */
    public Future<Applied> submit(Replica replica, KeyspaceCommand.Builder command) {
        return submit(replica, command, Command.ANY_TERM);
    }

    private Future<Applied> submit(Replica replica, KeyspaceCommand.Builder command, int term) {
        if (store.format() < DataDirectory.FORMAT_5 && KeyspaceSubmission.hasTtls(command.getRestoration())) {
            return Future.failedFuture(EtcdError.NO_LEADER.exception()); // The finalize has not reached this store yet.
        }
        Promise<Applied> answer = Promise.promise();
        Context context = vertx.getOrCreateContext();
        long deadline = vertx.setTimer(Limits.WRITE_TIMEOUT_MS, late -> answer.tryFail(EtcdError.TIMEOUT.exception()));
        KeyspaceCommand stamped = KeyspaceSubmission.stamped(command, replica.nowMs(), store.format());
        replica.group().submit(new KeyspaceSubmission(stamped, term, new KeyspaceSubmission.Callback() {
            @Override
            public void applied(Applied applied) {
                context.runOnContext(now -> answer.tryComplete(applied));
            }

            @Override
            public void refused(EtcdException error) {
                context.runOnContext(now -> answer.tryFail(error));
            }

            @Override
            public void failed(Command.Failure failure) {
                context.runOnContext(now -> answer.tryFail(
                        Failure.of(replica.shard(), failure).etcdError().exception()));
            }
        }));
        return answer.future().onComplete(done -> vertx.cancelTimer(deadline));
    }
}
