package dev.ashlar.acceptance.commits;

import java.nio.file.Path;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The rollout commands in the environment {@code automatic}, with a stand-in for kubectl. */
class AutomaticTest {
    private static final String CLUSTER = """
            cluster() {
              case $* in
                *port-forward*) echo 'Forwarding from 127.0.0.1:1 -> 9000'; exec sleep 60 ;;
                *name=coordinator*) echo coordinator-0 ;;
                *ASHLAR_VERSION*) echo "${IMAGES:-}" ;;
                *applications*) echo "Synced|Healthy|$(git rev-parse HEAD)|Succeeded|" ;;
                *statefulset*) echo "$SET" ;;
              esac
            }
            curl() { [[ $* == */q/metrics ]] && echo "$PAGE" > "${@: -2:1}"; }
            export -f cluster curl
            export KUBECTL=cluster FORCE=0
            """;

    private Installation user;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        user = Installation.create(directory);
    }

    /** Regression: the README measured native images, while the guide installed JVM images without a canary. */
    @Test
    void installGuideLeadsToNativeImagesAndAutomatic() throws Exception {
        assertThat(Programs.ROOT.resolve("docs/operations/environments.md"))
                .content()
                .containsSubsequence("make images NATIVE=1", "make switch TO=automatic WAIT=0", "-k gitops/bootstrap");

        user.run("bin/first-version 0.4.0");
        user.push();
        user.run("KUBECTL=true FORCE=0 WAIT=0 bin/rollout switch automatic");

        assertThat(user.running("gitops/overlays/current/store")).isEqualTo("0.4.0 x3 partition 1000000");
    }

    @Test
    void switchNeedsNewCoordinatorsAndDataFormat4() throws Exception {
        String command = CLUSTER + "PAGE='%s' bin/rollout switch automatic";

        assertThat(user.refused(command.formatted("ashlar_shards 1.0"))).contains("coordinator-0 is older");
        assertThat(user.refused(command.formatted("ashlar_cluster_data_format 3.0")))
                .contains("ashlar finalize");
        assertThat(user.refused("FORCE=0 bin/rollout switch automatic")).contains("cannot read the coordinators");

        user.run(command.formatted("ashlar_cluster_data_format 4.0"));
        assertThat(user.running("gitops/overlays/current/store")).endsWith("partition 1000000");
    }

    @Test
    void releaseSucceedsOnlyWhenItsOwnRevisionIsComplete() throws Exception {
        user.given("bin/rollout switch automatic");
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

    /** Regression: with Kustomize's {@code images:} above version.yaml, a release that changed nothing was "done". */
    @Test
    void releaseComparesTheImagesThatRun() throws Exception {
        user.given("bin/rollout switch automatic");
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
    void oneComponentAddsBackupsThatSurviveARecovery() throws Exception {
        String store = "gitops/overlays/current/store";
        String auth = "  - ../../../components/auth\n";
        String backup = "  - ../../../components/backup\n";
        assertThat(user.run("bin/rollout switch automatic")).contains("makes no nightly backup");
        user.append(store + "/kustomization.yaml", backup);
        assertThat(user.run("bin/rollout status")).contains("components/auth does not reach the nightly backup");

        user.replace(store + "/kustomization.yaml", auth + backup, backup + auth);
        user.push();

        assertThat(user.run("bin/rollout status")).doesNotContain("warning");
        var nightly = user.render(store).only("CronJob");
        assertThat(nightly.findValue("image").asText()).isEqualTo("registry.example/ashlar/store:0.1.0");
        user.run("bin/rollout recover latest && bin/rollout switch stopped");
        assertThat(user.render(store).objects()).map(Rendering::id).doesNotContain("CronJob/backup");
        user.run("bin/rollout switch recovery");
        assertThat((Object) user.render(store).only("CronJob")).isEqualTo(nightly);
    }

    @Test
    void rollbackInASickClusterIsJudgedAndSaysHowToSkipThat() throws Exception {
        String settings = "gitops/environments/automatic/store/automatic.yaml";
        user.given("bin/rollout switch automatic");
        user.run("bin/rollout release 2.0.0 && bin/rollout rollback");
        String command = CLUSTER + "WAIT=1 SET='a|2 b|2 b|0|0|0|0|%s||store-1 is not ready' bin/rollout rollback";

        assertThat(user.file(settings)).content().contains("rollout-skip: '0'");
        assertThat(user.refused(command.formatted("progressing|waiting to start")))
                .contains("rollout-skip in " + settings);
        assertThat(user.refused(command.formatted("held|repeating the soak"))).contains("rollout-skip in " + settings);
    }

    @Test
    void switchToRollingNeedsNoClusterButStartsNoRejectedRevision() throws Exception {
        user.given("bin/rollout switch automatic");

        assertThat(user.refused(CLUSTER + "SET='a|2 b|2 b|0|0|0|0|rejected|||' bin/rollout switch rolling"))
                .contains("revert its commit first");
        user.run("bin/rollout switch stopped");
        assertThat(user.refused(CLUSTER + "SET='s|3 s|3 b|0|0|0|0|rejected|||' bin/rollout switch rolling"))
                .contains("revert its commit first");

        assertThat(user.run("FORCE=0 bin/rollout switch rolling")).contains("warning");
        assertThat(user.running("gitops/overlays/current/store")).endsWith("partition 0");
    }
}
