package dev.ashlar.cli.migrate;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.common.protobuf.KeyspaceSetup;

/**
 * The keyspace that receives the copy. The types are those of {@code CopyStep} and {@code CopyStatus} in state.proto. A call that
 * fails throws an {@code AshlarException}.
 */
interface Target {
    /** The states of {@code CopyStatus}, in protobuf order, plus {@code MISSING} for a keyspace that does not exist. */
    enum State {
        IN_USE,
        EMPTY,
        COPYING,
        DISCARDING,
        CUT_OVER,
        MISSING
    }

    /**
     * A position in etcd's change history: the copy includes the first {@code changes} changes of {@code revision}, or
     * the whole revision if {@code changes} is 0.
     */
    record Position(long revision, int changes) {}

    /**
     * The progress of a copy.
     *
     * @param source the cluster ID of the etcd
     * @param base the revision at which the copy began
     * @param lastKey the copy has all keys up to this one
     */
    record Progress(long source, long base, Position position, byte[] lastKey) {}

    /** The state, size and quota of the target keyspace. {@code quotaBytes} is 0 if there is no quota. */
    record Status(State state, Progress progress, long keyspaceRevision, long bytes, long quotaBytes) {}

    /** A page of copied keys, and the copy's position in etcd's change history when the page was read. */
    record Page(Position position, List<KeyValue> keys) {}

    /**
     * The keys, changes and leases that one request writes.
     *
     * @param keys the keys as they were at the revision at which the copy began
     * @param advances whether the key scan advances, so that the copy then has all keys up to the last of {@code keys}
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

    /** Fetches how clients can reach the keyspace. Empty if the store runs release 0.2.0, which cannot report it. */
    Optional<KeyspaceSetup> setup() throws InterruptedException;

    /** Creates the keyspace without limits. */
    void create() throws InterruptedException;

    /** Begins a copy at revision {@code base}, which closes the empty keyspace to clients. */
    Status begin(long source, long base) throws InterruptedException;

    /** Writes a batch of keys, changes and leases, provided that the copy is at position {@code at}. */
    Status write(long source, Position at, Part part) throws InterruptedException;

    /** Deletes the leases copied so far, provided that the copy is at position {@code at}. */
    void clearLeases(long source, Position at) throws InterruptedException;

    /** Reads the next page of copied keys, about 1 MiB. The page is empty at the end. */
    Page keysAfter(byte[] last) throws InterruptedException;

    /**
     * Lists the next keys of an open keyspace through the HTTP API; the list is empty at the end. That API omits binary
     * and long keys, and reports only the value and one revision. Returns no list if etcd's authentication blocks it.
     */
    Optional<List<KeyValue>> listedAfter(byte[] last) throws InterruptedException;

    /**
     * Opens the keyspace to clients, provided that the copy is at position {@code at} and has this number of leases.
     *
     * @param auth the users and roles; see {@link Accounts#encoded}
     */
    Status cutOver(long source, Position at, int leases, byte[] auth) throws InterruptedException;

    /** Deletes the next batch of rows of an unfinished copy. Call it until the state is no longer DISCARDING. */
    Status discard(Progress copy) throws InterruptedException;
}
