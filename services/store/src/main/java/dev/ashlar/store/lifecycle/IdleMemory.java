package dev.ashlar.store.lifecycle;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.graalvm.nativeimage.RuntimeOptions;
import org.graalvm.nativeimage.c.function.CFunction;
import org.jboss.logging.Logger;

/**
 * Returns the unused memory of an idle native store to the operating system, as Go's scavenger does.
 *
 * <p>The collector of a native executable keeps its whole young generation resident, and glibc keeps the memory of
 * flushed memtables. A permanently small young generation would make a busy store collect much more often.
 */
final class IdleMemory {
    private static final Logger LOG = Logger.getLogger(IdleMemory.class);

    private static final long CHECK_S = 5;

    /** A store with a few requests counts as idle, so it must not pause more than once a minute. */
    static final int CHECKS_BETWEEN_RELEASES = 12;

    /** Allocation between two checks up to which a store is idle. */
    private static final long IDLE_BYTES_MAX = 4 << 20;

    /** Growth of the heap that is worth a collection. */
    private static final long GROWTH_BYTES_MIN = 8 << 20;

    /** A full collection stops Raft, too. This limit keeps the pause far below the election timeout. */
    private static final long USED_BYTES_MAX = 128 << 20;

    private static final String FREE_HEAP_OPTION = "MaxHeapFree";

    /** A reading of the heap: its size with garbage, and the number of collections since the start. */
    record Heap(long usedBytes, long collections) {}

    private final Supplier<Heap> heap;
    private final Runnable release;
    private Heap lastCheck;
    private Heap lastRelease = new Heap(0, 0);
    private int checksToSkip;

    IdleMemory(Supplier<Heap> heap, Runnable release) {
        this.heap = heap;
        this.release = release;
        this.lastCheck = heap.get();
    }

    /** Starts the checks, which run until the process ends. Only for a native executable. */
    static void start() {
        IdleMemory memory = new IdleMemory(IdleMemory::readHeap, IdleMemory::release);
        var unused = Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("idle-memory").factory())
                .scheduleWithFixedDelay(memory::check, CHECK_S, CHECK_S, TimeUnit.SECONDS);
    }

    void check() {
        Heap now = heap.get();
        if (checksToSkip > 0) {
            checksToSkip--;
        } else if (!hasAllocated(lastCheck, now, IDLE_BYTES_MAX)
                && hasAllocated(lastRelease, now, GROWTH_BYTES_MIN)
                && now.usedBytes() <= USED_BYTES_MAX) {
            release.run();
            now = heap.get();
            lastRelease = now;
            checksToSkip = CHECKS_BETWEEN_RELEASES;
        }
        lastCheck = now;
    }

    /** A collection between the readings means that the young generation was full. */
    private static boolean hasAllocated(Heap from, Heap to, long bytes) {
        return to.collections() != from.collections() || to.usedBytes() - from.usedBytes() > bytes;
    }

    private static Heap readHeap() {
        return new Heap(
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed(),
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                        .sum());
    }

    private static void release() {
        try {
            shrinkHeap();
            mallocTrim(0);
        } catch (RuntimeException failure) {
            LOG.warn("cannot return unused memory to the operating system; the store keeps serving", failure);
        }
    }

    private static void shrinkHeap() {
        Object configured = RuntimeOptions.get(FREE_HEAP_OPTION);
        RuntimeOptions.set(FREE_HEAP_OPTION, 1L); // bytes; 0 means no limit
        try {
            System.gc();
        } finally {
            RuntimeOptions.set(FREE_HEAP_OPTION, configured);
        }
    }

    @CFunction("malloc_trim")
    private static native int mallocTrim(long keptBytes);
}
