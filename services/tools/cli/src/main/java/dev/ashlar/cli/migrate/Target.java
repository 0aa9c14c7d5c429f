package dev.ashlar.cli.migrate;

import java.util.List;
import java.util.Map;

import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.KeyspaceSetup;

/**
 * The Ashlar keyspace into which an etcd's data is migrated. The nested types mirror the messages {@code CopyStep} and
 * {@code CopyStatus} in state.proto. A call that fails throws an {@code AshlarException}.
 */
interface Target {
    /**
     * The migration state of a keyspace. The constants mirror the states of the protobuf message {@code CopyStatus};
     * the additional {@code MISSING} means that the keyspace does not exist.
     */
    enum State {
        IN_USE,
        EMPTY,
        COPYING,
        DISCARDING,
        CUT_OVER,
        MISSING
    }

    /**
     * How far a migration has copied etcd's change history. One revision can change several keys: {@code changes} is
     * the number of changes of {@code revision} copied so far, or 0 if that revision is complete.
     */
    record Position(long revision, int changes) {}

    /**
     * The progress of a migration from etcd, from which an interrupted run can resume.
     *
     * @param source the cluster ID of the etcd
     * @param base etcd's revision when the migration began
     * @param lastKey the last key copied by the scan that reads etcd's keys in order
     */
    record Progress(long source, long base, Position position, byte[] lastKey) {}

    /**
     * The target keyspace's migration state (such as empty or copying), and its size and quota in bytes.
     * {@code quotaBytes} is 0 if there is no quota.
     */
    record Status(State state, Progress progress, long keyspaceRevision, long bytes, long quotaBytes) {}

    /**
     * A page of keys read back from the target keyspace, and how far etcd's change history had been copied at the time
     * of the read.
     */
    record Page(Position position, List<KeyValue> keys) {}

    /**
     * A batch of etcd's keys, watch events and leases that one request writes to the target keyspace.
     *
     * @param keys the keys as they were when the migration began
     * @param advances whether the resume point of the ordered scan of etcd moves to the last of {@code keys}; false for
     *     keys that were read out of order because they changed before the scan reached them
     * @param leases TTL in seconds by lease ID
     */
    record Part(
            List<KeyValue> keys,
            boolean advances,
            List<Source.Change> changes,
            boolean endsRevision,
            Map<Long, Long> leases) {}

    String name();

    Status status(long source) throws InterruptedException;

    /**
     * Fetches the URL at which etcd clients reach the keyspace, whether they need a token and whether one exists, the
     * store's spare disk space, and whether compaction is automatic.
     */
    KeyspaceSetup setup() throws InterruptedException;

    /** Creates the migration's target keyspace, without a quota: the default could stop the copy or the clients. */
    void create() throws InterruptedException;

    /**
     * Begins a migration into the empty keyspace, which will receive etcd's keys as of revision {@code base} and all
     * later changes. The keyspace then refuses clients until the migration is finished or discarded.
     */
    Status begin(long source, long base) throws InterruptedException;

    /**
     * Writes a batch of etcd's keys, watch events and leases to the keyspace.
     *
     * @param at how far etcd's history was copied before this batch: a revision and an event count within it. If the
     *     keyspace has recorded different progress, as when this request is a delayed duplicate, the call writes
     *     nothing and only returns the migration's status.
     */
    Status write(long source, Position at, Part part) throws InterruptedException;

    /**
     * Deletes the leases copied by an earlier attempt to finish the migration, since they may have ended in etcd. Does
     * nothing unless the keyspace has been copied exactly up to the etcd revision in {@code at}, so that a request
     * delayed in the network cannot delete leases copied at a later revision.
     */
    void clearLeases(long source, Position at) throws InterruptedException;

    /** Reads about 1 MiB of the target keyspace's keys after {@code last}. The page is empty if no keys remain. */
    Page keysAfter(byte[] last) throws InterruptedException;

    /**
     * Finishes the migration by opening the keyspace to clients. Does nothing unless {@code at} and {@code leases}
     * equal the keyspace's own record of what it has received, so that an incomplete copy is never opened.
     *
     * @param at the position in etcd's history of the last change that the caller copied
     * @param leases the number of leases that the caller copied
     * @param auth etcd's users and roles, to be stored in the keyspace; see {@link Accounts#row}
     */
    Status cutOver(long source, Position at, int leases, AuthRow auth) throws InterruptedException;

    /**
     * Deletes one batch of the data that an unfinished migration left in the keyspace. Repeat the call until the
     * returned state is no longer DISCARDING.
     */
    Status discard(Progress copy) throws InterruptedException;
}
