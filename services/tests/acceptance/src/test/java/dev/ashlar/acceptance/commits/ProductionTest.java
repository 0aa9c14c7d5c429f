package dev.ashlar.acceptance.commits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.ashlar.acceptance.commits.Rendering.variables;
import static org.assertj.core.api.Assertions.assertThat;

/** The production overlay as its owner edits it, by hand and by the commands. The drills {@code life-*} run it. */
class ProductionTest {
    private static final String FOLDER = "gitops/overlays/production";
    private static final String LIST = FOLDER + "/kustomization.yaml";
    private static final String STORES = "StatefulSet/store";
    private static final String VERIFIED = """
            {"result":"verified","file":"/backup/ashlar-7.backup","summary":"with 12 keys"}""";
    private static final String SELECT = "export OVERLAY=" + FOLDER + "; ";

    private Installation user;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        user = Installation.create(directory);
        user.given("""
                git tag v1 && NAMESPACE=kv TAG=1.10 gitops/production/make-overlay %s images.example:5000/you --trial &&
                git commit -q -a -m Edit && git push -q origin main v1""".formatted(FOLDER));
    }

    @Test
    void theGuideInstallsFromAnotherRepositoryInThreeCommands() throws Exception {
        String guide = Files.readString(Programs.ROOT.resolve("docs/operations/install.md"));
        List<String> commands = guide.substring(guide.indexOf("    NATIVE=1 $ASHLAR/"))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .toList();
        assertThat(guide).containsSubsequence("make images NATIVE=1", commands.getFirst());
        assertThat(commands).hasSize(3).last().asString().contains("rollout install");

        user.run("""
                git checkout -q v1 && git init -q -b trunk ../mine && ASHLAR=$PWD && cd ../mine
                export BASE_URL=file://${PWD%/*}/origin.git
                git remote add origin git@git.example:me/mine.git
                """ + commands.getFirst());

        assertThat(user.file("../mine/ashlar/kustomization.yaml"))
                .content()
                .contains("//gitops/production/base?ref=v1");
        Rendering cluster = user.render("../mine/ashlar");
        assertThat(workloads(cluster))
                .map(Rendering::id)
                .containsExactlyInAnyOrder(STORES, "StatefulSet/coordinator", "CronJob/backup");
        assertThat(variables(cluster.only(STORES)))
                .containsEntry("ASHLAR_AUTH", "on")
                .containsEntry("ASHLAR_VERSION", "registry.example/you/ashlar/store:" + Programs.VERSION)
                .containsKeys("ASHLAR_ETCD_PORT", "ASHLAR_TLS_DIR")
                .doesNotContainKey("ASHLAR_LOG_RESERVE");
        assertThat(user.render("../mine/ashlar/bootstrap").only("Application").at("/spec/source"))
                .map(JsonNode::asText)
                .containsExactly("ashlar", "git@git.example:me/mine.git", "trunk");
    }

    @Test
    void makeOverlayRefusesMistakesAndOverwritesNothing() throws Exception {
        String script = " gitops/production/make-overlay ";
        assertThat(user.run("!" + script + FOLDER + " r")).contains("is a cluster already");
        user.git("checkout", "-q", "-b", "unedited", "v1");

        assertThat(user.run("!" + script + "bin r")).contains("exists already");
        assertThat(user.run("!" + script + "kv https://r")).contains("REGISTRY");
        assertThat(user.run("!" + script + "kv r --s3 tsl")).contains("no component 'tsl'");
        assertThat(user.run("! NAMESPACE=default" + script + "kv r")).contains("Argo CD's own");
        assertThat(user.run("! REPO_URL=https://me:word@git.example/r" + script + "kv r"))
                .contains("credentials")
                .doesNotContain("word");
        assertThat(user.git("status", "--porcelain")).isEmpty();
    }

    @Test
    void componentsReachEveryWorkloadInEitherOrderAndNoSidecar() throws Exception {
        List<String> components = List.of(
                "production/tls",
                "production/s3",
                "production/pull-secret",
                "components/backup/identity",
                "components/openshift",
                "components/tls/cert-manager",
                "components/cluster-domain",
                "components/storage-class",
                "components/api-server-port",
                "production/archiver",
                "production/monitoring",
                "production/restore",
                "production/recover");
        user.append(FOLDER + "/parameters.env", """
                recoverAt=latest
                recoverId=1
                clusterDomain=example.org
                storageClass=gp3
                apiServerPort=8444
                prometheusRelease=mine
                prometheusNamespace=metrics
                """);
        user.replace(
                FOLDER + "/settings.yaml", "- name: store", "- {name: proxy, image: proxy}\n        - name: store");

        Rendering forward = with(components);
        Rendering backward = with(components.reversed());

        assertThat((Object) forward.only(STORES)).isEqualTo(backward.only(STORES));
        assertThat(forward.only(STORES).findValue("containers"))
                .map(JsonNode::toString)
                .contains("{\"image\":\"proxy\",\"name\":\"proxy\"}");
        assertThat(variables(forward.only(STORES))).containsKeys("ASHLAR_TLS_DIR", "ASHLAR_LOG_RESERVE");
        for (Rendering cluster : List.of(forward, backward)) {
            for (String id : List.of("CronJob/backup", "Job/restore", "Deployment/archiver")) {
                assertThat(cluster.only(id).toString()).contains("ashlar-tls", "ashlar-s3", "backup-token");
            }
            assertThat(workloads(cluster)).allSatisfy(workload -> {
                JsonNode account = cluster.only("ServiceAccount/"
                        + workload.findValue("serviceAccountName").asText());
                assertThat(workload.toString() + account).contains("ashlar-pull");
            });
            assertThat(workloads(cluster))
                    .hasSize(6)
                    .allMatch(workload -> workload.findValue("image").asText().endsWith(":1.10"));
            assertThat(cluster.objects())
                    .flatMap(object -> object.findValuesAsText("namespace"))
                    .containsOnly("kv");
            assertThat(cluster.toString())
                    .doesNotContain(
                            "runAsUser",
                            "DoNotSchedule",
                            "cluster.local",
                            "sync-wave",
                            "argoproj.io/hook",
                            "PruneLast",
                            "log-reserve");
            assertThat(cluster.only("Certificate/ashlar-tls").findValue("dnsNames"))
                    .map(JsonNode::asText)
                    .contains("*.store-headless.kv.svc.example.org", "coordinator.kv", "*.kv.svc")
                    .noneMatch(name -> name.contains("ashlar"));
            assertThat(cluster.only("Certificate/ashlar-authority").findValuesAsText("rotationPolicy"))
                    .containsExactly("Never");
            assertThat(cluster.only("PrometheusRule").findValuesAsText("release"))
                    .containsExactly("mine");
            assertThat(cluster.only("NetworkPolicy/monitoring").toString()).contains("\"metrics\"");
            assertThat(cluster.only("NetworkPolicy/rollout").toString()).contains("\"port\":8444");
        }
    }

    @Test
    void aStopWinsOverReplicasAndOtherComponents() throws Exception {
        user.replace(LIST, "count: 3", "count: 5");

        Rendering cluster = with(List.of("production/archiver", "production/stop"));

        assertThat(workloads(cluster))
                .map(workload -> workload.at("/spec/replicas").asText())
                .containsExactly("0", "0");
        assertThat(variables(cluster.only("StatefulSet/coordinator"))).containsEntry("ASHLAR_EXPECT", "5");
        assertThat(cluster.only(STORES).findValue("schedulingGates").toString()).contains("ashlar.dev/stopped");
    }

    @Test
    void theRestoreJobOfAStoppedClusterOnlyVerifiesAndHasTheUsersPatches() throws Exception {
        user.append(FOLDER + "/settings.yaml", """
                ---
                apiVersion: batch/v1
                kind: Job
                metadata: {name: restore}
                spec:
                  template:
                    spec:
                      containers: [{name: proxy, image: proxy}]
                      volumes: [{name: backup, persistentVolumeClaim: {claimName: recovered}}]
                """);
        List<String> components = List.of("production/stop", "production/s3", "production/restore");

        for (Rendering cluster : List.of(with(components), with(components.reversed()))) {
            JsonNode job = cluster.only("Job/restore");
            assertThat(job.findValue("containers").at("/0/args"))
                    .map(JsonNode::asText)
                    .containsExactly("restore", "/backup", "--verify");
            assertThat(job.toString()).contains("recovered", "ashlar-s3").doesNotContain("ashlar.dev/");
            assertThat(cluster.only(STORES).at("/spec/replicas").asText()).isEqualTo("0");
        }
    }

    @Test
    void claimsAreNamedOnlyAfterAJobHasVerifiedTheBackupThatIsThenPinned() throws Exception {
        String before = user.git("rev-parse", "HEAD^{tree}");
        assertThat(user.refused(verifyBackup("Complete", VERIFIED))).contains("rollout switch stopped comes first");
        user.run(SELECT + "bin/rollout switch stopped");

        List<String> refusals = List.of(
                user.refused(verifyBackup("Failed", VERIFIED)),
                user.refused(verifyBackup("Complete", "{\"result\":\"restored_earlier\"}")),
                user.refused(verifyBackup("Complete", VERIFIED.substring(0, 60))));
        String done = user.run(verifyBackup("Complete", VERIFIED));

        assertThat(refusals).allMatch(said -> said.contains("delete no claim") && !said.contains("delete pvc"));
        assertThat(done)
                .contains("note: skipped a backup", "kubectl -n kv delete pvc data-coordinator-0 data-store-4\n");
        assertThat(verifyingArguments()).containsExactly("restore", "/backup", "--verify");
        user.run(SELECT + "bin/rollout switch recovery");
        assertThat(user.render(FOLDER).only("Job/restore").findValue("args"))
                .map(JsonNode::asText)
                .containsExactly("restore", "/backup/ashlar-7.backup");
        user.run(SELECT + "bin/rollout switch automatic");
        assertThat(user.git("rev-parse", "origin/main^{tree}")).isEqualTo(before);
    }

    /** The images of 0.7.0 write no report. */
    @Test
    void withoutAReportTheLogNamesTheVerifiedBackup() throws Exception {
        user.run(SELECT + "bin/rollout switch stopped");

        user.run("export LAST='verified /backup/b.backup with 2 keys, made at noon; nothing was restored'; "
                + verifyBackup("Complete", ""));

        assertThat(user.file(FOLDER + "/parameters.env")).content().contains("restoreFrom=/backup/b.backup\n");
    }

    @Test
    void withoutAReportOrAFileInTheLogOnlyANamedBackupCountsAsVerified() throws Exception {
        user.run(SELECT + "bin/rollout switch stopped");

        assertThat(user.refused(verifyBackup("Complete", ""))).contains("delete no claim", "restore NAME.backup");

        user.append(FOLDER + "/parameters.env", "restoreFrom=/backup/a.backup\n");
        user.push();
        assertThat(user.refused(verifyBackup("Failed", ""))).contains("delete no claim");
        assertThat(user.run(verifyBackup("Complete", ""))).contains("delete pvc");
        assertThat(verifyingArguments()).containsExactly("restore", "/backup/a.backup", "--verify");
    }

    @Test
    void theFileOfARecoveryIsTheOneThatIsVerified() throws Exception {
        user.run(SELECT + "bin/rollout recover latest && " + SELECT + "bin/rollout switch stopped");

        user.run(verifyBackup("Complete", ""));

        assertThat(verifyingArguments().get(1)).startsWith("/backup/point-in-time-of_latest_");
    }

    private List<String> verifyingArguments() throws Exception {
        JsonNode job = new ObjectMapper().readTree(user.file("../created").toFile());
        return job.findValue("args").valueStream().map(JsonNode::asText).toList();
    }

    /** The command, with a kubectl that shows this condition and report of the Job that it has created. */
    private String verifyBackup(String condition, String report) throws Exception {
        Path kubectl = Files.writeString(user.folder().resolveSibling("kubectl"), """
                case "$*" in
                  kustomize* | 'patch --local'*) kubectl "$@" ;;
                  *applications*) exit 1 ;;
                  *'create -f -') cat > ../created ;;
                  *'jobs -o jsonpath'*) ;;
                  *conditions*) echo %s ;;
                  *terminated.message*) echo '%s' ;;
                  *' logs '*) printf 'restore: %%s\\n' 'skipped a backup' "${LAST:-verified a backup}" ;;
                  *'pvc -o name') printf 'pvc/%%s\\n' backup data-coordinator-0 data-store-4 recovered ;;
                esac
                """.formatted(condition, report));
        return SELECT + "WAIT=1 KUBECTL='bash " + kubectl + "' bin/rollout verify-backup";
    }

    /** Regression: a drain counted against the Job's attempts. */
    @Test
    void anEvictionIsNoFailureOfAnyJob() throws Exception {
        user.append(FOLDER + "/parameters.env", "recoverAt=latest\nrecoverId=1\n");

        Rendering cluster = with(List.of("production/restore", "production/recover"));

        for (String id : List.of("CronJob/backup", "Job/restore", "Job/recover-1")) {
            assertThat(cluster.only(id).findValue("podFailurePolicy").toString())
                    .contains(
                            "{\"action\":\"Ignore\",\"onPodConditions\":[{\"status\":\"True\",\"type\":\"DisruptionTarget\"}]}");
        }
    }

    /** Regression: self-heal replaced a running Job whose image a policy had rewritten. */
    @Test
    void argoCdComparesTheImageOfAJobByItsVariable() throws Exception {
        user.append(FOLDER + "/parameters.env", "recoverAt=latest\nrecoverId=1\n");

        Rendering cluster = with(List.of("production/restore", "production/recover"));

        for (String id : List.of("Job/restore", "Job/recover-1")) {
            assertThat(variables(cluster.only(id)))
                    .containsEntry("ASHLAR_VERSION", "images.example:5000/you/ashlar/store:1.10");
        }
        assertThat(user.render(FOLDER + "/bootstrap").only("Application").at("/spec/ignoreDifferences/1"))
                .asString()
                .contains("\"Job\"", "ASHLAR_VERSION", ".image");
    }

    /** Regression: a label on all objects made the runbook delete the backups with the data. */
    @Test
    void noPageOrMessageDeletesClaimsByASelector() throws Exception {
        String found = Programs.run(
                        Programs.ROOT,
                        Map.of(),
                        "grep",
                        "-rnE",
                        "delete (pvc|persistentvolumeclaims?) .*(-l |--selector|--all)",
                        "--exclude=CHANGELOG.md",
                        "--exclude=upgrade.md",
                        "bin",
                        "docs",
                        "gitops")
                .text();

        assertThat(found).isEmpty();
    }

    /** Regression: a parent Application pruned the namespace, with data and backups. */
    @Test
    void theNamespaceAndTheBackupsAreNeverPruned() throws Exception {
        assertThat(List.of(
                        user.render(FOLDER + "/bootstrap").only("Namespace"),
                        user.render(FOLDER).only("PersistentVolumeClaim/backup")))
                .allSatisfy(object -> assertThat(object.toString())
                        .contains("Prune=false,Delete=false", "fluxcd.io/prune\":\"disabled"));
    }

    /** Regression: Argo CD pruned the ConfigMap that the old pods needed. */
    @Test
    void generatedObjectsAreNotPruned() throws Exception {
        user.replace(LIST, "configMapGenerator:\n", "configMapGenerator:\n  - {name: settings, literals: [A=1]}\n");

        assertThat(user.render(FOLDER).only("ConfigMap").toString()).contains("Prune=false", "IgnoreExtraneous");
    }

    @Test
    void commandsEditOnlyTheirOwnValueAlsoInBlockStyle() throws Exception {
        user.replace(
                LIST,
                "{name: ashlar/store, newName: images.example:5000/you/ashlar/store, newTag: '1.10'}",
                "newTag: v1 # ours\n    name: ashlar/store\n    newName: images.example:5000/you/ashlar/store");
        user.push();

        user.run(SELECT + """
                bin/rollout release 2.10 && bin/rollout release 3 && bin/rollout scale 5 &&
                SERVICE=coordinator bin/rollout release 4 && bin/rollout rollback""");

        assertThat(user.running(FOLDER, STORES)).isEqualTo("2.10 x5 partition 1000000");
        assertThat(user.running(FOLDER, "StatefulSet/coordinator")).isEqualTo("4 x3 partition 0");
        assertThat(user.file(LIST)).content().contains("'2.10' # ours");
    }

    @Test
    void hintsNameTheVariablesThatAnOverlayNeeds() throws Exception {
        String emptyRegistry = "curl() { echo 404; }; export -f curl; ";

        assertThat(user.refused(SELECT + emptyRegistry + "bin/rollout release 2.10"))
                .contains("make images TAG=2.10 REGISTRY=...");
        assertThat(user.refused("bin/rollout scale 5")).contains("set OVERLAY");
        assertThat(user.run("! bin/keyspace team-a && ! bin/cluster staging").lines())
                .hasSize(2)
                .allMatch(line -> line.contains("set OVERLAY"));
        assertThat(user.git("status", "--porcelain")).isEmpty();
    }

    @Test
    void aManualPartitionReplacesTheAutomaticRollout() throws Exception {
        assertThat(user.refused(SELECT + "bin/rollout rollback")).contains("no release of store before 1.10");

        user.run(SELECT + "bin/rollout switch partitioned && bin/rollout release 2 && bin/rollout promote");

        assertThat(user.running(FOLDER, STORES)).isEqualTo("2 x3 partition 1");
        assertThat(user.render(FOLDER).only(STORES).findValues("ashlar.dev/rollout"))
                .isEmpty();
        assertThat(user.refused(SELECT + "bin/rollout switch automatic")).contains("at partition 1");
        user.run(SELECT + "bin/rollout rollback && bin/rollout switch automatic");
        assertThat(user.running(FOLDER, STORES)).isEqualTo("1.10 x3 partition 1000000");
    }

    @Test
    void theRestoreTakesTheRecoveredFileAndLeavesNothingBehind() throws Exception {
        String before = user.git("rev-parse", "HEAD^{tree}");
        user.run(SELECT + "bin/rollout recover 2027-01-31T15:05:09+01:00 '' a,b 20Gi && bin/rollout switch stopped");
        JsonNode job = user.render(FOLDER).only("Job");
        String file = job.findValue("args").path(5).asText();

        user.run(SELECT + "bin/rollout switch recovery");

        Rendering cluster = user.render(FOLDER);
        assertThat(cluster.objects()).contains(job);
        assertThat(job.toString()).contains("--at=2027-01-31T15:05:09+01:00", "--exclude-keyspaces=a,b", "20Gi");
        assertThat(file).startsWith("/backup/point-in-time-").contains("15:05:09", "a,b");
        assertThat(cluster.only("Job/restore").findValue("args"))
                .map(JsonNode::asText)
                .containsExactly("restore", file);
        user.run(SELECT + "bin/rollout switch automatic");
        assertThat(user.git("rev-parse", "origin/main^{tree}")).isEqualTo(before);
    }

    @Test
    void stagingIsASecondFolderWithItsOwnProjectAndKeyspaces() throws Exception {
        String staging = "gitops/overlays/staging";

        user.run(SELECT + "bin/cluster staging && OVERLAY=" + staging + " bin/keyspace team-a");

        assertThat(user.git("status", "--porcelain")).isEqualTo("?? " + staging + "/");
        assertThat(user.render(staging).only("Service/team-a").findValuesAsText("namespace"))
                .containsExactly("ashlar-staging");
        Rendering bootstrap = user.render(staging + "/bootstrap");
        assertThat(bootstrap.objects())
                .map(Rendering::id)
                .containsExactly("Namespace/ashlar-staging", "AppProject/ashlar-staging", "Application/ashlar-staging");
        assertThat(bootstrap.only("AppProject").findValuesAsText("namespace"))
                .containsExactly("argocd", "ashlar-staging");
        assertThat(bootstrap.only("Application").findValuesAsText("path")).containsExactly(staging);
    }

    private Rendering with(List<String> components) throws Exception {
        String plain = Files.readString(user.file(LIST));
        user.replace(LIST, "components:", "components:\n  - ../../" + String.join("\n  - ../../", components));
        Rendering rendered = user.render(FOLDER);
        Files.writeString(user.file(LIST), plain);
        return rendered;
    }

    private static List<JsonNode> workloads(Rendering cluster) {
        return cluster.objects().stream()
                .filter(object -> object.findValue("containers") != null)
                .toList();
    }
}
