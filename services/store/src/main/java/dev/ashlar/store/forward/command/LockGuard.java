package dev.ashlar.store.forward.command;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;

import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.raft.Command;
import dev.ashlar.store.keyspace.FairExecutor;
import dev.ashlar.store.kv.LeasedLocks;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.LockHolder;
import dev.ashlar.store.replica.Replica;

/**
 * Refuses a lock of {@code /v1/locks} while a client of etcd's API holds its name in {@code default}, in a cluster
 * with one shard. The state machine refuses the reverse: a new entry in etcd's queue while the lock's row exists.
 *
 * <p>Finding an entry takes a scan, which has no place in a command. So the leader reads the queue after it has taken
 * the row, when no further entry can appear, and gives the row back if it finds one. It also reads the queue before,
 * so that a waiting request does not keep taking the row from etcd's clients. Thread-safe.
 */
@Singleton
class LockGuard {
    /** One thread, so that no check falls between another check's read and its note in {@link #returning}. */
    private final FairExecutor checks;

    /** Holds whose release is in flight. Another request of the same owner must not be told that it has one. */
    private final Set<FencingToken> returning = ConcurrentHashMap.newKeySet();

    private interface Check {
        void run() throws IOException;
    }

    @Inject
    LockGuard(Vertx vertx) {
        this.checks = new FairExecutor(vertx, "lock-guard-", 1);
    }

    /** Whether a command needs the guard. A fenced one renews a hold that has passed it. */
    static boolean applies(Replica replica, int format, CommandCall call) {
        return call.fence().isEmpty()
                && format >= DataDirectory.FORMAT_5
                && replica.kv().keyTable().isDefault();
    }

    void acquire(Replica replica, int format, KvCommand.Lock lock, KvCallback told) {
        Consumer<KvResult> checkAgain = result -> {
            if (result instanceof KvResult.LockHeld held) {
                check(() -> confirm(replica, format, lock, held, told), told, Command.Failure.UNKNOWN);
            } else {
                told.applied(result);
            }
        };
        check(
                () -> etcdHolder(replica, lock)
                        .ifPresentOrElse(
                                holder -> told.applied(refusal(holder)),
                                () -> submit(replica, format, lock, Optional.empty(), checkAgain, told::failed)),
                told,
                Command.Failure.OVERLOADED);
    }

    private void confirm(Replica replica, int format, KvCommand.Lock lock, KvResult.LockHeld held, KvCallback told)
            throws IOException {
        FencingToken hold = new FencingToken(lock.name(), held.token());
        Optional<LockHolder> other = etcdHolder(replica, lock);
        if (other.isPresent() && returning.add(hold)) {
            submit(
                    replica,
                    format,
                    new KvCommand.Unlock(lock.name(), lock.owner()),
                    Optional.of(hold),
                    released -> {
                        returning.remove(hold);
                        told.applied(refusal(other.get()));
                    },
                    failure -> {
                        returning.remove(hold);
                        told.failed(Command.Failure.UNKNOWN);
                    });
            return;
        }
        boolean stands = other.isEmpty()
                && !returning.contains(hold)
                && replica.kv()
                        .lockHolder(lock.name(), replica.nowMs())
                        .filter(holder -> holder.token() == held.token())
                        .isPresent();
        if (stands) {
            told.applied(held);
        } else {
            acquire(replica, format, lock, told);
        }
    }

    private void check(Check check, KvCallback told, Command.Failure otherwise) {
        boolean isQueued = checks.tryExecute(Keyspaces.DEFAULT, () -> {
            try {
                check.run();
            } catch (IOException closedOrUnreadable) {
                told.failed(otherwise);
            }
        });
        if (!isQueued) {
            told.failed(otherwise);
        }
    }

    private static Optional<LockHolder> etcdHolder(Replica replica, KvCommand.Lock lock) throws IOException {
        return replica.kv()
                .readKeyspace(Keyspaces.DEFAULT, view -> new LeasedLocks(view, Keyspaces.DEFAULT, replica.nowMs())
                        .etcdHolder(lock.name()));
    }

    private static KvResult refusal(LockHolder holder) {
        return new KvResult.LockRefused(holder.owner(), holder.token(), holder.leftMs());
    }

    private static void submit(
            Replica replica,
            int format,
            KvCommand command,
            Optional<FencingToken> fence,
            Consumer<KvResult> applied,
            Consumer<Command.Failure> failed) {
        KvCallback callback = new KvCallback() {
            @Override
            public void applied(KvResult result) {
                applied.accept(result);
            }

            @Override
            public void failed(Command.Failure failure) {
                failed.accept(failure);
            }
        };
        replica.group()
                .submit(KvSubmission.of(
                        command, format, replica.nowMs(), Optional.empty(), fence, KeyspaceRef.KEY_TABLE, callback));
    }
}
