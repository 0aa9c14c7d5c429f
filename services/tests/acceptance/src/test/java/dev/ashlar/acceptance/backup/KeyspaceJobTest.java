package dev.ashlar.acceptance.backup;

import java.nio.file.Path;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.backup.job.JobCommand;

import static org.assertj.core.api.Assertions.assertThat;

/** The Job of {@code rollout restore --keyspace}. */
@Tag("faults")
class KeyspaceJobTest {
    private static final String TEAM = "/v1/keyspaces/team-a";

    @TempDir
    private Path claim;

    @Test
    void oneKeyspaceReturnsWithoutOverwritingAndEndsNoWait() {
        try (CheckpointCluster target = CheckpointCluster.waiting("keyspace-job", new ClusterSize(1, 1, 1))) {
            assertThat(job(target, "init")).isZero();
            BothApis apis = target.awaitKeyTables().apis();
            Http http = apis.http();
            http.send("PUT", TEAM, "");
            Stream.of("a=b/1", "a=b/2", "other").forEach(key -> apis.put(TEAM + "/kv/" + key, "old"));
            assertThat(job(target, "backup")).isZero();
            apis.put("/v1/kv/neighbour", "later");
            apis.put(TEAM + "/kv/a=b/2", "new");
            Stream.of("a=b/1", "other")
                    .forEach(key -> http.send("DELETE", TEAM + "/kv/" + key, "").is(204));

            assertThat(job(target, "restore", "--keyspace=team-a")).as("in use").isEqualTo(3);
            assertThat(job(target, "restore", "--keyspace=team-a", "--prefix=a=b/"))
                    .isZero();

            http.send("GET", TEAM + "/kv/a=b/1", "").is(200);
            http.send("GET", TEAM + "/kv/other", "").is(404);
            assertThat(http.send("GET", TEAM + "/kv/a=b/2", "").body()).isEqualTo("new");

            http.send("DELETE", TEAM, "");
            assertThat(job(target, "restore", "--keyspace=team-a")).isZero();

            assertThat(http.send("GET", TEAM + "/kv/a=b/2", "").body()).isEqualTo("old");
            http.send("GET", "/v1/kv/neighbour", "").is(200);
            http.send("GET", "/v1/kv/ashlar/restored", "").is(404);

            target.replaceDisks();
            assertThat(job(target, "restore", "--keyspace=team-a")).isEqualTo(3);
            assertThat(CheckpointCluster.seedState(target.store())).isEqualTo("waiting");
        }
    }

    /** A cluster rotates the backups of the cluster whose file its mark names. */
    @Test
    void theKeyspaceDefaultAloneIsNoRestoreOfTheCluster() {
        try (CheckpointCluster target = CheckpointCluster.waiting("default-job", new ClusterSize(1, 1, 1))) {
            target.apis().http().send("DELETE", "/v1/seed", "").is(200);
            BothApis lost = target.awaitKeyTables().apis();
            lost.put("/v1/kv/ashlar/restored", "done earlier.backup, 1 keys");
            lost.put("/v1/kv/a", "old");
            assertThat(job(target, "backup")).isZero();
            target.replaceDisks();
            target.apis().http().send("DELETE", "/v1/seed", "").is(200);
            Http http = target.awaitKeyTables().apis().http();

            assertThat(job(target, "restore", "--keyspace=default")).isZero();

            assertThat(http.send("GET", "/v1/kv/a", "").body()).isEqualTo("old");
            assertThat(http.send("GET", "/v1/kv/ashlar/restored", "").body()).doesNotContain("done ashlar-");
        }
    }

    private int job(CheckpointCluster target, String command, String... options) {
        return JobCommand.run(
                Stream.concat(Stream.of(command, claim.toString()), Stream.of(options))
                        .toArray(String[]::new),
                target.environment());
    }
}
