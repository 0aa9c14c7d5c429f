package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import dev.ashlar.store.keyspace.KeyspaceReader;

/**
 * Reader of the local replica of a shard in its current state. The caller has to know whether a read is linearizable
 * (lease, read barrier). Any thread may use it except a virtual one, whose carrier the native calls would pin. An
 * {@link IOException} means a fault of the disk, or that the replica is closed. While a restore has closed the keys,
 * reads of several keys throw an {@code ApiException}; the caller of {@link #get} checks {@link #keyTable} itself.
 */
public interface KvReader extends KeyspaceReader {
    /**
     * Returns the item of a key, which expires with its ttl or its lease. This takes microseconds when the item is in memory,
     * otherwise a read of the disk.
     */
    Optional<Item> get(String key) throws IOException;

    /**
     * Returns the holder of a lock; empty when the lock is free. {@code nowMs}, by the leader's clock, only affects the
     * remaining time.
     */
    Optional<LockHolder> lockHolder(String name, long nowMs) throws IOException;

    /**
     * Returns the locks that are held and whose names begin with a prefix, in order. {@code nowMs} is as for
     * {@link #lockHolder}.
     */
    KvResult.HeldLocks heldLocks(KvCommand.FindLocks question, long nowMs) throws IOException;

    /** Reads one page: at most {@code bytesMax} bytes of keys and values, or a single larger item. */
    ScanPage scan(ScanRequest request, int bytesMax) throws IOException;

    /**
     * Finds the keys for one part of a range deletion: at most as many keys and bytes as its log entry may have. Passes
     * over tombstones.
     */
    RangeKeys rangeKeys(KvCommand.DeleteRange range) throws IOException;

    /** Runs a transaction that changes nothing, on the keys at one moment. */
    KvResult read(KvCommand.Txn txn) throws IOException;

    /** Revision of the shard: that of the last mutation that readers can see. */
    long revision();

    /**
     * Reads the mutations after a revision, as far as they are applied here: at most {@code bytesMax} bytes, or a
     * single larger row.
     */
    HistoryRows history(long after, int bytesMax) throws IOException;

    /** Revision of the oldest event in the history; 0 when there is none. */
    long historyFirst();

    /**
     * Sets the callback that the engine thread runs after every new revision. It must return at once. There is only
     * one.
     */
    void listen(Runnable changed);

    /** Time of the shard in milliseconds since 1970, as readers can see it; 0 before the first command. */
    long timeMs();

    /**
     * Returns the expiries that a leader proposes at {@code nowMs}: those of expired keys and locks, the earliest
     * first.
     */
    List<KvCommand> dueExpiries(long nowMs, int max) throws IOException;

    /** Time when the next key or lock expires, in milliseconds since 1970; {@link Long#MAX_VALUE} when none does. */
    long nextExpiryMs() throws IOException;

    /** The state of the key table as readers can see it. Costs a volatile read. */
    KeyTableStatus keyTable();

    /** Opens a view of the shard's current state, for reading all of it. The caller must close it soon. */
    KvView view() throws IOException;

    /** Returns the view of the shard at the last {@link VerifyCommand}, only once. The caller must close it. */
    Optional<KvView> takeVerification();

    /** Description of damaged bytes that were found on the disk; empty when there are none. Costs a volatile read. */
    String damage();

    /** Size of the files that hold the flushed data. */
    long fileBytes() throws IOException;
}
