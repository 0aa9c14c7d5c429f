package dev.ashlar.raft.engine;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The apply thread of a simulated process. Most jobs take a few milliseconds, and some a hundred times as long. */
final class SimApplyThread implements Executor {
    private final SimCluster cluster;
    private final Random random;
    private final Consumer<Runnable> process;
    private final Deque<Runnable> jobs = new ArrayDeque<>();
    private boolean isScheduled;
    private boolean isCurrent;
    private boolean hangs;

    /** @param process runs an action, unless the process is dead or paused */
    SimApplyThread(SimCluster cluster, Consumer<Runnable> process) {
        this.cluster = cluster;
        this.random = cluster.world.random;
        this.process = process;
    }

    /** {@link SimCluster#heavyEvery} for a history: no, all or some entries are heavy. */
    static int heavyEvery(long seed) {
        return new int[] {0, 1, 7}[Math.floorMod(seed, 3)];
    }

    boolean isHeavy(long command) {
        return cluster.heavyEvery > 0 && command % cluster.heavyEvery == 0;
    }

    boolean stallsWrite() {
        return cluster.heavyEvery > 0 && random.nextInt(20) == 0;
    }

    /** Whether the caller runs on this thread. */
    boolean isCurrent() {
        return isCurrent;
    }

    /** Sets whether jobs hang. */
    void hangs(boolean now) {
        hangs = now;
        schedule();
    }

    @Override
    public void execute(Runnable job) {
        jobs.add(job);
        schedule();
    }

    private void schedule() {
        if (!isScheduled && !hangs && !jobs.isEmpty()) {
            isScheduled = true;
            long nanosMax = random.nextInt(10 * cluster.groupCount) == 0 ? 200_000_000 : 2_000_000;
            cluster.world.at(random.nextLong(nanosMax), () -> process.accept(this::runNext));
        }
    }

    private void runNext() {
        isCurrent = true;
        jobs.remove().run();
        isCurrent = false;
        isScheduled = false;
        schedule();
    }
}
