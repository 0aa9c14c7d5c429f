package dev.ashlar.store.forward.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.raft.Command;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.forward.Deadlines;
import dev.ashlar.store.forward.RequestDeadlines;
import dev.ashlar.store.kv.KeyReader;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.command.TxnResult;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.KeyTableStatus;
import dev.ashlar.store.membership.MigrationGate;
import dev.ashlar.store.replica.LoginGate;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/** Executor of commands on the store that leads their shard, for its own clients and for other stores. On event loops. */
@Singleton
public class LocalCommands {
    /** The values in a result exist as themselves, as JSON and in the buffer of the connection. */
    private static final int RESULT_COPIES = 3;

    private final Vertx vertx;
    private final Replicas replicas;
    private final RequestDeadlines deadlines;
    private final LeaderLookups lookups;
    private final LockGuard guard;
    private final Budget budget;
    private final LoginGate logins;
    private final MigrationGate gate;

    @Inject
    LocalCommands(
            Vertx vertx,
            Replicas replicas,
            RequestDeadlines deadlines,
            LeaderLookups lookups,
            LockGuard guard,
            StoreMemory memory,
            LoginGate logins,
            MigrationGate gate) {
        this.gate = gate;
        this.logins = logins;
        this.budget = memory.budget();
        this.vertx = vertx;
        this.replicas = replicas;
        this.deadlines = deadlines;
        this.lookups = lookups;
        this.guard = guard;
    }

    /**
     * Submits commands in their order. The future completes on the caller's event loop, within the write timeout.
     *
     * @return empty when this store does not lead the shard; nothing was submitted then
     */
    public Optional<Future<List<GroupResult>>> execute(int shard, List<CommandCall> calls) {
        Replica replica = replicas.of(shard);
        if (replica == null || !replica.leads() || gate.opensSoon(replica)) {
            return Optional.empty();
        }
        Collector collector = new Collector(vertx.getOrCreateContext(), calls.size());
        deadlines.add(collector, System.nanoTime());
        for (int i = 0; i < calls.size(); i++) {
            KvCallback told = collector.callback(i);
            try {
                submit(replica, calls.get(i), told, collector);
            } catch (ApiException refused) {
                // The commands before it are submitted already.
                told.applied(new KvResult.Rejected(refused.code(), refused.getMessage()));
            }
        }
        return Optional.of(collector.all.future());
    }

    private void submit(Replica replica, CommandCall call, KvCallback told, Collector collector) {
        gate.check(replica, isOfRestore(call.command()));
        if (call.format() > replicas.format()) {
            throw new ApiException(
                    ErrorCode.NO_LEADER,
                    "the leader has not adopted data format " + call.format() + " yet. Nothing was changed; retry");
        }
        // A restore may repeat its last steps. Closing the keys is refused, since it would let a restore's requests
        // pass.
        boolean endsRestore = call.command() instanceof KvCommand.Raise
                || (call.command() instanceof KvCommand.Closing closing && !closing.isClosed());
        if (!endsRestore) {
            logins.check(replica, call.keyspace());
        }
        boolean isOfLocks = call.command() instanceof KvCommand.Lock || call.command() instanceof KvCommand.FindLocks;
        if (isOfLocks && call.keyspace().isKeyTable() && replica.kv().keyTable().isBeingRestored()) {
            throw KeyTableStatus.closedError();
        }
        if (call.command() instanceof KvCommand.DeleteRange range && LeaderLookups.isSearch(call)) {
            lookups.delete(replica, call, range, replicas.format(), told);
        } else if (call.command() instanceof KvCommand.Txn txn && LeaderLookups.isRead(call)) {
            read(replica, call.keyspace(), txn, told, collector);
        } else if (call.command() instanceof KvCommand.FindLocks question) {
            lookups.find(replica, call.keyspace(), question, told);
        } else if (call.command() instanceof KvCommand.Lock lock
                && LockGuard.applies(replica, replicas.format(), call)) {
            guard.acquire(replica, replicas.format(), lock, told);
        } else {
            withMemory(
                    expectedMemory(replica, call),
                    call.keyspace(),
                    collector,
                    told,
                    () -> LogGate.submit(
                            replica,
                            call,
                            KvSubmission.of(
                                    call.command(),
                                    replicas.format(),
                                    replica.nowMs(),
                                    call.idempotencyKey(),
                                    call.fence(),
                                    call.keyspace(),
                                    told)));
        }
    }

    private static boolean isOfRestore(KvCommand command) {
        return command instanceof KvCommand.Raise
                || command instanceof KvCommand.Closing
                || (command instanceof KvCommand.Put put && put.precondition() instanceof Precondition.Restored);
    }

    /** A command cannot wait once it is in the log, so its result is estimated from the present values of the keys it reads. */
    private static long expectedMemory(Replica replica, CommandCall call) {
        if (!(call.command() instanceof KvCommand.Txn txn)) {
            return 0;
        }
        boolean isKept = call.idempotencyKey().isPresent() && !txn.readsOnly();
        int bytesMax = isKept ? Limits.TXN_KEPT_READ_BYTES_MAX : Limits.TXN_READ_BYTES_MAX;
        try {
            KeyReader keys = replica.kv().keys(call.keyspace());
            return memoryOf(
                    Math.max(readBytes(keys, txn.then(), bytesMax), readBytes(keys, txn.otherwise(), bytesMax)));
        } catch (IOException | ApiException unreadable) {
            return 0; // The log decides what happens to the transaction.
        }
    }

    private static long readBytes(KeyReader keys, List<TxnOp> steps, int bytesMax) throws IOException {
        Map<String, Integer> written = new HashMap<>();
        long bytes = 0;
        for (TxnOp step : steps) {
            if (step instanceof TxnOp.Put(KvCommand.Put put)) {
                written.put(put.key(), put.value().length);
            } else if (step instanceof TxnOp.Get(String key) && bytes < bytesMax) {
                bytes += written.containsKey(key)
                        ? written.get(key)
                        : keys.get(key).map(item -> item.value().length).orElse(0);
            }
        }
        return Math.min(bytes, bytesMax);
    }

    /** Goes on with memory for a result. A lone command waits for room; one in a batch is refused, since the others would wait. */
    private void withMemory(long bytes, KeyspaceRef keyspace, Collector collector, KvCallback told, Runnable next) {
        if (bytes == 0 || collector.tryHold(account(keyspace), bytes)) {
            next.run();
        } else if (collector.told.length > 1) {
            told.failed(Command.Failure.OVERLOADED);
        } else {
            var unused = account(keyspace)
                    .reserve(Resource.RESPONSE_BYTES, bytes, Limits.MEMORY_WAIT_MS)
                    .whenComplete((room, late) -> {
                        if (late == null && collector.hold(room)) {
                            next.run();
                        } else {
                            told.failed(Command.Failure.OVERLOADED);
                        }
                    });
        }
    }

    private Account account(KeyspaceRef keyspace) {
        return keyspace.isKeyTable() ? budget.defaultAccount() : budget.account(keyspace.number());
    }

    /** Runs a transaction that only reads. A result without room is dropped at once, and read again when there is room. */
    private void read(Replica replica, KeyspaceRef keyspace, KvCommand.Txn txn, KvCallback told, Collector collector) {
        lookups.read(replica, keyspace, txn, new KvCallback() {
            @Override
            public void applied(KvResult result) {
                long bytes = memoryOf(result);
                if (bytes == 0 || collector.tryHold(account(keyspace), bytes)) {
                    told.applied(result);
                } else {
                    withMemory(bytes, keyspace, collector, told, () -> lookups.read(replica, keyspace, txn, told));
                }
            }

            @Override
            public void failed(Command.Failure failure) {
                told.failed(failure);
            }
        });
    }

    /** The memory that a result needs until it is sent; 0 for a short one. */
    private static long memoryOf(KvResult result) {
        long bytes = 0;
        if (result instanceof KvResult.TxnDone done) {
            for (TxnResult step : done.results()) {
                if (step instanceof TxnResult.Got(Optional<Item> item) && item.isPresent()) {
                    bytes += item.get().value().length;
                }
            }
        }
        return memoryOf(bytes);
    }

    private static long memoryOf(long valueBytes) {
        return valueBytes <= Budget.UNRESERVED_BYTES ? 0 : RESULT_COPIES * valueBytes;
    }

    /** Collects results from the engine thread, and hands all of them to the event loop at once. */
    private static final class Collector extends Deadlines.Entry {
        private final Context context;
        private final GroupResult[] told;
        private final AtomicInteger missing;
        /** The memory of the results until they are passed on. Guarded by {@link #told}, like {@link #isReleased}. */
        private final List<Reservation> memory = new ArrayList<>(0);

        private boolean isReleased;

        private final Promise<List<GroupResult>> all = Promise.promise();

        Collector(Context context, int count) {
            this.context = context;
            this.told = new GroupResult[count];
            this.missing = new AtomicInteger(count);
        }

        boolean tryHold(Account account, long bytes) {
            return account.tryReserve(Resource.RESPONSE_BYTES, bytes)
                    .map(this::hold)
                    .orElse(false);
        }

        /** Returns false, and closes the reservation, when the results have been passed on. */
        boolean hold(Reservation room) {
            synchronized (told) {
                if (!isReleased) {
                    return memory.add(room);
                }
            }
            room.close();
            return false;
        }

        KvCallback callback(int index) {
            return new KvCallback() {
                @Override
                public void applied(KvResult result) {
                    tell(index, new GroupResult.Result(result));
                }

                @Override
                public void failed(Command.Failure failure) {
                    tell(index, new GroupResult.Failure(failure));
                }
            };
        }

        private void tell(int index, GroupResult result) {
            synchronized (told) {
                told[index] = result;
            }
            if (missing.decrementAndGet() == 0) {
                context.runOnContext(now -> finish());
            }
        }

        /** The outcome of the missing commands is unknown. On the event loop, as {@link #finish}. */
        @Override
        protected void expired() {
            finish();
        }

        private void finish() {
            if (all.future().isComplete()) {
                return;
            }
            done();
            List<GroupResult> results = new ArrayList<>(told.length);
            synchronized (told) {
                for (GroupResult one : told) {
                    results.add(one == null ? new GroupResult.Failure(Command.Failure.UNKNOWN) : one);
                }
                Arrays.fill(told, null);
                isReleased = true;
            }
            try {
                all.complete(results);
            } finally {
                memory.forEach(Reservation::close);
            }
        }
    }
}
