package dev.ashlar.acceptance.commits;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.awaitility.Awaitility;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** Feeds the canary's verdict the metrics pages of running processes, so that a renamed series fails the build. */
public final class CanaryPages {
    /** Two samples with three reads between them. The thresholds accept any load, latency and error rate. */
    private static final String JUDGE = """
            set -e
            export CANARY_MIN_REQUESTS=1 CANARY_FAILED_MAX=1 CANARY_FAILED_MARGIN=1 CANARY_REFUSED_MARGIN=1
            export CANARY_LATENCY_MARGIN=10 no_proxy='*'
            bin=bin SOAK=1 wait_s=1
            . bin/canary.sh
            for at in 0 1; do
              echo "sample $at"
              side=updated
              for process; do
                read -r name management api <<< "$process"
                curl -s -m 30 -H "${TOKEN:+Authorization: Bearer $TOKEN}" "$api/v1/kv/canary[1-3]" > /dev/null
                echo "pod $name $side ready 0 uid then"
                series_of "$name" <(curl -s -m 30 -H 'Accept: text/plain' "http://127.0.0.1:$management/q/metrics")
                side=other
              done
            done | verdict_on -
            """;

    private CanaryPages() {}

    /** @param token empty for a cluster without tokens */
    public static void check(LocalCluster cluster, String token) {
        Awaitility.await().atMost(LocalCluster.WAIT_MAX).untilAsserted(() -> {
            assertThat(verdict(cluster.stores(), token)).startsWith("promote no regression");
            assertThat(verdict(cluster.coordinators(), token)).startsWith("promote healthy");
        });
    }

    private static String verdict(List<ServerProcess> processes, String token) throws Exception {
        List<String> command = new ArrayList<>(List.of("bash", "-c", JUDGE, "judge"));
        processes.forEach(process -> command.add(process.name() + " "
                + process.ports().management() + " " + process.ports().url()));
        return Programs.run(Programs.ROOT, Map.of("TOKEN", token), command.toArray(String[]::new))
                .text();
    }
}
