package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.io.InputStream;

import dev.ashlar.backup.archive.EntryRun;
import dev.ashlar.backup.archive.Mark;

/** The cluster, as the archiver reads it. Every method blocks for a limited time. Thread-safe. */
interface Source {
    record Cluster(String id, int shards) {}

    /** No replica that responds has the requested entries any more. */
    final class ReleasedException extends IOException {
        private static final long serialVersionUID = 1;

        /** Whether all replicas have responded. */
        final boolean isCertain;

        ReleasedException(String message, boolean isCertain) {
            super(message);
            this.isCertain = isCertain;
        }
    }

    /** The stores refuse the token, or their certificate is not trusted. */
    final class DeniedException extends IOException {
        private static final long serialVersionUID = 1;

        DeniedException(String message) {
            super(message);
        }
    }

    /** Finds the cluster and its stores. The other methods use the stores of the last call. */
    Cluster discover() throws IOException;

    Mark mark(String clusterId, int shard) throws IOException;

    /** The next page of the entries after one index and up to another: at least one entry. */
    EntryRun entries(String clusterId, int shard, long after, long until) throws IOException;

    /** A new checkpoint of a shard, with every entry that was committed before the call. */
    InputStream checkpoint(String clusterId, int shard) throws IOException;
}
