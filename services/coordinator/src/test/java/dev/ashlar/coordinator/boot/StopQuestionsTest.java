package dev.ashlar.coordinator.boot;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.BootstrapStatus;
import dev.ashlar.common.cluster.ProcessReport;
import dev.ashlar.coordinator.bootstrap.Answer;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;

import static dev.ashlar.coordinator.Fixtures.id;
import static org.assertj.core.api.Assertions.assertThat;

class StopQuestionsTest {
    /** For 3 s after the loss of its disk, the leader's own evidence still says that the voter is healthy. */
    @Test
    void aNewDiskDoesNotRespondForTheLostOne() {
        Member leader = new Member(id("a", 1).toString(), 1);
        List<Member> voters = List.of(
                leader,
                new Member(id("b", 1).toString(), 2),
                new Member(id("c", 1).toString(), 3));
        GroupStatus status = new GroupStatus(
                0, leader, GroupStatus.Role.LEADER, 1, Optional.of(leader), 9, 9, 9, 9, 0, voters, List.of(), Map.of());

        assertThat(StopQuestions.silent(status, List.of(answer(id("b", 1)), answer(id("c", 2)))))
                .containsExactly("c");
    }

    private static Answer answer(StoreId id) {
        return new Answer(
                id.name(),
                Optional.of(new BootstrapStatus(
                        id.name(),
                        id.diskId(),
                        "",
                        "",
                        "",
                        List.of(),
                        4,
                        0,
                        ProcessReport.UNKNOWN,
                        List.of(),
                        List.of())));
    }
}
