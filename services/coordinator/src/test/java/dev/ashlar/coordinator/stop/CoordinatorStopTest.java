package dev.ashlar.coordinator.stop;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.coordinator.membership.VoterHealth;

import static dev.ashlar.coordinator.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

class CoordinatorStopTest {
    private static final List<String> THREE = List.of("coordinator-0", "coordinator-1", "coordinator-2");
    private static final CoordinatorsSeen SOUND =
            new CoordinatorsSeen("coordinator-0", THREE, List.of(), List.of(), Map.of(), 3);

    private static final long LED_MS = 60_000;

    private final Stops stops = new Stops();

    @Test
    void coordinatorStopsWhenOthersAreAMajority() {
        assertThat(ask(SOUND, "coordinator-0")).isEmpty();
        CoordinatorsSeen silent =
                new CoordinatorsSeen("coordinator-0", THREE, List.of(), List.of("coordinator-1"), Map.of(), 3);
        assertThat(ask(silent, "coordinator-0")).containsExactly("coordinator-1 does not respond");
        assertThat(ask(silent, "coordinator-1")).isEmpty();
        CoordinatorsSeen behind = new CoordinatorsSeen(
                "coordinator-0",
                THREE,
                List.of(),
                List.of(),
                Map.of("coordinator-2", VoterHealth.HEALTHY.withLag(5_001)),
                3);
        assertThat(ask(behind, "coordinator-1")).containsExactly("coordinator-2 is 5001 entries behind");
    }

    @Test
    void aSickDiskHoldsTheStopOfTheOthersUnlessAllAreSick() {
        VoterHealth slow = VoterHealth.HEALTHY.withAlarms(List.of(Alarms.DISK_SLOW), 0);
        CoordinatorsSeen one =
                new CoordinatorsSeen("coordinator-0", THREE, List.of(), List.of(), Map.of("coordinator-1", slow), 3);
        CoordinatorsSeen all = new CoordinatorsSeen(
                "coordinator-0",
                THREE,
                List.of(),
                List.of(),
                THREE.stream().collect(Collectors.toMap(name -> name, _ -> slow)),
                3);

        assertThat(keepAsking(one, "coordinator-2")).containsExactly("coordinator-1 has a slow disk");
        assertThat(keepAsking(one, "coordinator-1")).isEmpty();
        assertThat(keepAsking(all, "coordinator-2")).isEmpty();
        assertThat(ask(all, "coordinator-2")).as("the gate").hasSize(2);
    }

    private static List<String> keepAsking(CoordinatorsSeen seen, String name) {
        Stops fresh = new Stops();
        fresh.coordinatorStop(seen, LED_MS, false, name, true, NOW - StopQuorum.SLOW_FOR_MS);
        return fresh.coordinatorStop(seen, LED_MS, false, name, true, NOW).reasons();
    }

    @Test
    void storesStopOneAfterTheOther() {
        assertThat(stop("coordinator-2", NOW)).isEmpty();
        assertThat(stop("coordinator-1", NOW)).containsExactly("coordinator-2 is stopping");
        assertThat(stop("coordinator-1", NOW + Stops.COORDINATOR_STOPS_MS - 1)).isNotEmpty();
        assertThat(stop("coordinator-1", NOW + Stops.COORDINATOR_STOPS_MS)).isEmpty();
    }

    /** The previous leader may have permitted its own stop, and still answer. */
    @Test
    void newLeaderRefusesStopsAtFirst() {
        assertThat(stops.coordinatorStop(SOUND, 9_999, false, "coordinator-0", true, NOW)
                        .reasons())
                .containsExactly(
                        "the leading coordinator was elected 9 s ago and does not know yet who else is stopping");
    }

    @Test
    void groupOfOneOrTwoStopsAtOnce() {
        CoordinatorsSeen two = new CoordinatorsSeen(
                "coordinator-0", THREE.subList(0, 2), List.of(), List.of("coordinator-1"), Map.of(), 2);
        assertThat(ask(two, "coordinator-0")).isEmpty();
    }

    /** The third has disappeared before its promotion, or the second is about to be removed. */
    @ParameterizedTest
    @ValueSource(ints = {3, 1})
    void twoVotersWaitIfAnotherNumberIsConfigured(int configured) {
        CoordinatorsSeen two =
                new CoordinatorsSeen("coordinator-0", THREE.subList(0, 2), List.of(), List.of(), Map.of(), configured);

        assertThat(keepAsking(two, "coordinator-1"))
                .containsExactly("the coordinators have 2 voters, and wait until they have " + configured);
        assertThat(stops.coordinatorStop(two, LED_MS, true, "coordinator-1", true, NOW)
                        .reasons())
                .as("without stores")
                .isEmpty();
    }

    /** The replacement of a disk removes the lost voter before it promotes the new one. */
    @Test
    void twoVotersWaitForAThirdThatIsJoining() {
        CoordinatorsSeen replacing = new CoordinatorsSeen(
                "coordinator-0", THREE.subList(0, 2), List.of("coordinator-2"), List.of(), Map.of(), 3);

        for (String voter : replacing.members()) {
            assertThat(keepAsking(replacing, voter)).containsExactly("coordinator-2 is still joining");
            assertThat(ask(replacing, voter)).as("the gate").containsExactly("coordinator-2 is still joining");
        }
        assertThat(stops.coordinatorStop(replacing, LED_MS, true, "coordinator-1", true, NOW)
                        .reasons())
                .as("without stores")
                .isEmpty();
    }

    @Test
    void singleVoterDoesNotWaitForASecond() {
        CoordinatorsSeen growing = new CoordinatorsSeen(
                "coordinator-0", THREE.subList(0, 1), List.of("coordinator-1"), List.of(), Map.of(), 3);

        assertThat(keepAsking(growing, "coordinator-0")).isEmpty();
    }

    @Test
    void withoutStoresCoordinatorsStopAtOnceAndTheirLeaderLast() {
        assertThat(stopWithoutStores("coordinator-0", NOW))
                .containsExactly("the leading coordinator stops after the others: coordinator-1, coordinator-2");
        assertThat(stopWithoutStores("coordinator-1", NOW)).isEmpty();
        assertThat(stopWithoutStores("coordinator-2", NOW)).isEmpty();
        assertThat(stopWithoutStores("coordinator-0", NOW)).isEmpty();
    }

    @Test
    void gateKeepsTheMajorityWithoutStoresToo() {
        CoordinatorsSeen silent =
                new CoordinatorsSeen("coordinator-0", THREE, List.of(), List.of("coordinator-1"), Map.of(), 3);

        assertThat(stops.coordinatorStop(silent, LED_MS, true, "coordinator-2", false, NOW)
                        .reasons())
                .containsExactly("coordinator-1 does not respond");
    }

    @Test
    void withoutStoresLeaderDoesNotWaitForCoordinatorsThatStay() {
        assertThat(stopWithoutStores("coordinator-0", NOW)).isNotEmpty();
        assertThat(stopWithoutStores("coordinator-0", NOW + Stops.COORDINATOR_STOPS_MS - 1))
                .isNotEmpty();
        assertThat(stopWithoutStores("coordinator-0", NOW + Stops.COORDINATOR_STOPS_MS))
                .isEmpty();
    }

    private List<String> stopWithoutStores(String name, long nowMs) {
        return stops.coordinatorStop(SOUND, LED_MS, true, name, true, nowMs).reasons();
    }

    private List<String> ask(CoordinatorsSeen seen, String name) {
        return stops.coordinatorStop(seen, LED_MS, false, name, false, NOW).reasons();
    }

    private List<String> stop(String name, long nowMs) {
        return stops.coordinatorStop(SOUND, LED_MS, false, name, true, nowMs).reasons();
    }
}
