package dev.ashlar.acceptance.manifests;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.commits.Programs;
import dev.ashlar.acceptance.commits.Rendering;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The overlays {@code rolling}, {@code partitioned} and {@code recovery} differ from {@code production} only in their
 * subject. So an Application can move between them without restarting a pod.
 */
class ExampleOverlaysTest {
    private static final Path OVERLAYS = Programs.ROOT.resolve("gitops/overlays");
    private static final String STORES = "StatefulSet/store";

    @ParameterizedTest
    @CsvSource({"rolling, rolling", "partitioned, partition", "recovery, restore"})
    void theFilesAreThoseOfProductionWithOneComponent(String name, String component) throws Exception {
        for (String file : List.of("pods.yaml", "settings.yaml")) {
            assertThat(OVERLAYS.resolve(name).resolve(file))
                    .hasSameTextualContentAs(OVERLAYS.resolve("production").resolve(file));
        }
        assertThat(uncommented(name + "/kustomization.yaml"))
                .isEqualTo(uncommented("production/kustomization.yaml")
                        .replace("\ncomponents:\n", "\ncomponents:\n  - ../../production/" + component + "\n"));
        assertThat(uncommented(name + "/bootstrap/kustomization.yaml"))
                .isEqualTo(uncommented("production/bootstrap/kustomization.yaml")
                        .replace("path=gitops/overlays/production", "path=gitops/overlays/" + name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rolling", "partitioned"})
    void kubernetesRollsOutTheStoresInPlaceOfTheCoordinator(String name) throws Exception {
        assertThat(render(name).objects()).isEqualTo(productionAtPartition(0));
    }

    @ParameterizedTest
    @CsvSource({
        "../../production/partition",
        "'../../production/partition\n  - ../../production/rolling'",
        "'../../production/rolling\n  - ../../production/partition'"
    })
    void theParameterIsThePartitionAlsoBesideRolling(String components, @TempDir Path directory) throws Exception {
        Programs.copy(OVERLAYS.getParent(), directory.resolve("gitops"));
        Path overlay = directory.resolve("gitops/overlays/partitioned");
        Programs.replace(overlay.resolve("parameters.env"), "partition=0", "partition=2");
        Programs.replace(overlay.resolve("kustomization.yaml"), "../../production/partition", components);

        assertThat(Rendering.kustomize(overlay).objects()).isEqualTo(productionAtPartition(2));
    }

    @Test
    void recoveryAddsAJobThatRestoresTheNewestBackupAndChangesNoPod() throws Exception {
        Rendering recovery = render("recovery");
        JsonNode job = recovery.only("Job/restore");

        assertThat(job.findValue("args")).map(JsonNode::asText).containsExactly("restore", "/backup");
        Rendering production = render("production");
        assertThat(((ObjectNode) production.only("CronJob").at("/metadata/annotations")).remove("ashlar.dev/init"))
                .isNotNull();
        assertThat(recovery.objects()).filteredOn(object -> !object.equals(job)).isEqualTo(production.objects());
    }

    private static List<JsonNode> productionAtPartition(int partition) throws Exception {
        Rendering production = render("production");
        ObjectNode stores = (ObjectNode) production.only(STORES);
        stores.withObject("/metadata/annotations").remove("ashlar.dev/rollout");
        stores.withObject("/spec/updateStrategy/rollingUpdate").put("partition", partition);
        return production.objects();
    }

    private static Rendering render(String name) throws Exception {
        return Rendering.kustomize(OVERLAYS.resolve(name));
    }

    private static String uncommented(String file) throws Exception {
        return Files.readString(OVERLAYS.resolve(file)).replaceAll("(?m)^ *#.*\n| +#.*", "");
    }
}
