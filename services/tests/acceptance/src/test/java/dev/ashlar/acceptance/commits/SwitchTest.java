package dev.ashlar.acceptance.commits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.ashlar.acceptance.commits.Rendering.variables;
import static org.assertj.core.api.Assertions.assertThat;

/** {@code make switch} changes the strategy of an installation, and never its version, replicas or settings. */
class SwitchTest {
    private static final String STORE = "gitops/overlays/current/store";
    private static final String COORDINATOR = "gitops/overlays/current/coordinator";

    private Installation user;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        user = Installation.create(directory);
    }

    @Test
    void versionReplicasAndSettingsSurviveEverySwitch() throws Exception {
        user.append(
                "gitops/overlays/rolling/coordinator/replicas.yaml",
                "            - {name: ASHLAR_SHARDS, value: '6'}\n");
        user.push();
        user.run("bin/rollout release 2.0.0 && bin/rollout scale 5");

        for (String environment : List.of("partitioned", "stopped", "recovery", "rolling")) {
            user.run("bin/rollout switch " + environment);

            if (!environment.equals("stopped")) {
                assertThat(user.running(STORE)).as(environment).isEqualTo("2.0.0 x5 partition 0");
                assertThat(variables(user.render(COORDINATOR).only("StatefulSet")))
                        .containsEntry("ASHLAR_SHARDS", "6");
            }
        }
    }

    @Test
    void releaseBeforeASwitchIsRolledBackAfterIt() throws Exception {
        user.run("bin/rollout release 2.0.0 && bin/rollout release 3.0.0 && bin/rollout switch partitioned");

        user.run("bin/rollout rollback");

        assertThat(user.running(STORE)).isEqualTo("2.0.0 x3 partition 0");
    }

    @Test
    void canaryIsNotCompletedByASwitch() throws Exception {
        user.run("bin/rollout release 2.0.0 && bin/rollout switch partitioned && bin/rollout release 3.0.0");

        assertThat(user.refused("bin/rollout switch rolling")).contains("store is at partition 2");
        assertThat(user.refused("ENVIRONMENT=rolling bin/rollout release 4.0.0"))
                .contains("shares");
        user.run("bin/rollout switch stopped");
        assertThat(user.refused("bin/rollout switch rolling")).contains("store is at partition 2");

        user.run("ENVIRONMENT=partitioned bin/rollout rollback && bin/rollout switch rolling");
        assertThat(user.running(STORE)).isEqualTo("2.0.0 x3 partition 0");
    }

    @Test
    void settingThatOneEnvironmentAddsIsShown() throws Exception {
        user.append("gitops/environments/partitioned/store/rollout.yaml", "  replicas: 7\n");
        user.push();

        assertThat(user.refused("bin/rollout switch partitioned")).contains("-  replicas: 3", "+  replicas: 7");
    }

    @Test
    void componentThatWouldMissTheBackupIsRefused() throws Exception {
        String rolling = "gitops/overlays/rolling/store/kustomization.yaml";
        String tls = "components: [../../../components/tls]\n";
        user.append(rolling, tls);
        user.push();
        assertThat(user.refused("bin/rollout switch partitioned")).contains("components/tls would not reach");

        user.replace(rolling, tls, "");
        user.append(STORE + "/kustomization.yaml", "  - ../../../components/tls\n");
        user.push();
        user.run("bin/rollout switch partitioned");

        assertThat(variables(user.render(STORE).only("CronJob"))).containsKey("ASHLAR_CA_FILE");
    }

    @Test
    void componentInAnUnusedFolderIsNotDroppedSilently() throws Exception {
        user.replace(
                "gitops/overlays/recovery/store/kustomization.yaml",
                "# - ../../../components/restore/s3",
                "- ../../../components/restore/s3");
        user.push();

        assertThat(user.refused("bin/rollout switch recovery")).contains("names components/restore/s3");
    }

    @Test
    void firstInstallationNamesTheBuiltImagesAndALaterOneKeepsItsVersion() throws Exception {
        user.replace("gitops/parameters/parameters.yaml", "registry: registry.example", "registry: images.example");

        user.run("bin/first-version 0.9.0");

        assertThat(user.running(STORE)).startsWith("0.9.0 ");
        assertThat(user.running(COORDINATOR)).startsWith("0.9.0 ");

        user.git("restore", "gitops/overlays");
        user.push();

        assertThat(user.run("bin/first-version 0.9.0")).contains("make release VERSION=0.9.0", "the placeholder 0.1.0");
        assertThat(user.git("status", "--porcelain")).isEmpty();
        assertThat(Programs.ok(Programs.ROOT, "env", "-u", "MAKEFLAGS", "-u", "TAG", "make", "-n", "images"))
                .contains("bin/first-version " + Programs.VERSION);
    }

    @Test
    void clusterOfItsOwnSwitchesInItsNamespace() throws Exception {
        Path rolling = user.file("gitops/overlays/rolling/store/kustomization.yaml");
        Files.writeString(
                rolling,
                Files.readString(rolling).replace("ashlar", "'ashlar' # ours").replace("\n", "\r\n"));
        user.run("bin/cluster staging");
        user.push();

        user.run("export CLUSTER=staging; bin/rollout scale 4 && bin/rollout switch recovery");

        String staging = "clusters/staging/overlays/current/store";
        assertThat(user.running(staging)).contains(" x4 ");
        assertThat(user.render(staging).objects())
                .extracting(object -> object.at("/metadata/namespace").asText())
                .containsOnly("ashlar-staging");
    }
}
