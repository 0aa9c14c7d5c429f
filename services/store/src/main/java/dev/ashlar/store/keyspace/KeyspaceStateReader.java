package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceList;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.KeyRead;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.ResponseSize;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Table;
import dev.ashlar.raft.state.StateDatabase;
import dev.ashlar.raft.state.StateView;

/** Reads the keyspaces as their {@link KeyspaceStateMachine} has written them. Any thread except a virtual one. */
public class KeyspaceStateReader implements KeyspaceReader {
    protected final StateDatabase database;
    private final VisibleKeyspaces visible;
    private final Table newest;
    private final CacheEpoch epoch = new CacheEpoch();
    private volatile Runnable listener = () -> {};

    /** Whether the rows may be newer than {@link #visible} tells. */
    private volatile boolean isWriting;

    protected KeyspaceStateReader(StateDatabase database, VisibleKeyspaces visible) {
        this.database = database;
        this.visible = visible;
        this.newest = new NewestRows(database);
    }

    /** Makes lists use the cache of the process. */
    public final void cacheValuesIn(ValueCache cache) {
        epoch.use(cache);
    }

    /** Announces that positions in a keyspace's history may get other contents. */
    void beginRewrite() {
        epoch.beginRewrite();
    }

    void beginWrite() {
        isWriting = true;
    }

    void endWrite() {
        epoch.endWrite();
        isWriting = false;
        listener.run();
    }

    /** The rows as they are written at each moment, for any thread. */
    protected final Table newestRows() {
        return newest;
    }

    /** The rows of a view, for any thread. */
    protected final Table rowsOf(StateView view) {
        return new ViewedRows(database, view, true);
    }

    /** As {@link #rowsOf}, for a reader of all data, which leaves the block cache to the clients. */
    public final Table coldRowsOf(StateView view) {
        return new ViewedRows(database, view, false);
    }

    @Override
    public final VisibleKeyspaces keyspaces() {
        return visible;
    }

    @Override
    public final void listenToKeyspaces(Runnable written) {
        listener = written;
    }

    @Override
    public final <T> T readKeyspace(int number, Read<T> read) throws IOException {
        long stamp = epoch.stamp();
        try (StateView view = database.openView()) {
            Keyspace keyspace = Keyspace.view(rowsOf(view), number);
            epoch.counts(stamp, view.origin()).ifPresent(keyspace::countedBy);
            return read.from(keyspace.cachedBy(epoch.of(stamp, view.origin(), number, keyspace.revision())));
        }
    }

    @Override
    public final Applied readKey(int number, RangeRequest request) throws IOException {
        // A view may have told a higher revision than the visible one, and no later answer may tell a lower one.
        Optional<VisibleKeyspaces.Seen> seen =
                isWriting ? Optional.empty() : visible.get(number).filter(VisibleKeyspaces.Seen::answers);
        Optional<Applied> found =
                seen.isEmpty() ? Optional.empty() : KeyRead.at(seen.get().revision(), newest, number, request);
        return found.isPresent() ? found.get() : readKeyspace(number, keyspace -> keyspace.range(request));
    }

    @Override
    public final long responseBytes(KeyspaceCommand command) throws IOException {
        return ResponseSize.of(new BoundedRows(database), command);
    }

    @Override
    public final CompletableFuture<Void> defragment(int number) {
        RowKeys keys = new RowKeys(number);
        return database.compactions().requestNow(keys.first(), keys.last());
    }

    /** Runs a read on a view of the shard. */
    public final <T> T readKeyspace(StateView view, int number, Read<T> read) throws IOException {
        return read.from(Keyspace.view(rowsOf(view), number));
    }

    /** Reads the list of the keyspaces on a view of the shard. */
    public final KeyspaceList readKeyspaces(StateView view) throws IOException {
        return Keyspaces.list(rowsOf(view));
    }
}
