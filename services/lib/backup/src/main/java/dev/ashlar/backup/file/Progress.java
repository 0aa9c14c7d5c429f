package dev.ashlar.backup.file;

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

    private Progress(PrintStream out, String what, Duration interval) {
        this.out = out;
        this.what = what;
        this.intervalNanos = interval.toNanos();
    }

    /** A line each second, for a person who waits. */
    public static Progress onTerminal(PrintStream out, String what) {
        return new Progress(out, what, Duration.ofSeconds(1));
    }

    /** A line each minute, for the log of a Job. */
    public static Progress inLog(PrintStream out, String what) {
        return new Progress(out, what, Duration.ofMinutes(1));
    }

    /** Adds what was done since the last call. */
    public synchronized void add(long moreKeys, long moreBytes) {
        keys += moreKeys;
        bytes += moreBytes;
        if (System.nanoTime() - printedNanos >= intervalNanos) {
            printedNanos = System.nanoTime();
            print("");
        }
    }

    public synchronized void done() {
        print("done, ");
    }

    private void print(String state) {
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
