package dev.ashlar.cli.dev;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.ashlar.launch.LocalProcess;

/**
 * A store or coordinator process that {@code ashlar dev} supervises; the same object is kept across restarts. Only
 * {@link #process} may be used outside the supervisor's thread.
 */
final class Child {
    private final ProcessSpec spec;
    private final LocalProcess process;
    private RestartPolicy policy = RestartPolicy.FRESH;
    private long startedNanos;
    private boolean ready;
    /** Size of the log file when the process last started, which is where its output begins. */
    private long logFrom;

    Child(ProcessSpec spec) {
        this.spec = spec;
        this.process = new LocalProcess(spec.name(), ignoringTerminalSignals(spec), spec.environment(), spec.log());
    }

    /** Starts the process, appending its output to its log. */
    Process start() throws IOException {
        LogTail.rotate(spec.log());
        logFrom = Files.exists(spec.log()) ? Files.size(spec.log()) : 0;
        process.start();
        startedNanos = System.nanoTime();
        ready = false;
        return process.process();
    }

    /**
     * Wraps the command in a shell that ignores SIGINT and SIGHUP and then execs it. A terminal sends these signals to
     * the whole foreground process group. Ignored signals stay ignored across exec, also in a JVM, so only the
     * supervisor decides the order in which processes stop.
     */
    private static List<String> ignoringTerminalSignals(ProcessSpec spec) {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", "trap '' INT HUP; exec \"$@\"", spec.name()));
        command.addAll(spec.command());
        return command;
    }

    /** Returns the log lines that explain why the process exited. */
    List<String> exitLogLines(int lines) {
        return LogTail.of(spec.log(), logFrom, lines);
    }

    ProcessSpec spec() {
        return spec;
    }

    /** The current or most recent OS process; null before the first start. */
    Process process() {
        return process.process();
    }

    boolean alive() {
        return process.isAlive();
    }

    Duration uptime() {
        return Duration.ofNanos(System.nanoTime() - startedNanos);
    }

    RestartPolicy died() {
        ready = false;
        policy = policy.died(uptime());
        return policy;
    }

    /** Records that the process exited normally or on SIGTERM. This is not a crash, so the restart backoff is reset. */
    void stopped() {
        ready = false;
        policy = RestartPolicy.FRESH;
    }

    boolean ready() {
        return ready;
    }

    void becameReady() {
        ready = true;
    }
}
