package dev.ashlar.coordinator.http;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;

import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.Timeline;
import dev.ashlar.coordinator.boot.CoordinatorNode;
import dev.ashlar.coordinator.view.TimelineRecorder;

/**
 * Keeps the timeline of this coordinator current: the leader records its own view, and a follower copies the leader's
 * timeline. So the timeline outlives a rolling update of the coordinators.
 */
@ApplicationScoped
public class TimelineKeeper {
    private static final long RECORD_EVERY_MS = 500;
    private static final long COPY_EVERY_MS = 3_000;

    private final CoordinatorNode node;
    private final ClusterAnswer own;
    private final LeaderRelay leader;
    private final TimelineRecorder recorder = new TimelineRecorder();

    @Inject
    TimelineKeeper(CoordinatorNode node, ClusterAnswer own, LeaderRelay leader) {
        this.node = node;
        this.own = own;
        this.leader = leader;
    }

    void start(@Observes StartupEvent started, Vertx vertx) {
        vertx.setPeriodic(RECORD_EVERY_MS, timer -> record());
        vertx.setPeriodic(COPY_EVERY_MS, timer -> leader.view("", true)
                .onSuccess(view -> view.filter(ClusterView::authoritative).ifPresent(recorder::adopt)));
    }

    /** A coordinator that wakes from a pause may believe that it leads, so a quorum confirms that first. */
    private void record() {
        node.running().filter(running -> running.group().leads()).ifPresent(running -> Future.fromCompletionStage(
                        running.group().confirmed(), Vertx.currentContext())
                .onSuccess(_ -> recordAsLeader(running)));
    }

    private void recordAsLeader(CoordinatorNode.Running running) {
        ClusterView view = own.view();
        long gapMs = view.authoritative() ? recorder.record(view, System.currentTimeMillis()) : 0;
        if (gapMs > 0) {
            running.control().unobservedFor(gapMs);
        }
    }

    Timeline timeline() {
        return node.running()
                .map(running -> recorder.timeline(running.group().journal()))
                .orElse(Timeline.NONE);
    }
}
