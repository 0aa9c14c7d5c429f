package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Every combination of lasting faults of a leader and its two to four followers. Random seeds rarely reach these. */
@Tag("slow")
class LastingFaultsTest extends SimScenarioTest {
    private static final int SNAPSHOT_EVERY = 16;

    enum Follower {
        HEALTHY,
        /** Has no link to the leader. */
        CUT,
        /** Hears the leader, which does not hear it. */
        UNHEARD,
        /** Returns when the other faults begin, and needs a snapshot. */
        BEHIND,
        DISK_HANGS,
        DOWN
    }

    record Faults(boolean leaderDiskHangs, List<Follower> followers) {
        int majority() {
            return (followers.size() + 1) / 2 + 1;
        }

        int count(Follower... kinds) {
            return Stream.of(kinds)
                    .mapToInt(kind -> Collections.frequency(followers, kind))
                    .sum();
        }

        /** Whether a majority is healthy and connected, with the leader or without it. */
        boolean leaveAMajority() {
            return followers.size() - count(Follower.DISK_HANGS, Follower.DOWN) >= majority()
                    || (!leaderDiskHangs && 1 + count(Follower.HEALTHY, Follower.BEHIND) >= majority());
        }

        /** Whether a majority responds to the leader, and so many of its disks hang that no other leader could commit. */
        boolean leaveOnlyReads() {
            return !leaveAMajority()
                    && followers.size() - count(Follower.DISK_HANGS) < followers.size() / 2 + 1
                    && 1 + count(Follower.HEALTHY, Follower.DISK_HANGS) >= majority();
        }
    }

    static Stream<Faults> withAMajority() {
        return all().filter(Faults::leaveAMajority);
    }

    static Stream<Faults> withHangingDisks() {
        return all().filter(Faults::leaveOnlyReads);
    }

    @ParameterizedTest
    @MethodSource("withAMajority")
    void aHealthyMajorityWrites(Faults faults) {
        strike(faults);

        long submitted = cluster.submittedCount();
        for (int step = 0; step < 60 && !cluster.hasAcknowledgedAfter(0, submitted); step++) {
            submitAndWait(SECOND / 2);
        }

        assertThat(cluster.hasAcknowledgedAfter(0, submitted))
                .as(() -> "a write within 30 s:" + cluster.describe(0))
                .isTrue();
    }

    @ParameterizedTest
    @MethodSource("withHangingDisks")
    void aLeaderThatNobodyCanReplaceServesReads(Faults faults) {
        strike(faults);
        cluster.world.runFor(10 * SECOND);
        AtomicBoolean served = new AtomicBoolean();

        a.barrier(0, () -> served.set(true), _ -> {});
        cluster.world.runFor(2 * SECOND);

        assertThat(served).isTrue();
    }

    private void strike(Faults faults) {
        cluster = new SimCluster(7, faults.followers().size() + 1, 1, SNAPSHOT_EVERY, directory);
        cluster.probesDisks = true;
        begin();
        List<SimNode> followers =
                cluster.nodes().stream().filter(node -> node != a).toList();
        for (int i = 0; i < followers.size(); i++) {
            if (faults.followers().get(i) == Follower.BEHIND) {
                followers.get(i).kill();
            }
        }
        for (int i = 0; i < 2 * SNAPSHOT_EVERY; i++) {
            submitAndWait(SECOND / 10);
        }

        for (int i = 0; i < followers.size(); i++) {
            SimNode node = followers.get(i);
            switch (faults.followers().get(i)) {
                case HEALTHY -> {}
                case CUT -> cluster.world.isolate(a.id, Set.of(node.id));
                case UNHEARD -> cluster.world.rule(node.id, a.id, SimWorld.Rule.CUT);
                case BEHIND -> node.start();
                case DISK_HANGS -> node.diskHangs();
                case DOWN -> node.kill();
            }
        }
        if (faults.leaderDiskHangs()) {
            a.diskHangs();
        }
        submitAndWait(SECOND / 2);
    }

    private void submitAndWait(long nanos) {
        cluster.submit(0);
        cluster.world.runFor(nanos);
    }

    /** Followers fall behind only while a majority writes, which limits their number. */
    private static Stream<Faults> all() {
        return Stream.of(2, 3, 4)
                .flatMap(followers -> combinations(followers, 0))
                .flatMap(followers -> Stream.of(new Faults(false, followers), new Faults(true, followers)))
                .filter(faults -> faults.followers().size() + 1 - faults.count(Follower.BEHIND) >= faults.majority());
    }

    /** The multisets of {@code size} kinds, from the kind with the ordinal {@code first} on. */
    private static Stream<List<Follower>> combinations(int size, int first) {
        if (size == 0) {
            return Stream.of(List.of());
        }
        return Stream.of(Follower.values()).skip(first).flatMap(kind -> combinations(size - 1, kind.ordinal())
                .map(rest -> {
                    List<Follower> kinds = new ArrayList<>(rest);
                    kinds.addFirst(kind);
                    return kinds;
                }));
    }
}
