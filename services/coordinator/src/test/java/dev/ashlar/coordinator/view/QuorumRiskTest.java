package dev.ashlar.coordinator.view;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.ProcessReport;
import dev.ashlar.coordinator.Fixtures;
import dev.ashlar.coordinator.membership.Observations;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.state.ClusterState;

import static org.assertj.core.api.Assertions.assertThat;

/** A place is a node with an optional zone, such as {@code n1/a}; {@code -} is a process that reports none. */
class QuorumRiskTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        separate nodes             | n1 n2 n3               | ''
        two on one node            | n1 n1 n3               | node n1: s-1
        a trial cluster            | n1 n1 n1               | node n1: s-1 s-2
        nothing is reported        | - - -                  | ''
        one has not reported       | n1 - n1                | node n1: s-2
        two voters need each other | n1 n1                  | ''
        two of four                | n1 n1 n2 n3            | node n1: s-1
        two of five                | n1 n1 n2 n2 n3         | ''
        three of five              | n1 n2 n1 n1 n3         | node n1: s-3
        the only zone              | n1/a n2/a n3/a         | ''
        one zone and none          | n1/a n2/a n3           | ''
        two zones                  | n1/a n2/b n3/a         | zone a: s-2
        three zones                | n1/a n2/b n3/c         | ''
        node and zone              | n1/a n1/a n3/b         | node n1: s-1, zone a: s-1
        """)
    void votersOfAShardAndOfTheCoordinators(String scenario, String places, String expected) {
        List<String> each = List.of(places.split(" "));
        String all = IntStream.range(0, each.size()).mapToObj(i -> "s-" + i).collect(Collectors.joining(" "));
        ClusterState state = Fixtures.placed(stores(each, 1, each.size()), all);

        assertThat(summary(QuorumRisk.of(state, observed(state, each), Map.of())))
                .isEqualTo(expected);
        assertThat(summary(QuorumRisk.of(ClusterState.EMPTY, Observed.nothing(0), coordinators(each))))
                .isEqualTo(expected);
    }

    @Test
    void storesMayShareANodeIfTheyShareNoShard() {
        List<String> places = List.of("n1", "n2", "n3", "n1");
        ClusterState state = Fixtures.placed(stores(places, 2, 3), "s-0 s-1 s-2", "s-1 s-2 s-3");

        assertThat(QuorumRisk.of(state, observed(state, places), Map.of())).isEmpty();
    }

    @Test
    void oneMoveServesSeveralShards() {
        List<String> places = List.of("n1", "n1", "n1", "n2");
        ClusterState state = Fixtures.placed(stores(places, 2, 3), "s-0 s-1 s-3", "s-1 s-2 s-3");

        assertThat(QuorumRisk.of(state, observed(state, places), coordinators(List.of("n2", "n2", "n2"))))
                .map(QuorumRisk::warning)
                .containsExactly(
                        "quorum_at_risk: the loss of node n1 would cost the quorum of 2 shards. Move s-1 to another node",
                        "quorum_at_risk: the loss of node n2 would cost the quorum of the coordinators. Move s-1, s-2 to"
                                + " other nodes");
    }

    @Test
    void theNodeOfAnEarlierProcessDoesNotCount() {
        List<String> places = List.of("n1", "n1", "n3");
        ClusterState state = Fixtures.placed(stores(places, 1, 3), "s-0 s-1 s-2");
        Observed before = observed(state, places);

        ClusterState restarted = Fixtures.after(state, Fixtures.register(Fixtures.id("s-1"), ""));

        assertThat(QuorumRisk.of(restarted, before, Map.of())).isEmpty();
    }

    private static ClusterState stores(List<String> places, int shards, int replicas) {
        return Fixtures.withStores(
                shards,
                replicas,
                IntStream.range(0, places.size())
                        .mapToObj(i -> "s-" + i + "/" + zone(places.get(i)))
                        .toArray(String[]::new));
    }

    private static Observed observed(ClusterState state, List<String> places) {
        Observations observations = new Observations(0);
        for (int i = 0; i < places.size(); i++) {
            StoreId id = Fixtures.id("s-" + i);
            HeartbeatRequest beat = new HeartbeatRequest(
                    id.name(),
                    id.diskId(),
                    1,
                    "up",
                    List.of(),
                    List.of(),
                    List.of(),
                    0,
                    0,
                    "",
                    List.of(),
                    List.of(),
                    0,
                    0,
                    null,
                    0,
                    null,
                    null,
                    List.of(),
                    node(places.get(i)),
                    "");
            observations.onHeartbeat(state, id, beat, Fixtures.NOW);
        }
        return observations.snapshot();
    }

    private static Map<String, ProcessReport> coordinators(List<String> places) {
        Map<String, ProcessReport> reports = new TreeMap<>();
        for (String place : places) {
            reports.put(
                    "s-" + reports.size(),
                    new ProcessReport("", 1, "serving", "", "", List.of(), List.of(), node(place), zone(place)));
        }
        return reports;
    }

    private static String node(String place) {
        return place.replaceFirst("^-|/.*", "");
    }

    private static String zone(String place) {
        return place.replaceFirst("[^/]*/?", "");
    }

    private static String summary(List<QuorumRisk> risks) {
        return risks.stream()
                .map(risk -> risk.domain().word() + " " + risk.place() + ": " + String.join(" ", risk.move()))
                .collect(Collectors.joining(", "));
    }
}
