package dev.ashlar.acceptance.client;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.commits.Programs;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.Entry;
import dev.ashlar.client.Scan;
import dev.ashlar.launch.LocalProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** Pods of docs/examples/go, through an outage, a crash of their leader and a shutdown. */
@Tag("example")
class GoExampleTest {
    @TempDir
    private Path directory;

    private final Map<String, LocalProcess> pods = new HashMap<>();
    private LocalCluster cluster;
    private AshlarClient client;

    @AfterEach
    void stop() {
        pods.values().forEach(LocalProcess::kill);
        if (client != null) {
            client.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void theJobRunsOnOnePodWithTheCurrentSettingsAndMembers() throws Exception {
        Programs.require("go");
        String program = directory.resolve("shop").toString();
        Programs.ok(Programs.ROOT.resolve("docs/examples/go"), "go", "build", "-buildvcs=false", "-o", program);
        cluster = LocalCluster.start("go-example", new ClusterSize(1, 1, 1), Settings.ETCD);
        ServerProcess store = cluster.stores().getFirst();
        client = AshlarClient.builder().endpoints(store.ports().url()).build();
        Patience.call(() -> client.put("config/shop.greeting", "moin"));
        for (String name : List.of("a", "b", "c")) {
            Map<String, String> environment =
                    Map.of("HOSTNAME", name, "ETCD_ENDPOINTS", "127.0.0.1:" + store.etcdPort());
            pods.put(name, new LocalProcess(name, List.of(program), environment, directory.resolve(name)));
            pods.get(name).start();
        }
        awaitReport("moin from . to .members/a members/b members/c.");

        store.kill();
        cluster.await("the end of the leader's session", () -> pods.values().stream()
                .anyMatch(pod -> ExampleCopy.hasPrinted(pod, "Retrying after")));
        store.start();
        Patience.call(() -> client.delete("config/shop.greeting"));
        String crashed = awaitReport("hello from . to .members/a members/b members/c.");

        pods.remove(crashed).kill();
        String stopped = awaitReport("hello from [^X] to .members/[^X] members/[^X].".replace("X", crashed));

        assertThat(pods.remove(stopped).stop(60)).isZero();
        String last = pods.keySet().iterator().next();
        assertThat(client.scan(Scan.prefix("members/")).map(Entry::key)).doesNotContain("members/" + stopped);
        awaitReport("hello from X to .members/X.".replace("X", last));
    }

    /** Returns the pod that has written the report. */
    private String awaitReport(String pattern) {
        cluster.await("the report '" + pattern + "'", () -> report().matches(pattern));
        return report().replaceFirst(".* from (.) to .*", "$1");
    }

    private String report() {
        return Patience.call(() -> client.get("{report}last")).map(Entry::text).orElse("");
    }
}
