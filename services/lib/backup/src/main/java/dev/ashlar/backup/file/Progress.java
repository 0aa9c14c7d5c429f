package dev.ashlar.backup.file;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;

/** Prints a line of progress at intervals, and one at the end. Thread-safe. */
public final class Progress {
    private final PrintStream out;
    private final String what;
    private final long intervalNanos;
    private final long startNanos = System.nanoTime();
    private long printedNanos = startNanos;
    private long keys;
    private long bytes;
    private String phase = "";
    private long expectedBytes;

    /** A line after each interval. */
    public Progress(PrintStream out, String what, Duration interval) {
        this.out = out;
        this.what = what;
        this.intervalNanos = interval.toNanos();
    }

    /** A line each second, for a person who waits. */
    public static Progress onTerminal(PrintStream out, String what) {
        return new Progress(out, what, Duration.ofSeconds(1));
    }

    public static Progress silent() {
        return inLog(new PrintStream(OutputStream.nullOutputStream()), "");
    }

    /** A line each minute, for the log of a Job. */
    public static Progress inLog(PrintStream out, String what) {
        return new Progress(out, what, Duration.ofMinutes(1));
    }

    /** Names the phase that {@link #add} reports, and the bytes at which it is complete. */
    public synchronized void expect(String name, long totalBytes) {
        phase = name;
        expectedBytes = totalBytes;
    }

    public synchronized long expectedBytes() {
        return expectedBytes;
    }

    /** Adds what was done since the last call. */
    public synchronized void add(long moreKeys, long moreBytes) {
        keys += moreKeys;
        bytes += moreBytes;
        show(phase, bytes, expectedBytes);
    }

    /** Reports the share of a phase; none if {@code total} is 0. */
    public void show(String name, long done, long total) {
        if (isDue()) {
            print(total == 0 ? "" : name + " " + Math.min(100, 100 * done / total) + " %, ");
        }
    }

    /** Reports a phase that has no share. */
    public void show(String state) {
        if (isDue()) {
            print(state + ", ");
        }
    }

    /** Prints an event at once. */
    public void note(String event) {
        out.println(what + ": " + event);
    }

    private synchronized boolean isDue() {
        boolean isDue = System.nanoTime() - printedNanos >= intervalNanos;
        printedNanos = isDue ? System.nanoTime() : printedNanos;
        return isDue;
    }

    /** A stream that adds every byte that is read from it. */
    public InputStream counting(InputStream source) {
        return new FilterInputStream(source) {
            @Override
            public int read() throws IOException {
                int one = in.read();
                add(0, one < 0 ? 0 : 1);
                return one;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                int count = in.read(into, offset, length);
                add(0, Math.max(0, count));
                return count;
            }
        };
    }

    public synchronized void done() {
        print("done, ");
    }

    private synchronized void print(String state) {
        double seconds = Math.max(0.001, (System.nanoTime() - startNanos) / 1e9);
        out.println(String.format(
                Locale.ROOT,
                "%s: %s%d %s, %.1f MB, %.1f s, %.1f MB/s",
                what,
                state,
                keys,
                keys == 1 ? "key" : "keys",
                bytes / 1e6,
                seconds,
                bytes / 1e6 / seconds));
    }
}
