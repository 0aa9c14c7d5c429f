package dev.ashlar.acceptance.partial;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.common.cluster.ClusterView;

import static org.assertj.core.api.Assertions.assertThat;

/** The safe stop during faults that the status does not show when the store gets SIGTERM. */
@Tag("partial-faults")
class UnnoticedFaultsTest {
    @Test
    void aStopWaitsForACutBetweenFollowersAndForADiskThatHasJustFilledUp() throws IOException, InterruptedException {
        try (FaultyCluster cluster = new FaultyCluster("unnoticed-faults")) {
            LocalCluster local = cluster.local();
            cluster.awaitHealthy();
            local.awaitPreferredLeaders();
            ServerProcess leader = local.leaderOf("any");
            List<ServerProcess> followers =
                    local.stores().stream().filter(store -> store != leader).toList();

            awaitOpenGate(cluster, leader);
            cluster.network().cut(followers.getFirst(), followers.getLast());
            assertStopIsHeld(cluster, leader, "does not follow the leader");
            cluster.network().repair();
            local.await("the stop", () -> !leader.isAlive());
            leader.start();
            cluster.awaitHealthy();
            local.awaitPreferredLeaders();

            awaitOpenGate(cluster, followers.getLast());
            cluster.disk(followers.getFirst()).fill();
            assertStopIsHeld(cluster, followers.getLast(), "has a full disk");
            cluster.disk(followers.getFirst()).makeRoom();
            local.await("the stop", () -> !followers.getLast().isAlive());
        }
    }

    /** Regression: the write of the next map stopped the heartbeats, and the status said only that the store was down. */
    @Test
    void aStoreWhoseDiskHangsKeepsSendingHeartbeats() throws Exception {
        try (FaultyCluster cluster = new FaultyCluster("hanging-heartbeats")) {
            LocalCluster local = cluster.local();
            cluster.awaitHealthy();
            ServerProcess sick = local.stores().getFirst();
            cluster.delaySyncs(sick, Duration.ofDays(1));

            for (String order : List.of("drain", "undrain")) {
                FaultyCluster.api(local.coordinators().getFirst()).post("/v1/stores/store-2/" + order, "");
                long epoch = cluster.status().orElseThrow().mapEpoch();
                local.await(
                        "the map after " + order,
                        () -> local.view(sick).orElseThrow().mapEpoch() >= epoch);
            }

            local.await("the cause in the status", () -> cluster.status().stream()
                    .map(ClusterView::problems)
                    .anyMatch(problems ->
                            problems.contains("store-0: disk_slow") && !problems.contains("store-0 is down")));
        }
    }

    private static void awaitOpenGate(FaultyCluster cluster, ServerProcess store) {
        cluster.local().await("an open gate", () -> FaultyCluster.api(
                        cluster.local().coordinators().getFirst())
                .send("GET", "/v1/gate?statefulset=" + store.name().replace("-", "&ordinal="), "")
                .body()
                .contains("proceed"));
    }

    private static void assertStopIsHeld(FaultyCluster cluster, ServerProcess store, String reason) {
        store.askToStop();

        cluster.local()
                .await(
                        "the decision",
                        () -> !store.isAlive()
                                || cluster.status().stream()
                                        .flatMap(status -> status.problems().stream())
                                        .anyMatch(problem -> problem.startsWith(store.name() + " waits to stop")
                                                && problem.contains(reason)));

        assertThat(store.isAlive()).as("%s waits", store.name()).isTrue();
        assertThat(FaultyCluster.api(store).send("PUT", "/v1/kv/any", "v").status())
                .isIn(200, 201);
    }
}
