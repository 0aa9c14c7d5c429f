package dev.ashlar.store.audit;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.micrometer.core.instrument.Counter;

import dev.ashlar.access.audit.LogLine;

/**
 * Bounded queue of log lines, and the thread that writes them in batches. Raft shares an event loop with requests, so a
 * slow reader of the log must not block the caller: a line that finds no room is dropped and counted.
 *
 * <p>The thread formats the lines as the console log does, but bypasses it. The console's handler makes a system call for
 * each line, and holds a lock meanwhile, for which the event loops would wait. Thread-safe.
 */
final class LineQueue {
    static final int BYTES_MAX = 4 << 20;
    static final int KEYSPACE_BYTES_MAX = BYTES_MAX / 4;

    /** Linux never mixes a write of this size to a pipe with the lines of other threads (PIPE_BUF). */
    static final int WRITE_BYTES_MAX = 4_096;

    /** The thread waits this long for further lines, unless {@link #BATCH_BYTES} are queued. */
    private static final long LINGER_MS = 50;

    private static final int BATCH_BYTES = 64 << 10;
    private static final long REPORT_EVERY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration LAST_REPORT_TIMEOUT = Duration.ofSeconds(2);

    /**
     * A line of printable ASCII.
     *
     * @param reported the count of a line {@code lines_lost}; 0 for any other line
     */
    private record Line(String keyspace, String text, long timeMs, long reported) {}

    private final OutputStream out;
    private final boolean isJson;
    private final Counter lostLines;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("change-log").unstarted(this::run);

    // Guarded by this.
    private final Map<String, Integer> bytesByKeyspace = new HashMap<>();
    private final Map<String, Long> unreported = new HashMap<>();
    private final Deque<Line> lines = new ArrayDeque<>();
    private int bytes;
    private boolean isClosed;

    // Confined to the thread.
    private final DateTimeFormatter timeFormat =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX").withZone(ZoneId.systemDefault());
    private final StringBuilder unwritten = new StringBuilder();
    private final List<Line> unwrittenLines = new ArrayList<>();
    private long reportedNanos = System.nanoTime();
    private long formattedMs = -1;
    private String formattedTime = "";

    LineQueue(OutputStream out, boolean isJson, Counter lostLines) {
        this.out = out;
        this.isJson = isJson;
        this.lostLines = lostLines;
    }

    void start() {
        thread.start();
    }

    /** Queues a line, or counts it as lost. Never waits for the output. */
    synchronized void add(String keyspace, String text) {
        Line line = new Line(keyspace, text, System.currentTimeMillis(), 0);
        int before = bytes;
        int share = bytesByKeyspace.getOrDefault(keyspace, 0) + text.length();
        if (share > KEYSPACE_BYTES_MAX || before + text.length() > BYTES_MAX) {
            lose(line);
            return;
        }
        lines.addLast(line);
        bytesByKeyspace.put(keyspace, share);
        bytes += text.length();
        if (before == 0 || (before < BATCH_BYTES && bytes >= BATCH_BYTES)) {
            notifyAll();
        }
    }

    /** Waits until the queued lines are written. Those that remain after the timeout are reported as lost. */
    void close(Duration timeout) {
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
        try {
            if (!thread.join(timeout)) {
                synchronized (this) {
                    while (!lines.isEmpty()) {
                        lose(removeFirst());
                    }
                }
                var unused = thread.join(LAST_REPORT_TIMEOUT);
            }
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void lose(Line line) {
        unreported.merge(line.keyspace(), Math.max(1, line.reported()), Long::sum);
        if (line.reported() == 0) {
            lostLines.increment();
        }
    }

    private synchronized Line removeFirst() {
        Line line = lines.removeFirst();
        int length = line.text().length();
        bytes -= length;
        bytesByKeyspace.computeIfPresent(line.keyspace(), (_, share) -> share == length ? null : share - length);
        return line;
    }

    private void run() {
        try {
            for (boolean isLast = false; !isLast; ) {
                isLast = awaitBatch();
                // A broken output must not keep this loop busy, so a round reports its losses once it has no lines
                // left.
                for (List<Line> next = take(); !next.isEmpty(); next = take()) {
                    next.forEach(this::append);
                    if (System.nanoTime() - reportedNanos >= REPORT_EVERY_NANOS) {
                        reportLosses();
                    }
                }
                reportLosses();
                write(unwritten.length());
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for lines, and returns whether the queue is closed. */
    @SuppressWarnings("WaitNotInLoop") // An early end of the linger only makes the batch smaller.
    private synchronized boolean awaitBatch() throws InterruptedException {
        while (lines.isEmpty() && unreported.isEmpty() && !isClosed) {
            wait();
        }
        if (bytes < BATCH_BYTES && !isClosed) {
            wait(LINGER_MS);
        }
        return isClosed;
    }

    /** Removes about as many lines as one write takes. */
    private synchronized List<Line> take() {
        List<Line> taken = new ArrayList<>();
        for (int until = Math.max(0, bytes - WRITE_BYTES_MAX); bytes > until; ) {
            taken.add(removeFirst());
        }
        return taken;
    }

    private void reportLosses() {
        Map<String, Long> losses;
        synchronized (this) {
            losses = Map.copyOf(unreported);
            unreported.clear();
        }
        reportedNanos = System.nanoTime();
        losses.forEach((keyspace, count) -> append(new Line(
                keyspace,
                new LogLine()
                        .add("audit", "lines_lost")
                        .add("keyspace", keyspace)
                        .add("count", count)
                        .toString(),
                System.currentTimeMillis(),
                count)));
    }

    private void append(Line line) {
        int before = unwritten.length();
        if (line.timeMs() != formattedMs) {
            formattedMs = line.timeMs();
            formattedTime = timeFormat.format(Instant.ofEpochMilli(formattedMs));
        }
        if (isJson) {
            unwritten
                    .append("{\"timestamp\":\"")
                    .append(formattedTime)
                    .append(
                            "\",\"loggerName\":\"dev.ashlar.store.audit.ChangeAudit\",\"level\":\"INFO\",\"message\":\"")
                    .append(line.text().replace("\\", "\\\\").replace("\"", "\\\""))
                    .append("\"}\n");
        } else {
            unwritten
                    .append(formattedTime)
                    .append(" INFO  [de.as.st.au.ChangeAudit] (change-log) ")
                    .append(line.text())
                    .append('\n');
        }
        if (unwritten.length() > WRITE_BYTES_MAX) {
            write(before);
        }
        unwrittenLines.add(line);
    }

    /** Writes {@link #unwrittenLines}, which are the first characters of {@link #unwritten}. */
    private void write(int length) {
        if (unwrittenLines.isEmpty()) {
            return;
        }
        byte[] batch = unwritten.substring(0, length).getBytes(StandardCharsets.US_ASCII);
        unwritten.delete(0, length);
        try {
            out.write(batch);
        } catch (IOException broken) {
            unwrittenLines.forEach(this::lose);
            // The output may have taken a part of a line, which must not swallow the next one.
            unwritten.insert(0, '\n');
        }
        unwrittenLines.clear();
    }
}
