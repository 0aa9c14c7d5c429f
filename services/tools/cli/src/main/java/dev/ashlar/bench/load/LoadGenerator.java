package dev.ashlar.bench.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Runs load against a target and measures it. An instance does one run at a time, and blocks the calling thread. */
public final class LoadGenerator {
    private final Payload payload;
    private final KeyChoice choice;
    private final Observer observer;

    /**
     * Creates a load generator that draws keys from {@code payload} with the distribution {@code choice}, and reports
     * every finished operation to {@code observer}.
     */
    public LoadGenerator(Payload payload, KeyChoice choice, Observer observer) {
        this.payload = payload;
        this.choice = choice;
        this.observer = observer;
    }

    /** Creates a load generator that picks keys uniformly at random, and reports only the totals of a run. */
    public LoadGenerator(Payload payload) {
        this(payload, new KeyChoice.Uniform(payload.keyCount()), Observer.NONE);
    }

    /**
     * Runs one workload and returns its measurements.
     *
     * @param serverPids processes whose CPU and memory are measured; may be empty
     */
    public LoadResult run(Target target, LoadSpec spec, List<Long> serverPids) throws InterruptedException {
        if (spec.workload() == Workload.LOCK && payload.keyCount() < spec.clients()) {
            throw new IllegalArgumentException(
                    spec.clients() + " clients cannot have a lock each of " + payload.keyCount() + " names");
        }
        target.prepare(payload, spec);
        long start = System.nanoTime();
        // The LOAD workload has no fixed duration: it ends when every key is written.
        boolean all = spec.workload() == Workload.LOAD;
        long from = all ? start : start + spec.warmUp().toNanos();
        long to = all ? Long.MAX_VALUE : from + spec.counted().toNanos();
        Loop.Shared shared = new Loop.Shared(spec, payload, choice, observer, new AtomicInteger(), from, to);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        List<Loop> loops = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < spec.threads(); i++) {
            Loop loop = new Loop(shared, i);
            loop.attach(target);
            loops.add(loop);
            threads.add(Thread.ofPlatform()
                    .daemon()
                    .name("load-" + i)
                    .uncaughtExceptionHandler((thread, e) -> failure.set(e))
                    .start(loop));
        }
        sleepUntil(from);
        ProcessStat.Sample servers = ProcessStat.sample(serverPids);
        double cpu = ProcessStat.cpuSecondsOfThisProcess();
        long countedFrom = System.nanoTime();
        for (Thread thread : threads) {
            joinUntil(thread, to);
        }
        double seconds = (System.nanoTime() - countedFrom) / 1e9;
        double clientCpu = ProcessStat.cpuSecondsOfThisProcess() - cpu;
        ProcessStat.Usage usage = ProcessStat.sample(serverPids).since(servers);
        for (Thread thread : threads) {
            thread.join();
        }
        if (failure.get() instanceof FillException failed) {
            throw failed;
        }
        if (failure.get() != null) {
            throw new IllegalStateException("a load thread ended early", failure.get());
        }
        Counts counts = new Counts();
        loops.forEach(loop -> counts.add(loop.counts()));
        return new LoadResult(target.name(), spec, seconds, counts, clientCpu, usage);
    }

    /** Writes every key once, using the given number of concurrent clients. */
    public LoadResult fill(Target target, int clients, List<Long> serverPids) throws InterruptedException {
        return run(target, LoadSpec.of(Workload.LOAD, clients, Duration.ZERO, Duration.ofSeconds(1)), serverPids);
    }

    /** Waits until the thread ends or {@link System#nanoTime()} reaches {@code nanoTime}. */
    private static void joinUntil(Thread thread, long nanoTime) throws InterruptedException {
        if (nanoTime == Long.MAX_VALUE) {
            thread.join();
        } else {
            thread.join(Duration.ofNanos(Math.max(0, nanoTime - System.nanoTime())));
        }
    }

    private static void sleepUntil(long nanoTime) throws InterruptedException {
        for (long left = nanoTime - System.nanoTime(); left > 0; left = nanoTime - System.nanoTime()) {
            LockSupport.parkNanos(left);
            if (Thread.interrupted()) {
                throw new InterruptedException("the run was stopped");
            }
        }
    }
}
