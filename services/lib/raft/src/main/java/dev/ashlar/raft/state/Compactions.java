package dev.ashlar.raft.state;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manual compactions of one database, which remove deleted rows and their tombstones from its files. RocksDB compacts only when
 * enough new bytes arrive, and a deletion writes almost none. A compaction changes no row, so each replica decides alone.
 *
 * <p>Thread-safe.
 */
public final class Compactions {
    private static final Logger LOG = LoggerFactory.getLogger(Compactions.class);

    private static final long GARBAGE_BYTES_MIN = 64 << 20;
    static final int GARBAGE_SHARE = 4;
    private static final long TOMBSTONES_MIN = 10_000;
    private static final long GARBAGE_CHECK_MS = 10_000;
    private static final long CANCEL_CHECK_MS = 20;

    /** A compaction writes its new files before it deletes the old ones. It may use half of the free space, if there is this much. */
    private static final long FREE_BYTES_MIN = 64 << 20;

    /** Waiting compactions from which scans request no further ones. A later scan repeats its request. */
    private static final int WAITING_MAX = 16;

    /**
     * Bytes that a compaction may rewrite for each tombstone that scans have skipped. Skipping one takes about as long as
     * rewriting some tens of bytes, and scans that have met tombstones tend to meet them again.
     */
    private static final long BYTES_PER_SKIPPED_TOMBSTONE = 256;

    /**
     * What the compaction of the smallest range may rewrite in a large database: the files of level 0 span all rows, so they are
     * merged with the whole level below.
     */
    private static final long UPPER_LEVELS_BYTES = 256 << 20;

    /** Source of the regions of a database, in the order of their rows. Called by the compactor's thread. */
    @FunctionalInterface
    interface Regions {
        List<Region> list() throws IOException;
    }

    @SuppressWarnings("ArrayRecordComponent") // Equal only to itself.
    private record Request(byte[] low, byte[] high, boolean isUrgent, CompletableFuture<Void> done) {
        boolean covers(byte[] from, byte[] to) {
            return Arrays.compareUnsigned(low, from) <= 0 && Arrays.compareUnsigned(to, high) <= 0;
        }
    }

    private final LiveDatabase database;
    private final Compactor compactor;
    private final Path directory;
    private final Regions regions;
    private final Garbage garbage = new Garbage();

    // Guarded by this.
    private final Deque<Request> waiting = new ArrayDeque<>();
    private Optional<Request> running = Optional.empty();
    private Optional<ScheduledFuture<?>> checks = Optional.empty();
    private Optional<CompletableFuture<Void>> waitingCheck = Optional.empty();
    /** Tombstones that slow scans have skipped since they last caused a compaction. */
    private long skippedTombstones;

    /** Belongs to the compactor's thread. */
    private long nextWarningNanos = System.nanoTime();

    Compactions(LiveDatabase database, Compactor compactor, Path directory, Regions regions) {
        this.database = database;
        this.compactor = compactor;
        this.directory = directory;
        this.regions = regions;
    }

    /** Whether enough of some data is deleted to pay for rewriting the rest. */
    public static boolean isWorthwhile(long deletedBytes, long totalBytes) {
        return deletedBytes >= GARBAGE_BYTES_MIN && deletedBytes >= totalBytes / GARBAGE_SHARE;
    }

    synchronized void start() {
        checks = Optional.of(compactor.every(GARBAGE_CHECK_MS, () -> {
            var unused = requestCheck();
        }));
    }

    synchronized void stop() {
        checks.ifPresent(timer -> timer.cancel(false));
        checks = Optional.empty();
    }

    /** Compacts a range in the background, with everything that was deleted before this call. Failures are logged. */
    public CompletableFuture<Void> request(byte[] low, byte[] high) {
        return enqueue(low, high, false);
    }

    /** Like {@link #request}, for a client that waits for the result: it has its own queue in the {@link Compactor}. */
    public CompletableFuture<Void> requestNow(byte[] low, byte[] high) {
        return enqueue(low, high, true);
    }

    private synchronized CompletableFuture<Void> enqueue(byte[] low, byte[] high, boolean isUrgent) {
        if (checks.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("the state in " + directory + " is closed"));
        }
        for (Request request : waiting) {
            if (request.covers(low, high) && (request.isUrgent() || !isUrgent)) {
                return request.done();
            }
        }
        Request request = new Request(low, high, isUrgent, new CompletableFuture<>());
        waiting.add(request);
        if (isUrgent) {
            compactor.executeAwaited(() -> run(request));
        } else {
            compactor.execute(() -> run(request));
        }
        return request.done();
    }

    /**
     * Takes what a scan has met in a range. Compacts the range if that was mostly tombstones, once such scans have together cost
     * about as much as the compaction will. Only a walk may call this.
     */
    public void scanned(byte[] low, byte[] high, long rows, long tombstones) throws IOException {
        if (tombstones < TOMBSTONES_MIN || tombstones < rows) {
            return;
        }
        long costBytes;
        try {
            costBytes = Math.min(fileBytes(database.opened()), UPPER_LEVELS_BYTES);
        } catch (RocksDBException e) {
            throw database.fault("read", e);
        }
        synchronized (this) {
            skippedTombstones += tombstones;
            if (skippedTombstones * BYTES_PER_SKIPPED_TOMBSTONE >= costBytes) {
                skippedTombstones = 0;
                suggest(low, high);
            }
        }
    }

    static long fileBytes(RocksDB db) throws RocksDBException {
        return db.getLongProperty("rocksdb.live-sst-files-size");
    }

    /** Compacts a range that slows scans, unless that is in progress or many compactions wait. */
    public synchronized void suggest(byte[] low, byte[] high) {
        if (waiting.size() < WAITING_MAX
                && running.filter(request -> request.covers(low, high)).isEmpty()) {
            var unused = request(low, high);
        }
    }

    /** Looks for {@link Garbage}, as happens periodically. The result completes after the compaction, if one is due. */
    public synchronized CompletableFuture<Void> requestCheck() {
        if (waitingCheck.isEmpty()) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            waitingCheck = Optional.of(done);
            compactor.execute(() -> {
                try {
                    check();
                } finally {
                    done.complete(null);
                }
            });
        }
        return waitingCheck.get();
    }

    private void check() {
        synchronized (this) {
            waitingCheck = Optional.empty();
            if (!waiting.isEmpty()) {
                return;
            }
        }
        try {
            if (database.callShort(Compactions::fileBytes) < GARBAGE_BYTES_MIN) {
                return;
            }
            List<Garbage.Usage> due = garbage.select(measure());
            if (due.isEmpty()) {
                return;
            }
            Request request = new Request(
                    due.getFirst().region().rows().low(),
                    due.getLast().region().rows().high(),
                    false,
                    new CompletableFuture<>());
            run(request);
            if (!request.done().isCompletedExceptionally()) {
                garbage.compacted(due, measure());
            }
        } catch (IOException closed) {
            LOG.debug("cannot read the statistics of {}: {}", directory, closed.getMessage());
        }
    }

    private List<Garbage.Usage> measure() throws IOException {
        List<Region> all = regions.list();
        List<Garbage.Usage> usages = new ArrayList<>();
        database.runLong("measure", db -> usages.addAll(Garbage.measure(db, all)));
        return usages;
    }

    private void run(Request request) {
        synchronized (this) {
            waiting.remove(request);
            running = Optional.of(request);
        }
        try {
            database.runLong("compact", db -> compact(db, request));
            request.done().complete(null);
        } catch (IOException | RuntimeException e) {
            warn(e);
            request.done().completeExceptionally(e);
        } finally {
            synchronized (this) {
                running = Optional.empty();
            }
        }
    }

    /** Scans repeat their requests, so a lasting failure is logged once a minute. */
    private void warn(Exception failure) {
        if (System.nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            LOG.warn("deleted rows stay in {} until a later compaction: {}", directory, failure.getMessage());
        }
    }

    private void compact(RocksDB db, Request request) throws IOException, RocksDBException {
        File disk = directory.toFile();
        long freeBytes = disk.getUsableSpace();
        if (freeBytes < FREE_BYTES_MIN) {
            throw new StateDiskFullException(
                    "less than " + (FREE_BYTES_MIN >> 20) + " MiB of disk space are free", null);
        }
        CompactRangeOptions options = new CompactRangeOptions()
                .setExclusiveManualCompaction(false)
                .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
                // Creates the flag that RocksDB polls.
                .setCanceled(false);
        ScheduledFuture<?> watchdog = compactor.every(CANCEL_CHECK_MS, () -> {
            if (database.isClosing() || disk.getUsableSpace() < freeBytes / 2) {
                synchronized (options) {
                    if (options.isOwningHandle()) {
                        options.setCanceled(true);
                    }
                }
            }
        });
        try {
            db.compactRange(null, request.low(), request.high(), options);
        } catch (RocksDBException e) {
            if (StateFaults.isIncomplete(e)) {
                throw database.isClosing()
                        ? new IOException("the state is being closed or replaced", e)
                        : new StateDiskFullException("the compaction needs over half of the free disk space", e);
            }
            throw e;
        } finally {
            watchdog.cancel(false);
            synchronized (options) {
                options.close();
            }
        }
    }
}
