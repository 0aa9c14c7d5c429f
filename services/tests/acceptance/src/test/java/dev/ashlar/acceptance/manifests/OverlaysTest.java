package dev.ashlar.acceptance.manifests;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.commits.Programs;
import dev.ashlar.acceptance.commits.Rendering;

import static dev.ashlar.acceptance.commits.Programs.copy;
import static dev.ashlar.acceptance.commits.Programs.replace;
import static dev.ashlar.acceptance.commits.Rendering.variables;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Results of {@code kubectl kustomize} for the directories that users edit, refer to in their own overlays, or let Argo
 * CD follow.
 */
class OverlaysTest {
    private static final Path ROOT = ManifestDriftTest.repositoryRoot();

    /** The components that the manual lets users name in {@code overlays/current}. */
    private static final List<String> OF_COORDINATORS = List.of(
            "tls", "tls/cert-manager", "pull-secret", "storage-class", "openshift", "separate-nodes", "cluster-domain");

    private static final List<String> OF_STORES = List.of(
            "recover",
            "backup/continuous",
            "tls",
            "pull-secret",
            "storage-class",
            "openshift",
            "separate-nodes",
            "cluster-domain",
            "api-server-port",
            "etcd",
            "etcd/client-certificates",
            "keyspaces",
            "monitoring",
            "backup/s3",
            "backup/identity",
            "restore/s3",
            "restore/tls");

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

    /** Regression: users edited these folders, which have no effect on a new installation. */
    @ParameterizedTest
    @ValueSource(strings = {"partitioned/store", "partitioned/coordinator", "recovery/store", "recovery/coordinator"})
    void legacyFilesNameTheFileToEditInstead(String overlay) throws Exception {
        try (Stream<Path> files = Files.walk(ROOT.resolve("gitops/overlays").resolve(overlay))) {
            assertThat(files.filter(file -> file.toString().endsWith(".yaml")))
                    .isNotEmpty()
                    .allSatisfy(file -> {
                        String first = Files.readAllLines(file).getFirst();
                        assertThat(first).startsWith("# Legacy: edit ");
                        assertThat(ROOT.resolve(first.replaceAll("# Legacy: edit |,.*", "")))
                                .isRegularFile();
                    });
        }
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

    /** Without Argo CD nothing fills in a missing namespace: the object would land in that of kubectl's context. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "overlays/rolling",
                "overlays/stopped",
                "environments/partitioned",
                "environments/recovery",
                "overlays/partitioned",
                "overlays/recovery"
            })
    void everyEnvironmentRendersWithAllComponentsInItsNamespace(String environment) throws Exception {
        Path gitops = directory.resolve("gitops");
        copy(ROOT.resolve("gitops"), gitops);
        Files.writeString(
                gitops.resolve("parameters/parameters.yaml"),
                "  storageClass: gp3\n  apiServerPort: \"8444\"\n  clusterDomain: example.org\n",
                APPEND);
        Files.writeString(
                gitops.resolve("components/keyspaces/services.yaml"),
                "{apiVersion: v1, kind: Service, metadata: {name: team-a}}\n",
                APPEND);
        for (String service : List.of("store", "coordinator")) {
            Path overlay = gitops.resolve("overlays/current").resolve(service);
            Path kustomization = overlay.resolve("kustomization.yaml");
            replace(kustomization, "../../rolling/", "../../../" + environment + "/");
            for (String component : service.equals("store") ? OF_STORES : OF_COORDINATORS) {
                Files.writeString(kustomization, "  - ../../../components/" + component + "\n", APPEND);
            }

            List<JsonNode> built = build(overlay);

            assertThat(built).allSatisfy(object -> assertThat(
                            object.at("/metadata/namespace").asText())
                    .as(Rendering.id(object))
                    .isEqualTo("ashlar"));
            assertThat(built.stream().flatMap(object -> object.findParents("containers").stream()))
                    .isNotEmpty()
                    .allSatisfy(pod -> assertThat(pod.path("enableServiceLinks").asBoolean(true))
                            .isFalse());
            assertThat(built)
                    .filteredOn(object -> Rendering.id(object).equals("StatefulSet/" + service))
                    .extracting(set -> set.at("/spec/template/spec/containers/0"))
                    .singleElement()
                    .satisfies(container -> assertThat(container.path("env"))
                            .filteredOn(
                                    variable -> variable.path("name").asText().equals("ASHLAR_VERSION"))
                            .extracting(variable -> variable.path("value").asText())
                            .containsExactly(container.path("image").asText()));
        }
    }

    @Test
    void noComponentIsMissingFromThatTest() throws Exception {
        Path components = ROOT.resolve("gitops/components");
        List<String> named = new ArrayList<>(OF_STORES);
        named.addAll(OF_COORDINATORS);
        // Environments and overlays/current name the first five; the others add nothing.
        named.addAll(
                List.of("auth", "auth/prepare", "backup", "restore", "zone-spread", "gate", "open", "main-container"));
        named.addAll(List.of("automatic/controller", "automatic/metrics")); // the environment automatic names them
        named.add("automatic/health"); // production/base names it

        try (Stream<Path> files = Files.walk(components)) {
            assertThat(files.filter(file -> file.endsWith("kustomization.yaml"))
                            .map(file -> components.relativize(file.getParent()).toString())
                            .filter(name -> !name.endsWith("filled-in")))
                    .isSubsetOf(named);
        }
    }

    /** Regression: Kustomize puts a new container first, where it got the tokens and a second registry. */
    @Test
    void aSidecarGetsNothingOfTheStore() throws Exception {
        Path gitops = directory.resolve("gitops");
        copy(ROOT.resolve("gitops"), gitops);
        Path current = gitops.resolve("overlays/current/store");
        JsonNode store = only("StatefulSet", build(current)).at("/spec/template/spec/containers/0");
        Files.writeString(
                gitops.resolve("overlays/rolling/store/replicas.yaml"),
                "  template: {spec: {containers: [{name: proxy, image: images.example/proxy}]}}\n",
                APPEND);

        assertThat(only("StatefulSet", build(current)).findValue("containers"))
                .map(JsonNode::toString)
                .containsExactly(store.toString(), "{\"image\":\"images.example/proxy\",\"name\":\"proxy\"}");
    }

    @Test
    void componentsFollowAnInstallationIntoAnotherNamespace() throws Exception {
        Path gitops = directory.resolve("gitops");
        copy(ROOT.resolve("gitops"), gitops);
        replace(gitops.resolve("overlays/rolling/store/kustomization.yaml"), "namespace: ashlar", "namespace: kv");
        Path current = gitops.resolve("overlays/current/store/kustomization.yaml");
        replace(current, "../../rolling/", "../../../environments/recovery/");
        Files.writeString(current, "  - ../../../components/monitoring\n", APPEND);

        assertThat(build(current.getParent()))
                .extracting(object -> object.at("/metadata/namespace").asText())
                .containsOnly("kv");
    }

    /** Installations that stayed with the folders of release 0.1.0 get the same objects as all others. */
    @ParameterizedTest
    @ValueSource(strings = {"partitioned/store", "recovery/store"})
    void environmentsEqualTheReleasedOverlays(String overlay) throws Exception {
        assertThat(build(ROOT.resolve("gitops/environments").resolve(overlay)))
                .isEqualTo(build(ROOT.resolve("gitops/overlays").resolve(overlay)));
    }

    @Test
    void theTrialRunsTheVersionOfThisCheckout() throws Exception {
        assertThat(build(ROOT.resolve("gitops/try")).stream()
                        .flatMap(object -> object.findValuesAsText("image").stream()))
                .hasSize(2)
                .allMatch(image -> image.endsWith(":" + Programs.VERSION));
        assertThat(ROOT.resolve("docs/operations/recover.yaml")).content().contains("store:" + Programs.VERSION);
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

    private static List<JsonNode> build(Path overlay) throws Exception {
        return Rendering.kustomize(overlay).objects();
    }

    private static JsonNode only(String kind, List<JsonNode> documents) {
        return new Rendering(documents).only(kind);
    }
}
