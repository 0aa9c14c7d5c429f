package dev.ashlar.acceptance.commits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.ashlar.acceptance.commits.Programs.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

/** The production overlay under a company's tools, as docs/operations/overlay.md describes it. */
class OverlayToolsTest {
    private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());
    private static final String MAKE = "TAG=1.0.0 gitops/production/make-overlay --trial kv ";
    private static final String STORES = "StatefulSet/store";

    private Installation user;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        user = Installation.create(directory);
    }

    /** Regression: Kustomize ignored the real name if it sorted before {@code ashlar/}. */
    @ParameterizedTest
    @ValueSource(strings = {"111122223333.dkr.ecr.example", "registry.example"})
    void anOverrideByEitherNameOfTheImageTakesEffect(String registry) throws Exception {
        String image = registry + "/ashlar/store";
        user.run(MAKE + registry);

        edit("set image ashlar/store=" + image + ":2");
        assertThat(images()).containsOnly(image + ":2", registry + "/ashlar/coordinator:1.0.0");

        edit("set image " + image + ":3");
        assertThat(images()).containsOnly(image + ":3", registry + "/ashlar/coordinator:1.0.0");
    }

    /** Regression: after {@code kustomize edit}, the runbook's first step gave invalid YAML. */
    @Test
    void theCommandsWorkOnAFileThatKustomizeHasRewritten() throws Exception {
        user.run(MAKE + "1.example");
        edit("set image 1.example/ashlar/store:2");
        user.push();

        user.run("export OVERLAY=kv; bin/rollout release 3 && bin/rollout scale 5 && bin/rollout switch stopped");
        assertThat(user.running("kv", STORES)).startsWith("3 x0");

        edit("set image ashlar/coordinator=1.example/ashlar/coordinator@sha256:" + "0".repeat(64));
        user.push();
        user.run("export OVERLAY=kv; bin/rollout switch recovery");
        Rendering cluster = user.render("kv");
        assertThat(cluster.only(STORES).at("/spec/replicas").asInt()).isEqualTo(5);
        assertThat(cluster.only("Job/restore").findValue("image").asText()).isEqualTo("1.example/ashlar/store:3");
    }

    @Test
    void onePlaceReachesAllPodsAndNoImmutableField() throws Exception {
        user.run(MAKE + "r.example archiver restore recover");
        user.append("kv/parameters.env", "recoverAt=latest\nrecoverId=1\n");
        user.replace("kv/kustomization.yaml", "in any order\n", "\n  - ../gitops/components/separate-nodes\n");
        user.replace("kv/pods.yaml", "labels: {}", "labels: {team: storage}");
        user.replace("kv/pods.yaml", "      # ", "      ");

        Rendering cluster = user.render("kv");

        assertThat(cluster.objects())
                .filteredOn(object -> object.findValue("containers") != null)
                .hasSize(6)
                .allSatisfy(workload -> {
                    assertThat(workload.findValues("template"))
                            .singleElement()
                            .asString()
                            .contains("\"team\"", "example.org/owner", "\"pool\"", "\"key\":\"storage\"", "\"high\"");
                    assertThat(workload.toString()).containsOnlyOnce("\"team\"").doesNotContain("ashlar.dev/pods");
                });
        assertThat(cluster.only("Deployment").findValue("tolerations").findValuesAsText("key"))
                .containsExactly("storage", "node.kubernetes.io/unreachable", "node.kubernetes.io/not-ready");
        assertThat(cluster.only(STORES).findValue("podAntiAffinity").findValuesAsText("topologyKey"))
                .containsExactlyInAnyOrder("kubernetes.io/hostname", "topology.kubernetes.io/zone");
    }

    @Test
    void anUneditedPodsFileChangesNothing() throws Exception {
        user.run(MAKE + "r.example archiver restore");
        Rendering with = user.render("kv");

        user.replace("kv/kustomization.yaml", "  - {path: pods.yaml", "# ");

        assertThat(user.render("kv")).isEqualTo(with);
    }

    @ParameterizedTest
    @CsvSource({"1, 128Mi", "'', 384Mi"})
    void onlyNativeCoordinatorsRequestLessMemory(String isNative, String request) throws Exception {
        user.run("NATIVE=" + isNative + " " + MAKE + "r.example");

        Rendering cluster = user.render("kv");

        String path = "/spec/template/spec/containers/0/resources/requests/memory";
        assertThat(cluster.only("StatefulSet/coordinator").at(path).asText()).isEqualTo(request);
        assertThat(cluster.only(STORES).at(path).asText()).isEqualTo("384Mi");
        assertThat(user.file("kv/settings.yaml")).content().contains("memory: " + request);
    }

    /** Kubernetes refuses a change of the claim template, and a StorageClass may be unable to grow a claim. */
    @Test
    void onlyNewFoldersHaveDisksForTheHistory() throws Exception {
        user.run(MAKE + "r.example && gitops/production/make-overlay gitops/overlays/rolling r.example --trial");

        for (String folder : List.of("kv", "gitops/overlays/rolling", "gitops/overlays/production")) {
            JsonNode stores = user.render(folder).only("StatefulSet/store");
            assertThat(List.of(stores.findValue("storage"), stores.findValue("ashlar.dev/disk-size")))
                    .extracting(JsonNode::asText)
                    .containsOnly(folder.endsWith("production") ? "1Gi" : "4Gi");
        }
    }

    /** A fork's running cluster may be the template itself, so only {@code make-overlay} adds the component. */
    @Test
    void onlyNewFoldersMakeCheckpoints() throws Exception {
        assertThat(user.render("gitops/overlays/production").toString()).doesNotContain("ASHLAR_CHECKPOINT");

        user.run(MAKE + "r.example recover && for name in rolling partitioned recovery production; do"
                + " gitops/production/make-overlay gitops/overlays/$name r.example --trial || exit; done");
        user.append("kv/parameters.env", "recoverAt=latest\nrecoverId=1\n");

        Rendering cluster = user.render("kv");
        assertThat(List.of(cluster.only("CronJob/backup"), cluster.only("Job/recover-1")))
                .allSatisfy(job -> assertThat(Rendering.variables(job)).containsEntry("ASHLAR_CHECKPOINT", "true"));
        for (String name : List.of("rolling", "partitioned", "recovery", "production")) {
            assertThat(user.file("gitops/overlays/" + name + "/kustomization.yaml"))
                    .content()
                    .contains("\n  - ../../../gitops/production/checkpoints\n");
        }
    }

    /** Applies the expressions as Renovate's manager for them does. */
    @Test
    void renovateMovesEveryRefAndBothTagsInEitherFormat() throws Exception {
        makeElsewhere("https://git.example/mine.git", "https://git.example/ashlar.git");
        String written = Files.readString(user.file("../mine/kv/kustomization.yaml"));
        Programs.require("kustomize");
        user.run("cd ../mine/kv && kustomize edit set replicas store=5");
        JsonNode manager = YAML.readTree(
                        ROOT.resolve("gitops/production/renovate.json").toFile())
                .at("/customManagers/0");

        for (String before : List.of(
                written,
                Files.readString(user.file("../mine/kv/kustomization.yaml")),
                Files.readString(user.file("../mine/kv/bootstrap/kustomization.yaml")))) {
            String after = before;
            for (JsonNode expression : manager.path("matchStrings")) {
                after = Pattern.compile(expression.asText()).matcher(after).replaceAll(match -> match.group()
                        .replace(match.group("currentValue"), "2.0.0"));
            }

            assertThat(after).contains("?ref=v2.0.0").isEqualTo(before.replace("1.0.0", "2.0.0"));
        }
    }

    @Test
    void makeOverlayWarnsOfABaseThatNeedsOtherCredentials() throws Exception {
        assertThat(makeElsewhere("https://git.example/mine.git", "git@git.example:a/ashlar.git"))
                .contains("probably cannot fetch", "BASE_URL");
        assertThat(makeElsewhere("git@git.example:me/mine.git", "https://other.example/ashlar.git"))
                .contains("must be public");
        assertThat(makeElsewhere("git@git.example:me/mine.git", "ssh://git@git.example/a/ashlar.git"))
                .doesNotContain("warning");

        user.run("git remote set-url origin https://git.example/ashlar.git && git commit -q --allow-empty -m Local");
        assertThat(user.run("cd ../mine && REPO_URL=https://git.example/mine.git"
                        + " BASE_URL=https://git.example/ashlar.git"
                        + " ../clone/gitops/production/make-overlay local r.example --s3"))
                .contains("until that is pushed");
    }

    @Test
    void theProjectAdmitsCommonKindsAndThoseThatTheManualAdds() throws Exception {
        user.run(MAKE + "r.example");

        user.append("kv/bootstrap/kustomization.yaml", yamlOf("## Further kinds of objects"));

        assertThat(user.render("kv/bootstrap").only("AppProject").findValuesAsText("kind"))
                .contains("ExternalSecret", "SealedSecret", "LimitRange", "ResourceQuota", "Ingress", "B");
    }

    /** Regression: no page named {@code backup-token}, without which the backup's pod cannot start. */
    @Test
    void thePageOfSecretsHasEveryKeyThatAPodReads() throws Exception {
        user.run(MAKE + "r.example tls s3 archiver restore pull-secret");
        Rendering cluster = user.render("kv");
        List<String> names = new ArrayList<>();
        for (JsonNode object : cluster.objects()) {
            for (String field : List.of("secret", "secretKeyRef", "secretRef", "imagePullSecrets")) {
                for (JsonNode reference : object.findValues(field)) {
                    List.of("secretName", "name", "key").forEach(key -> names.addAll(reference.findValuesAsText(key)));
                }
            }
        }
        String page = pageFrom("## Secrets");

        assertThat(names).contains("backup-token").allMatch(name -> page.contains("`" + name + "`"));
        assertThat(YAML.readTree(yamlOf("### External Secrets"))
                        .findValue("data")
                        .fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder("tokens.json", "peer-token", "backup-token");
    }

    @Test
    void theCommandsForSecretsGiveTheJobsAnAdministratorsToken() throws Exception {
        String page = pageFrom("## Secrets");
        List<String> commands = page.substring(page.indexOf("    for name"))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .toList();

        String said = user.run("set -e; kubectl() { echo \"$@\"; }\n" + String.join("\n", commands));

        byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(user.file("backup-token")));
        assertThat(said).contains("ashlar-auth", "=tokens.json", "=peer-token", "=backup-token");
        assertThat(YAML.readTree(user.file("tokens.json").toFile())
                        .at("/tokens/1")
                        .toString())
                .contains(HexFormat.of().formatHex(hash), "{\"role\":\"admin\"}");
    }

    /** Regression: on kind, policies can stall the connections of the first cluster that a user tries. */
    @Test
    void theTrialAndTheDemoHaveNoNetworkPolicy() throws Exception {
        Rendering trial = user.render("gitops/try");

        user.run("deployed() { pwd; }; . '" + ROOT.resolve("services/tests/e2e/lib/stage.sh") + "'; without_policies");

        for (Rendering cluster : List.of(trial, user.render("gitops/overlays/recovery"))) {
            assertThat(cluster.objects())
                    .map(Rendering::id)
                    .contains(STORES)
                    .noneMatch(id -> id.startsWith("NetworkPolicy"));
        }
    }

    private void edit(String arguments) throws Exception {
        Programs.require("kustomize");
        user.run("cd kv && kustomize edit " + arguments);
    }

    private List<String> images() throws Exception {
        return user.render("kv").objects().stream()
                .flatMap(object -> object.findValuesAsText("image").stream())
                .toList();
    }

    /** Writes the folder {@code ../mine/kv} of another repository, and returns what the script says. */
    private String makeElsewhere(String repository, String base) throws Exception {
        return user.run("git init -q ../mine && cd ../mine && rm -rf kv && REPO_URL=" + repository
                + " BASE_URL=" + base
                + " BASE_REF=v1.0.0 TAG=1.0.0 ../clone/gitops/production/make-overlay kv 1.example s3");
    }

    private static String pageFrom(String heading) throws Exception {
        String page = Files.readString(ROOT.resolve("docs/operations/overlay.md"));
        return page.substring(page.indexOf("\n" + heading + "\n"));
    }

    private static String yamlOf(String heading) throws Exception {
        return pageFrom(heading).split("```(yaml)?\n", -1)[1];
    }
}
