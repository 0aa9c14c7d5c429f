package dev.ashlar.store.kv.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.mvcc.CommandMeter;
import dev.ashlar.mvcc.DeletionSize;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.CommandCosts;
import dev.ashlar.store.keyspace.KeyspaceReader;
import dev.ashlar.store.keyspace.KeyspaceSubmission;

/**
 * Measures the commands of a shard whose memory use depends on stored keys: range deletions, revocations and expiries
 * of leases, and all writes to a keyspace that is being cleaned. It refuses a deletion that would not fit the heap
 * (S8). Thread-safe.
 */
public final class ShardCosts implements CommandCosts {
    private static final int THREADS = 2;
    private static final long IDLE_THREAD_S = 10;

    /** Size up to which the cost of cleaning a keyspace is negligible. */
    private static final long SMALL_KEYSPACE_BYTES = 1 << 20;

    private final KeyspaceReader state;
    private final long deletionBytesMax;

    /** Each keyspace has at most one task here, so the queue is short and fair. */
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_THREAD_S,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("command-costs-", 0).factory());

    public ShardCosts(KeyspaceReader state, long deletionBytesMax) {
        this.state = state;
        this.deletionBytesMax = deletionBytesMax;
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public boolean needsMeasuring(Command command) {
        return isCleaning(command.tenant())
                || (command instanceof KeyspaceSubmission submission
                        && (submission.command().hasCompaction()
                                || CommandMeter.deletesStoredKeys(submission.command())));
    }

    private boolean isCleaning(int keyspace) {
        return state.keyspaces()
                .get(keyspace)
                .filter(seen -> seen.isCleaning() && seen.bytes() > SMALL_KEYSPACE_BYTES)
                .isPresent();
    }

    @Override
    public CompletableFuture<List<Cost>> measure(List<Command> commands, boolean isSettled) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return state.readKeyspace(
                                commands.getFirst().tenant(),
                                view -> measure(new CommandMeter(view), commands, isSettled));
                    } catch (IOException unreadable) {
                        throw new UncheckedIOException(unreadable);
                    }
                },
                threads);
    }

    /** Measures about as many commands as one entry takes. */
    private List<Cost> measure(CommandMeter meter, List<Command> commands, boolean isSettled) throws IOException {
        boolean isCleaning = isCleaning(commands.getFirst().tenant());
        List<Cost> costs = new ArrayList<>();
        long rows = 0;
        long bytes = 0;
        for (Command command : commands) {
            Optional<Cost> cost = command instanceof KeyspaceSubmission submission
                    ? cost(meter, submission, isSettled && costs.isEmpty())
                    : Optional.of(Work.declaredBy(command));
            if (!(cost.orElse(null) instanceof Work work) || work.isHeavy()) {
                cost.ifPresent(costs::add);
                break;
            }
            long memory = work.memoryBytes();
            if (isCleaning) {
                // The first command pays for a whole cleaning step, since earlier entries may have left one almost due.
                // A range deletion ends its entry in any case.
                memory += costs.isEmpty() ? CommandMeter.CLEANING_BYTES : cleaningBytes(meter, command);
            }
            costs.add(new Work(work.rows(), memory, false));
            rows += work.rows();
            bytes += memory;
            if (rows >= Limits.ENTRY_ROWS_MAX || bytes >= Limits.ENTRY_MEMORY_BYTES_MAX) {
                break;
            }
        }
        return costs;
    }

    /**
     * Returns the cost of a command of etcd's API. Empty if the command is large and the view may still lack keys that
     * the command will delete.
     */
    private Optional<Cost> cost(CommandMeter meter, KeyspaceSubmission submission, boolean isExact) throws IOException {
        KeyspaceCommand command = submission.command();
        if (!CommandMeter.deletesStoredKeys(command)) {
            // A compaction counts as heavy: later writes wait for it, so that their cost includes the cleaning that it
            // causes.
            return Optional.of(new Work(submission.rows(), 0, command.hasCompaction()));
        }
        if (CommandMeter.endsLease(command)) {
            return Optional.of(work(meter.ofLease(command), 1));
        }
        long bytesMax = isExact ? deletionBytesMax : Math.min(deletionBytesMax, Limits.ENTRY_MEMORY_BYTES_MAX);
        Optional<Cost> work = meter.ofRanges(command, isExact, bytesMax).map(size -> work(size, submission.rows()));
        return work.isPresent() || !isExact
                ? work
                : Optional.of(new Refused(() -> submission.callback().refused(EtcdError.TOO_MANY_KEYS.exception())));
    }

    private static Work work(DeletionSize size, int otherRows) {
        return new Work(
                otherRows + size.keys(),
                size.bytes(),
                size.keys() > Limits.ENTRY_ROWS_MAX || size.bytes() > Limits.ENTRY_MEMORY_BYTES_MAX);
    }

    private static long cleaningBytes(CommandMeter meter, Command command) throws IOException {
        if (command instanceof KeyspaceSubmission submission) {
            return meter.cleaningBytes(meter.changedKeys(submission.command()), command.bytes().length);
        }
        List<String> keys = command instanceof KvSubmission submission ? namedKeys(submission.command()) : List.of();
        return keys.isEmpty()
                ? CommandMeter.CLEANING_BYTES
                : meter.cleaningBytes(
                        keys.stream().map(ByteString::copyFromUtf8).toList(), command.bytes().length);
    }

    private static List<String> namedKeys(KvCommand command) {
        return switch (command) {
            case KvCommand.Put put -> List.of(put.key());
            case KvCommand.Delete delete -> List.of(delete.key());
            case KvCommand.Renew renew -> List.of(renew.key());
            case KvCommand.Expire expire -> List.of(expire.key());
            case KvCommand.Batch batch ->
                batch.writes().stream()
                        .flatMap(write -> namedKeys(write).stream())
                        .toList();
            case KvCommand.Txn txn ->
                Stream.concat(txn.then().stream(), txn.otherwise().stream())
                        .map(TxnOp::key)
                        .toList();
            default -> List.of();
        };
    }
}
