package dev.ashlar.cli;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Whether anybody still reads the standard output of this process. A command that waits for events learns it otherwise
 * with the next event only, which may never come: {@code ashlar watch | head -1} would stay. Asks {@code poll(2)}, as
 * {@code tail -f} does.
 */
final class PipeReader {
    private static final long EVERY_MS = 500;
    private static final int STANDARD_OUTPUT = 1;
    /** POLLERR, POLLHUP and POLLNVAL. */
    private static final int GONE = 0x8 | 0x10 | 0x20;

    private PipeReader() {}

    /** Ends the process without a word when the reader has gone. */
    static void endWithIt() {
        Thread.ofPlatform().daemon().name("reader").start(PipeReader::await);
    }

    private static void await() {
        try {
            MethodHandle poll = poll();
            while (!isGone(poll)) {
                Thread.sleep(EVERY_MS);
            }
            System.exit(ExitCode.OK.number());
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        } catch (Throwable unsupported) {
            // Then the next write tells it.
        }
    }

    /** Whether the reader has gone; false, too, where the system cannot be asked. */
    static boolean isGone() {
        try {
            return isGone(poll());
        } catch (Throwable unsupported) {
            return false;
        }
    }

    private static MethodHandle poll() {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().find("poll").orElseThrow(),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT));
    }

    private static boolean isGone(MethodHandle poll) throws Throwable {
        try (Arena arena = Arena.ofConfined()) {
            // struct pollfd { int fd; short events; short revents; }
            MemorySegment output = arena.allocate(8, 4);
            output.set(ValueLayout.JAVA_INT, 0, STANDARD_OUTPUT);
            int answered = (int) poll.invokeExact(output, 1L, 0);
            return answered > 0 && (output.get(ValueLayout.JAVA_SHORT, 6) & GONE) != 0;
        }
    }
}
