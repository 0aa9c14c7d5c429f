package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.backup.file.Progress;

/** Sends the rows of keys to one keyspace after the other, with several requests in flight. One thread adds the rows. */
final class RowWriter implements AutoCloseable {
    /** Two entries replicate at a time, while a third is applied and a fourth arrives. */
    private static final int IN_FLIGHT_MAX = 4;
    /** A store keeps a smaller value under its name too, so no order is better than that of the backup. */
    private static final int SORTED_BYTES_MIN = 1_024;

    private final InFlight requests = new InFlight(IN_FLIGHT_MAX);
    private final RowBatch batch = new RowBatch(Integer.MAX_VALUE, this::submit);
    private final RevisionSort sort;
    private final Progress progress;
    /** Null before the first row. */
    private KeyspaceWriter keyspace;

    private long readBytes;
    /** Rows of keys that the progress has counted already. */
    private long copies;

    RowWriter(Optional<Path> sortDirectory, Progress progress) {
        this.sort = new RevisionSort(sortDirectory, RevisionSort.RUN_BYTES, batch::add);
        this.progress = progress;
    }

    /** Sends a key, at the latest in {@link #flush}. Other rows wait for {@link KeyspaceWriter#open}. */
    void add(KeyspaceWriter target, EtcdRow row, long ttlMs) throws IOException, InterruptedException {
        if (target != keyspace) {
            flush();
            keyspace = target;
        }
        if (!row.isKey()) {
            target.addLast(row.bytes());
            return;
        }
        if (ttlMs == 0) {
            target.expectKeys(1);
        }
        readBytes += row.bytes().length;
        if (row.bytes().length < SORTED_BYTES_MIN) {
            batch.add(row.bytes());
        } else {
            sort.add(row.modRevision(), row.bytes());
            progress.show("sorting", readBytes, progress.expectedBytes());
        }
    }

    /** As {@link #add}, for a keyspace that is not the key table. Its keys do not expire before it opens. */
    void addWithTtl(KeyspaceWriter target, EtcdRow row, long ttlMs, Tally tally)
            throws IOException, InterruptedException {
        if (ttlMs == 0) {
            add(target, row, 0);
        } else if (target.takesTtls()) {
            add(target, row.withTtl(ttlMs), 0);
        } else {
            tally.lose(row, Tally.NOT_FINALIZED);
        }
    }

    /** Announces the row of a key that {@code /v1/kv} has written. */
    void addsCopy() {
        copies++;
    }

    /** Returns when the cluster has acknowledged all keys. */
    void flush() throws IOException, InterruptedException {
        sort.drain();
        batch.flush();
        requests.await();
    }

    private void submit(List<byte[]> rows) throws InterruptedException {
        KeyspaceWriter target = keyspace;
        long counted = Math.min(copies, rows.size());
        copies -= counted;
        requests.submit(() -> {
            target.write(rows);
            progress.add(
                    rows.size() - counted,
                    rows.stream().mapToLong(row -> row.length).sum());
        });
    }

    @Override
    public void close() throws IOException {
        requests.close();
        sort.close();
    }
}
