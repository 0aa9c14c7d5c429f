package dev.ashlar.acceptance.commits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.ashlar.acceptance.commits.Rendering.variables;
import static org.assertj.core.api.Assertions.assertThat;

/** The folder of a copy that restores beside a running cluster. The drill {@code life-beside} runs it. */
class BesideTest {
    private static final String MAKE = "gitops/production/make-overlay ";
    private static final String BESIDE = MAKE + "--beside ";
    private static final String TIME = "2027-01-31T15:05:09+01:00";
    private static final String STORES = "StatefulSet/store";
    private static final String RESTORE = "Job/restore";

    private Installation user;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        user = Installation.create(directory);
        user.given("NAMESPACE=kv TAG=1.0.0 " + MAKE + "sites/kv r.example tls s3 archiver monitoring && " + MAKE
                + "plain r.example --trial && git add -A && git commit -q -m Install && git push -q origin main");
    }

    @Test
    void theCopyHasTheSettingsOfTheFirstClusterAndNoneOfItsNames() throws Exception {
        Programs.require("kustomize");
        user.replace("sites/kv/settings.yaml", "disk-size: 4Gi", "disk-size: 9Gi");
        user.append("sites/kv/parameters.env", "restoreFrom=/backup/old.backup\n");
        user.run("cd sites/kv && kustomize edit add component ../../gitops/production/stop"
                + " ../../gitops/components/tls/cert-manager");
        user.push();

        user.run("cd sites && NAMESPACE=kv ../" + BESIDE + "kv/ copy");

        assertThat(user.git("status", "--porcelain")).isEqualTo("?? sites/copy/");
        Rendering copy = user.render("sites/copy");
        assertThat(copy.objects())
                .map(object -> object.at("/metadata/namespace").asText())
                .containsOnly("copy");
        assertThat(copy.objects()).map(Rendering::id).doesNotContain("PodMonitor/ashlar", "ConfigMap/ashlar-dashboard");
        assertThat(copy.only("Certificate/ashlar-tls").findValue("dnsNames").toString())
                .contains("store.copy.svc")
                .doesNotContain(".kv");
        assertThat(copy.only(STORES).toString()).contains("9Gi", "r.example/ashlar/store:1.0.0", "\"replicas\":3");
        assertThat(copy.toString()).contains("ASHLAR_AWAIT_RESTORE").doesNotContain("ashlar.dev/init");
        assertThat(copy.only(RESTORE).findValue("args")).map(JsonNode::asText).containsExactly("restore", "/backup");
        assertThat(variables(copy.only(RESTORE))).containsKey("ASHLAR_CA_FILE");
        assertThat(copy.only("NetworkPolicy/store-backup").toString()).contains("{\"ports\":[{\"protocol\":\"TCP\"}]}");
        assertOnlyReads(copy);
        Rendering bootstrap = user.render("sites/copy/bootstrap");
        assertThat(bootstrap.objects())
                .map(Rendering::id)
                .containsExactly("Namespace/copy", "AppProject/copy", "Application/copy");
        assertThat(bootstrap.only("Application").findValuesAsText("path")).containsExactly("sites/copy");
    }

    @Test
    void noLaterComponentOrPatchWritesToABucketOrTakesTheClients() throws Exception {
        user.run(BESIDE + "sites/kv copy");
        String writers = "  - ../../gitops/production/s3\n  - ../../gitops/production/archiver\n"
                + "  - ../../gitops/production/recover\n";
        user.append("sites/copy/parameters.env", "recoverAt=latest\nrecoverId=1\n");
        user.run("echo '{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: kv}}' > sites/copy/in.yaml");
        user.replace("sites/copy/kustomization.yaml", "resources:\n", "resources:\n  - in.yaml\n");
        user.append("sites/copy/settings.yaml", """
                ---
                apiVersion: batch/v1
                kind: CronJob
                metadata: {name: backup}
                spec:
                  jobTemplate:
                    spec:
                      template:
                        spec: {containers: [{name: backup, env: [{name: ASHLAR_S3_URL, value: 's3://first/kv'}]}]}
                """);

        user.replace("sites/copy/kustomization.yaml", "any order\n", "any order\n" + writers);
        Rendering before = user.render("sites/copy");
        user.replace("sites/copy/kustomization.yaml", writers, "");
        user.replace("sites/copy/kustomization.yaml", "patches:\n", writers + "patches:\n");
        Rendering after = user.render("sites/copy");

        for (Rendering copy : List.of(before, after)) {
            assertOnlyReads(copy);
            assertThat(copy.objects())
                    .map(Rendering::id)
                    .contains("Job/recover-1")
                    .doesNotContain("Ingress/kv");
        }
    }

    /** Regression: an ExternalSecret gave the copy the first cluster's tokens, and its key for the bucket. */
    @Test
    void noCopyRendersASecretOfItsOriginalButEachCanDeclareItsOwn() throws Exception {
        Files.writeString(user.file("sites/kv/secrets.yaml"), """
                {apiVersion: v1, kind: Secret, metadata: {name: ashlar-tls}}
                ---
                {apiVersion: bitnami.com/v1alpha1, kind: SealedSecret, metadata: {name: ashlar-auth}}
                ---
                {apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: ashlar-s3}}
                """);
        user.replace("sites/kv/kustomization.yaml", "resources:\n", "resources:\n  - secrets.yaml\n");
        user.append("sites/kv/kustomization.yaml", "secretGenerator: [{name: ashlar-pull, literals: [a=b]}]\n");
        user.append(
                "sites/kv/settings.yaml",
                "---\n{apiVersion: v1, kind: Secret, metadata: {name: ashlar-tls}, type: a}\n");

        user.run(BESIDE + "sites/kv copy && OVERLAY=sites/kv bin/cluster staging");
        user.replace(
                "sites/staging/secrets.yaml",
                "ashlar-s3}",
                "ashlar-s3, annotations: {ashlar.dev/secret-of: ashlar-staging}}");
        user.run(BESIDE + "sites/staging second");
        user.replace("sites/copy/kustomization.yaml", "  - ../../gitops/production/beside\n", "");

        assertThat(secrets("sites/kv")).hasSize(4);
        assertThat(secrets("sites/copy")).isEmpty();
        assertThat(secrets("sites/staging")).containsExactly("ExternalSecret/ashlar-s3");
        assertThat(secrets("sites/second")).isEmpty();
    }

    private List<String> secrets(String overlay) throws Exception {
        return user.render(overlay).objects().stream()
                .map(Rendering::id)
                .filter(id -> id.contains("Secret/"))
                .toList();
    }

    @Test
    void aTimeIsRecoveredBeforeTheRestoreBegins() throws Exception {
        user.run(BESIDE + "sites/kv past " + TIME + " 4b9f3f0e-1");
        user.append("sites/past/parameters.env", "recoverDisk=20Gi\n");

        Rendering copy = user.render("sites/past");

        JsonNode pod = copy.only("Job").at("/spec/template/spec");
        String file = pod.at("/containers/0/args/1").asText();
        assertThat(file).startsWith("/backup/point-in-time-").contains(TIME);
        assertThat(pod.at("/initContainers/0/args"))
                .map(JsonNode::asText)
                .containsExactly(
                        "recover", "--job", "--at=" + TIME, "--timeline=4b9f3f0e-1", "--exclude-keyspaces=", file);
        assertThat(pod.at("/initContainers/0").toString())
                .contains("r.example/ashlar/store:1.0.0", "ASHLAR_CHECKPOINT", "ashlar-s3-source", "20Gi");
        assertThat(pod.path("volumes").findValuesAsText("name"))
                .containsAll(pod.at("/initContainers/0/volumeMounts").findValuesAsText("name"));
        assertThat(copy.only("Job").findValue("onExitCodes").has("containerName"))
                .as("a refusal of either container is final")
                .isFalse();
        assertOnlyReads(copy);
    }

    @Test
    void theCopyBecomesAnOrdinaryClusterWithoutARestartAndWithoutABucket() throws Exception {
        user.run(BESIDE + "sites/kv past " + TIME);
        user.push();
        Rendering copy = user.render("sites/past");

        user.run("OVERLAY=sites/past bin/rollout switch automatic");
        user.replace("sites/past/kustomization.yaml", "  - ../../gitops/production/beside\n", "");

        Rendering cluster = user.render("sites/past");
        for (String id : List.of(STORES, "StatefulSet/coordinator")) {
            assertThat((Object) cluster.only(id).path("spec"))
                    .isEqualTo(copy.only(id).path("spec"));
        }
        assertThat(cluster.objects())
                .map(Rendering::id)
                .contains("CronJob/backup")
                .doesNotContain(RESTORE);
        assertThat(cluster.toString()).contains("ashlar.dev/init").doesNotContain("ashlar-s3");
    }

    @Test
    void mistakesAreRefusedAndWriteNothing() throws Exception {
        assertThat(refusal("sites/kv kv")).contains("runs in the namespace 'kv'");
        assertThat(refusal("sites/kv ashlar")).contains("has the namespace 'ashlar' already");
        assertThat(refusal("sites/kv argocd")).contains("belongs to Kubernetes or Argo CD");
        assertThat(refusal("sites/kv ../Copy")).contains("name of a namespace");
        assertThat(refusal("plain sites")).contains("exists already");
        assertThat(refusal("sites/kv copy 2027-01-31T14:05:09")).contains("with its zone");
        assertThat(refusal("sites/kv copy ''")).contains("is not a time");
        assertThat(refusal("sites/kv copy latest 'a b'")).contains("is not a timeline");
        assertThat(refusal("plain copy")).contains("no component s3");
        assertThat(refusal("plain copy latest")).contains("no component archiver");
        assertThat(refusal("bin copy")).contains("no production overlay");
        assertThat(refusal("gitops/overlays/production copy")).contains("not filled in");
        assertThat(user.run("! " + BESIDE + "sites/kv")).contains("FOLDER NAME [TIME [TIMELINE]]");
        assertThat(user.git("status", "--porcelain")).isEmpty();
    }

    private String refusal(String arguments) throws Exception {
        String said = user.run("! " + BESIDE + arguments);
        assertThat(said).endsWith("nothing was changed");
        return said;
    }

    /** Only {@code backup} and {@code archive} write to a bucket, and only the readers have a Secret for one. */
    private static void assertOnlyReads(Rendering copy) {
        assertThat(copy.objects())
                .flatMap(object -> object.findValues("args"))
                .map(args -> args.path(0).asText())
                .isNotEmpty()
                .isSubsetOf("restore", "recover");
        assertThat(copy.objects())
                .filteredOn(object -> object.toString().contains("ashlar-s3"))
                .isNotEmpty()
                .allSatisfy(job -> {
                    assertThat(Rendering.id(job)).startsWith("Job/");
                    assertThat(job.findValue("envFrom").findValuesAsText("name"))
                            .containsExactly("ashlar-s3-source");
                    assertThat(job.findValue("volumes").findValuesAsText("name"))
                            .doesNotHaveDuplicates();
                    assertThat(job.toString()).doesNotContain("\"ashlar-s3\"", "ashlar.dev/");
                });
    }
}
