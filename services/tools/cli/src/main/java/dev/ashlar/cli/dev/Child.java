package dev.ashlar.cli.dev;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.ashlar.launch.LocalProcess;

/** One process of the cluster over all its starts. Used by the supervisor's thread alone, but for {@link #process}. */
final class Child {
    private final ProcessSpec spec;
    private final LocalProcess process;
    private RestartPolicy policy = RestartPolicy.FRESH;
    private long startedNanos;
    private boolean ready;
    /** Length of the log at the last start. */
    private long logFrom;

    Child(ProcessSpec spec) {
        this.spec = spec;
        this.process = new LocalProcess(spec.name(), deaf(spec), spec.environment(), spec.log());
    }

    /** Starts it, with its output appended to its log. */
    Process start() throws IOException {
        LogTail.rotate(spec.log());
        logFrom = Files.exists(spec.log()) ? Files.size(spec.log()) : 0;
        process.start();
        startedNanos = System.nanoTime();
        ready = false;
        return process.process();
    }

    /**
     * The command in a shell that ignores Ctrl-C and a closed terminal, which reach the whole foreground group, and
     * becomes the process by exec: what ignores a signal keeps ignoring it, and a JVM respects that. So the supervisor
     * alone decides the order in which processes stop.
     */
    private static List<String> deaf(ProcessSpec spec) {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", "trap '' INT HUP; exec \"$@\"", spec.name()));
        command.addAll(spec.command());
        return command;
    }

    /** The lines of its log that say why it ended. */
    List<String> lastWords(int lines) {
        return LogTail.of(spec.log(), logFrom, lines);
    }

    ProcessSpec spec() {
        return spec;
    }

    /** The present or last process; null before the first start. */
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

    /** Notes a planned stop, which does not lengthen the pause before the next start. */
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
