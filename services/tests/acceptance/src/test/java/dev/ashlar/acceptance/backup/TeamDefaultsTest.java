package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;

import static org.assertj.core.api.Assertions.assertThat;

/** What a team gets that sets nothing: limits, which a restore keeps, and nightly backups without its deleted secrets. */
@Tag("checkpoints")
class TeamDefaultsTest {
    private static final ClusterSize SIZE = new ClusterSize(1, 1, 1);
    private static final List<String> SECRETS = List.of("q7Lw9ZxK2mVb4RtY", "H3nc8JdP5sGf1UeA", "o6Bi0WlT7yXk2CvM");
    private static final Map<String, String> LIMITS =
            Map.of("default", "0 1h", "team", "134217728 1h", "unlimited", "0 0", "brief", "1048576 1rev");

    @TempDir
    private Path directory;

    @Test
    void limitsSurviveEveryRestoreAndSecretsDoNot() throws IOException {
        Path logical = directory.resolve("logical.backup");
        Path checkpoint;
        try (CheckpointCluster source = CheckpointCluster.formed("team-defaults-source", SIZE)) {
            source.ashlar("keyspace", "create", "team").ends(0);
            source.ashlar("keyspace", "create", "former").ends(0);
            source.ashlar("keyspace", "create", "unlimited", "--quota", "0", "--retention", "none")
                    .ends(0);
            source.ashlar("keyspace", "create", "brief", "--retention", "1rev").ends(0);
            source.ashlar("keyspace", "create", "brief", "--quota", "1MiB").ends(0);
            source.ashlar("keyspace", "create", "unlimited", "--rate", "100").ends(0);
            IntStream.range(0, 5).forEach(_ -> source.apis().put("/v1/keyspaces/brief/kv/a", "v".repeat(10_000)));

            checkpoint = checkpointAfterDeletions(source);
            source.ashlar("backup", logical).ends(0);

            assertThat(limits(source)).isEqualTo(LIMITS);
            source.cluster().awaitFullyReplicated();
            assertThat(source.ashlar("status", "--check").ends(0))
                    .contains("without a quota: unlimited (no retention)");
            source.cluster()
                    .await(
                            "the compaction by the stored retention",
                            () -> source.apis()
                                            .keyspaces()
                                            .get("brief")
                                            .path("bytes")
                                            .asLong()
                                    < 30_000);
            for (String name : List.of("unlimited", "brief")) {
                source.ashlar("keyspace", "delete", name).ends(0);
                source.ashlar("restore", logical, "--only-keyspace", name).ends(0);
            }
            assertThat(limits(source)).isEqualTo(LIMITS);
        }
        for (Path file : List.of(checkpoint, logical)) {
            assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain(SECRETS);
            try (CheckpointCluster target = CheckpointCluster.waiting("team-defaults-" + file.getFileName(), SIZE)) {
                target.ashlar("restore", file).ends(0);

                assertThat(limits(target)).isEqualTo(LIMITS);
                target.apis()
                        .http()
                        .send("GET", "/v1/keyspaces/team/kv/other", "")
                        .is(200);
            }
        }
    }

    private Path checkpointAfterDeletions(CheckpointCluster source) throws IOException {
        List<String> keys = List.of("/v1/kv/secret", "/v1/keyspaces/team/kv/secret", "/v1/keyspaces/former/kv/secret");
        for (int i = 0; i < keys.size(); i++) {
            source.apis().put(keys.get(i), SECRETS.get(i));
        }
        source.apis().put("/v1/keyspaces/team/kv/other", "1");
        assertThat(nightlyBackup(source, "before"))
                .content(StandardCharsets.ISO_8859_1)
                .contains(SECRETS);
        for (String path : List.of(keys.get(0), keys.get(1), "/v1/keyspaces/former")) {
            source.apis().http().send("DELETE", path, "").is(204);
        }
        return nightlyBackup(source, "after");
    }

    private Path nightlyBackup(CheckpointCluster source, String name) throws IOException {
        Path claim = Files.createDirectory(directory.resolve(name));
        Map<String, String> environment = source.environment();
        environment.put("ASHLAR_CHECKPOINT", "true");
        assertThat(AshlarCli.runJob(environment, "backup", claim).ends(0)).contains("received a checkpoint");
        try (Stream<Path> files = Files.list(claim)) {
            return files.filter(file -> file.toString().endsWith(".backup"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static Map<String, String> limits(CheckpointCluster cluster) {
        return cluster.apis().keyspaces().values().stream()
                .collect(Collectors.toMap(
                        each -> each.path("name").asText(),
                        each -> each.path("quota_bytes").asText() + " "
                                + each.path("retention").asText()));
    }
}
