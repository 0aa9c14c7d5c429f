package dev.ashlar.acceptance.commits;

import java.nio.file.Path;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The rollout commands with automatic canaries, with a stand-in for kubectl. */
class AutomaticTest {
    private static final String CLUSTER = """
            cluster() {
              case $* in
                *ASHLAR_VERSION*) echo "${IMAGES:-}" ;;
                *applications*) echo "Synced|Healthy|$(git rev-parse HEAD)|Succeeded|" ;;
                *statefulset*) echo "$SET" ;;
              esac
            }
            export -f cluster
            export KUBECTL=cluster FORCE=0
            """;

    private Installation user;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        user = Installation.withOverlay(directory, "production");
    }

    @Test
    void releaseSucceedsOnlyWhenItsOwnRevisionIsComplete() throws Exception {
        user.run("bin/rollout release 2.0.0");
        String command = CLUSTER + "WAIT=1 SET='%s' bin/rollout release 2.0.0";

        assertThat(user.run(command.formatted("b|2 b|2 b|0|0|0|0|complete|||"))).contains("done");
        assertThat(user.refused(command.formatted("a|2 b|2 b|0|0|0|0|complete|||")))
                .contains("waiting for the leading coordinator");
        assertThat(user.refused(command.formatted("a|2 b|2 a|0|0|0|0|complete|||")))
                .contains("waiting for the leading coordinator");
        assertThat(user.refused(command.formatted("a|2 b|2 b|0|0|0|0|rejected|taken back||it crashed")))
                .contains("it crashed", "git revert");
        assertThat(user.refused(command.formatted("a|2 b|2 b|0|0|0|0|held|x||no metrics")))
                .contains("no metrics");
        assertThat(user.refused("WAIT=1 bin/rollout release 2.0.0")).contains("verdict is unknown");
    }

    /** Regression: with an override of the overlay's image, a release that changed nothing was "done". */
    @Test
    void releaseComparesTheImagesThatRun() throws Exception {
        user.run("bin/rollout release 2.0.0");
        String command =
                CLUSTER + "WAIT=1 SET='b|2 b|2 b|0|0|0|0|complete|||' IMAGES='store-0 %s' bin/rollout release 2.0.0";

        assertThat(user.refused(command.formatted("r/store:1.0.0 r/store:2.0.0")))
                .contains("store-0 runs r/store:1.0.0", "'images:'");
        assertThat(user.refused(command.formatted("r:5000/store@sha256:0 r/store:1.0.0")))
                .contains("store:1.0.0");
        assertThat(user.run(command.formatted("r:5000/store@sha256:0 r/store:2.0.0")))
                .contains("done");
        assertThat(user.run(command.formatted("mirror/store:2.0.0@sha256:0"))).contains("done");
    }

    @Test
    void rollbackInASickClusterIsJudgedAndSaysHowToSkipThat() throws Exception {
        String settings = user.overlay() + "/settings.yaml";
        user.run("bin/rollout release 2.0.0 && bin/rollout rollback");
        String command = CLUSTER + "WAIT=1 SET='a|2 b|2 b|0|0|0|0|%s||store-1 is not ready' bin/rollout rollback";

        assertThat(user.file(settings)).content().contains("rollout-skip: '0'");
        assertThat(user.refused(command.formatted("progressing|waiting to start")))
                .contains("rollout-skip in " + settings);
        assertThat(user.refused(command.formatted("held|repeating the soak"))).contains("rollout-skip in " + settings);
    }

    @Test
    void switchToRollingNeedsNoClusterButStartsNoRejectedRevision() throws Exception {
        assertThat(user.refused(CLUSTER + "SET='a|2 b|2 b|0|0|0|0|rejected|||' bin/rollout switch rolling"))
                .contains("revert its commit first");
        user.run("bin/rollout switch stopped");
        assertThat(user.refused(CLUSTER + "SET='s|3 s|3 b|0|0|0|0|rejected|||' bin/rollout switch rolling"))
                .contains("revert its commit first");

        assertThat(user.run("FORCE=0 bin/rollout switch rolling")).contains("warning");
        assertThat(user.stores()).endsWith("partition 0");
    }

    @Test
    void aStopEndsTheNightlyBackupAndARecoveryBringsItBack() throws Exception {
        assertThat(user.run("bin/rollout status")).contains("backups stay in the cluster");
        var nightly = user.render(user.overlay()).only("CronJob");
        assertThat(nightly.findValue("image").asText()).isEqualTo("registry.example/ashlar/store:0.1.0");

        user.run("bin/rollout recover latest && bin/rollout switch stopped");
        assertThat(user.render(user.overlay()).objects()).map(Rendering::id).doesNotContain("CronJob/backup");

        user.run("bin/rollout switch recovery");
        // Without this annotation, the coordinators start no Job init beside the restore.
        assertThat(((ObjectNode) nightly.at("/metadata/annotations")).remove("ashlar.dev/init"))
                .isNotNull();
        assertThat((Object) user.render(user.overlay()).only("CronJob")).isEqualTo(nightly);
    }
}
