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
    /** In the order of their numbers in {@code CopyStatus}, and one more. */
    enum State {
        IN_USE,
        EMPTY,
        COPYING,
        DISCARDING,
        CUT_OVER,
        MISSING
    }

    /** The last change that the copy has: so many changes of a revision, or all of them for 0. */
    record Position(long revision, int changes) {}

    /**
     * @param base the revision at which the copy began
     * @param lastKey the copy has all keys up to this one
     */
    record Progress(long source, long base, Position position, byte[] lastKey) {}

    /** @param quotaBytes 0 for none */
    record Status(State state, Progress progress, long keyspaceRevision, long bytes, long quotaBytes) {}

    /** Keys of the copy, and the position at which they were read. */
    record Page(Position position, List<KeyValue> keys) {}

    /**
     * What one request writes.
     *
     * @param keys as they were at the base revision
     * @param advances whether the copy then has all keys up to the last of them
     * @param leases the time to live in seconds for each ID
     */
    record Part(
            List<KeyValue> keys,
            boolean advances,
            List<Source.Change> changes,
            boolean endsRevision,
            Map<Long, Long> leases) {}

    String name();

    Status status(long source) throws InterruptedException;

    /** Empty if the store runs release 0.2.0. */
    Optional<KeyspaceSetup> setup() throws InterruptedException;

    /** Creates the keyspace without limits. */
    void create() throws InterruptedException;

    /** Closes the empty keyspace to clients. */
    Status begin(long source, long base) throws InterruptedException;

    /** Writes a part, unless the copy is at another position. */
    Status write(long source, Position at, Part part) throws InterruptedException;

    /** Deletes the leases that were written, unless the copy is at another position. */
    void clearLeases(long source, Position at) throws InterruptedException;

    /** About a mebibyte of keys; none at the end. */
    Page keysAfter(byte[] last) throws InterruptedException;

    /**
     * The next keys of an open keyspace as the HTTP API lists them; none at the end. A list omits binary and long keys, and has
     * only the value and one revision of the others. Empty if etcd's logins close the HTTP API.
     */
    Optional<List<KeyValue>> listedAfter(byte[] last) throws InterruptedException;

    /**
     * Opens the keyspace, unless the copy is at another position or has another number of leases.
     *
     * @param auth see {@link Accounts#encoded}
     */
    Status cutOver(long source, Position at, int leases, byte[] auth) throws InterruptedException;

    /** Deletes the next rows of a copy. */
    Status discard(Progress copy) throws InterruptedException;
}
