package dev.ashlar.acceptance.api;

import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.common.cluster.ClusterHeader;

import static org.assertj.core.api.Assertions.assertThat;

/** Two clusters without tokens, where a process of one gets an address that the other still uses. */
@Tag("faults")
class ReusedAddressTest {
    private static final ClusterSize SIZE = new ClusterSize(1, 1, 1);

    /** A bare IPv6 address that also works on a machine without IPv6. */
    private static final String IPV6 = "::ffff:127.0.0.1";

    /** Regression: the stores of both clusters were fenced and exited, and a put was stored in the wrong cluster. */
    @Test
    void neitherClusterActsOnTheRequestsOfTheOther() {
        try (LocalCluster a = LocalCluster.start("reused-address-a", SIZE);
                LocalCluster b = LocalCluster.start(
                        "reused-address-b", SIZE, (_, environment) -> environment.put("ASHLAR_ADVERTISE_HOST", IPV6))) {
            ServerProcess storeA = a.stores().getFirst();
            ServerProcess storeB = b.stores().getFirst();
            ServerProcess coordinatorA = a.coordinators().getFirst();
            ServerProcess coordinatorB = b.coordinators().getFirst();
            a.awaitReady(storeA);
            b.awaitReady(storeB);
            String idOfA = a.view(storeA).orElseThrow().clusterId();

            api(storeB)
                    .send("PUT", "/v1/kv/stray", "v", ClusterHeader.NAME, idOfA)
                    .is(503);
            api(coordinatorB).send("GET", "/v1/kv/stray", "").is(404);
            assertThat(api(coordinatorB).get("/v1/cluster").findValuesAsText("http_address"))
                    .hasSize(2)
                    .allMatch(address -> address.startsWith("[" + IPV6 + "]:"));

            coordinatorA.kill();
            coordinatorB.kill();
            ServerProcess moved = coordinatorB.with(Map.of(
                    "QUARKUS_HTTP_PORT", Integer.toString(coordinatorA.ports().http())));
            moved.start();
            try {
                a.await("a refused heartbeat", () -> api(storeA)
                        .get("/v1/cluster")
                        .path("problems")
                        .toString()
                        .contains("belongs to another cluster"));
                api(storeA).send("PUT", "/v1/kv/served", "v").is(201);

                storeA.kill();
                storeA.start();

                assertThat(storeA.awaitExit(120)).isEqualTo(3);
                assertThat(storeA.logContains("Keep this data")).isTrue();
                b.await("a view with only the store of B", () -> b.view(coordinatorA)
                        .filter(view -> view.authoritative() && view.stores().size() == 1)
                        .isPresent());
            } finally {
                moved.kill();
            }
        }
    }

    private static Http api(ServerProcess process) {
        return new Http(process.ports().url(), "");
    }
}
