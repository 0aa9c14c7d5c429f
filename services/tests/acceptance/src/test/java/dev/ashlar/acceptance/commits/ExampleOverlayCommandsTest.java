package dev.ashlar.acceptance.commits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The commands on the overlays {@code rolling}, {@code partitioned} and {@code recovery}, filled in by their READMEs. */
class ExampleOverlayCommandsTest {
    private static final String STORES = "StatefulSet/store";

    private Installation user;
    private String folder;

    @BeforeEach
    void fork(@TempDir Path directory) throws Exception {
        user = Installation.create(directory);
    }

    @Test
    void rollingReleasesToAllStoresAndKeepsItsStrategyThroughAStop() throws Exception {
        deploy("rolling");

        run("bin/rollout release 2 && bin/rollout release 3");
        assertThat(user.running(folder, STORES)).isEqualTo("3 x3 partition 0");
        // Without a cluster, only a rollout that needs no verdict can be rolled back.
        run("FORCE=0 bin/rollout rollback && bin/rollout switch stopped && bin/rollout switch recovery");
        assertThat(user.running(folder, STORES)).isEqualTo("2 x3 partition 0");
        assertThat(run("bin/rollout switch rolling && bin/rollout status")).contains("rolling: store 2");
        run("bin/rollout switch automatic");
        assertThat(user.running(folder, STORES)).isEqualTo("2 x3 partition 1000000");
    }

    @Test
    void partitionedReleasesPodByPod() throws Exception {
        deploy("partitioned");

        run("bin/rollout release 2");
        assertThat(user.running(folder, STORES)).isEqualTo("2 x3 partition 2");
        run("bin/rollout promote");
        assertThat(user.running(folder, STORES)).isEqualTo("2 x3 partition 1");
        run("bin/rollout rollback && bin/rollout scale 5");
        assertThat(user.running(folder, STORES)).isEqualTo(Programs.VERSION + " x5 partition 0");
    }

    @Test
    void recoveryRestoresTheNamedFileAndEndsAsProduction() throws Exception {
        user.run("echo restoreFrom=/backup/FILE >> gitops/overlays/rolling/parameters.env");
        user.push();
        deploy("recovery");
        assertThat(user.render(folder).only("Job").findValue("args"))
                .map(JsonNode::asText)
                .containsExactly("restore", "/backup/FILE");

        run("bin/rollout switch automatic && bin/rollout scale 5");

        assertThat(user.running(folder, STORES)).isEqualTo(Programs.VERSION + " x5 partition 1000000");
        assertThat(user.render(folder).objects()).map(Rendering::id).doesNotContain("Job/restore");
        run("bin/rollout switch rolling");
        assertThat(user.running(folder, STORES)).isEqualTo(Programs.VERSION + " x5 partition 0");
    }

    @Test
    void aFurtherClusterGetsTheOverlayWithoutItsReadme() throws Exception {
        deploy("rolling");
        assertThat(run("! gitops/production/make-overlay $OVERLAY r")).contains("OVERLAY=" + folder + " copies it");

        run("bin/cluster staging");

        assertThat(user.run("cd gitops/overlays/staging && echo *"))
                .isEqualTo("bootstrap kustomization.yaml own-secrets.yaml parameters.env pods.yaml settings.yaml");
        assertThat(user.running("gitops/overlays/staging", STORES)).isEqualTo(Programs.VERSION + " x3 partition 0");
    }

    @Test
    void aCopyOfAnAbsoluteFolderGetsItsPathInTheRepository() throws Exception {
        deploy("rolling");

        run("OVERLAY=$PWD/$OVERLAY bin/cluster staging");

        assertThat(user.file("gitops/overlays/staging/bootstrap/kustomization.yaml"))
                .content()
                .contains("path=gitops/overlays/staging\n");
    }

    @Test
    void anOverlayThatIsNotFilledInIsNeitherScaledNorStopped() throws Exception {
        for (String verb : new String[] {"scale 5", "switch stopped"}) {
            assertThat(user.refused("OVERLAY=gitops/overlays/rolling bin/rollout " + verb))
                    .contains("is not filled in");
        }
    }

    /** The command would otherwise succeed after the first pod, where a script expects a judged release. */
    @Test
    void autoIsRefusedUnlessTheCoordinatorJudgesTheRelease() throws Exception {
        deploy("partitioned");

        assertThat(user.refused("OVERLAY=" + folder + " AUTO=1 bin/rollout release 2"))
                .contains("switch automatic");

        run("bin/rollout switch automatic && AUTO=1 bin/rollout release 2");
        assertThat(user.running(folder, STORES)).isEqualTo("2 x3 partition 1000000");
    }

    @Test
    void theHealthOfAnotherOverlayIsNoSuccess() throws Exception {
        deploy("rolling");
        String argoCd = """
                cluster() {
                  case $* in
                    *source.path*) [ -n "$PATHS" ] && echo "$PATHS" ;;
                    *applications*) echo "Synced|Healthy|$(git rev-parse HEAD)|Succeeded|" ;;
                  esac
                }
                export -f cluster
                export KUBECTL=cluster FORCE=0 WAIT=1
                """;
        String other = "gitops/overlays/partitioned";

        for (String verb : new String[] {"scale 5", "switch stopped"}) {
            assertThat(run(argoCd + "! PATHS='%s|%s' bin/rollout %s".formatted(other, other, verb)))
                    .contains("follows " + other, "-k " + folder + "/bootstrap");
        }
        assertThat(run(argoCd + "PATHS='%s|%s' bin/rollout status".formatted(folder, other)))
                .contains("still that of " + other);
        assertThat(run(argoCd + "! PATHS= bin/rollout scale 3")).contains("cannot read which folder");
        for (String path : new String[] {"./" + folder + "/", "a/wrapper"}) {
            assertThat(run(argoCd + "PATHS='%s|%s' bin/rollout status".formatted(path, path)))
                    .contains("Argo CD: Synced and Healthy");
        }
    }

    /** Regression: the command waited until its timeout for a Healthy that a stopped cluster no longer shows. */
    @Test
    void aReleaseIntoAStoppedClusterEndsWithItsSync() throws Exception {
        deploy("rolling");
        String argoCd = """
                cluster() {
                  case $* in
                    *source.path*) echo "$OVERLAY|$OVERLAY" ;;
                    *applications*) echo "Synced|Suspended|$(git rev-parse HEAD)|Succeeded|" ;;
                  esac
                }
                export -f cluster
                export KUBECTL=cluster FORCE=0 WAIT=1
                """;
        assertThat(run(argoCd + "! bin/rollout release 2")).contains("not done");

        run("bin/rollout switch stopped");

        assertThat(run(argoCd + "bin/rollout release 3")).endsWith("Synced and Suspended");
    }

    @Test
    void neitherALostQuorumNorAClosedKeyspaceHoldsAPromotion() throws Exception {
        deploy("partitioned");
        run("bin/rollout release 2");
        String argoCd = """
                cluster() {
                  case $* in
                    *source.path*) echo "$OVERLAY|$OVERLAY" ;;
                    *applications*) echo "Synced|$HEALTH|$(git rev-parse HEAD)|Succeeded|" ;;
                    *health-cause*) echo "4|old new|4 old|$HEALTH|$CAUSE|the cure" ;;
                    *updatedReplicas*) echo "7|7|3 3|${UPDATED:-3}" ;;
                    *deletionTimestamp*) printf 'store-%s||True|\\n' 0 1 2 ;;
                  esac
                }
                export -f cluster
                export KUBECTL=cluster FORCE=0 WAIT=1 HEALTH=Degraded CAUSE=no-quorum
                """;

        assertThat(run(argoCd + "! UPDATED=0 bin/rollout promote")).contains("the step before is not done");
        assertThat(run(argoCd + "! bin/rollout promote")).contains("Promote store 2 to store-1", "the cure");
        assertThat(run(argoCd + "HEALTH=Progressing CAUSE=restoring bin/rollout promote"))
                .contains("partition 0, Synced, but the cluster is Progressing");
    }

    /** Runs the lines of the README that fill in the overlay and push it. */
    private void deploy(String name) throws Exception {
        folder = "gitops/overlays/" + name;
        user.run(Files.readAllLines(user.file(folder + "/README.md")).stream()
                .filter(line -> line.matches(" {4}(export|grep|git|.*/make-overlay) .*"))
                .collect(Collectors.joining("\n", "set -e; git config push.default current\n", "")));

        assertThat(user.git("diff", "--name-only", "HEAD~", "origin/main").lines())
                .isNotEmpty()
                .allMatch(file -> file.startsWith(folder + "/"));
        assertThat(user.render(folder + "/bootstrap").only("Application").at("/spec/source"))
                .map(JsonNode::asText)
                .containsExactly(folder, "../origin.git", "main");
    }

    private String run(String line) throws Exception {
        return user.run("export OVERLAY=" + folder + "; " + line);
    }
}
