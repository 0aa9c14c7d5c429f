package dev.ashlar.cli.dev;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.launch.Service;

/**
 * Runs the processes of one local cluster.
 *
 * <ol>
 *   <li>Starts all processes, and polls every {@value #PROBE_MS} ms until all are ready, every shard has a leader, and
 *       the keyspaces named by {@code --keyspace} exist.
 *   <li>When a process dies, prints the last lines of its log and restarts it according to the {@link RestartPolicy}.
 *   <li>{@link #stop}, from any thread, sends SIGTERM to the stores and then to the coordinators, so that stores can
 *       transfer leaderships and report to the coordinators until they exit. A second SIGTERM makes each server skip
 *       its wait until the cluster can stay available without it, since the whole cluster is stopping. A process that
 *       still runs after {@value #STOP_SECONDS_MAX} s is killed.
 * </ol>
 */
public final class Supervisor {
    private static final int PROBE_MS = 300;
    /** Exit value of a process that SIGTERM has ended. */
    private static final int SIGTERM = 143;

    private static final int STOP_SECONDS_MAX = 20;
    private static final int LOG_LINES_SHOWN = 12;
    private static final Duration SLOW_START = Duration.ofSeconds(60);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    private record Start(long atNanos, Child child) {}

    private final DevOptions options;
    private final DevDirectory directory;
    private final PrintStream out;
    private final Probe probe = new Probe();
    private final Guard guard;
    private final List<Child> children = new ArrayList<>();
    private final BlockingQueue<Child> deaths = new LinkedBlockingQueue<>();
    private final PriorityQueue<Start> starts = new PriorityQueue<>((a, b) -> Long.signum(a.atNanos() - b.atNanos()));
    private final long beganNanos = System.nanoTime();
    private boolean everReady;
    private Duration nextReport = REPORT_INTERVAL;
    private int leadersShown = -1;
    private boolean stopping;

    public Supervisor(DevOptions options, List<ProcessSpec> plan, DevDirectory directory, PrintStream out)
            throws IOException {
        this.options = options;
        this.directory = directory;
        this.out = out;
        this.guard = new Guard();
        plan.forEach(spec -> children.add(new Child(spec)));
    }

    /**
     * Starts the cluster's processes and restarts those that exit, until {@link #stop} is called. Runs
     * {@code whenReady} on the calling thread when the cluster first becomes ready.
     */
    public void run(Runnable whenReady) throws IOException, InterruptedException {
        for (Child child : children) {
            start(child);
        }
        while (!isStopping()) {
            boolean waiting = !everReady || children.stream().anyMatch(c -> c.alive() && !c.ready());
            Child dead = poll(waiting);
            if (dead != null) {
                died(dead);
            }
            while (!starts.isEmpty() && starts.peek().atNanos() - System.nanoTime() <= 0) {
                start(starts.remove().child());
            }
            if (waiting && dead == null && !isStopping()) {
                pollReadiness(whenReady);
            }
        }
    }

    private Child poll(boolean waiting) throws InterruptedException {
        long ms = waiting ? PROBE_MS : TimeUnit.HOURS.toMillis(1);
        if (!starts.isEmpty()) {
            long untilStartMs = (starts.peek().atNanos() - System.nanoTime()) / 1_000_000 + 1;
            ms = Math.clamp(untilStartMs, 0, ms);
        }
        return deaths.poll(ms, TimeUnit.MILLISECONDS);
    }

    /** Starts a process. Synchronized with {@link #stop}, so that nothing starts once the shutdown has begun. */
    private synchronized void start(Child child) throws IOException {
        if (stopping) {
            return;
        }
        Process process = child.start();
        guard.add(process.pid());
        directory.started(child.spec().name(), process.toHandle());
        var unused = process.onExit().thenRun(() -> deaths.add(child));
    }

    private void died(Child child) {
        if (isStopping()) {
            return;
        }
        Process process = child.process();
        guard.drop(process.pid());
        ProcessSpec spec = child.spec();
        if (everReady && (process.exitValue() == 0 || process.exitValue() == SIGTERM)) {
            child.stopped();
            out.println(spec.name() + " (pid " + process.pid() + ") has stopped as planned");
            startAgain(child, RestartPolicy.FRESH);
            return;
        }
        RestartPolicy policy = child.died();
        out.println(spec.name() + " (pid " + process.pid() + ") died: " + cause(process.exitValue()) + ". From "
                + spec.log() + ":");
        child.exitLogLines(LOG_LINES_SHOWN).forEach(line -> out.println("    " + line));
        if (policy.shouldGiveUp(everReady)) {
            throw new CliException(
                    ExitCode.REFUSED,
                    spec.name() + " died " + policy.quickDeaths() + " times in a row while the cluster was starting; "
                            + spec.log() + " says why.");
        }
        startAgain(child, policy);
    }

    private void startAgain(Child child, RestartPolicy policy) {
        out.println("starting " + child.spec().name() + " again in "
                + policy.pause().toSeconds() + " s");
        starts.add(new Start(System.nanoTime() + policy.pause().toNanos(), child));
    }

    /** Describes an exit value. Java reports death by a signal as 128 plus the signal's number. */
    static String cause(int exitValue) {
        return switch (exitValue) {
            case 130 -> "interrupted (SIGINT)";
            case 134 -> "aborted (SIGABRT)";
            case 137 -> "killed (SIGKILL)";
            case 139 -> "crashed (SIGSEGV)";
            case SIGTERM -> "stopped (SIGTERM)";
            default -> "exit code " + exitValue;
        };
    }

    private void pollReadiness(Runnable whenReady) throws InterruptedException {
        for (Child child : children) {
            if (child.alive() && !child.ready() && probe.ready(child.spec().ports())) {
                child.becameReady();
                out.println(String.format(
                        Locale.ROOT,
                        "  %-14s ready after %.1f s, pid %d",
                        child.spec().name(),
                        child.uptime().toMillis() / 1000.0,
                        child.process().pid()));
            }
        }
        if (everReady) {
            return;
        }
        int leaders = Math.max(0, probe.shardsWithLeader(options.storeUrls(), options.shards()));
        if (leaders > leadersShown && leaders > 0) {
            leadersShown = leaders;
            out.println("  leaders: " + leaders + " of " + Counted.of(options.shards(), "shard"));
        }
        if (leaders >= options.shards()
                && children.stream().allMatch(Child::ready)
                && probe.hasKeyspaces(options.storeUrls().getFirst(), options.keyspaces())) {
            everReady = true;
            whenReady.run();
        } else if (since().compareTo(nextReport) > 0) {
            nextReport = since().plus(REPORT_INTERVAL);
            out.println("  " + since().toSeconds() + " s: waiting for " + missing(leaders)
                    + (since().compareTo(SLOW_START) > 0
                            ? "; the logs in " + options.data().resolve("logs") + " may say why"
                            : ""));
        }
    }

    private String missing(int leaders) {
        List<String> names = children.stream()
                .filter(c -> !c.ready())
                .map(c -> c.spec().name())
                .toList();
        if (!names.isEmpty()) {
            return String.join(", ", names);
        }
        return leaders < options.shards()
                ? "leaders of " + Counted.of(options.shards() - leaders, "shard")
                : "the keyspaces";
    }

    /** Time since this supervisor was created. */
    public Duration since() {
        return Duration.ofNanos(System.nanoTime() - beganNanos);
    }

    private synchronized boolean isStopping() {
        return stopping;
    }

    /** Stops all processes and returns when none is left. Thread-safe; further calls return at once. */
    public void stop() throws IOException {
        synchronized (this) {
            if (stopping) {
                return;
            }
            stopping = true;
        }
        // There is no need to interrupt the thread in run(). The calls below stop the child processes; the first exit
        // wakes that thread, which then sees the stopping flag.
        stop(Service.STORE);
        stop(Service.COORDINATOR);
        guard.close();
    }

    private void stop(Service service) throws IOException {
        List<Child> living = children.stream()
                .filter(c -> c.spec().service() == service && c.alive())
                .toList();
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS_MAX);
        for (List<Child> left = living;
                !left.isEmpty()
                        && deadlineNanos - System.nanoTime() > 0
                        && !Thread.currentThread().isInterrupted();
                left = left.stream().filter(Child::alive).toList()) {
            left.forEach(child -> child.process().destroy());
            awaitEnd(left.getFirst(), PROBE_MS);
        }
        for (Child child : living) {
            if (child.alive()) {
                out.println("  " + child.spec().name() + " did not stop within " + STOP_SECONDS_MAX + " s: killed");
                child.process().destroyForcibly();
                child.process().onExit().join();
            }
            directory.ended(child.spec().name());
        }
        if (!living.isEmpty()) {
            out.println("  " + living.size() + " " + service.word() + (living.size() == 1 ? "" : "s") + " stopped");
        }
    }

    private static void awaitEnd(Child child, long ms) {
        try {
            var unused = child.process().waitFor(ms, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
