package dev.ashlar.store.keyspace;

import java.io.IOException;

import dev.ashlar.etcd.state.Table;
import dev.ashlar.raft.state.RocksStateMachine.Walk;

/** Table over a RocksDB database. Subclasses decide which moment a read sees. */
abstract class RocksRows implements Table {
    /** Runs a walk with an iterator that has the given bounds. */
    abstract <T> T walk(byte[] low, byte[] high, Walk<T> walk) throws IOException;

    /** Takes no step after the last wanted row, because that step may pass many tombstones. */
    @Override
    public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
        walk(low, high, iterator -> {
            iterator.seekToFirst();
            while (iterator.isValid() && visitor.visit(iterator.key(), iterator.value())) {
                iterator.next();
            }
            return true;
        });
    }

    @Override
    public void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException {
        walk(low, high, iterator -> {
            iterator.seekToLast();
            while (iterator.isValid() && visitor.visit(iterator.key(), iterator.value())) {
                iterator.prev();
            }
            return true;
        });
    }
}
