package dev.ashlar.acceptance.release;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.SharedCluster;
import dev.ashlar.acceptance.lock.Contest;
import dev.ashlar.launch.Programs;

import static org.assertj.core.api.Assertions.assertThat;

/** In a keyspace, the last release's client writes a lock's key itself. It and the HTTP API exclude each other. */
class LocksOfLastReleaseTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    @TempDir
    private Path directory;

    @Test
    @Tag("release")
    void theOldClientAndTheHttpApiExcludeEachOther() throws Exception {
        String keyspace = SHARED.keyspace();
        String root = "/v1/keyspaces/" + keyspace;
        String url = SHARED.cluster().stores().getFirst().ports().url();
        Http http = new Http(url, "");
        Contest contest = new Contest(SHARED.cluster(), root, "job");
        Function<String, Contest.Contender> oldClient = owner -> contest.program(
                directory,
                List.of(
                        Programs.java().toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        Release.LAST.commandLine().toString(),
                        "--endpoint=" + url,
                        "--keyspace=" + keyspace,
                        "lock",
                        "job",
                        "--owner=" + owner,
                        "--wait=2m",
                        "--"));
        Contest.Contender old = oldClient.apply("old");

        try (AutoCloseable _ = old.acquire()) {
            Http.Response refused = http.send("POST", root + "/locks/job", "{\"owner\":\"new\",\"wait\":\"1s\"}");
            assertThat(refused.is(409).json().path("owner").asText()).startsWith("old");
            assertThat(http.get(root + "/locks").findValuesAsText("name")).containsExactly("job");
        }
        try (AutoCloseable _ = contest.http("new").acquire()) {
            Ran refused = Release.LAST.run(
                    List.of("--endpoint=" + url, "--keyspace=" + keyspace, "lock", "job", "--", "echo", "both ran"));
            assertThat(refused.exit()).as(refused.output()).isNotZero();
            assertThat(refused.output()).contains("new").doesNotContain("both ran");
        }
        // The last release lets two runs with the same owner share the lock.
        contest.checkCounter(
                List.of(old, contest.http("a"), oldClient.apply("second"), contest.http("b")), 2, () -> true);
    }
}
