package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
    private final RevisionSort sort;
    private final Progress progress;
    /** Null before the first row. */
    private KeyspaceWriter keyspace;

    private List<byte[]> batch = new ArrayList<>();
    private int batchBytes;

    RowWriter(Optional<Path> sortDirectory, Progress progress) {
        this.sort = new RevisionSort(sortDirectory, RevisionSort.RUN_BYTES, this::batch);
        this.progress = progress;
    }

    /** Sends a key, at the latest in {@link #flush}. Other rows wait for {@link KeyspaceWriter#finish}. */
    void add(KeyspaceWriter target, EtcdRow row) throws IOException, InterruptedException {
        if (target != keyspace) {
            flush();
            keyspace = target;
        }
        if (!row.isKey()) {
            target.addLast(row.bytes());
        } else if (row.bytes().length < SORTED_BYTES_MIN) {
            batch(row.bytes());
        } else {
            sort.add(row.modRevision(), row.bytes());
        }
    }

    /** Returns when the cluster has acknowledged all keys. */
    void flush() throws IOException, InterruptedException {
        sort.drain();
        submit();
        requests.await();
    }

    private void batch(byte[] row) throws InterruptedException {
        if (batchBytes + row.length > KeyspaceWriter.BODY_BYTES) {
            submit();
        }
        batch.add(row);
        batchBytes += Integer.BYTES + row.length;
    }

    private void submit() throws InterruptedException {
        if (batch.isEmpty()) {
            return;
        }
        KeyspaceWriter target = keyspace;
        List<byte[]> rows = batch;
        int bytes = batchBytes;
        batch = new ArrayList<>();
        batchBytes = 0;
        requests.submit(() -> {
            target.write(rows);
            progress.add(0, bytes);
        });
    }

    @Override
    public void close() throws IOException {
        requests.close();
        sort.close();
    }
}
