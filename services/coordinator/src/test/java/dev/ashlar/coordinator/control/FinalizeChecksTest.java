package dev.ashlar.coordinator.control;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Readiness;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;

import static dev.ashlar.coordinator.Fixtures.after;
import static dev.ashlar.coordinator.Fixtures.id;
import static dev.ashlar.coordinator.Fixtures.withStores;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class FinalizeChecksTest {
    private final ClusterState old = withStores(1, 3, "a", "b", "c");
    private final int format = old.meta().formatVersion();

    @Test
    void storesOfDifferentVersionsAreARolloutEvenWithoutANewFormat() {
        ClusterState canary = after(old, upgraded("c"));

        assertThatThrownBy(() -> FinalizeChecks.requireFinished(canary, format, List.of()))
                .isInstanceOfSatisfying(ApiException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(ErrorCode.CONFLICT))
                .hasMessageContaining("0.1.0 on a, b; 0.2.0 on c");
        assertThatCode(() ->
                        FinalizeChecks.requireFinished(after(canary, upgraded("a"), upgraded("b")), format, List.of()))
                .doesNotThrowAnyException();
    }

    @Test
    void newFormatWaitsForOlderCoordinators() {
        assertThatThrownBy(() -> FinalizeChecks.requireFinished(old, format + 1, List.of("coordinator-0")))
                .hasMessageContaining("not known to read data format " + (format + 1) + ": coordinator-0");
    }

    @Test
    void silentCoordinatorDoesNotMatterWithoutANewFormat() {
        assertThatCode(() -> FinalizeChecks.requireFinished(old, format, List.of("coordinator-0")))
                .doesNotThrowAnyException();
    }

    @Test
    void aFollowerWithoutTheSpaceForTheMigrationRefusesFinalize() {
        Observed observed = observed(Map.of(
                id("a"),
                reporting("leader", ""),
                id("c"),
                reporting("follower", "waits: it needs " + ShardFormat.SPACE)));

        assertThatThrownBy(() -> FinalizeChecks.requireSpace(old, observed))
                .isInstanceOfSatisfying(ApiException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(ErrorCode.CONFLICT))
                .hasMessageContaining("have less: c. Nothing was changed");
        assertThatCode(() -> FinalizeChecks.requireSpace(old, observed(Map.of(id("c"), reporting("follower", "")))))
                .doesNotThrowAnyException();
    }

    @Test
    void theQuotaThatAnEarlierReleaseReportsIsNotTakenForAFullDisk() {
        String quota = "waits: the keyspace default has reached 95 % of its quota";

        assertThat(FinalizeChecks.storesWithoutSpace(old, observed(Map.of(id("a"), reporting("leader", quota)))))
                .isEmpty();
    }

    @Test
    void aNewLeaderWaitsForTheReportsOfAllRunningStores() {
        StoreSeen healthy = reporting("follower", "");

        assertThatThrownBy(() -> FinalizeChecks.requireReports(old, observed(Map.of(id("b"), healthy))))
                .isInstanceOfSatisfying(ApiException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(ErrorCode.NO_LEADER))
                .hasMessageContaining("yet: a, c. Nothing was changed");
        assertThatCode(() -> FinalizeChecks.requireReports(
                        old, observed(Map.of(id("a"), healthy, id("b"), healthy, id("c"), healthy))))
                .doesNotThrowAnyException();
    }

    private static Observed observed(Map<StoreId, StoreSeen> stores) {
        return new Observed(0, stores, Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of());
    }

    private static StoreSeen reporting(String role, String migration) {
        ReplicaReport replica =
                new ReplicaReport(0, 1, role, 1, 1, 9, 9, 0, 9, 1, List.of(), new ShardFormat(3, migration), null);
        return new StoreSeen(
                1,
                0,
                0,
                StoreState.UP,
                Map.of(0, replica),
                List.of(),
                List.of(),
                0,
                0,
                Readiness.UNTOLD,
                StoreSeen.ALWAYS,
                Map.of(),
                null,
                null,
                null,
                List.of(),
                "",
                false);
    }

    private ClusterCommand upgraded(String name) {
        return new ClusterCommand.RegisterStore(id(name), "", name + ":8080", name + ":8090", "0.2.0", format, 9);
    }
}
