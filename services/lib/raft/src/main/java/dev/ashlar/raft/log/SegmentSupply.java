package dev.ashlar.raft.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the next segment before it is needed, recycles old segments, and monitors the free disk space. Its thread
 * checks the space periodically too, since others can fill the disk of an idle process.
 */
final class SegmentSupply implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentSupply.class);
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long FULL_POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Maximum wait in {@link #take}. The engine handles no messages meanwhile; afterwards it continues without
     * accepting entries.
     */
    private static final long TAKE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /**
     * Maximum number of files kept for reuse. Segments are returned several at a time, when the last group that needed
     * them has moved on. Each deleted file must later be replaced by a new one full of zeroes, which writes as much as
     * the log itself. More than one file is kept only while there is {@linkplain #hasAmpleDiskSpace ample disk space}.
     */
    private static final int FREE_MAX = 3;

    private final SegmentFiles files;
    private final LogOptions options;
    private final Disk disk;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("raft-log-supply").unstarted(this::work);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Deque<Segment> returned = new ArrayDeque<>();
    private Segment next;
    private long nextNumber;
    private long uncheckedBytes;
    private boolean checkDue = true;
    private boolean closed;
    private volatile IOException failure;
    private volatile boolean full;
    /** Whether {@link #take} has timed out and the segment is still not ready. */
    private volatile boolean late;

    private volatile boolean crowded;

    private volatile long roomBytes = Long.MAX_VALUE;

    /** Files for reuse, all with the size of a new segment. Only used by the thread of this class. */
    private final Deque<Path> free = new ArrayDeque<>();

    SegmentSupply(SegmentFiles files, LogOptions options, Disk disk) {
        this.files = files;
        this.options = options;
        this.disk = disk;
    }

    /** Starts the thread. {@code prepared} is a segment that is ready, or null. */
    void start(Segment prepared, long number) {
        next = prepared;
        nextNumber = number;
        thread.start();
    }

    /** Whether entries must be refused: the disk is full, or too slow to prepare the next segment. */
    boolean full() {
        return full || late;
    }

    /** Whether the free disk space is less than twice the limit below which the disk counts as full. */
    boolean crowded() {
        return crowded;
    }

    /** Disk space that the log occupies or could still take, as of the last check. */
    long roomBytes() {
        return roomBytes;
    }

    Optional<IOException> failure() {
        return Optional.ofNullable(failure);
    }

    boolean ready() {
        lock.lock();
        try {
            return next != null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Takes the next segment. Waits up to {@link #TAKE_NANOS_MAX} for its preparation; returns null when the disk is
     * full or hangs.
     */
    Segment take() throws IOException {
        lock.lock();
        try {
            long endNanos = System.nanoTime() + TAKE_NANOS_MAX;
            while (next == null && !full() && failure == null && !closed) {
                awaitUntil(endNanos);
            }
            if (failure != null) {
                throw new IOException("cannot prepare a log segment: " + failure.getMessage(), failure);
            }
            Segment taken = next;
            next = null;
            if (taken != null) {
                nextNumber = taken.number + 1;
                changed.signalAll();
            }
            return taken;
        } finally {
            lock.unlock();
        }
    }

    private void awaitUntil(long endNanos) {
        long leftNanos = endNanos - System.nanoTime();
        if (leftNanos <= 0) {
            late = true;
            LOG.warn(
                    "The disk of the write-ahead log in {} has not prepared a segment for {} s; refusing writes",
                    files.dir,
                    TimeUnit.NANOSECONDS.toSeconds(TAKE_NANOS_MAX));
            return;
        }
        try {
            var unused = changed.awaitNanos(leftNanos);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            late = true;
        }
    }

    /** Returns segments that no restart needs any more, oldest first. */
    void giveBack(List<Segment> segments) {
        if (segments.isEmpty()) {
            return;
        }
        lock.lock();
        try {
            returned.addAll(segments);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Reports written bytes. They trigger a check of the free space, since other users of the disk tend to write as
     * much.
     */
    void written(long bytes) {
        lock.lock();
        try {
            uncheckedBytes += bytes;
            if (uncheckedBytes >= options.segmentBytes() / 8) {
                uncheckedBytes = 0;
                checkDue = true;
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Has the free space checked soon, although nothing was written. */
    void requestCheck() {
        written(options.segmentBytes());
    }

    /** Notices a full disk at once. Clearing that state, and reporting errors, is left to the thread of this class. */
    void checkDiskSpace() {
        try {
            if (!full && !enough(0)) {
                setFull(true);
                requestCheck();
            }
        } catch (IOException unknown) {
            requestCheck();
        }
    }

    private void work() {
        try {
            while (awaitWork()) {
                takeBack();
                check();
            }
        } catch (Throwable e) {
            // Any error that ends this thread must be reported; otherwise the engine would wait for a segment in vain.
            LOG.error("The write-ahead log in {} can no longer prepare segments", files.dir, e);
            lock.lock();
            try {
                failure = e instanceof IOException io ? io : new IOException(e);
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /** Waits until there is work. Returns false after {@link #close}. */
    private boolean awaitWork() {
        lock.lock();
        try {
            long left = full ? FULL_POLL_NANOS : POLL_NANOS;
            while (!closed && returned.isEmpty() && !checkDue && (next != null || full) && left > 0) {
                try {
                    left = changed.awaitNanos(left);
                } catch (InterruptedException ignored) {
                    // Nobody has a reason to interrupt this thread; check the disk now.
                    left = 0;
                }
            }
            checkDue = false;
            return !closed;
        } finally {
            lock.unlock();
        }
    }

    private void takeBack() throws IOException {
        for (Segment segment = poll(); segment != null; segment = poll()) {
            Path file = files.retire(segment);
            if (segment.size == options.segmentBytes()
                    && (free.isEmpty() || free.size() < FREE_MAX && hasAmpleDiskSpace())) {
                free.add(file);
            } else {
                files.delete(file, segment.size);
            }
        }
    }

    private Segment poll() {
        lock.lock();
        try {
            return returned.poll();
        } finally {
            lock.unlock();
        }
    }

    private void check() throws IOException {
        boolean hasSpace = true;
        if (!ready()) {
            Segment prepared = prepare();
            hasSpace = prepared != null;
            if (hasSpace) {
                lock.lock();
                try {
                    next = prepared;
                    late = false;
                    changed.signalAll();
                } finally {
                    lock.unlock();
                }
            }
        }
        while (free.size() > 1 && !hasAmpleDiskSpace()) {
            files.delete(free.remove(), (int) options.segmentBytes());
        }
        setFull(!hasSpace || !enough(0));
        crowded = !enough(options.minFreeBytes());
        roomBytes = Math.min(disk.usableBytes(files.dir), Long.MAX_VALUE / 2) + files.bytes() - options.minFreeBytes();
    }

    private Segment prepare() throws IOException {
        int size = (int) options.segmentBytes();
        long number;
        lock.lock();
        try {
            number = nextNumber;
        } finally {
            lock.unlock();
        }
        try {
            if (!free.isEmpty()) {
                Segment recycled = files.recycle(free.element(), number, size);
                free.remove();
                return recycled;
            }
            return enough(size) ? files.create(number, size) : null;
        } catch (IOException e) {
            if (disk.noSpace(files.dir, e, options.minFreeBytes() + size)) {
                return null;
            }
            throw e;
        }
    }

    /**
     * Whether this many bytes are free above the limit. While the disk counts as full, the limit is a little higher, so
     * that the state does not flap.
     */
    private boolean enough(long bytes) throws IOException {
        long least = options.minFreeBytes() + (full ? options.minFreeBytes() / 8 : 0);
        return disk.usableBytes(files.dir) >= least + bytes;
    }

    /** Whether there is enough free space to keep several unused files. */
    private boolean hasAmpleDiskSpace() throws IOException {
        return enough(2 * FREE_MAX * options.segmentBytes());
    }

    private void setFull(boolean now) {
        if (now == full) {
            return;
        }
        if (now) {
            LOG.warn("The disk of the write-ahead log in {} is full; refusing writes until it has space", files.dir);
        } else {
            LOG.info("The disk of the write-ahead log in {} has space again; accepting writes", files.dir);
        }
        lock.lock();
        try {
            full = now;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            closed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        for (Segment segment : returned) {
            segment.close();
        }
        if (next != null) {
            next.close();
        }
    }
}
