package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.raft.state.RocksStateMachine.Walk;
import dev.ashlar.raft.state.StateDatabase;

/** Rows as they are written at each moment, for any thread. */
final class NewestRows extends RocksRows {

    NewestRows(StateDatabase database) {
        super(database);
    }

    @Override
    public Optional<byte[]> get(byte[] key) throws IOException {
        return Optional.ofNullable(database.get(key));
    }

    @Override
    void walk(byte[] low, byte[] high, Walk<?> walk) throws IOException {
        database.walk(low, high, true, walk);
    }
}
