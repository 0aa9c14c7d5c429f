package dev.ashlar.store.membership;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;
import dev.ashlar.store.replica.PartialGroup;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

import static org.assertj.core.api.Assertions.assertThat;

class CutOffShardsTest {
    private static final Member SELF = new Member("store-0.a", 1);
    private static final String LEADER = "store-1.b";

    private String reportedLeader = LEADER;
    private List<String> localLeaders = List.of();
    private long nowMs;

    private final CutOffShards cutOff = new CutOffShards(new ReportedMap(), new LocalReplicas(), () -> nowMs);

    @Test
    void aStoreIsCutOffUntilItFollowsTheLeaderAgain() {
        heartbeats(1, LEADER);

        heartbeats(5, "");
        assertThat(cutOff.containsAll()).as("as after the death of a leader").isFalse();
        heartbeats(1, "");
        assertThat(cutOff.containsAll()).isTrue();
        heartbeats(1, LEADER);
        assertThat(cutOff.containsAll()).isFalse();
    }

    @Test
    void aReplacedLeaderThatHasNotNoticedIsCutOff() {
        heartbeats(6, SELF.nodeId());

        assertThat(cutOff.containsAll()).isTrue();
    }

    @Test
    void aShardWithoutAnyLeaderDoesNotCount() {
        heartbeats(1, LEADER);

        reportedLeader = "";
        heartbeats(60, "");

        assertThat(cutOff.contains(0)).isFalse();
    }

    @Test
    void anOldReportProvesNothing() {
        heartbeats(1, LEADER);
        heartbeats(6, "");

        nowMs += CutOffShards.AFTER_MS;

        assertThat(cutOff.contains(0)).isFalse();
        heartbeats(1, "");
        assertThat(cutOff.contains(0)).isFalse();
    }

    @Test
    void aStoreGoesOnServingItsOtherShards() {
        heartbeats(1, LEADER, LEADER);

        heartbeats(6, "", LEADER);

        assertThat(cutOff.contains(0)).isTrue();
        assertThat(cutOff.containsAll()).isFalse();
    }

    @Test
    void aStoreThatNeverFollowedALeaderDoesNotHoldUpARolloutForever() {
        heartbeats(60, "");

        assertThat(cutOff.containsAll()).isFalse();
    }

    /** One heartbeat a second, while the local replica of each shard knows the given leader. */
    private void heartbeats(int count, String... leaders) {
        localLeaders = List.of(leaders);
        for (int i = 0; i < count; i++) {
            nowMs += 1_000;
            cutOff.reported();
        }
    }

    private final class ReportedMap extends ClusterMap {
        @Override
        public int shards() {
            return localLeaders.size();
        }

        @Override
        public String reportedLeader(int shard) {
            return reportedLeader;
        }
    }

    private final class LocalReplicas extends Replicas {
        @Override
        public Replica of(int shard) {
            Optional<Member> leader = Optional.of(localLeaders.get(shard))
                    .filter(node -> !node.isEmpty())
                    .map(node -> new Member(node, 2));
            GroupStatus status = new GroupStatus(
                    shard,
                    SELF,
                    GroupStatus.Role.FOLLOWER,
                    1,
                    leader,
                    0,
                    0,
                    0,
                    0,
                    0,
                    List.of(SELF),
                    List.of(),
                    Map.of());
            return new Replica(shard, SELF, new FixedStatus(status), null, null);
        }

        @Override
        public String nodeId() {
            return SELF.nodeId();
        }
    }

    private record FixedStatus(GroupStatus status) implements PartialGroup {}
}
