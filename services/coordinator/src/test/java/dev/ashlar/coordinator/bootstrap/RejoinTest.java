package dev.ashlar.coordinator.bootstrap;

import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.cluster.BootstrapStatus;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.ProcessReport;

import static org.assertj.core.api.Assertions.assertThat;

class RejoinTest {
    private static final Formation FORMATION =
            Formation.of(List.of("a.0000000000000001", "b.0000000000000002", "c.0000000000000003"));

    @ParameterizedTest
    @CsvSource({
        "3, c, SERVING,     true,  true",
        "3, c, STARTING,    true,  false",
        "3, c, CATCHING_UP, true,  false",
        "3, c, SERVING,     false, false",
        "3, a, SERVING,     true,  false",
        "3, b, SERVING,     true,  false",
        "5, c, SERVING,     true,  false",
    })
    void needsAServingMajorityOfOthers(int expect, String name, Phase phase, boolean isSameCluster, boolean isSafe) {
        List<Answer> answers = List.of(
                answer("b", Phase.SERVING, FORMATION.clusterId()),
                answer(name, phase, isSameCluster ? FORMATION.clusterId() : "other"));

        assertThat(Rejoin.isSafe("a", FORMATION, expect, answers)).isEqualTo(isSafe);
    }

    @ParameterizedTest
    @CsvSource({
        "disk_degraded, descriptors_low, true",
        "disk_degraded, state_damaged,   true",
        "state_damaged, disk_degraded,   false",
        "disk_degraded, disk_full,       false",
        "disk_slow,     disk_degraded,   false",
    })
    void aRunningCoordinatorExitsOnlyIfTheOthersStayAndStoreEntries(String alarmOfA, String alarmOfC, boolean exits) {
        List<Answer> answers = List.of(
                answer("a", Phase.SERVING, FORMATION.clusterId(), alarmOfA),
                answer("c", Phase.SERVING, FORMATION.clusterId(), alarmOfC));

        assertThat(Rejoin.mayExit("b", FORMATION, 3, answers)).isEqualTo(exits);
    }

    @ParameterizedTest
    @CsvSource({
        "a.1 b.2,     0, true,  true",
        "a.1 b.2,     7, true,  false", // asks to join
        "a.1 b.2,     0, false, false",
        "a.1 b.2 c.3, 0, true,  false",
        "a.1 b.2 c.9, 0, true,  false", // replaced by another disk
        "'',          0, true,  false",
    })
    void aFoundingMemberIsRemovedIfCommittedVotersLackItsName(
            String voters, long joinedAs, boolean isSameCluster, boolean isRemoved) {
        BootstrapStatus other = new BootstrapStatus(
                "a",
                "",
                "",
                "",
                isSameCluster ? FORMATION.clusterId() : "other",
                List.of(),
                4,
                0,
                null,
                List.of(),
                voters.isEmpty() ? List.of() : List.of(voters.split(" ")));

        assertThat(Rejoin.isRemoved("c", FORMATION.joinedAs(joinedAs), List.of(new Answer("a", Optional.of(other)))))
                .isEqualTo(isRemoved);
    }

    @Test
    void aGroupThatHasShrunkNeedsOnlyItsPresentMajority() {
        Formation ofFive = new Formation(FORMATION.clusterId(), List.of("a", "b", "c", "d", "e"));
        List<Answer> answers =
                List.of(answer("b", Phase.SERVING, ofFive.clusterId()), answer("c", Phase.SERVING, ofFive.clusterId()));

        assertThat(Rejoin.isSafe("a", ofFive, 3, answers)).isTrue();
    }

    private static Answer answer(String name, Phase phase, String cluster, String... alarms) {
        ProcessReport process = new ProcessReport("1", 1, phase.word(), "", "", List.of(alarms), List.of(), "", "");
        return new Answer(
                name,
                Optional.of(new BootstrapStatus(
                        name, "", "", "", cluster, List.of(), 4, 0, process, List.of(), List.of())));
    }
}
