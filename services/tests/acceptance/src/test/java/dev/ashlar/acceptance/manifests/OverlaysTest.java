package dev.ashlar.acceptance.manifests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Results of {@code kubectl kustomize} for the directories that users edit, refer to in their own overlays, or let Argo
 * CD follow.
 */
class OverlaysTest {
    private static final Path ROOT = ManifestDriftTest.repositoryRoot();

    @TempDir
    Path directory;

    /** Regression: with one or five coordinators in {@code replicas.yaml}, the first installation never finished. */
    @ParameterizedTest
    @ValueSource(strings = {"rolling", "partitioned"})
    void coordinatorsExpectAsManyAsThereAre(String environment) throws Exception {
        copy(ROOT.resolve("gitops"), directory.resolve("gitops"));
        Path overlay = directory.resolve("gitops/overlays").resolve(environment).resolve("coordinator");
        Path replicas = overlay.resolve("replicas.yaml");
        Files.writeString(replicas, Files.readString(replicas).replace("replicas: 3", "replicas: 5"));
        JsonNode set = only("StatefulSet", build(overlay));
        assertThat(set.at("/spec/replicas").asInt()).isEqualTo(5);
        assertThat(variables(set)).containsEntry("ASHLAR_EXPECT", "5");
    }

    /** New installations require tokens; one word in the overlay changes that. */
    @ParameterizedTest
    @CsvSource({"auth, on", "open, off"})
    void tokensAreAskedForUnlessTheComponentOpenIsNamed(String component, String asks) throws Exception {
        copy(ROOT.resolve("gitops"), directory.resolve("gitops"));
        Path overlay = directory.resolve("gitops/overlays/current/store");
        Path kustomization = overlay.resolve("kustomization.yaml");
        Files.writeString(
                kustomization,
                Files.readString(kustomization).replace("components/auth\n", "components/" + component + "\n"));

        assertThat(variables(only("StatefulSet", build(overlay)))).containsEntry("ASHLAR_AUTH", asks);
    }

    /** Switching must not change the path of the Application: an Argo CD that retries a sync keeps the old path. */
    @Test
    void applicationsFollowOnePathWhateverTheEnvironmentIs() throws Exception {
        assertThat(paths("current"))
                .containsExactly("gitops/overlays/current/coordinator", "gitops/overlays/current/store");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rolling", "partitioned", "stopped", "recovery"})
    void releasedRootApplicationsFindTheirEnvironment(String environment) throws Exception {
        assertThat(paths(environment)).allSatisfy(path -> {
            assertThat(path).startsWith("gitops/overlays/" + environment + "/");
            only("StatefulSet", build(ROOT.resolve(path)));
        });
    }

    /** The kustomization of the released production overlay, as users have copied it. */
    @Test
    void overlayThatNamesEveryReleasedComponentBuilds() throws Exception {
        copy(ROOT.resolve("gitops"), directory.resolve("gitops"));
        Path overlay = Files.createDirectories(directory.resolve("gitops/overlays/mine/store"));
        Files.writeString(overlay.resolve("kustomization.yaml"), """
                apiVersion: kustomize.config.k8s.io/v1beta1
                kind: Kustomization
                namespace: ashlar
                resources: [../../../base/store, ../../../parameters]
                components:
                  - ../../../components/gate
                  - ../../../components/zone-spread
                  - ../../../components/backup
                  - ../../../components/auth
                  - ../../../components/tls
                  - ../../../components/monitoring
                replacements:
                  - source: {kind: ConfigMap, name: parameters, fieldPath: data.registry}
                    targets:
                      - select: {kind: StatefulSet}
                        fieldPaths: [spec.template.spec.containers.*.image]
                        options: {delimiter: /, index: -1}
                transformers: [../../../components/gate/filled-in, ../../../components/backup/filled-in]
                """);

        List<JsonNode> built = build(overlay);

        assertThat(only("StatefulSet", built)
                        .at("/spec/template/spec/containers/0/image")
                        .asText())
                .isEqualTo("registry.example/ashlar/store");
    }

    /** Each component for a kind of cluster, with the parameter that it needs. */
    @ParameterizedTest
    @CsvSource({
        "pull-secret, , imagePullSecrets",
        "storage-class, 'storageClass: gp3', \"storageClassName\":\"gp3\"",
        "openshift, , \"port\":5353",
        "api-server-port, 'apiServerPort: \"8444\"', \"port\":8444",
        "cluster-domain, 'clusterDomain: example.org', .svc.example.org"
    })
    void componentsForOtherClustersTakeEffect(String component, String parameter, String effect) throws Exception {
        copy(ROOT.resolve("gitops"), directory.resolve("gitops"));
        Path overlay = directory.resolve("gitops/overlays/current/store");
        Files.writeString(overlay.resolve("kustomization.yaml"), "  - ../../../components/" + component + "\n", APPEND);
        if (parameter != null) {
            Files.writeString(directory.resolve("gitops/parameters/parameters.yaml"), "  " + parameter + "\n", APPEND);
        }

        assertThat(build(overlay).toString()).contains(effect);
    }

    @Test
    void theTrialHasBothServicesWithoutTokens() throws Exception {
        assertThat(build(ROOT.resolve("gitops/try")))
                .filteredOn(document -> document.path("kind").asText().equals("StatefulSet"))
                .hasSize(2)
                .allSatisfy(set -> assertThat(variables(set)).containsEntry("ASHLAR_AUTH", "off"));
    }

    private List<String> paths(String environment) throws Exception {
        return build(ROOT.resolve("gitops/apps").resolve(environment)).stream()
                .filter(document -> document.path("kind").asText().equals("Application"))
                .map(document -> document.at("/spec/source/path").asText())
                .toList();
    }

    private List<JsonNode> build(Path overlay) throws Exception {
        Path built = directory.resolve("built.yaml");
        Process process;
        try {
            process = new ProcessBuilder("kubectl", "kustomize", overlay.toString())
                    .redirectOutput(built.toFile())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException missing) {
            System.err.println("SKIPPED OverlaysTest: no kubectl on the PATH");
            return Assumptions.abort("no kubectl");
        }
        assertThat(process.waitFor()).isZero();
        return new ObjectMapper(new YAMLFactory())
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(built.toFile())
                .readAll();
    }

    private static Map<String, String> variables(JsonNode set) {
        Map<String, String> variables = new TreeMap<>();
        set.at("/spec/template/spec/containers/0/env")
                .forEach(variable -> variables.put(
                        variable.path("name").asText(), variable.path("value").asText()));
        return variables;
    }

    private static JsonNode only(String kind, List<JsonNode> documents) {
        List<JsonNode> found = documents.stream()
                .filter(document -> document.path("kind").asText().equals(kind))
                .toList();
        assertThat(found).as(kind).hasSize(1);
        return found.getFirst();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path).toString()));
            }
        }
    }
}
