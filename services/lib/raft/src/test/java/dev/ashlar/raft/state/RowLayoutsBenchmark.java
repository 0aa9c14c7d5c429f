package dev.ashlar.raft.state;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Prototypes of the row layouts of ADR 014 on RocksDB with the product's options. Prints CPU time of the process, so
 * that flushes and compactions count. It runs only when it is named.
 */
class RowLayoutsBenchmark {
    private static final int KEYS = 20_000;
    private static final int META_BYTES = 24;
    private static final int BATCH = 32;
    private static final int LISTED = 500;
    private static final int INLINE_BYTES_MAX = Integer.getInteger("inline", 1_024);

    private enum Layout {
        /** key → place of the change, which has the value. */
        POINTER,
        /** The same, with a copy of a small value in the key's row. */
        COPY,
        /** A small value is in its version alone, and moves with that row when the version is replaced. */
        INLINE,
        /** All versions in key order, newest first, and an index of changes. */
        KEY_ORDER
    }

    private final Random random = new Random(1);
    private final TurnBatch batch = new TurnBatch();
    private RocksDB db;
    private Layout layout;
    private long revision;
    private int valueBytes;

    @Test
    void measure(@TempDir Path directory) throws RocksDBException {
        // The first round warms the JVM up.
        for (int cacheMiB : new int[] {256, 256, 2}) {
            System.out.printf("%ncache of %d MiB; µs of CPU: bytes layout write get list event | disk%n", cacheMiB);
            for (int bytes : new int[] {256, 2_048}) {
                for (Layout next : Layout.values()) {
                    layout = next;
                    valueBytes = bytes;
                    measure(directory.resolve("db" + random.nextInt()), cacheMiB);
                }
            }
        }
    }

    private void measure(Path directory, long cacheMiB) throws RocksDBException {
        // Memtables count towards the cache, so the small cache has small memtables.
        long memtables = Math.min(64, 4 * cacheMiB) << 20;
        try (RocksResources resources = new RocksResources(RocksResources.Budget.of(cacheMiB << 20, memtables));
                RocksDB opened = RocksDB.open(resources.options(), directory.toString());
                FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
            db = opened;
            revision = 0;
            write(KEYS);
            db.compactRange();
            double disk = db.getLongProperty("rocksdb.live-sst-files-size") / (double) (KEYS * (valueBytes + 24L));
            double write = micros(2 * KEYS, () -> {
                write(2 * KEYS);
                db.flush(wait);
            });
            db.compactRange();
            double get = micros(KEYS, () -> {
                for (int i = 0; i < KEYS; i++) {
                    assertThat(get(key(random.nextInt(KEYS))).length).isGreaterThan(valueBytes);
                }
            });
            double list = micros(100, () -> {
                for (int i = 0; i < 100; i++) {
                    assertThat(list(key(random.nextInt(KEYS - LISTED)))).hasSize(LISTED);
                }
            });
            double event = micros(KEYS, () -> assertThat(catchUp(KEYS + 1)).isGreaterThan((long) KEYS * valueBytes));
            System.out.printf(
                    "%5d %-9s %6.1f %6.1f %6.0f %6.1f | %.2f%n", valueBytes, layout, write, get, list, event, disk);
        }
    }

    private interface Work {
        void run() throws RocksDBException;
    }

    private static double micros(int operations, Work work) throws RocksDBException {
        long before = cpuNanos();
        work.run();
        return (cpuNanos() - before) / 1e3 / operations;
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private boolean isInKeyRow() {
        return layout != Layout.POINTER && valueBytes <= INLINE_BYTES_MAX;
    }

    /** Writes keys in a scattered order, each after a read of the version that it replaces. */
    private void write(int count) throws RocksDBException {
        byte[] value = new byte[valueBytes];
        for (int i = 0; i < count; i++) {
            random.nextBytes(value);
            put(key((int) (revision++ * 7_919 % KEYS)), value);
            if (i % BATCH == BATCH - 1) {
                try (WriteBatch rows = new WriteBatch(batch.toBytes());
                        WriteOptions noLog = new WriteOptions().setDisableWAL(true)) {
                    db.write(noLog, rows);
                }
                batch.clear();
            }
        }
    }

    private void put(byte[] key, byte[] value) throws RocksDBException {
        byte[] meta = ByteBuffer.allocate(META_BYTES).putLong(revision).array();
        if (layout == Layout.KEY_ORDER) {
            get(key);
            batch.put(row('o', key, ~revision), join(meta, value));
            batch.put(change(revision), join(key, meta));
            return;
        }
        byte[] old = db.get(row('n', key));
        if (old != null) {
            batch.put(row('o', key, revisionOf(old)), layout == Layout.INLINE ? old : Arrays.copyOf(old, META_BYTES));
        }
        batch.put(row('n', key), isInKeyRow() ? join(meta, value) : meta);
        boolean isIndex = isInKeyRow() && layout == Layout.INLINE;
        batch.put(change(revision), join(key, isIndex ? meta : join(meta, value)));
    }

    private byte[] get(byte[] key) throws RocksDBException {
        if (layout == Layout.KEY_ORDER) {
            try (RocksIterator rows = db.newIterator()) {
                rows.seek(row('o', key));
                return rows.isValid() ? rows.value() : null;
            }
        }
        byte[] newest = db.get(row('n', key));
        return isInKeyRow() ? newest : db.get(change(revisionOf(newest)));
    }

    private List<byte[]> list(byte[] from) throws RocksDBException {
        List<byte[]> found = new ArrayList<>();
        try (RocksIterator rows = db.newIterator()) {
            byte[] last = new byte[1 + from.length];
            for (rows.seek(row(layout == Layout.KEY_ORDER ? 'o' : 'n', from)); found.size() < LISTED; rows.next()) {
                byte[] row = rows.key();
                if (!Arrays.equals(row, 0, last.length, last, 0, last.length)) {
                    found.add(rows.value());
                    last = Arrays.copyOf(row, last.length);
                }
            }
        }
        return layout == Layout.KEY_ORDER || isInKeyRow()
                ? found
                : db.multiGetAsList(
                        found.stream().map(row -> change(revisionOf(row))).toList());
    }

    /** Reads the values of {@value #KEYS} changes that were all replaced since. Returns their size. */
    private long catchUp(long from) throws RocksDBException {
        long bytes = 0;
        try (RocksIterator rows = db.newIterator()) {
            rows.seek(change(from));
            for (long at = from; at < from + KEYS; at++, rows.next()) {
                byte[] change = rows.value();
                byte[] key = Arrays.copyOf(change, key(0).length);
                if (layout == Layout.KEY_ORDER) {
                    change = db.get(row('o', key, ~at));
                } else if (layout == Layout.INLINE && isInKeyRow() && revisionOf(db.get(row('n', key))) != at) {
                    change = db.get(row('o', key, at));
                }
                bytes += change.length;
            }
        }
        return bytes;
    }

    private static byte[] key(int number) {
        return ("/registry/pods/" + (100_000_000 + number)).getBytes(StandardCharsets.US_ASCII);
    }

    private static long revisionOf(byte[] version) {
        return ByteBuffer.wrap(version).getLong();
    }

    private static byte[] change(long revision) {
        return row('e', new byte[0], revision);
    }

    private static byte[] row(char kind, byte[] key) {
        return join(new byte[] {(byte) kind}, key);
    }

    private static byte[] row(char kind, byte[] key, long number) {
        return join(row(kind, key), Numbers.toBytes(number));
    }

    private static byte[] join(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }
}
