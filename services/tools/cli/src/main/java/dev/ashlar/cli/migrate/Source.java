package dev.ashlar.cli.migrate;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Gatherers;

/** The etcd that is migrated. A call that fails permanently throws a {@code CliException}. Not thread-safe. */
interface Source extends AutoCloseable {
    /**
     * Maximum number of watch events per call of {@link #replacedBy}, which reads the key versions that the events
     * overwrote or deleted. Split longer lists with {@link #batches}.
     */
    int BATCH_MAX = 32;

    /** A sorted page of keys, and whether it is the last page. Only the last page can be empty. */
    record Page(List<KeyValue> keys, boolean isLast) {}

    /** A watch event from etcd: the put or the deletion of one key. */
    record Change(boolean isDeletion, KeyValue key) {}

    /**
     * A batch of consecutive watch events. One etcd revision can change many keys and span several batches:
     * {@code endsRevision} is false if the revision of the last event continues in the next batch.
     */
    record Changes(List<Change> changes, boolean endsRevision) {}

    /** An etcd watch that streams the changes of all keys. */
    interface Watch extends AutoCloseable {
        /** Waits for the next changes. After a failure, the caller must open a new watch. */
        Changes next() throws IOException;

        @Override
        void close();
    }

    long clusterId() throws InterruptedException;

    /** Fetches etcd's current revision with a linearizable read. */
    long revision() throws InterruptedException;

    boolean isCompacted(long revision) throws InterruptedException;

    /** The size of etcd's database, including the history. */
    long databaseBytes() throws InterruptedException;

    /** The number of keys at a revision; empty if that revision is compacted. */
    Optional<Long> keyCount(long revision) throws InterruptedException;

    /**
     * Reads the next page of keys, a few MiB, at a revision (0 for the newest). Empty if that revision is compacted.
     *
     * @param last the last key of the previous page; empty for the first page
     */
    Optional<Page> keysAfter(byte[] last, long revision) throws InterruptedException;

    Watch watch(long fromRevision);

    /**
     * Reads the key versions that these watch events (at most {@link #BATCH_MAX}) overwrote or deleted; empty if etcd
     * has compacted them. The watch option {@code prev_kv} is not used for this, since etcd would load all values of a
     * deleted range at once.
     */
    Optional<List<KeyValue>> replacedBy(List<Change> batch) throws InterruptedException;

    static List<List<Change>> batches(List<Change> changes) {
        return changes.stream().gather(Gatherers.windowFixed(BATCH_MAX)).toList();
    }

    List<Long> leases() throws InterruptedException;

    /** The TTL in seconds with which a lease was granted; empty if the lease has expired or been revoked. */
    OptionalLong grantedTtlS(long lease) throws InterruptedException;

    Accounts accounts() throws InterruptedException;

    @Override
    void close();
}
