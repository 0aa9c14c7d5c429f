package dev.ashlar.acceptance.commits;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.cluster.LocalCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** The commits of {@code make recover}, and the archiver in each environment. The drill point-in-time has the rest. */
class RecoverTest {
    private static final String STORE = "gitops/overlays/current/store";
    private static final String LIST = STORE + "/kustomization.yaml";
    private static final String AUTH = "  - ../../../components/auth";

    private Installation user;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        user = Installation.create(directory);
        user.given("bin/rollout release 2.0.0 && bin/rollout switch partitioned");
    }

    private JsonNode job(String name) throws Exception {
        return user.render(STORE).objects().stream()
                .filter(object -> object.path("kind").asText().equals("Job")
                        && object.at("/metadata/name").asText().startsWith(name))
                .findFirst()
                .orElseThrow();
    }

    /** A kubectl for which the Job has a condition and a last line of its log. */
    private String withJob(String condition, String line) throws IOException {
        return withKubectl("*conditions*) echo %s ;; *' logs '*) echo %s ;;".formatted(condition, line)
                + " *'pvc -o name') printf 'pvc/%s\\n' backup data-coordinator-0 data-store-0 ;;");
    }

    /** A kubectl that succeeds in silence, except in these cases of its arguments. */
    private String withKubectl(String cases) throws IOException {
        Path kubectl = user.folder().resolveSibling("kubectl");
        Files.writeString(kubectl, "case \"$*\" in " + cases + " esac");
        return "WAIT=1 KUBECTL='bash " + kubectl + "' ";
    }

    @Test
    void theJobStaysTheSameThroughTheFourStepsAndTheLastOneRemovesIt() throws Exception {
        user.append(LIST, "  - ../../../components/backup/identity\n");
        user.push();
        String before = user.git("rev-parse", "HEAD^{tree}");

        String said = user.run("bin/rollout recover 2027-01-31T15:05:09+01:00 4b9f3f0e-1");

        assertThat(said).contains("not verified yet").doesNotContain("delete pvc");
        JsonNode job = job("recover-");
        String file = job.findValue("args").path(6).asText();
        assertThat(job.findValue("args"))
                .map(JsonNode::asText)
                .containsExactly(
                        "recover", "--job", "--at", "2027-01-31T15:05:09+01:00", "--timeline", "4b9f3f0e-1", file);
        assertThat(job.findValue("image").asText()).isEqualTo("registry.example/ashlar/store:2.0.0");
        assertThat(job.findValue("serviceAccountName").asText()).isEqualTo("backup");
        assertThat(job.at("/metadata/namespace").asText()).isEqualTo("ashlar");
        user.run("bin/rollout switch stopped");
        assertThat((Object) job("recover-")).isEqualTo(job);
        assertThat(user.run("bin/rollout switch recovery")).contains("takes the recovery of 2027");
        assertThat((Object) job("recover-")).isEqualTo(job);
        assertThat(job("restore").findValue("args")).map(JsonNode::asText).containsExactly("restore", file);
        assertThat(user.refused("bin/rollout recover latest")).contains("TO=stopped first");
        user.run("bin/rollout switch partitioned");
        assertThat(user.git("rev-parse", "origin/main^{tree}")).isEqualTo(before);
    }

    @Test
    void onlyAVerifiedBackupIsFollowedByTheStepThatDeletesDisks() throws Exception {
        String before = user.git("rev-parse", "HEAD^{tree}");

        String running = user.run("! " + withJob("", "replaying") + "bin/rollout recover latest");
        String failed = user.run("! " + withJob("Failed", "in a gap") + "bin/rollout recover latest");
        assertThat(user.git("rev-parse", "origin/main^{tree}")).isEqualTo(before);
        String done = user.run(withJob("Complete", "verified") + "bin/rollout recover latest");

        assertThat(running).contains("replaying", "delete nothing yet").doesNotContain("delete pvc");
        assertThat(failed)
                .contains("committed already", "in a gap", "delete nothing")
                .doesNotContain("delete pvc");
        assertThat(done)
                .contains("the backup is verified", "kubectl -n ashlar delete pvc data-coordinator-0 data-store-0\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        several timelines: 4b9f3f0e-1 (from A to B), 4b9f3f0e-2 (from C to D). Name one with --timeline | 2 | 4b9f3f0e-2
        repeat the command with --exclude-keyspaces a,b-1                                               | 1 | a,b-1
        """)
    void aRefusalOfTheJobNamesTheCommandsThatAvoidIt(String line, int count, String argument) throws Exception {
        Files.copy(LocalCluster.home().resolve("Makefile"), user.file("Makefile"));
        user.push();

        List<String> advice = user.run(
                        "! " + withJob("Failed", "'" + line + "'") + "bin/rollout recover latest '' '' 20Gi")
                .lines()
                .filter(each -> each.startsWith("  make "))
                .toList();

        assertThat(advice).hasSize(count);
        user.run(advice.getLast());
        JsonNode job = job("recover-");
        assertThat(job.findValue("args")).map(JsonNode::asText).contains("latest", argument);
        assertThat(job.findValuesAsText("ephemeral-storage")).containsExactly("20Gi");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"components: [../../../components/auth]\n", "components:\r\n- ../../../components/auth\r\n"})
    void anEditedListSurvivesARecoveryThatIsAbandoned(String components) throws Exception {
        String shipped = Files.readString(user.file(LIST));
        Files.writeString(user.file(LIST), shipped.substring(0, shipped.indexOf("\ncomponents:") + 1) + components);
        user.push();
        String before = user.git("rev-parse", "HEAD^{tree}");

        user.run("bin/rollout recover latest && bin/rollout recover 2027-01-31T14:05:09Z");
        assertThat(job("recover-").findValue("args").path(3).asText()).isEqualTo("2027-01-31T14:05:09Z");
        user.run("bin/rollout switch partitioned");

        assertThat(user.git("rev-parse", "origin/main^{tree}")).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*completionTime*) echo 2001-01-01T00:00:00Z ;;",
                "*completionTime*) echo 2998-01-01T00:00:00Z ;; *creationTimestamp}) echo 2999-01-01T00:00:00Z ;;"
            })
    void aJobThatEndedLongAgoOrBeforeItsClaimWasMadeIsNoEvidence(String cases) throws Exception {
        user.run("bin/rollout recover latest");
        String first = job("recover-").at("/metadata/name").asText();

        user.run(withKubectl(cases) + "WAIT=0 bin/rollout recover latest");

        assertThat(job("recover-").at("/metadata/name").asText()).isNotEqualTo(first);
    }

    @Test
    void theJobFollowsARollbackOfTheImage() throws Exception {
        user.run("bin/rollout release 3.0.0 && bin/rollout recover latest");

        user.run("bin/rollout rollback && bin/rollout recover latest");

        assertThat(job("recover-").findValue("image").asText()).endsWith(":2.0.0");
        assertThat(user.run("! bin/cluster staging")).contains("recovery in progress");
    }

    @Test
    void whatTheRestoreNeedsIsCheckedFirst() throws Exception {
        assertThat(user.refused(withKubectl("*pvc*) exit 1 ;;") + "bin/rollout recover latest"))
                .contains("no claim 'backup'");
        assertThat(user.refused(withKubectl("*deletionTimestamp*) echo 2027 ;;") + "bin/rollout recover latest"))
                .contains("is terminating", "delete pods");
        user.append(LIST, "  - ../../../components/tls\n");
        user.push();
        assertThat(user.refused("bin/rollout recover latest")).contains("components/restore/tls");
    }

    @Test
    void nodesWithoutZonesAreFoundBeforeAClaimIsDeleted() throws Exception {
        String rollout = withKubectl("*nodes*) echo \"zone=;zone=$ZONE;\" ;;") + "WAIT=0 FORCE=0 bin/rollout ";

        assertThat(user.refused(rollout + "recover latest")).contains("no node has a zone");
        assertThat(user.run(rollout + "switch stopped")).contains("delete no claim", "kubectl label nodes");
        assertThat(user.refused(rollout + "switch recovery")).contains("would stay Pending");
        user.run("ZONE=a " + rollout + "switch recovery");
    }

    @Test
    void wrongTargetsAreRefusedBeforeACommit() throws Exception {
        assertThat(user.refused("bin/rollout recover 2027-01-31T14:05:09")).contains("no time zone");
        assertThat(user.refused("bin/rollout recover \"latest', --list\"")).contains("is not a time");
        assertThat(user.refused("bin/rollout recover latest 'a b'")).contains("is not a timeline");
        user.run("bin/rollout switch rolling");
        assertThat(user.refused("bin/rollout recover latest")).contains("has no claim");
    }

    @Test
    void theArchiverFollowsTheImageOfTheStoresAndStopsWithThem() throws Exception {
        user.replace(LIST, AUTH, "  - ../../../components/backup/continuous\n" + AUTH);
        user.push();

        JsonNode archiver = user.render(STORE).only("Deployment");
        user.run("bin/rollout switch stopped");

        assertThat(archiver.findValue("image").asText()).isEqualTo("registry.example/ashlar/store:2.0.0");
        assertThat(archiver.at("/spec/replicas").asInt()).isEqualTo(1);
        assertThat(user.render(STORE).only("Deployment").at("/spec/replicas").asText())
                .isEqualTo("0");
    }

    @Test
    void theJobRequestsDiskSpaceAndCanExcludeKeyspaces() throws Exception {
        user.run("bin/rollout recover latest");
        assertThat(job("recover-").findValuesAsText("ephemeral-storage")).containsExactly("2Gi");

        user.run("bin/rollout recover latest '' a,b 20Gi");

        assertThat(job("recover-").findValuesAsText("ephemeral-storage")).containsExactly("20Gi");
        assertThat(job("recover-").findValue("args"))
                .map(JsonNode::asText)
                .containsSequence("--exclude-keyspaces", "a,b");
        assertThat(user.refused("bin/rollout recover latest '' 'a b'")).contains("not a list of keyspaces");
        assertThat(user.refused("bin/rollout recover latest '' '' 20")).contains("not a size");
    }
}
