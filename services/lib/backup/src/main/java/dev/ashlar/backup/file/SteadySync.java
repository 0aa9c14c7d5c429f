package dev.ashlar.backup.file;

import java.io.FilterOutputStream;
import java.io.Flushable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Stream that syncs its file in the background as it grows. A large sync would delay the Raft log of a store on the
 * same disk. Linux reports a write error to only one sync, so a failure is kept, and {@link #flush} throws it.
 */
final class SteadySync extends FilterOutputStream {
    static final int SYNC_BYTES = 256 << 10;

    /** Bytes that may be written during one sync, before the writer waits for it. */
    private static final int UNSYNCED_BYTES_MAX = 4 << 20;

    private final Flushable disk;
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private Future<?> sync = CompletableFuture.completedFuture(null);
    private long unsyncedBytes;

    SteadySync(OutputStream file, Flushable disk) {
        super(file);
        this.disk = disk;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        unsyncedBytes += length;
        if (unsyncedBytes >= (sync.isDone() ? SYNC_BYTES : UNSYNCED_BYTES_MAX)) {
            flush();
            unsyncedBytes = 0;
            sync = thread.submit(() -> {
                disk.flush();
                return null;
            });
        }
    }

    /** Waits for the sync in flight. The caller syncs the end of the file. */
    @Override
    public void flush() throws IOException {
        try {
            sync.get();
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause().getMessage(), failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the backup was interrupted");
        }
    }

    @Override
    public void close() throws IOException {
        try (thread) {
            super.close();
        }
    }
}
