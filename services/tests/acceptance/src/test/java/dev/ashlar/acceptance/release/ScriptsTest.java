package dev.ashlar.acceptance.release;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.commits.Programs;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Scripts that were written for the last release have the same exit codes and effects with this build's programs. Each
 * line has its expected exit code and a shell command. Standard output is compared, so some lines only print an effect.
 */
class ScriptsTest {
    /** Leaves the cluster empty. Revisions and times differ between two runs, so no line prints them. */
    private static final String COMMAND_LINE = """
            0 ashlar put app/a one > /dev/null
            3 ashlar put app/a two --if-absent
            0 ashlar txn --if-absent app/b --put app/b=two > /dev/null
            1 ashlar get app/missing
            2 ashlar get app/a --no-such-option
            7 ashlar lock job -- sh -c 'exit 7'
            0 printf 'A=1\\nB="two words"\\n' > app.env && ashlar import app.env --prefix app/ > /dev/null
            0 ashlar export app/ | tee saved.jsonl
            3 ashlar import - < /dev/null
            0 ashlar import - --allow-empty < /dev/null > /dev/null
            0 ashlar backup a.backup -o json
            3 ashlar backup a.backup
            3 head -c 100 a.backup | ashlar backup --verify -
            0 ashlar export --from a.backup app/
            3 ashlar restore a.backup
            0 ashlar del app/ --prefix > /dev/null
            1 ashlar diff saved.jsonl app/
            0 ashlar restore a.backup -o json
            0 ashlar export app/
            0 ashlar del app/ --prefix > /dev/null
            0 ashlar backup - > /dev/null
            0 ashlar keyspace create team --quota 2MiB > /dev/null && ashlar keyspace create team --rate 500 > /dev/null
            0 ashlar keyspace ls -o json | grep -Eo '"(quota_bytes|requests_per_s)": ?[0-9]+'
            0 ashlar keyspace delete team > /dev/null
            0 for try in $(seq 60); do ashlar status | grep ^store-0 | grep -qw serving && exit; done; exit 1
            0 ashlar finalize --check
            """;

    private static final String TOKENS = """
            0 tokens secret alice:admin shop:write:shop/ leaver:admin
            0 cp secret/tokens.json before && tokens secret alice:admin shop:write:shop/ leaver:admin
            0 cmp before secret/tokens.json
            0 tokens secret report:read@team
            2 tokens secret shop:read:shop/
            0 tokens --remove secret leaver
            0 cp secret/tokens.json before && tokens --rotate secret shop
            1 cmp -s before secret/tokens.json
            0 tokens --replace-all secret root:admin
            """;

    private static final String FUNCTIONS = """
            ashlar() { "$JAVA" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -jar "$BUILD/services/tools/cli/target/ashlar.jar" --timeout 60s "$@"; }
            tokens() { "$BUILD/gitops/components/auth/make-tokens" $OFFLINE "$@" > /dev/null && "$BUILD/gitops/components/auth/make-tokens" $OFFLINE --list secret; }
            exec 2> errors
            """;

    @TempDir
    Path directory;

    @Test
    @Tag("release")
    void commandLinesHaveTheSameEffects() throws Exception {
        // A restore needs a cluster without other keys.
        try (LocalCluster cluster = LocalCluster.start("scripts", new ClusterSize(1, 1, 1))) {
            compare(
                    COMMAND_LINE,
                    Map.of(
                            "ASHLAR_ENDPOINT",
                                    cluster.stores().getFirst().ports().url(),
                            "ASHLAR_COORDINATOR",
                                    cluster.coordinators().getFirst().ports().url()));
        }
    }

    @Test
    @Tag("release")
    void tokenCommandsHaveTheSameEffects() throws Exception {
        compare(TOKENS, Map.of());
    }

    private void compare(String script, Map<String, String> environment) throws Exception {
        // The changelog has this break: make-tokens no longer adds the unused token gate.
        List<String> released = run(script, Release.LAST.home(), environment).stream()
                .map(output -> output.replaceAll("\ngate +\\{.*", ""))
                .toList();

        // The changelog has this break too: an export has a first and a last line.
        assertThat(run(script, LocalCluster.home(), environment))
                .map(output -> output.replaceAll("\n\\{\"export\":.*", ""))
                .containsExactlyElementsOf(released);
    }

    /** Returns each line with its output. */
    private List<String> run(String script, Path build, Map<String, String> variables) throws Exception {
        Path folder = Files.createTempDirectory(directory, "run");
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("BUILD", build.toString());
        // The changelog has this break: without a Kubernetes cluster, make-tokens needs an option.
        environment.put("OFFLINE", build.equals(LocalCluster.home()) ? "--offline" : "");
        environment.put(
                "JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
        List<String> outputs = new ArrayList<>();
        for (String line : script.lines().toList()) {
            String[] cells = line.split(" ", 2);
            Programs.Ended ended =
                    Programs.run(folder, environment, "bash", "-o", "pipefail", "-c", FUNCTIONS + cells[1]);
            assertThat(ended.code())
                    .as("%s with %s: %s", cells[1], build, Files.readString(folder.resolve("errors")))
                    .isEqualTo(Integer.parseInt(cells[0]));
            outputs.add(cells[1] + "\n" + ended.text());
        }
        return outputs;
    }
}
