package dev.ashlar.cli;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

import org.graalvm.nativeimage.StackValue;
import org.graalvm.nativeimage.c.function.CFunction;
import org.graalvm.nativeimage.c.type.CIntPointer;

/**
 * Detects that the reader of this process's standard output has exited. Without it, a command that waits for events
 * would notice only at its next write, so {@code ashlar watch | head -1} could hang forever. Uses {@code poll(2)}, as
 * {@code tail -f} does.
 */
final class PipeReader {
    private static final long EVERY_MS = 500;
    private static final int STANDARD_OUTPUT = 1;
    /** The poll(2) events that indicate a closed pipe: POLLERR, POLLHUP and POLLNVAL. */
    private static final int GONE = 0x8 | 0x10 | 0x20;

    private PipeReader() {}

    /** Starts a thread that exits the process silently when standard output loses its reader. */
    static void exitWhenClosed() {
        Thread.ofPlatform().daemon().name("reader").start(PipeReader::await);
    }

    private static void await() {
        try {
            while (!poll()) {
                Thread.sleep(EVERY_MS);
            }
            System.exit(ExitCode.OK.number());
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        } catch (Throwable unsupported) {
            // poll(2) is unavailable, so a closed output pipe is noticed only when the command next writes to it.
        }
    }

    /** Whether standard output has lost its reader. False if {@code poll(2)} is unavailable. */
    static boolean isGone() {
        try {
            return poll();
        } catch (Throwable unsupported) {
            return false;
        }
    }

    /**
     * Uses {@code poll(2)} to check whether the reader of standard output has closed the pipe. The argument, a
     * {@code struct pollfd { int fd; short events; short revents; }}, leaves {@code events} at 0, since the kernel
     * always reports errors and hang-ups.
     */
    private static boolean poll() throws Throwable {
        boolean isNative = System.getProperty("org.graalvm.nativeimage.imagecode") != null;
        return ((isNative ? NativePoll.revents() : foreignRevents()) & GONE) != 0;
    }

    private static int foreignRevents() throws Throwable {
        Linker linker = Linker.nativeLinker();
        MethodHandle poll = linker.downcallHandle(
                linker.defaultLookup().find("poll").orElseThrow(),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment output = arena.allocate(8, 4);
            output.set(ValueLayout.JAVA_INT, 0, STANDARD_OUTPUT);
            int ready = (int) poll.invokeExact(output, 1L, 0);
            return ready > 0 ? output.get(ValueLayout.JAVA_SHORT, 6) : 0;
        }
    }

    /** Calls {@code poll(2)} in a native executable. It is a separate class, because a JVM lacks GraalVM's types. */
    private static final class NativePoll {
        static int revents() {
            CIntPointer output = StackValue.get(2 * Integer.BYTES);
            output.write(0, STANDARD_OUTPUT);
            output.write(1, 0);
            // struct pollfd is accessed as two ints: fd, then the shorts events and revents (the result). The supported
            // CPUs are little-endian, so revents is the upper half of the second int.
            return poll(output, 1, 0) > 0 ? output.read(1) >>> Short.SIZE : 0;
        }

        @CFunction("poll")
        private static native int poll(CIntPointer descriptors, long count, int timeoutMs);
    }
}
