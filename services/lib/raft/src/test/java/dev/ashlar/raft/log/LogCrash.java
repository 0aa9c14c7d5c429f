package dev.ashlar.raft.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Logs of processes that die by {@code kill -9} while the machine keeps running. Syncs are omitted, since they would
 * only cost time.
 */
public final class LogCrash {
    private LogCrash() {}

    /** Opens a log that never syncs. */
    public static SharedLog openWithoutSync(Path dir, LogOptions options) throws IOException {
        return openWithoutSync(dir, options, () -> Long.MAX_VALUE);
    }

    /** @param usableBytes free disk space; called by the thread that prepares segments */
    public static SharedLog openWithoutSync(Path dir, LogOptions options, LongSupplier usableBytes) throws IOException {
        return SharedLog.open(dir, options, new Disk() {
            @Override
            long usableBytes(Path directory) {
                return usableBytes.getAsLong();
            }

            @Override
            void force(Path file, FileChannel channel, boolean metadata) {}

            @Override
            void forceDirectory(Path directory) {}
        });
    }

    /** Closes the files without writing pending records. */
    public static void crash(SharedLog log) {
        log.abandon();
    }
}
