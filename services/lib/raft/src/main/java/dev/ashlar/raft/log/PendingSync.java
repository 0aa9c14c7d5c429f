package dev.ashlar.raft.log;

import java.io.IOException;

/** Pending sync of everything that was appended between two calls of {@link SharedLog#seal()}. */
public interface PendingSync {
    /**
     * Writes the records and makes them durable with one fdatasync (two when a new segment begins). Must be called
     * exactly once, on one thread at a time, in the order of the seals.
     *
     * @throws IOException when any write or sync fails. The log then accepts no more records: after a failed fsync the
     *     content of the disk is unknown, so the sync is never retried. The process should exit.
     */
    void run() throws IOException;
}
