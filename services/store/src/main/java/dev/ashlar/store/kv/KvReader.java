package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import dev.ashlar.store.keyspace.KeyspaceReader;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.LockHolder;
import dev.ashlar.store.kv.history.HistoryRows;
import dev.ashlar.store.kv.row.KeyTableStatus;

/**
 * Reader of the local replica of a shard in its current state. For a linearizable read, the caller must first pass a
 * read barrier. Any thread may use the reader except a virtual thread, whose carrier the native calls would pin. An
 * {@link IOException} means a fault of the disk, or that the replica is closed. While a restore has closed the keys,
 * reads of several keys throw an {@code ApiException}; the caller of {@link #get} checks {@link #keyTable} itself.
 */
public interface KvReader extends KeyReader, KeyspaceReader {
    /** The reader of a keyspace's keys. This object itself reads the key table. */
    default KeyReader keys(KeyspaceRef keyspace) {
        return keyspace.isKeyTable() ? this : new KeyspaceKeys(this, keyspace);
    }

    /**
     * Returns the holder of a lock; empty when the lock is free. {@code nowMs}, by the leader's clock, only affects the
     * remaining time.
     */
    Optional<LockHolder> lockHolder(String name, long nowMs) throws IOException;

    /**
     * Reads the mutations after a revision, as far as they are applied here: at most {@code bytesMax} bytes, or a
     * single larger row.
     */
    HistoryRows history(long after, int bytesMax) throws IOException;

    /**
     * Searches about {@code bytesMax} bytes of the history after a revision, without values. Returns a revision from
     * {@code after} to {@code to}, up to which no wanted key has changed.
     */
    long skipHistory(long after, long to, Predicate<String> wanted, int bytesMax) throws IOException;

    /** Revision of the oldest event in the history; 0 when there is none. */
    long historyFirst();

    /**
     * Sets the callback that the applying thread runs after every new revision. The callback must not block, and
     * replaces any earlier callback.
     */
    void listen(Runnable changed);

    /** Time of the shard in milliseconds since 1970, as readers can see it; 0 before the first command. */
    long timeMs();

    /** Time from {@link #timeMs} to the expiry of a lease; 0 if the lease does not exist. */
    long leaseLeftMs(int keyspace, long lease) throws IOException;

    /**
     * Returns the commands with which the leader deletes the keys and locks that have expired at {@code nowMs}: first
     * those for keys, then those for locks, each in the order of expiry.
     */
    List<KvCommand> dueExpiries(long nowMs, int max) throws IOException;

    /** Time when the next key or lock expires, in milliseconds since 1970; {@link Long#MAX_VALUE} when none does. */
    long nextExpiryMs() throws IOException;

    /**
     * Whether the leader may propose a write with an idempotency key: the keyspace is within its budget of young
     * responses, or the write is a retry whose response is stored already.
     */
    boolean hasRoomForResponse(KeyspaceRef keyspace, String idempotencyKey, long nowMs) throws IOException;

    /** The state of the key table as readers can see it. Costs a volatile read. */
    KeyTableStatus keyTable();

    /** Opens a view of the shard's current state, for reading all of it. The caller must close it soon. */
    KvView view() throws IOException;

    /**
     * Hands over the view that was kept at a {@code VerifyCommand}; empty if none is waiting. The caller must close it.
     */
    Optional<KvView> takeVerification();

    /** Description of damaged bytes that were found on the disk; empty when there are none. Costs a volatile read. */
    String damage();

    /** Size of the files that hold the flushed data. */
    long fileBytes() throws IOException;
}
