package dev.ashlar.backup.file;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Stream that syncs a file as it grows, since one large sync at the end would delay the Raft log of a store on the same
 * disk. One sync at a time runs in the background, so that the download continues meanwhile. Not thread-safe.
 */
final class SteadySync extends FilterOutputStream {
    static final int SYNC_BYTES = 4 << 20;

    /** Makes all earlier writes durable. */
    @FunctionalInterface
    interface Sync {
        void run() throws IOException;
    }

    private final Sync sync;
    private Future<?> lastSync = CompletableFuture.completedFuture(null);
    private long unsyncedBytes;

    SteadySync(OutputStream file, Sync sync) {
        super(file);
        this.sync = sync;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        unsyncedBytes += length;
        if (unsyncedBytes >= SYNC_BYTES) {
            awaitSync();
            unsyncedBytes = 0;
            FutureTask<?> next = new FutureTask<>(() -> {
                sync.run();
                return null;
            });
            Thread.ofPlatform().daemon().name("backup-sync").start(next);
            lastSync = next;
        }
    }

    /**
     * Waits for the sync in flight, and throws its failure. Must precede the final sync: Linux reports a failed
     * write-back only once, so a later sync would succeed although data is lost.
     */
    void awaitSync() throws IOException {
        try {
            lastSync.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed.getCause());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the backup was synced");
        }
    }
}
