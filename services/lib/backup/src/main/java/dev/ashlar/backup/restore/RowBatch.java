package dev.ashlar.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Collects rows into requests of a bounded size. Not thread-safe. */
final class RowBatch {
    private static final int BYTES_MAX = 512 << 10;

    /** Receiver of the rows of one request, which may keep the list. */
    @FunctionalInterface
    interface Sink {
        void send(List<byte[]> rows) throws IOException, InterruptedException;
    }

    private final int rowsMax;
    private final Sink sink;
    private List<byte[]> rows = new ArrayList<>();
    private int bytes;

    RowBatch(int rowsMax, Sink sink) {
        this.rowsMax = rowsMax;
        this.sink = sink;
    }

    void add(byte[] row) throws IOException, InterruptedException {
        if (rows.size() == rowsMax || bytes + row.length > BYTES_MAX) {
            flush();
        }
        rows.add(row);
        bytes += Integer.BYTES + row.length;
    }

    void flush() throws IOException, InterruptedException {
        if (!rows.isEmpty()) {
            sink.send(rows);
            rows = new ArrayList<>();
            bytes = 0;
        }
    }
}
