package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.Keyspace;

/** Reader of the local replica of the keyspaces. Any thread may use it except a virtual one. */
public interface KeyspaceReader {
    /** A read of a keyspace at one moment. */
    @FunctionalInterface
    interface Read<T> {
        T from(Keyspace keyspace) throws IOException;
    }

    /** The keyspaces as readers can see them. Costs a volatile read. */
    VisibleKeyspaces keyspaces();

    /** Runs a read. It fails when the replica is closed or replaced meanwhile. */
    <T> T readKeyspace(int number, Read<T> read) throws IOException;

    /** Answers a range of one key. That is cheaper than {@link #readKeyspace}, and gives the same. */
    Applied readKey(int number, RangeRequest request) throws IOException;

    /** Removes the deleted rows of a keyspace from the files, for a client that waits. No read notices that. */
    CompletableFuture<Void> defragment(int number);

    /** Estimate of the keys and values in the response to a command, in bytes. */
    long responseBytes(KeyspaceCommand command) throws IOException;

    /**
     * Sets the callback that the applying thread runs whenever readers can see more of the log. It must return at once. There
     * is only one.
     */
    void listenToKeyspaces(Runnable written);
}
