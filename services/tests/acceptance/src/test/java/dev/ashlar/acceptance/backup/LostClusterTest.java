package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.backup.job.JobCommand;

import static org.assertj.core.api.Assertions.assertThat;

/** The Jobs of a cluster that is started as the manifests start it, and loses all its disks. */
@Tag("faults")
class LostClusterTest {
    private static final int NIGHTS = 31;

    @TempDir
    private Path claim;

    @TempDir
    private Path declared;

    @Test
    void emptyDisksWaitForAWipeAfterWhichNoTokenRepeatsAndNoBackupIsLost() throws IOException {
        try (CheckpointCluster target = CheckpointCluster.waiting("lost-cluster", new ClusterSize(1, 1, 1))) {
            BothApis apis = target.apis();
            assertThat(job(target, "init")).isZero();
            target.awaitKeyTables();
            assertThat(job(target, "backup")).as("of an unused cluster").isZero();
            assertThat(apis.etcdPut("default", "k", "v", 0))
                    .as("below an etcd's")
                    .isLessThan(10);
            long token = apis.lock("job");
            apis.http().send("PUT", "/v1/keyspaces/saved?quota_bytes=1000000", "");
            apis.etcdPut("saved", "k", "v", 0);
            assertThat(job(target, "backup")).isZero();
            Path good = backups().getFirst();
            String lost = target.view().orElseThrow().clusterId();

            target.replaceDisks();

            assertThat(job(target, "init")).isEqualTo(3);
            assertThat(job(target, "init", "--replace=another")).isEqualTo(3);
            apis.http().send("PUT", "/v1/kv/members/first", "up").is(503);
            for (int night = 0; night < NIGHTS; night++) {
                assertThat(job(target, "backup")).isEqualTo(3);
            }
            assertThat(job(target, "backup", "--before-restore")).isZero();
            assertThat(backups()).containsExactly(good);

            Files.writeString(declared.resolve("declared"), "1MiB");
            assertThat(job(target, "init", "--replace=" + lost)).isZero();

            apis.http().send("GET", "/v1/kv/k", "").is(404);
            assertThat(apis.lock("job")).isGreaterThan(token);
            for (String keyspace : List.of("default", "saved", "declared")) {
                assertThat(apis.etcdPut(keyspace, "new", "v", 0)).as(keyspace).isGreaterThan(1_000_000);
            }
            assertThat(apis.keyspaces().get("saved").path("quota_bytes").asLong())
                    .isEqualTo(1_000_000);
            assertThat(job(target, "init", "--replace=" + lost)).as("repeated").isZero();
            apis.http().send("GET", "/v1/kv/new", "").is(200);
            for (int night = 0; night < NIGHTS; night++) {
                assertThat(job(target, "backup")).isZero();
                // The next backup may get its name within the same second.
                for (Path made : backups()) {
                    if (!made.equals(good) && made.toString().endsWith("Z.backup")) {
                        Files.move(made, claim.resolve("ashlar-night-" + night + ".backup"));
                    }
                }
            }
            assertThat(backups()).hasSize(1 + 7).contains(good);
            assertThat(job(target, "restore", "--verify")).as("needs a name").isEqualTo(3);
        }
    }

    /** The keys are closed from the seed until the last request. */
    @Test
    void aWipeThatWasInterruptedAfterItsSeedIsFinished() {
        try (CheckpointCluster target = CheckpointCluster.waiting("lost-interrupted", new ClusterSize(2, 1, 1))) {
            target.apis().http().send("PUT", "/v1/seed?empty=true", """
                    {"keyspaces": [{"name": "default", "backup": "wipe.0", "quota_bytes": 0, "requests_per_s": 0}]}""").is(200);

            assertThat(job(target, "init", "--replace=none")).isZero();

            assertThat(target.apis().put("/v1/kv/new", "v")).isGreaterThan(1_000_000);
        }
    }

    private int job(CheckpointCluster target, String command, String... options) {
        Map<String, String> environment = target.environment();
        environment.put("ASHLAR_KEYSPACES_DIR", declared.toString());
        return JobCommand.run(
                Stream.concat(Stream.of(command, claim.toString()), Stream.of(options))
                        .toArray(String[]::new),
                environment);
    }

    private List<Path> backups() throws IOException {
        try (Stream<Path> files = Files.list(claim)) {
            return files.toList();
        }
    }
}
