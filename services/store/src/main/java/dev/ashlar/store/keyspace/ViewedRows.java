package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.raft.state.RocksStateMachine.Walk;
import dev.ashlar.raft.state.StateDatabase;
import dev.ashlar.raft.state.StateView;

/** Rows at one moment, for any thread. */
final class ViewedRows extends RocksRows {
    private final StateView view;

    ViewedRows(StateDatabase database, StateView view) {
        super(database);
        this.view = view;
    }

    @Override
    public Optional<byte[]> get(byte[] key) throws IOException {
        return Optional.ofNullable(database.get(view, key));
    }

    @Override
    void walk(byte[] low, byte[] high, Walk<?> walk) throws IOException {
        database.walk(view, low, high, walk);
    }
}
