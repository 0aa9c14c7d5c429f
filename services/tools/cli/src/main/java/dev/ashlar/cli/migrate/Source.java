package dev.ashlar.cli.migrate;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Gatherers;

/** The etcd that is copied. A call that fails for good throws a {@code CliException}. Not thread-safe. */
interface Source extends AutoCloseable {
    /** Limit for the changes of one {@link #replacedBy}. */
    int BATCH_MAX = 32;

    /** Keys in their order, and whether they are the last ones. Only the last page can be empty. */
    record Page(List<KeyValue> keys, boolean isLast) {}

    /** A put or a deletion. */
    record Change(boolean isDeletion, KeyValue key) {}

    /** Changes in their order, and whether the last of their revisions is complete. */
    record Changes(List<Change> changes, boolean endsRevision) {}

    /** A watch of all keys. */
    interface Watch extends AutoCloseable {
        /** Waits for the next changes. After a failure only a new watch can go on. */
        Changes next() throws IOException;

        @Override
        void close();
    }

    long clusterId() throws InterruptedException;

    /** The newest revision, by a linearizable read. */
    long revision() throws InterruptedException;

    boolean isCompacted(long revision) throws InterruptedException;

    /** The size of all keys with their history. */
    long databaseBytes() throws InterruptedException;

    /** The number of keys at a revision; empty if that revision is compacted. */
    Optional<Long> keyCount(long revision) throws InterruptedException;

    /**
     * A few mebibytes of keys as they were at a revision, or the newest for 0; empty if that revision is compacted.
     *
     * @param last the last key of the page before; no bytes for the first page
     */
    Optional<Page> keysAfter(byte[] last, long revision) throws InterruptedException;

    Watch watch(long fromRevision);

    /**
     * The versions that one of the {@link #batches} of changes has replaced; empty if they are compacted. A watch with {@code
     * prev_kv} would make etcd load all values of a deleted range at once.
     */
    Optional<List<KeyValue>> replacedBy(List<Change> batch) throws InterruptedException;

    static List<List<Change>> batches(List<Change> changes) {
        return changes.stream().gather(Gatherers.windowFixed(BATCH_MAX)).toList();
    }

    List<Long> leases() throws InterruptedException;

    /** The time to live with which a lease was granted; empty if it has ended. */
    OptionalLong grantedTtlS(long lease) throws InterruptedException;

    Accounts accounts() throws InterruptedException;

    @Override
    void close();
}
