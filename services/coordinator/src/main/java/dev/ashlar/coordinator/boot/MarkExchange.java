package dev.ashlar.coordinator.boot;

import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.vertx.core.Future;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.coordinator.bootstrap.Peers;
import dev.ashlar.coordinator.group.ClusterGroup;
import dev.ashlar.coordinator.membership.DiskMarks;
import dev.ashlar.raft.Member;

/**
 * Merges the {@link DiskMarks} of the other coordinators, and saves the result every second on a thread of its own.
 *
 * <p>Thread-safe.
 */
final class MarkExchange {
    private static final long SAVE_EVERY_MS = 1_000;

    /** Far below a store's timeout: a registration that continued after the store's retry would fence that store. */
    private static final long ASK_MS = 500;

    private final DiskMarks marks;
    private final Peers peers;
    private final ClusterGroup group;
    private final ScheduledExecutorService saver = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("save-marks").factory());

    MarkExchange(DiskMarks marks, Peers peers, ClusterGroup group) {
        this.marks = marks;
        this.peers = peers;
        this.group = group;
        var unused =
                saver.scheduleWithFixedDelay(this::mergeAndSave, SAVE_EVERY_MS, SAVE_EVERY_MS, TimeUnit.MILLISECONDS);
    }

    private void mergeAndSave() {
        merge();
        marks.save();
    }

    /** Merges the marks in the last responses of the members. */
    private void merge() {
        marks.merge(
                group.state(),
                group.members().stream()
                        .flatMap(member -> peers.marks(member).stream())
                        .toList());
    }

    /**
     * Completes when this leader has the marks of a majority, which may have heard reports that this coordinator has
     * missed. Later reports came to this leader itself. Fails with {@code no_leader}.
     *
     * @param ledMs for how long this coordinator has led
     */
    Future<Void> mergeMajority(long ledMs) {
        long askedNanos = System.nanoTime();
        Future<?> asked = majorityResponded(ledMs)
                ? Future.succeededFuture()
                : peers.ask().timeout(ASK_MS, TimeUnit.MILLISECONDS).otherwiseEmpty();
        return asked.map(_ -> {
            if (!majorityResponded(ledMs + (System.nanoTime() - askedNanos) / 1_000_000)) {
                throw new ApiException(
                        ErrorCode.NO_LEADER,
                        "the leading coordinator cannot check this disk before a majority of the coordinators responds",
                        1_000);
            }
            merge();
            return null;
        });
    }

    private boolean majorityResponded(long withinMs) {
        List<Member> voters = group.status().voters();
        long responded = voters.stream()
                .filter(voter -> voter.equals(group.status().local()) || peers.answered(voter.nodeId(), withinMs))
                .count();
        return responded > voters.size() / 2;
    }

    /** Saves the marks a last time, but waits only so long for the disk. */
    void stop(long waitMs) throws InterruptedException {
        if (!saver.isShutdown()) {
            saver.execute(this::mergeAndSave);
            saver.shutdown();
        }
        var unused = saver.awaitTermination(waitMs, TimeUnit.MILLISECONDS);
    }
}
