package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.raft.state.RocksStateMachine.Walk;
import dev.ashlar.raft.state.StateDatabase;

/** Rows as they are written at each moment, for any thread. */
final class NewestRows extends RocksRows {
    private final StateDatabase database;

    NewestRows(StateDatabase database) {
        this.database = database;
    }

    @Override
    public Optional<byte[]> get(byte[] key) throws IOException {
        return Optional.ofNullable(database.get(key));
    }

    @Override
    <T> T walk(byte[] low, byte[] high, Walk<T> walk) throws IOException {
        return database.walk(low, high, true, walk);
    }
}
