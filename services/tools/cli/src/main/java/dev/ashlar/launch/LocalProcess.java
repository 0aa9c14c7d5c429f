package dev.ashlar.launch;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * A restartable child process whose output is appended to one log. One thread starts and stops it; any thread may query
 * its state.
 */
public class LocalProcess implements AutoCloseable {
    /** What {@link #stop} and {@link #awaitExit} return for a process that had to be killed. */
    public static final int KILLED = -1;

    private static final int TAIL_BYTES_MAX = 6 << 10;

    private final String name;
    private final Map<String, String> environment;
    private final Path log;
    private volatile List<String> command;
    private volatile Process process;

    /**
     * Describes a child process without starting it. The variables in {@code environment} are added to those that the
     * child inherits.
     */
    public LocalProcess(String name, List<String> command, Map<String, String> environment, Path log) {
        this.name = name;
        this.command = List.copyOf(command);
        this.environment = Map.copyOf(environment);
        this.log = log;
    }

    /** Starts or restarts the process. */
    public void start() {
        if (isAlive()) {
            throw new IllegalStateException(name + " runs already");
        }
        ProcessBuilder builder = new ProcessBuilder(command);
        // The user's token and endpoint are client settings, which the servers must not inherit.
        builder.environment().keySet().removeAll(List.of("ASHLAR_TOKEN", "ASHLAR_TOKEN_COMMAND", "ASHLAR_ENDPOINT"));
        builder.environment().putAll(environment);
        builder.redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
        try {
            Files.createDirectories(log.toAbsolutePath().getParent());
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(name + " cannot be started", e);
        }
    }

    /** Sets the command line for future starts. */
    protected final void command(List<String> next) {
        command = List.copyOf(next);
    }

    /** The name of the process, such as {@code store-0}. */
    public final String name() {
        return name;
    }

    public final List<String> command() {
        return command;
    }

    public final Map<String, String> environment() {
        return environment;
    }

    /** The log file, which is shared across restarts. */
    public final Path log() {
        return log;
    }

    /** The current or most recent OS process; null before the first start. */
    public final Process process() {
        return process;
    }

    public final long pid() {
        return process.pid();
    }

    public final boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** The exit value of the process; empty before its start and while it runs. */
    public final OptionalInt exitValue() {
        return process == null || process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    /** Sends SIGKILL, and waits until the process has exited and released its ports. */
    public final void kill() {
        if (process != null) {
            process.destroyForcibly();
            process.onExit().join();
        }
    }

    /** Sends SIGTERM without waiting. */
    public final void askToStop() {
        process.destroy();
    }

    /** Sends SIGTERM and waits. Returns the exit value, or {@link #KILLED} after the timeout. */
    public final int stop(int secondsMax) {
        askToStop();
        return awaitExit(secondsMax);
    }

    /** Waits for the process to exit, and returns its exit value. On timeout, kills it and returns {@link #KILLED}. */
    public final int awaitExit(int secondsMax) {
        try {
            if (process.waitFor(secondsMax, TimeUnit.SECONDS)) {
                return process.exitValue();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        kill();
        return KILLED;
    }

    /** Returns the end of the process's log, for an error message. */
    public final String logTail() {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            byte[] tail = new byte[(int) Math.min(TAIL_BYTES_MAX, file.length())];
            file.seek(file.length() - tail.length);
            file.readFully(tail);
            return new String(tail, StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            return "(no log at " + log + ")";
        }
    }

    @Override
    public void close() {
        kill();
    }
}
