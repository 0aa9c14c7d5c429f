package dev.ashlar.store.forward.command;

import java.io.IOException;
import java.util.Optional;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.Scope;
import dev.ashlar.store.keyspace.FairExecutor;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.RangeKeys;
import dev.ashlar.store.replica.Replica;

/**
 * What the leader of a shard looks up before a command goes into the log, or in place of it. Later writes of the shard
 * wait while an entry is applied, so searches have no place there.
 *
 * <ol>
 *   <li>The deletion of a range: finds its keys, and has them deleted by name ({@link KvSubmission#ofKeys}). With an
 *       idempotency key the log gets a {@link KvCommand.DeleteRange}, since the shard remembers the answer to one
 *       command, and a leader of an earlier version must be able to give that answer again.
 *   <li>A transaction that changes nothing: reads the keys as they are at one moment, and writes nothing to the log.
 *   <li>The locks that are held.
 * </ol>
 *
 * <p>All are as linearizable as a read of a key: they run after a quorum has confirmed the leader. From any
 * thread; blocking work runs on threads of its own.
 */
@Singleton
public class LeaderLookups {

    /** A search may pass over many deleted rows, and reads do not wait for it. */
    private final FairExecutor searches;

    private final FairExecutor reads;

    private interface Work {
        void run() throws IOException;
    }

    @Inject
    LeaderLookups(Vertx vertx) {
        this.searches = new FairExecutor(vertx, "range-search-", 1);
        this.reads = new FairExecutor(vertx, "txn-read-", 2);
    }

    /** Whether the leader answers this command from its state. */
    static boolean isRead(CommandCall call) {
        return call.command() instanceof KvCommand.Txn txn && txn.readsOnly() && isPlain(call);
    }

    /** Whether the leader finds the keys of this range deletion before it proposes anything. */
    static boolean isSearch(CommandCall call) {
        return call.command() instanceof KvCommand.DeleteRange && call.fence().isEmpty();
    }

    /** Whether a command has neither an idempotency key nor a fence: only the log says what they mean. */
    private static boolean isPlain(CommandCall call) {
        return call.idempotencyKey().isEmpty() && call.fence().isEmpty();
    }

    /** Answers a transaction that changes nothing. */
    void read(Replica replica, KeyspaceRef keyspace, KvCommand.Txn txn, KvCallback told) {
        whenLeading(
                replica,
                keyspace.tenant(),
                reads,
                told,
                () -> told.applied(replica.kv().keys(keyspace).read(txn)));
    }

    /** Answers with {@link KvResult.HeldLocks}. */
    void find(Replica replica, KeyspaceRef keyspace, KvCommand.FindLocks question, KvCallback told) {
        whenLeading(
                replica,
                keyspace.isKeyTable() ? Scope.ALL : keyspace.tenant(),
                searches,
                told,
                () -> told.applied(replica.kv().keys(keyspace).heldLocks(question, replica.nowMs())));
    }

    /** Deletes one part of a range; {@code told} gets {@link KvResult.RangeDeleted}. */
    void delete(Replica replica, CommandCall call, KvCommand.DeleteRange range, int format, KvCallback told) {
        KeyspaceRef keyspace = call.keyspace();
        Optional<String> idempotencyKey = call.idempotencyKey();
        whenLeading(replica, keyspace.tenant(), searches, told, () -> {
            RangeKeys found = replica.kv().keys(keyspace).rangeKeys(range);
            if (idempotencyKey.isPresent()) {
                LogGate.submit(
                        replica,
                        call,
                        KvSubmission.ofRange(
                                range, found, format, replica.nowMs(), idempotencyKey.get(), keyspace, told));
            } else if (found.keys().isEmpty()) {
                told.applied(new KvResult.RangeDeleted(0, found.boundary(), found.lastKey()));
            } else {
                replica.group().submit(KvSubmission.ofKeys(found, format, replica.nowMs(), keyspace, told));
            }
        });
    }

    private static void whenLeading(Replica replica, int scope, FairExecutor threads, KvCallback told, Work work) {
        int keyspace = scope == Scope.ALL ? KeyspaceRef.KEY_TABLE.tenant() : scope;
        replica.readBarrier(scope, Limits.WRITE_TIMEOUT_MS, () -> execute(threads, keyspace, told, work), told::failed);
    }

    private static void execute(FairExecutor threads, int keyspace, KvCallback told, Work work) {
        boolean isQueued = threads.tryExecute(keyspace, () -> {
            try {
                work.run();
            } catch (ApiException closed) {
                told.applied(new KvResult.Rejected(closed.code(), closed.getMessage()));
            } catch (IOException unreadable) {
                told.applied(new KvResult.Rejected(
                        ErrorCode.NO_LEADER,
                        "the leader cannot read its data; another replica will lead soon. Nothing was changed: "
                                + unreadable.getMessage()));
            }
        });
        if (!isQueued) {
            told.failed(Command.Failure.OVERLOADED);
        }
    }
}
