package dev.ashlar.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import dev.ashlar.backup.file.Progress;

/** A keyspace that a restore has closed, and what it must have before it opens. Only {@link #write} is thread-safe. */
final class KeyspaceWriter {
    /** The last row of a keyspace of which the backup has nothing: revision 1. */
    private static final byte[] EMPTY_KEYSPACE = {0x20, 1};

    private final KeyspaceRows keyspace;
    private final String restoreId;
    /** Users, leases and the revision, which follow the keys. */
    private final List<byte[]> lastRows = new ArrayList<>();

    private long keys;
    private long lastingKeys;

    KeyspaceWriter(KeyspaceRows keyspace, String restoreId) {
        this.keyspace = keyspace;
        this.restoreId = restoreId;
    }

    /** Keeps a row that is no key for {@link #open}. */
    void addLast(byte[] row) {
        lastRows.add(row);
    }

    void write(List<byte[]> rows) throws InterruptedException {
        keyspace.write(restoreId, rows);
    }

    boolean takesTtls() throws InterruptedException {
        return keyspace.takesTtls();
    }

    /** Records the rows of keys that were sent. */
    void expectKeys(long count) {
        keys += count;
    }

    /** Records how many keys without a ttl the key table has got, by rows or through {@code /v1/kv}. */
    void expectLasting(long count) {
        lastingKeys = count;
    }

    /** Has the leader count the keys. */
    KeyspaceRows.Count count(Progress progress) throws InterruptedException {
        return keyspace.count(done -> progress.show("checking", done, Math.max(keys, lastingKeys)));
    }

    /** Fails if the count lacks keys that were sent. */
    void check(KeyspaceRows.Count count, Request request) throws IOException {
        long missing = Math.max(keys - count.keys(), lastingKeys - (count.keys() - count.expiring()));
        if (missing > 0) {
            String what = "the keyspace " + keyspace.name() + " lacks " + missing
                    + " of the keys that were sent, so it stays closed. ";
            if (request.isJob()) {
                throw new IOException(what + "The Job's next attempt sends them again.");
            }
            throw new RefusedException(what + "Send them again with " + request.resumeCommand() + ".");
        }
    }

    /** Starts the leases, and opens the keyspace to clients. The store ignores keys that arrive later. */
    void open() throws IOException, InterruptedException {
        RowBatch batch = new RowBatch(Integer.MAX_VALUE, this::write);
        for (byte[] row : lastRows.isEmpty() ? List.of(EMPTY_KEYSPACE) : lastRows) {
            batch.add(row);
        }
        batch.flush();
    }
}
