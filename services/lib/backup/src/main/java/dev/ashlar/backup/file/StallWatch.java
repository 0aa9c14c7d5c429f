package dev.ashlar.backup.file;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Ends a thread's wait for a store that has sent nothing for some time, if a condition confirms that waiting is futile.
 * A timeout cannot do that, since a healthy store may be silent for minutes. Only the creating thread may use it.
 */
final class StallWatch implements AutoCloseable {
    private static final int CHECKS_PER_SILENCE = 10;

    /** A blocking call that ends with an exception when its thread is interrupted. */
    @FunctionalInterface
    interface Wait<T> {
        T run() throws IOException, InterruptedException;
    }

    /** Runs on the watching thread, repeatedly while the silence lasts. */
    @FunctionalInterface
    interface Condition {
        boolean holds() throws InterruptedException;
    }

    private final Thread owner = Thread.currentThread();
    private final String message;
    private final Thread watcher;

    private OptionalLong waitingSinceNanos = OptionalLong.empty();
    private boolean hasInterrupted;

    /** @param message of the {@link Download.StalledException} that ends the wait */
    StallWatch(Duration silence, Condition isFutile, String message) {
        this.message = message;
        watcher = Thread.ofPlatform().daemon().name("backup-watch").start(() -> watch(silence, isFutile));
    }

    <T> T await(Wait<T> wait) throws IOException, InterruptedException {
        begin();
        try {
            return wait.run();
        } catch (IOException | InterruptedException failed) {
            if (end()) {
                throw new Download.StalledException(message);
            }
            throw failed;
        } finally {
            end();
        }
    }

    /** A stream whose reads are watched. */
    InputStream watching(InputStream body) {
        return new FilterInputStream(body) {
            @Override
            public int read() throws IOException {
                return awaitRead(in::read);
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return awaitRead(() -> in.read(into, offset, length));
            }
        };
    }

    private int awaitRead(Wait<Integer> read) throws IOException {
        try {
            return await(read);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download was interrupted");
        }
    }

    private synchronized void begin() {
        waitingSinceNanos = OptionalLong.of(System.nanoTime());
    }

    /** Returns whether the wait was interrupted. No interrupt outlasts it: that would close the backup's file. */
    private synchronized boolean end() {
        boolean wasInterrupted = hasInterrupted;
        if (wasInterrupted) {
            var unused = Thread.interrupted();
        }
        hasInterrupted = false;
        waitingSinceNanos = OptionalLong.empty();
        return wasInterrupted;
    }

    private synchronized boolean isSilentFor(Duration silence) {
        return waitingSinceNanos.isPresent() && System.nanoTime() - waitingSinceNanos.getAsLong() >= silence.toNanos();
    }

    private synchronized void interruptIfSilentFor(Duration silence) {
        if (isSilentFor(silence)) {
            hasInterrupted = true;
            owner.interrupt();
        }
    }

    private void watch(Duration silence, Condition isFutile) {
        try {
            while (true) {
                Thread.sleep(silence.dividedBy(CHECKS_PER_SILENCE));
                if (isSilentFor(silence) && isFutile.holds()) {
                    interruptIfSilentFor(silence);
                }
            }
        } catch (InterruptedException closed) {
            // The response has ended.
        }
    }

    @Override
    public void close() {
        watcher.interrupt();
    }
}
