package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.state.Applied;
import dev.ashlar.etcd.state.DeletionSize;
import dev.ashlar.etcd.state.Keyspace;
import dev.ashlar.etcd.state.Keyspaces;
import dev.ashlar.etcd.state.Retention;
import dev.ashlar.etcd.state.Table;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.CommandCosts;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.raft.state.StateChecksum;
import dev.ashlar.raft.state.StateView;
import dev.ashlar.store.keyspace.KeyspaceStateMachine;
import dev.ashlar.store.keyspace.RowCache;

/**
 * State machine for the keys of one shard, which applies the commands of the log.
 *
 * <ol>
 *   <li>The shard's time becomes the command's stamp, unless it is already later.
 *   <li>A request whose idempotency key has an answer gets that answer and changes nothing (S4).
 *   <li>The precondition is checked against the key as the previous commands have left it, including those of this
 *       turn.
 *   <li>A mutation takes the next revision, and a command that changes nothing takes none, so revisions have no gaps.
 * </ol>
 *
 * <p>Everything depends on the log alone (S3). {@link ShardKeys} has the keys in the data format of the shard, and
 * {@link LockTable} the locks.
 * Readers see the changes when a turn, or several of them, have been written.
 */
public final class KvStateMachine extends KeyspaceStateMachine implements KvReader {
    /** Version of the rows of a new state, which every release reads. */
    private static final int FIRST_VERSION = 1;

    /** Version of the rows once they have a key table. */
    private static final int KEY_TABLE_VERSION = 2;

    /** Limits of what a shard remembers. All replicas must have the same. */
    record Windows(long answersMax, long answerMs, History.Window history, Retention.Window versions) {
        static final Windows DEFAULT = new Windows(
                Limits.IDEMPOTENCY_KEYS_PER_SHARD_MAX,
                Limits.IDEMPOTENCY_WINDOW_MS,
                History.Window.DEFAULT,
                Retention.Window.DEFAULT);

        /** A table that etcd's API cannot reach keeps versions only for the history. */
        Retention.Window versionsOf(int keyspace) {
            return keyspace == Keyspaces.DEFAULT
                    ? versions
                    : new Retention.Window(history.ageMs(), history.eventsMax(), history.bytesMax());
        }
    }

    private final ShardCosts costs = new ShardCosts(this, DeletionSize.bytesMax());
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

    private volatile KeyTableStatus visibleKeyTable = KeyTableStatus.NONE;
    private volatile long visibleRevision;
    private volatile long visibleTimeMs;
    private volatile long visibleHistoryFirst;
    private volatile Runnable listener;
    /** View at a {@link VerifyCommand}, until it is taken. */
    private final AtomicReference<KvView> dueVerification = new AtomicReference<>();

    KvStateMachine(RocksResources resources, RowCache cache, OlderFormats older, Path directory, Windows windows)
            throws IOException {
        super(resources, cache, directory, FIRST_VERSION, KEY_TABLE_VERSION);
        this.older = older;
        this.windows = windows;
        TurnTable rows = new TurnTable();
        idempotency = new IdempotencyWindow(rows, windows.answersMax(), windows.answerMs());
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
    public CommandCosts costs() {
        return costs;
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

        idempotency.reset();
        history.reset();
        expiries.reset();
        forgetRows();
        keys = new ShardKeys(
                rows(), older, windows, new ChangeLog(counters, batch(), history, expiries.keys()), this::use);
    }

    @Override
    protected Applied apply(KeyspaceCommand command, long nowMs) throws IOException {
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
                viewAfterEntry(view -> keepForVerification(entry.index(), view));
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

    /** Returns the time that a command took. */
    private long endCommand(KvEnvelope envelope) {
        KvCommand command = envelope.command();
        boolean isRange = command instanceof KvCommand.DeleteRange || command instanceof KvCommand.DeleteKeys;
        String kind = isRange ? "http_delete_range" : command instanceof KvCommand.Txn ? "http_txn" : "http_write";
        return timer().endCommand(envelope.keyspace().tenant(), kind);
    }

    /**
     * Keeps a view for verification, unless the previous one has not been taken yet. So a verification that cannot keep
     * up skips some views.
     */
    private void keepForVerification(long index, StateView view) {
        KvView due = new KvView(this, view, index, counters.revision, counters.timeMs);
        if (!dueVerification.compareAndSet(null, due)) {
            due.close();
        }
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
        idempotency.prune(counters);
        if (envelope.idempotencyKey().isEmpty()) {
            return execute(envelope);
        }
        Optional<KvResult> before = idempotency.recall(envelope, counters.timeMs);
        if (before.isPresent()) {
            return before.get();
        }
        KvResult result = execute(envelope);
        if (IdempotencyWindow.keeps(envelope, result)) {
            idempotency.remember(envelope, result, counters);
        }
        return result;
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

    /** {@link KeyspaceRef#check} has refused the commands that are not about keys. */
    private KvResult executeInKeyspace(KvEnvelope envelope) throws IOException {
        KeyStore store;
        try {
            store = keys.storeOf(envelope.keyspace());
        } catch (ApiException closed) {
            return new KvResult.Rejected(closed.code(), closed.getMessage());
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
        if (countersChanged) {
            batch().put(Rows.COUNTERS, counters.toRow());
            countersChanged = false;
        }
    }

    @Override
    protected void afterWrite() {
        visibleKeyTable = keys.status();
        history.written();
        expiries.written();
        keyspacesWritten();
        visibleTimeMs = counters.timeMs;
        visibleHistoryFirst = counters.historyFirst;
        boolean changed = visibleRevision != counters.revision;
        visibleRevision = counters.revision;
        Runnable callback = listener;
        if (changed && callback != null) {
            callback.run();
        }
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

    /** Searches over written rows, which do not evict cached blocks that others need. */
    private final class Walks implements Expiries.Database {
        @Override
        public <T> T walk(byte[] low, byte[] high, Expiries.Visit<T> visit) throws IOException {
            return KvStateMachine.this.walk(low, high, false, visit::visit);
        }
    }

    // ---- Reading

    @Override
    public KeyTableStatus keyTable() {
        return visibleKeyTable;
    }

    @Override
    public Optional<Item> get(String key) throws IOException {
        KeyTableStatus status = visibleKeyTable;
        try {
            // Without a view, a miss in the old rows proves nothing: the key may just have moved.
            Optional<Item> found = get(
                    status.isComplete()
                            ? new TableSource(newestRows(), status.row().orElseThrow())
                            : older.keys(newestRows()),
                    key);
            // A key whose lease is gone may be in the middle of a revocation.
            if (found.map(item -> item.expiresAtMs() != TableSource.ENDED_MS).orElse(status.isComplete())) {
                return found;
            }
        } catch (TableSource.MissingValueException replaced) {
            // A view has the value of the version that it has.
        }
        try (StateView view = openView()) {
            return get(keysOf(view), key);
        }
    }

    private static Optional<Item> get(KeySource keys, String key) throws IOException {
        Optional<StoredKey> found = keys.get(Keys.bytes(key));
        return found.isEmpty() ? Optional.empty() : Optional.of(found.get().item(key, keys.endMs(found.get())));
    }

    /** The keys of a view, in the data format that it has. */
    KeySource keysOf(StateView view) throws IOException {
        Table rows = rowsOf(view);
        Optional<KeyTableRow> row = ShardKeys.keyTable(rows);
        if (row.isEmpty()) {
            return older.keys(rows);
        }
        KeySource moved = new TableSource(rows, row.get());
        KeySource all = row.get().getMigrating() ? older.keys(rows, row.get(), moved) : moved;
        KeyspaceCounters table = Keyspace.counters(rows, row.get().getKeyspace());
        return table.hasRevocation()
                ? new WithoutLease(all, table.getRevocation().getLease())
                : all;
    }

    /** The keys of a view for a client. Throws an {@link ApiException} while a restore has closed them. */
    private KeySource openKeysOf(StateView view) throws IOException {
        if (isClosed(view)) {
            throw KeyTableStatus.closedError();
        }
        return keysOf(view);
    }

    boolean isClosed(StateView view) throws IOException {
        return ShardKeys.keyTable(rowsOf(view)).filter(KeyTableRow::getClosed).isPresent();
    }

    @Override
    public Optional<LockHolder> lockHolder(String name, long nowMs) throws IOException {
        // The time is read first: with a newer time than the row, a lock that is being prolonged would seem free.
        long timeMs = visibleTimeMs;
        Optional<byte[]> row = readWritten(Rows.key(Rows.LOCK, name));
        return row.isEmpty() ? Optional.empty() : LockTable.Held.read(row.get()).holder(timeMs, nowMs);
    }

    @Override
    public KvResult.HeldLocks heldLocks(KvCommand.FindLocks question, long nowMs) throws IOException {
        long timeMs = visibleTimeMs;
        byte[] low = Rows.key(Rows.LOCK, question.prefix());
        byte[] high = low.clone();
        high[high.length - 1]++; // Neither the kind of a row nor UTF-8 has a byte 0xff.
        return walk(low, high, false, iterator -> {
            List<HeldLock> found = new ArrayList<>();
            for (iterator.seek(low);
                    iterator.isValid() && Arrays.compareUnsigned(iterator.key(), high) < 0;
                    iterator.next()) {
                checkNotClosing();
                if (found.size() == question.max()) {
                    return new KvResult.HeldLocks(found, true);
                }
                String name = Rows.text(iterator.key());
                LockTable.Held.read(iterator.value())
                        .holder(timeMs, nowMs)
                        .ifPresent(holder -> found.add(new HeldLock(name, holder)));
            }
            return new KvResult.HeldLocks(found, false);
        });
    }

    @Override
    public ScanPage scan(ScanRequest request, int bytesMax) throws IOException {
        try (StateView view = openView()) {
            return new KvScan(request, bytesMax, this::checkNotClosing).run(openKeysOf(view));
        }
    }

    @Override
    public RangeKeys rangeKeys(KvCommand.DeleteRange range) throws IOException {
        // The revision is read before the search, so that keys which are written during the search stay.
        long boundary = range.boundary() == 0 ? visibleRevision : range.boundary();
        try (StateView view = openView()) {
            RangeMatches found = RangeMatches.find(openKeysOf(view), range);
            return new RangeKeys(found.matches(), boundary, found.lastKey());
        }
    }

    @Override
    public KvResult read(KvCommand.Txn txn) throws IOException {
        try (StateView view = openView()) {
            return new TxnRun().run(txn, openKeysOf(view), new TxnRun.NoWrites(countersOf(view).revision), false);
        }
    }

    private ShardCounters countersOf(StateView view) throws IOException {
        Optional<byte[]> row = read(view, Rows.COUNTERS);
        return row.isPresent() ? ShardCounters.read(row.get()) : new ShardCounters();
    }

    @Override
    public long revision() {
        return visibleRevision;
    }

    @Override
    public HistoryRows history(long after, int bytesMax) throws IOException {
        if (after < visibleRevision && after + 1 < visibleHistoryFirst) {
            return new HistoryRows(List.of(), visibleRevision, true);
        }
        return after >= visibleRevision
                ? new HistoryRows(List.of(), visibleRevision, false)
                : walk(iterator -> History.read(iterator, after, bytesMax));
    }

    @Override
    public long historyFirst() {
        return visibleHistoryFirst;
    }

    @Override
    public void listen(Runnable changed) {
        listener = changed;
    }

    @Override
    public long timeMs() {
        return visibleTimeMs;
    }

    @Override
    public List<KvCommand> dueExpiries(long nowMs, int max) throws IOException {
        return expiries.due(nowMs, max);
    }

    @Override
    public long nextExpiryMs() throws IOException {
        return expiries.nextMs();
    }

    @Override
    public Optional<KvView> takeVerification() {
        return Optional.ofNullable(dueVerification.getAndSet(null));
    }

    @Override
    public KvView view() throws IOException {
        StateView view = openView();
        try {
            ShardCounters then = countersOf(view);
            return new KvView(this, view, 0, then.revision, then.timeMs);
        } catch (IOException | RuntimeException e) {
            view.close();
            throw e;
        }
    }

    StateChecksum checksumOf(StateView view, LongConsumer pace, KeyCounts counts) throws IOException {
        ShardKeys.keyTable(rowsOf(view)).ifPresent(row -> counts.keyTable(row.getKeyspace()));
        return checksum(view, pace, counts::add);
    }

    /**
     * Computes a checksum over all items, which takes as long as the disk needs. Fails when the state is closed or
     * replaced in the meantime.
     */
    public KvChecksum itemsChecksum() throws IOException {
        try (KvView view = view()) {
            return view.itemsChecksum();
        }
    }
}
