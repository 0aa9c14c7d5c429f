package dev.ashlar.raft.transport;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Verification or sync of one file of a snapshot, on a thread of its own, while the stream transfers another file. A
 * stream runs one at a time.
 *
 * <p>The stream must await each check before its files are deleted: a missing file would count as damage.
 */
final class FileCheck {
    /** A check that has succeeded. */
    static final FileCheck NONE = new FileCheck(CompletableFuture.completedFuture(null));

    interface Task {
        void run() throws IOException;
    }

    private final CompletableFuture<Void> result;

    private FileCheck(CompletableFuture<Void> result) {
        this.result = result;
    }

    static FileCheck start(Task task) {
        return new FileCheck(CompletableFuture.runAsync(
                () -> {
                    try {
                        task.run();
                    } catch (IOException failed) {
                        throw new CompletionException(failed);
                    }
                },
                Thread.ofPlatform().daemon().name("snapshot-check")::start));
    }

    /** Waits for the end of the check, even if this thread is interrupted, and throws its failure. */
    void await() throws IOException {
        try {
            result.join();
        } catch (CompletionException failed) {
            switch (failed.getCause()) {
                case IOException cause -> throw cause;
                case RuntimeException cause -> throw cause;
                case Error cause -> throw cause;
                case null, default -> throw failed;
            }
        }
    }
}
