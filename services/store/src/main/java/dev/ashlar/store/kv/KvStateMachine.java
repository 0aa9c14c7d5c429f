package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

import com.google.protobuf.ByteString;
import org.rocksdb.RocksIterator;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.state.Keyspace;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.raft.state.StateChecksum;
import dev.ashlar.raft.state.StateView;
import dev.ashlar.store.keyspace.KeyspaceStateMachine;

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
 * <p>Everything depends on the log alone (S3). {@link KeyTable} applies commands to keys, and {@link LockTable} to
 * locks. Readers see the changes when a turn, or several of them, have been written.
 */
public final class KvStateMachine extends KeyspaceStateMachine implements KvReader {
    /** Version of this layout of rows. */
    public static final int FORMAT_VERSION = 1;

    private final IdempotencyWindow idempotency;
    private final History history;
    private final LockTable locks;
    private final KeyTable keys;
    private final TxnRun transactions;
    private final JoinedKeys joined;
    private final Expiries expiries = new Expiries(new Walks());

    private ShardCounters counters = new ShardCounters();
    private boolean countersChanged;
    private volatile long visibleRevision;
    private volatile long visibleTimeMs;
    private volatile long visibleHistoryFirst;
    private volatile Runnable listener;
    /** View at a {@link VerifyCommand}, until it is taken. */
    private final AtomicReference<KvView> dueVerification = new AtomicReference<>();

    private KvStateMachine(
            RocksResources resources,
            RecentMetas recent,
            Path directory,
            long answersMax,
            long windowMs,
            History.Window historyWindow)
            throws IOException {
        super(resources, directory, FORMAT_VERSION);
        TurnTable rows = new TurnTable();
        idempotency = new IdempotencyWindow(rows, answersMax, windowMs);
        history = new History(historyWindow, walk -> walkCold(walk::run));
        locks = new LockTable(rows, history, expiries.locks());
        keys = new KeyTable(new WrittenKeys(), batch(), history, expiries.keys(), recent);
        transactions = new TxnRun(keys);
        joined = new JoinedKeys(keys, new Other());
        keys.listen(joined);
        open();
    }

    /**
     * Opens the state of a replica in a directory of its own, or creates it.
     *
     * @param recent cache that the replicas of a process share; one thread applies the entries of all of them
     */
    public static KvStateMachine open(RocksResources resources, RecentMetas recent, Path directory) throws IOException {
        return new KvStateMachine(
                resources,
                recent,
                directory,
                Limits.IDEMPOTENCY_KEYS_PER_SHARD_MAX,
                Limits.IDEMPOTENCY_WINDOW_MS,
                History.Window.DEFAULT);
    }

    /** Opens a state with another idempotency window. All replicas must have the same. */
    static KvStateMachine open(RocksResources resources, Path directory, long answersMax, long windowMs)
            throws IOException {
        return open(resources, directory, answersMax, windowMs, History.Window.DEFAULT);
    }

    /**
     * Opens a state with another idempotency window and other limits of the history. All replicas must have the same.
     */
    static KvStateMachine open(
            RocksResources resources, Path directory, long answersMax, long windowMs, History.Window historyWindow)
            throws IOException {
        return new KvStateMachine(resources, new RecentMetas(), directory, answersMax, windowMs, historyWindow);
    }

    // ---- Applying entries

    @Override
    protected void load() throws IOException {
        Optional<byte[]> row = readWritten(Rows.COUNTERS);
        counters = row.isPresent() ? ShardCounters.read(row.get()) : new ShardCounters();
        countersChanged = false;
        keys.reset(counters);
        idempotency.reset();
        history.reset();
        expiries.reset();
        loadKeyspaces();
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
                }
                // A command that this version does not know changes nothing, and no request waits for it here.
            }
        }
        countersChanged |= history.endOfEntry(counters, batch());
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
        joined.keysChanged();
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
        if (envelope.fence().isPresent()) {
            Optional<KvResult> refusal = locks.refusal(envelope.fence().get(), counters.timeMs);
            if (refusal.isPresent()) {
                return refusal.get();
            }
        }
        return switch (envelope.command()) {
            case KvCommand.Put put -> keys.put(put);
            case KvCommand.Delete delete -> keys.delete(delete);
            case KvCommand.Expire expire -> keys.expire(expire);
            case KvCommand.Txn txn ->
                transactions.run(txn, !envelope.idempotencyKey().isEmpty() && !txn.readsOnly());
            case KvCommand.DeleteRange range -> keys.deleteRange(range);
            case KvCommand.Lock lock -> locks.lock(lock, counters);
            case KvCommand.Unlock unlock -> locks.unlock(unlock, counters);
            case KvCommand.ExpireLock expire -> locks.expire(expire, counters);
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
        keys.written();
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

    @Override
    protected void keyspaceChanged(KeyspaceCommand command) throws IOException {
        joined.keyspaceChanged(command);
    }

    /** The keyspace that may have the same keys. */
    private final class Other implements JoinedKeys.Other {
        @Override
        public Keyspace keyspace() {
            return defaultKeyspace();
        }

        @Override
        public void follow(Map<ByteString, Optional<ByteString>> changes) throws IOException {
            followInKeyspace(changes);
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

    /** Written keys, without the changes of this turn. */
    private final class WrittenKeys implements KeyTable.Database {
        @Override
        public int readBeginning(byte[] key, byte[] into) throws IOException {
            return KvStateMachine.this.readBeginning(key, into);
        }

        @Override
        public Optional<Item> get(String key) throws IOException {
            return KvStateMachine.this.get(key);
        }

        @Override
        public RangeMatches find(RangeMatches search) throws IOException {
            return walkCold(search.low(), search.high(), search::find);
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
    public Optional<Item> get(String key) throws IOException {
        Optional<byte[]> row = readWritten(Rows.key(Rows.DATA, key));
        return row.isEmpty() ? Optional.empty() : Optional.of(Rows.item(key, row.get(), row.get().length, true));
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
        byte[] high = KvScan.successor(low);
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
        KvScan scan = new KvScan(request);
        return Arrays.compareUnsigned(scan.low(), scan.high()) >= 0
                ? ScanPage.EMPTY
                : walk(scan.low(), scan.high(), true, iterator -> scan.run(iterator, bytesMax, this::checkNotClosing));
    }

    @Override
    public RangeKeys rangeKeys(KvCommand.DeleteRange range) throws IOException {
        // The revision is read before the search, so that keys which are written during the search stay.
        long boundary = range.boundary() == 0 ? visibleRevision : range.boundary();
        RangeMatches search = new RangeMatches(range, Map.of());
        return Arrays.compareUnsigned(search.low(), search.high()) >= 0
                ? new RangeKeys(List.of(), boundary, "")
                : walk(search.low(), search.high(), false, search::find).found(boundary);
    }

    @Override
    public KvResult read(KvCommand.Txn txn) throws IOException {
        try (StateView view = openView()) {
            return new TxnRun(new KeysOfView(view)).run(txn, false);
        }
    }

    /** Keys at one moment, for a transaction that only reads. */
    private final class KeysOfView implements TxnRun.Keyspace {
        private final StateView view;

        KeysOfView(StateView view) {
            this.view = view;
        }

        @Override
        public ItemMeta meta(String key) throws IOException {
            byte[] meta = new byte[Rows.META_BYTES];
            int size = readBeginning(view, Rows.key(Rows.DATA, key), meta);
            return size < 0 ? ItemMeta.ABSENT : Rows.meta(meta, Math.min(size, meta.length));
        }

        @Override
        public int valueBytes(String key) throws IOException {
            byte[] header = new byte[Rows.HEADER_BYTES];
            int size = readBeginning(view, Rows.key(Rows.DATA, key), header);
            return size < 0 ? -1 : Rows.valueBytes(header, Math.min(size, header.length), size);
        }

        @Override
        public Optional<Item> item(String key) throws IOException {
            Optional<byte[]> row = KvStateMachine.this.read(view, Rows.key(Rows.DATA, key));
            return row.isEmpty() ? Optional.empty() : Optional.of(Rows.item(key, row.get(), row.get().length, true));
        }

        @Override
        public long revision() throws IOException {
            Optional<byte[]> row = KvStateMachine.this.read(view, Rows.COUNTERS);
            return row.isEmpty() ? 0 : ShardCounters.read(row.get()).revision;
        }

        @Override
        public KvResult.Written write(KvCommand.Put put) {
            throw new IllegalStateException("this transaction only reads");
        }

        @Override
        public long delete(String key) {
            throw new IllegalStateException("this transaction only reads");
        }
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
            ShardCounters then = walk(view, iterator -> {
                iterator.seek(Rows.COUNTERS);
                boolean counted = iterator.isValid() && Arrays.equals(iterator.key(), Rows.COUNTERS);
                return counted ? ShardCounters.read(iterator.value()) : new ShardCounters();
            });
            return new KvView(this, view, 0, then.revision, then.timeMs);
        } catch (IOException | RuntimeException e) {
            view.close();
            throw e;
        }
    }

    ItemMeta meta(StateView view, String key) throws IOException {
        return new KeysOfView(view).meta(key);
    }

    <T> T walkView(StateView view, ViewWalk<T> part) throws IOException {
        return walk(view, part::walk);
    }

    StateChecksum checksumOf(StateView view, LongConsumer pace, KeyCounts keys) throws IOException {
        return checksum(view, pace, keys::add);
    }

    /** Function that reads rows: {@code Walk} of the base class, for this package. */
    @FunctionalInterface
    interface ViewWalk<T> {
        T walk(RocksIterator iterator) throws IOException;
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
