package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import dev.ashlar.raft.state.RocksStateMachine.Walk;
import dev.ashlar.raft.state.StateDatabase;
import dev.ashlar.raft.state.StateView;

/** Rows at one moment, for any thread. */
final class ViewedRows extends RocksRows {
    private final StateView view;
    private final boolean fillsCache;

    ViewedRows(StateDatabase database, StateView view, boolean fillsCache) {
        super(database);
        this.view = view;
        this.fillsCache = fillsCache;
    }

    @Override
    public Optional<byte[]> get(byte[] key) throws IOException {
        return fillsCache
                ? Optional.ofNullable(database.get(view, key))
                : getAll(List.of(key)).getFirst();
    }

    @Override
    public List<Optional<byte[]>> getAll(List<byte[]> keys) throws IOException {
        return fillsCache
                ? super.getAll(keys)
                : database.getCold(view, keys).stream()
                        .map(Optional::ofNullable)
                        .toList();
    }

    @Override
    public int copy(byte[] key, byte[] into, int offset, int length) throws IOException {
        return database.getBeginning(view, key, into, offset, length);
    }

    @Override
    public void scanLazily(byte[] low, byte[] high, LazyVisitor visitor) throws IOException {
        visit(low, high, true, (key, value, tombstones) -> visitor.visit(key, value));
    }

    @Override
    void walk(byte[] low, byte[] high, Walk<?> walk) throws IOException {
        database.walk(view, low, high, fillsCache, walk);
    }
}
