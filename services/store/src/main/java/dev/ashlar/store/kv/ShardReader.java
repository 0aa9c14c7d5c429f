package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.LeaseRow;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Table;
import dev.ashlar.raft.state.Region;
import dev.ashlar.raft.state.StateChecksum;
import dev.ashlar.raft.state.StateDatabase;
import dev.ashlar.raft.state.StateView;
import dev.ashlar.store.keyspace.KeyspaceStateReader;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.kv.command.HeldLock;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.LockHolder;
import dev.ashlar.store.kv.command.RangeKeys;
import dev.ashlar.store.kv.history.History;
import dev.ashlar.store.kv.history.HistoryRows;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.KeyCounts;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.KeyTableStatus;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.KvChecksum;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.ShardCounters;
import dev.ashlar.store.kv.row.StoredKey;
import dev.ashlar.store.kv.row.TableSource;
import dev.ashlar.store.kv.row.WithoutLease;
import dev.ashlar.store.kv.scan.KvScan;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;

/** Reads a shard as its {@link KvStateMachine} has written it. {@link KvReader} has the rules for threads. */
public final class ShardReader extends KeyspaceStateReader implements KvReader {
    private final OlderFormats older;
    private final Expiries expiries;
    private final ResponseBudget responses;
    private volatile KeyTableStatus visibleKeyTable = KeyTableStatus.NONE;
    private volatile long visibleRevision;
    private volatile long visibleTimeMs;
    private volatile long visibleHistoryFirst;

    /**
     * Revision from which each put and deletion in the history has a version in the key table. Restores and migrations
     * leave no versions. The rows do not record when the last restore or migration ended, so this value restarts above
     * the current revision whenever the state is loaded.
     */
    private volatile long versionsFrom;

    private volatile Runnable listener;
    /** View at a {@code VerifyCommand}, until it is taken. */
    private final AtomicReference<KvView> dueVerification = new AtomicReference<>();

    ShardReader(
            StateDatabase database,
            VisibleKeyspaces keyspaces,
            OlderFormats older,
            Expiries expiries,
            ResponseBudget responses) {
        super(database, keyspaces);
        this.responses = responses;
        this.older = older;
        this.expiries = expiries;
    }

    /** Called by the applying thread after a write, before the keyspaces become visible. */
    void written(KeyTableStatus keyTable) {
        visibleKeyTable = keyTable;
    }

    /** Called by the applying thread before it writes changes up to this revision that may have no version. */
    void mayLackVersions(long revision) {
        versionsFrom = revision + 1;
    }

    /** Publishes the counters to readers. The applying thread calls this as the last step after a write. */
    void written(ShardCounters counters) {
        visibleTimeMs = counters.timeMs;
        visibleHistoryFirst = counters.historyFirst;
        boolean changed = visibleRevision != counters.revision;
        visibleRevision = counters.revision;
        Runnable callback = listener;
        if (changed && callback != null) {
            callback.run();
        }
    }

    /**
     * Keeps a view for verification, unless the previous one has not been taken yet. So a verification that cannot keep
     * up skips some views.
     */
    void keepForVerification(long index, StateView view, ShardCounters counters) {
        KvView due = new KvView(this, view, index, counters.revision, counters.timeMs);
        if (!dueVerification.compareAndSet(null, due)) {
            due.close();
        }
    }

    List<Region> regions() throws IOException {
        return ShardRegions.of(newestRows());
    }

    @Override
    public boolean hasRoomForResponse(KeyspaceRef keyspace, String idempotencyKey, long nowMs) throws IOException {
        return responses.hasRoom(keyspace.tenant(), nowMs)
                || newestRows()
                        .get(IdempotencyWindow.row(keyspace, idempotencyKey))
                        .isPresent();
    }

    @Override
    public KeyTableStatus keyTable() {
        return visibleKeyTable;
    }

    @Override
    public Optional<Item> get(String key) throws IOException {
        KeyTableStatus status = visibleKeyTable;
        try {
            // Without a view, a miss in the old rows proves nothing: the migration may just have moved the key.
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
            // Retry below with a view, in which a version and its value are consistent.
        }
        try (StateView view = database.openView()) {
            return get(keysOf(rowsOf(view)), key);
        }
    }

    private static Optional<Item> get(KeySource keys, String key) throws IOException {
        Optional<StoredKey> found = keys.get(Keys.bytes(key));
        return found.isEmpty() ? Optional.empty() : Optional.of(found.get().item(key, keys.endMs(found.get())));
    }

    /** Returns a reader for the keys of a view, chosen by the view's data format. */
    KeySource keysOf(Table rows) throws IOException {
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
        return keysOf(rowsOf(view));
    }

    boolean isClosed(StateView view) throws IOException {
        return ShardKeys.keyTable(rowsOf(view)).filter(KeyTableRow::getClosed).isPresent();
    }

    @Override
    public Optional<LockHolder> lockHolder(String name, long nowMs) throws IOException {
        // The time is read first: with a newer time than the row, a lock that is being renewed would seem free.
        long timeMs = visibleTimeMs;
        Optional<byte[]> row = newestRows().get(Rows.key(Rows.LOCK, name));
        return row.isEmpty() ? Optional.empty() : LockTable.Held.read(row.get()).holder(timeMs, nowMs);
    }

    @Override
    public KvResult.HeldLocks heldLocks(KvCommand.FindLocks question, long nowMs) throws IOException {
        long timeMs = visibleTimeMs;
        byte[] low = Rows.key(Rows.LOCK, question.prefix());
        byte[] high = low.clone();
        high[high.length - 1]++; // Neither the kind of a row nor UTF-8 has a byte 0xff.
        return database.walk(low, high, false, iterator -> {
            List<HeldLock> found = new ArrayList<>();
            for (iterator.seek(low);
                    iterator.isValid() && Arrays.compareUnsigned(iterator.key(), high) < 0;
                    iterator.next()) {
                database.checkNotClosing();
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
        try (StateView view = database.openView()) {
            Table rows = rowsOf(view);
            Optional<TableSource> table =
                    ShardKeys.keyTable(rows).filter(row -> !row.getMigrating()).map(row -> new TableSource(rows, row));
            return new KvScan(request, bytesMax, database::checkNotClosing)
                    .run(request.isOfRestore() ? keysOf(rows) : openKeysOf(view), table);
        }
    }

    @Override
    public RangeKeys rangeKeys(KvCommand.DeleteRange range) throws IOException {
        // The revision is read before the search, so that keys which are written during the search stay.
        long boundary = range.boundary() == 0 ? visibleRevision : range.boundary();
        try (StateView view = database.openView()) {
            RangeMatches found = RangeMatches.find(openKeysOf(view), range);
            return new RangeKeys(found.matches(), boundary, found.lastKey());
        }
    }

    @Override
    public KvResult read(KvCommand.Txn txn) throws IOException {
        try (StateView view = database.openView()) {
            return new TxnRun().run(txn, openKeysOf(view), new TxnRun.NoWrites(countersOf(view).revision), false);
        }
    }

    private ShardCounters countersOf(StateView view) throws IOException {
        Optional<byte[]> row = rowsOf(view).get(Rows.COUNTERS);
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
                : database.walk(iterator -> History.read(iterator, after, bytesMax));
    }

    @Override
    public long skipHistory(long after, long to, Predicate<String> wanted, int bytesMax) throws IOException {
        long last = Math.min(to, visibleRevision);
        return after >= last || visibleHistoryFirst == 0 || after + 1 < visibleHistoryFirst
                ? after
                : database.walk(iterator -> History.skip(iterator, after, last, wanted, bytesMax));
    }

    @Override
    public KeyHistory changes(KeyHistory.Query query) throws IOException {
        LongUnaryOperator candidates = query.isPrefix() ? LongUnaryOperator.identity() : changesOfKey(query);
        KeyHistory history = database.walk(iterator -> KeyHistory.ofShard(iterator, candidates, query));
        return query.previous() ? history.withPrevious(this, query.bytesMax()) : history;
    }

    /** The revisions at which a key may have changed: those of its versions, and all below {@link #versionsFrom}. */
    private LongUnaryOperator changesOfKey(KeyHistory.Query query) throws IOException {
        try (StateView view = database.openView()) {
            long from = Math.max(versionsFrom, countersOf(view).historyFirst);
            Table rows = rowsOf(view);
            Optional<KeyTableRow> table = ShardKeys.keyTable(rows);
            if (table.isEmpty()) {
                return LongUnaryOperator.identity();
            }
            // One more change tells whether there are more, and `after` may exclude the change at `to`.
            NavigableSet<Long> changes = new TableSource(rows, table.get())
                    .changesOf(Keys.bytes(query.name()), from, query.to(), query.changesMax() + 2);
            return revision -> Objects.requireNonNullElse(changes.floor(revision), Math.min(revision, from - 1));
        }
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
    public long leaseLeftMs(int keyspace, long lease) throws IOException {
        Optional<byte[]> row = newestRows().get(new RowKeys(keyspace).lease(lease));
        return row.isEmpty() ? 0 : LeaseRow.parseFrom(row.get()).getExpiresAtMs() - visibleTimeMs;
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
        StateView view = database.openView();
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
        return database.checksum(view, pace, counts::add);
    }

    /**
     * Computes a checksum over all items, with a full scan that can be slow. Fails when the state is closed or replaced
     * in the meantime.
     */
    public KvChecksum itemsChecksum() throws IOException {
        try (KvView view = view()) {
            return view.itemsChecksum();
        }
    }

    @Override
    public String damage() {
        return database.damage();
    }

    @Override
    public long fileBytes() throws IOException {
        return database.fileBytes();
    }
}
