package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.util.Optional;
import java.util.function.IntSupplier;

import dev.ashlar.raft.state.RocksStateMachine.Walk;
import dev.ashlar.raft.state.StateDatabase;

/** Written rows, for the thread that applies entries. */
final class WrittenRows extends RocksRows {
    private final StateDatabase database;
    private final RowCache cache;
    private final IntSupplier stateInCache;

    WrittenRows(StateDatabase database, RowCache cache, IntSupplier stateInCache) {
        this.database = database;
        this.cache = cache;
        this.stateInCache = stateInCache;
    }

    @Override
    public Optional<byte[]> get(byte[] key) throws IOException {
        Optional<byte[]> known = cache.get(stateInCache.getAsInt(), key);
        if (known != null) {
            return known;
        }
        Optional<byte[]> row = Optional.ofNullable(database.get(key));
        cache.read(stateInCache.getAsInt(), key, row);
        return row;
    }

    @Override
    public Optional<Head> head(byte[] key, int bytesMax) throws IOException {
        byte[] bytes = new byte[bytesMax];
        int length = database.getBeginning(key, bytes);
        return length < 0 ? Optional.empty() : Optional.of(new Head(bytes, length));
    }

    @Override
    <T> T walk(byte[] low, byte[] high, Walk<T> walk) throws IOException {
        return database.walkCold(low, high, walk);
    }
}
