package dev.ashlar.cli.migrate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.migrate.Target.Position;
import dev.ashlar.cli.output.Size;

/**
 * Batches etcd's keys, watch events and leases into write requests to the migration's target keyspace, and tracks how
 * far etcd's change history has been copied. Not thread-safe.
 */
final class PartWriter {
    /** Maximum size of a key plus its value, which is the size limit of a request to etcd's API. */
    private static final int KEY_BYTES_MAX = 3 << 19;

    /**
     * Maximum size in bytes of a batch of migrated data; a larger key-value pair is sent alone. Each batch is one entry
     * in the log that all shards of a store share, so a large batch delays them all.
     */
    private static final int PART_BYTES = 768 << 10;

    private static final int PART_ROWS = 2_000;
    private static final int ROW_OVERHEAD_BYTES = 64;

    private final Target target;
    private final long source;
    private final List<KeyValue> keys = new ArrayList<>();
    private final List<Source.Change> changes = new ArrayList<>();
    private final Map<Long, Long> leases = new HashMap<>();
    private long bytes;
    private boolean advances;
    private Position written;
    private Position position;

    PartWriter(Target target, Target.Progress copy) {
        this.target = target;
        this.source = copy.source();
        this.written = copy.position();
        this.position = written;
    }

    /** The position in etcd's change history that the copy has reached, including changes that are still buffered. */
    Position position() {
        return position;
    }

    /**
     * Buffers the next key from the ordered scan of etcd, to be written to the target keyspace. Call {@link #flush}
     * when switching between scanned keys and watch events: an interrupted scan resumes after the last key flushed, so
     * it would skip keys if a watch event had added a later key to the same buffer.
     */
    void addNext(KeyValue key) throws InterruptedException {
        addReplaced(key);
        advances = true;
    }

    /**
     * Buffers the version that a key had when the migration began. The migration scans etcd's keys while it watches for
     * changes; this method is for a key that changes before the scan reaches it. Call it before passing that change to
     * {@link #add}, so that the key's versions are written oldest first.
     */
    void addReplaced(KeyValue key) throws InterruptedException {
        makeRoom(checked(key));
        keys.add(key);
    }

    void add(Source.Change change) throws InterruptedException {
        makeRoom(checked(change.key()));
        changes.add(change);
        long revision = change.key().modRevision();
        position = new Position(revision, revision == position.revision() ? position.changes() + 1 : 1);
    }

    /**
     * Records that the last change passed to {@link #add} was the final one of its etcd revision. If copying is
     * interrupted now, it resumes at the next revision.
     */
    void endRevision() {
        position = new Position(position.revision(), 0);
    }

    void addLease(long id, long ttlS) throws InterruptedException {
        makeRoom(0);
        leases.put(id, ttlS);
    }

    /** Returns the size of a key plus its value. Fails if that exceeds Ashlar's limit. */
    static int checked(KeyValue key) {
        if (key.bytes() > KEY_BYTES_MAX) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the key " + key.name() + " has " + Size.of(key.bytes()) + " with its value, and Ashlar's limit is "
                            + Size.of(KEY_BYTES_MAX)
                            + ". Delete or split it in etcd, and discard any copy with --abort.");
        }
        return key.bytes();
    }

    private int rows() {
        return keys.size() + changes.size() + leases.size();
    }

    private void makeRoom(int more) throws InterruptedException {
        if (rows() == PART_ROWS || bytes + more > PART_BYTES) {
            flush();
        }
        bytes += more + ROW_OVERHEAD_BYTES;
    }

    void flush() throws InterruptedException {
        if (rows() == 0 && position.equals(written)) {
            return;
        }
        Target.Status status = target.write(
                source,
                written,
                new Target.Part(
                        List.copyOf(keys),
                        advances,
                        List.copyOf(changes),
                        position.changes() == 0,
                        Map.copyOf(leases)));
        if (status.state() != Target.State.COPYING
                || !status.progress().position().equals(position)) {
            throw concurrentChange(target);
        }
        checkQuota(target, status.bytes(), status.quotaBytes());
        keys.clear();
        changes.clear();
        leases.clear();
        bytes = 0;
        advances = false;
        written = position;
    }

    /**
     * Fails if {@code bytes}, the total size of the migrated data, reaches the keyspace's quota, since clients could
     * then not write after the migration.
     */
    static void checkQuota(Target target, long bytes, long quotaBytes) {
        if (quotaBytes > 0 && bytes >= quotaBytes) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the data exceeds the quota of the keyspace " + target.name() + ", " + Size.of(quotaBytes)
                            + ". Raise the quota, and repeat the command.");
        }
    }

    /** Returns the error to throw when another process has changed the target keyspace during this migration. */
    static CliException concurrentChange(Target target) {
        return new CliException(
                ExitCode.REFUSED,
                "somebody else has changed the copy in the keyspace " + target.name()
                        + ". Run one `ashlar migrate` at a time.");
    }
}
