package dev.ashlar.acceptance.partial;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("partial-faults")
class CheckpointWithHangingDiskTest {
    private static final String GIVEN_UP = "has sent nothing of shard 0 for 30 s";

    /** If the status shows the fault before the download begins, that store is not asked, and the test repeats. */
    private static final int ROUNDS_MAX = 10;

    @Test
    void aCheckpointGetsPastTheFollowerThatItAsksFirst(@TempDir Path directory) throws Exception {
        try (FaultyCluster cluster = new FaultyCluster("checkpoint-hanging-disk")) {
            cluster.awaitHealthy();
            cluster.local().awaitPreferredLeaders();
            ServerProcess leader = cluster.local().leaderOf("any");
            String log = "";

            for (int round = 0; round < ROUNDS_MAX && !log.contains(GIVEN_UP); round++) {
                log = downloadWhileADiskHangs(
                        cluster, leader, Files.createDirectory(directory.resolve("round-" + round)));
            }

            assertThat(log).contains(GIVEN_UP);
        }
    }

    private static String downloadWhileADiskHangs(FaultyCluster cluster, ServerProcess leader, Path folder)
            throws Exception {
        cluster.local().await("healthy stores with data format 4", () -> cluster.local().view(leader).stream()
                .anyMatch(view -> view.shards().getFirst().data().format() >= 4
                        && view.stores().stream()
                                .allMatch(store -> store.phase().equals("serving")
                                        && store.alarms().isEmpty())));
        FaultyCluster.api(leader).send("PUT", "/v1/kv/saved", "v");
        ServerProcess follower = cluster.local().view(leader).orElseThrow().shards().getFirst().replicas().stream()
                .flatMap(replica -> cluster.local().stores().stream()
                        .filter(store -> store != leader && replica.store().startsWith(store.name() + ".")))
                .findFirst()
                .orElseThrow();
        Map<String, String> environment = cluster.clientEnvironment();
        environment.put("ASHLAR_ENDPOINT", leader.ports().url());
        Path log = folder.resolve("log");
        try {
            cluster.delaySyncs(follower, Duration.ofDays(1));

            int exit = AshlarCli.start(environment, log, "backup", "--checkpoint", folder.resolve("a.backup"))
                    .waitFor();

            assertThat(exit).as(Files.readString(log)).isZero();
        } finally {
            cluster.delaySyncs(follower, Duration.ZERO);
        }
        assertThat(log).content().contains("complete checkpoint", "1 key");
        return Files.readString(log);
    }
}
