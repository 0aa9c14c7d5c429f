package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.Limits;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.DeletionSize;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.Retention;
import dev.ashlar.mvcc.Table;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.CommandCosts;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.state.Compactions;
import dev.ashlar.raft.state.Region;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.store.keyspace.KeyspaceStateMachine;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.command.CommandWeight;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvCommandCodec;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.ShardCosts;
import dev.ashlar.store.kv.command.VerifyCommand;
import dev.ashlar.store.kv.history.ChangeLog;
import dev.ashlar.store.kv.history.History;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.ShardCounters;

/**
 * State machine for the keys of one shard, which applies the commands of the log.
 *
 * <ol>
 *   <li>The shard's time becomes the command's stamp, unless it is already later.
 *   <li>A request whose idempotency key has a response gets that response and changes nothing (S4). A replay, which
 *       only asks for the stored response, never changes a key.
 *   <li>The precondition is checked against the key as the previous commands have left it, including those of this
 *       turn.
 *   <li>A mutation takes the next revision, and a command that changes nothing takes none, so revisions have no gaps.
 * </ol>
 *
 * <p>Everything depends on the log alone (S3). {@link ShardKeys} has the keys in the data format of the shard, and
 * {@link LockTable} the locks. {@link ShardReader} sees the changes when a turn, or several of them, have been written.
 */
public final class KvStateMachine extends KeyspaceStateMachine {
    /** Version of the rows of a new state, which every release reads. */
    private static final int FIRST_VERSION = 1;

    /** Version of the rows once they have a key table. */
    private static final int KEY_TABLE_VERSION = 2;

    /** Version of the rows once a command of data format 5 was applied. */
    private static final int FORMAT_5_VERSION = 3;

    /** Retention limits for stored responses, the history and old versions. They must be equal on all replicas. */
    record Windows(long answersMax, long answerMs, History.Window history, Retention.Window versions) {
        static final Windows DEFAULT = new Windows(
                Limits.IDEMPOTENCY_KEYS_PER_SHARD_MAX,
                Limits.IDEMPOTENCY_WINDOW_MS,
                History.Window.DEFAULT,
                Retention.Window.DEFAULT);

        /**
         * Returns the retention of a key table's versions. A table that etcd's API cannot reach keeps versions only for
         * the history.
         */
        Retention.Window versionsOf(int keyspace) {
            return keyspace == Keyspaces.DEFAULT
                    ? versions
                    : new Retention.Window(history.ageMs(), history.eventsMax(), history.bytesMax());
        }
    }

    private final ShardReader reader;
    private final ShardCosts costs;
    private final OlderFormats older;
    private final Windows windows;
    private final IdempotencyWindow idempotency;
    private final History history;
    private final LockTable locks;
    private final TxnRun transactions = new TxnRun();
    private final Expiries expiries = new Expiries(new Walks());

    private ShardCounters counters = new ShardCounters();
    private boolean countersChanged;

    private ShardKeys keys;

    /** Whether this turn has a step of a restore or of a migration, which leaves no versions of its changes. */
    private boolean hasReplacedVersions;

    KvStateMachine(RocksResources resources, RowCache cache, OlderFormats older, Path directory, Windows windows)
            throws IOException {
        super(resources, cache, directory, FIRST_VERSION, FORMAT_5_VERSION);
        this.older = older;
        this.windows = windows;
        ResponseBudget responses = new ResponseBudget(Limits.IDEMPOTENCY_YOUNG_BYTES_MAX);
        reader = new ShardReader(database(), visibleKeyspaces(), older, expiries, responses);
        costs = new ShardCosts(reader, DeletionSize.bytesMax());
        TurnTable rows = new TurnTable();
        idempotency = new IdempotencyWindow(rows, windows.answersMax(), windows.answerMs(), responses);
        history = new History(windows.history(), walk -> walkCold(walk::run));
        locks = new LockTable(rows, history, expiries.locks());
        open();
    }

    /**
     * Opens the state of a replica in a directory of its own, or creates it.
     *
     * @param cache cache that the replicas of a process share
     */
    public static KvStateMachine open(RocksResources resources, RowCache cache, OlderFormats older, Path directory)
            throws IOException {
        return new KvStateMachine(resources, cache, older, directory, Windows.DEFAULT);
    }

    @Override
    public ShardReader reader() {
        return reader;
    }

    @Override
    public CommandCosts costs() {
        return costs;
    }

    @Override
    protected List<Region> regions() throws IOException {
        return reader.regions();
    }

    Compactions compactions() {
        return database().compactions();
    }

    /** Direct change of rows. */
    @FunctionalInterface
    interface Edit<T> {
        T apply(Table.Changing rows) throws IOException;
    }

    /**
     * Changes and writes rows outside of the log, for the {@link CheckpointScrub} and the {@link SeedReset}. Call
     * {@link #reload} before the next entry is applied.
     */
    <T> T edit(Edit<T> edit) throws IOException {
        T result = edit.apply(rows());
        write();
        return result;
    }

    void reload() throws IOException {
        load();
        afterWrite();
    }

    // ---- Applying entries

    @Override
    public boolean isHeavy(LogEntry entry) {
        return CommandWeight.isHeavy(entry.commands(), keys::changesBeforeCleaning);
    }

    @Override
    public int scopeOf(byte[] command) {
        return CommandWeight.of(command).scope();
    }

    @Override
    protected void load() throws IOException {
        Optional<byte[]> row = readWritten(Rows.COUNTERS);
        counters = row.isPresent() ? ShardCounters.read(row.get()) : new ShardCounters();
        countersChanged = false;
        reader.mayLackVersions(counters.revision);

        idempotency.reset();
        history.reset();
        expiries.reset();
        forgetRows();
        keys = new ShardKeys(
                rows(), older, windows, new ChangeLog(counters, batch(), history, expiries.keys()), this::use);
    }

    @Override
    protected Applied apply(KeyspaceCommand command, long nowMs) throws IOException {
        beginCommand(command.getFormat());
        if (command.getFormat() >= DataDirectory.FORMAT_5
                && command.getKeyspace() == Keyspaces.DEFAULT
                && keys.isDefault()) {
            locks.checkEntries(command, keys.store().keys(), nowMs);
        }
        hasReplacedVersions |=
                command.hasMigration() || (command.hasRestoration() && command.getKeyspace() == Keyspaces.DEFAULT);
        if (!command.hasMigration()) {
            return keys.apply(command);
        }
        boolean hadKeyTable = keys.status().exists();
        KeyTableRow progress = keys.migrate(command.getMigration());
        if (!hadKeyTable) {
            raiseFormat(KEY_TABLE_VERSION);
        }
        keyspaceChanged(Keyspaces.DEFAULT);
        return new Applied(progress, 0);
    }

    @Override
    protected void applyEntry(LogEntry entry) throws IOException {
        transactions.beginEntry();
        beginKeyspaceEntry();
        boolean submittedHere = !entry.origins().isEmpty();
        for (int i = 0; i < entry.commands().size(); i++) {
            Command origin = submittedHere ? entry.origins().get(i) : null;
            if (origin instanceof KvSubmission submission) {
                KvResult result = apply(submission.envelope());
                submission.took(endCommand(submission.envelope()));
                tellAfterWrite(submission, () -> submission.applied(result));
            } else if (VerifyCommand.is(entry.commands().get(i))) {
                viewAfterEntry(view -> reader.keepForVerification(entry.index(), view, counters));
            } else if (isForKeyspace(entry.commands().get(i))) {
                applyToKeyspace(entry.commands().get(i), origin, this::advanceTime);
            } else {
                Optional<KvEnvelope> envelope =
                        KvCommandCodec.decode(entry.commands().get(i));
                if (envelope.isPresent()) {
                    apply(envelope.get());
                    endCommand(envelope.get());
                }
                // A command that this version does not know changes nothing, and no request waits for it here.
            }
        }
        countersChanged |= history.endOfEntry(counters, batch());
    }

    /**
     * Raises the version of the rows at the first command of data format 5. From then on, older releases refuse the
     * rows, and checkpoints name that format.
     */
    private void beginCommand(int format) {
        if (keys.beginCommand(format)) {
            raiseFormat(FORMAT_5_VERSION);
        }
    }

    /** Stops the timer of a command, and returns its duration in nanoseconds. */
    private long endCommand(KvEnvelope envelope) {
        KvCommand command = envelope.command();
        boolean isRange = command instanceof KvCommand.DeleteRange || command instanceof KvCommand.DeleteKeys;
        String kind = isRange ? "http_delete_range" : command instanceof KvCommand.Txn ? "http_txn" : "http_write";
        return timer().endCommand(envelope.keyspace().tenant(), kind);
    }

    /** Advances the shard's time to a command's stamp, unless it is already later. */
    private long advanceTime(long stampMs) {
        countersChanged = true;
        counters.timeMs = Math.max(counters.timeMs, stampMs);
        return counters.timeMs;
    }

    private KvResult apply(KvEnvelope envelope) throws IOException {
        KvResult result = answer(envelope);
        keys.store().endCommand();
        keyspaceChanged(Keyspaces.DEFAULT);
        return result;
    }

    private KvResult answer(KvEnvelope envelope) throws IOException {
        advanceTime(envelope.stampMs());
        beginCommand(envelope.format());
        idempotency.prune(counters);
        if (envelope.idempotencyKey().isEmpty()) {
            return execute(envelope);
        }
        Optional<KvResult> before = idempotency.recall(envelope, counters.timeMs);
        if (before.isPresent()) {
            return before.get();
        }
        if (envelope.isReplay() && !IdempotencyWindow.isHarmless(envelope)) {
            return KvResult.NOT_STORED;
        }
        KvResult result =
                envelope.command() instanceof KvCommand.Batch batch ? executeEach(envelope, batch) : execute(envelope);
        if (IdempotencyWindow.keeps(envelope, result)) {
            idempotency.remember(envelope, result, counters);
        }
        return result;
    }

    /**
     * Executes each write of a batch as a command of its own. If all are refused with a result that is not stored, the
     * batch has that result, so that a retry is executed.
     */
    private KvResult executeEach(KvEnvelope envelope, KvCommand.Batch batch) throws IOException {
        List<KvResult> results = new ArrayList<>(batch.writes().size());
        boolean isKept = false;
        for (KvCommand write : batch.writes()) {
            KvResult result = execute(envelope.with(write));
            keys.store().endCommand();
            isKept |= IdempotencyWindow.keeps(envelope, result);
            results.add(result);
        }
        return isKept ? new KvResult.BatchDone(results) : results.getFirst();
    }

    private KvResult execute(KvEnvelope envelope) throws IOException {
        if (!envelope.keyspace().isKeyTable()) {
            return executeInKeyspace(envelope);
        }
        if (envelope.fence().isPresent()) {
            Optional<KvResult> refusal = locks.refusal(envelope.fence().get(), counters.timeMs);
            if (refusal.isPresent()) {
                return refusal.get();
            }
        }
        Optional<KvResult> closed = keys.refusal(envelope.command());
        return closed.isPresent() ? closed.get() : execute(envelope, keys.store(), keys.commands());
    }

    /**
     * Executes a command outside the key table. {@code KeyspaceRef.check} has already refused the commands that need
     * the key table.
     */
    private KvResult executeInKeyspace(KvEnvelope envelope) throws IOException {
        KeyStore store;
        try {
            store = keys.storeOf(envelope);
        } catch (ApiException closed) {
            return new KvResult.Rejected(closed.code(), closed.getMessage());
        }
        if (envelope.fence().isPresent()) {
            Optional<KvResult> refusal = LockTable.refusal(envelope.fence().get(), store.keys());
            if (refusal.isPresent()) {
                return refusal.get();
            }
        }
        KeyCommands commands = keys.commandsOf(store);
        Optional<KvResult> full = commands.refusal(envelope.command());
        KvResult result = full.isPresent() ? full.get() : execute(envelope, store, commands);
        store.endCommand();
        keyspaceChanged(envelope.keyspace().number());
        return result;
    }

    private KvResult execute(KvEnvelope envelope, KeyStore store, KeyCommands commands) throws IOException {
        return switch (envelope.command()) {
            case KvCommand.Put put -> commands.put(put);
            case KvCommand.Delete delete -> commands.delete(delete);
            case KvCommand.Renew renew -> commands.renew(renew);
            case KvCommand.Expire expire -> commands.expire(expire);
            case KvCommand.Txn txn ->
                transactions.run(
                        txn, store.keys(), commands, !envelope.idempotencyKey().isEmpty() && !txn.readsOnly());
            case KvCommand.DeleteRange range -> commands.deleteRange(range);
            case KvCommand.DeleteKeys deletion -> commands.deleteKeys(deletion);
            case KvCommand.Lock lock -> locks.lock(lock, counters);
            case KvCommand.Unlock unlock -> locks.unlock(unlock, counters);
            case KvCommand.ExpireLock expire -> locks.expire(expire, counters);
            case KvCommand.Closing closing -> keys.setClosed(closing.isClosed());
            case KvCommand.Raise raise -> raise(raise.revision());
            case KvCommand.Batch _ -> throw new IllegalStateException("a batch has an idempotency key");
            case KvCommand.FindLocks question -> new KvResult.HeldLocks(List.of(), false);
        };
    }

    private KvResult raise(long revision) throws IOException {
        if (counters.revision < revision) {
            if (!history.forget(counters, batch())) {
                return new KvResult.Rejected(
                        ErrorCode.CONFLICT,
                        "a shard of this cluster is not new, so its revision cannot be raised any more");
            }
            counters.revision = revision;
            countersChanged = true;
        }
        return new KvResult.Raised(counters.revision);
    }

    @Override
    protected void beforeWrite() {
        keyspacesToBeWritten();
        if (hasReplacedVersions || !keys.keepsVersions()) {
            reader.mayLackVersions(counters.revision);
            hasReplacedVersions = false;
        }
        if (countersChanged) {
            batch().put(Rows.COUNTERS, counters.toRow());
            countersChanged = false;
        }
    }

    @Override
    protected void afterWrite() {
        reader.written(keys.status());
        history.written();
        expiries.written();
        keyspacesWritten();
        reader.written(counters);
    }

    /** Rows for the idempotency window and the locks, including the changes of this turn. */
    private final class TurnTable implements IdempotencyWindow.Table {
        @Override
        public Optional<byte[]> read(byte[] key) throws IOException {
            return KvStateMachine.this.read(key);
        }

        @Override
        public void put(byte[] key, byte[] value) {
            KvStateMachine.this.put(key, value);
        }

        @Override
        public void delete(byte[] key) {
            KvStateMachine.this.delete(key);
        }
    }

    /** Scans of the written rows. They do not fill the block cache, so they evict no blocks that other reads need. */
    private final class Walks implements Expiries.Database {
        @Override
        public <T> T walk(byte[] low, byte[] high, Expiries.Visit<T> visit) throws IOException {
            return KvStateMachine.this.walk(low, high, false, visit::visit);
        }
    }
}
