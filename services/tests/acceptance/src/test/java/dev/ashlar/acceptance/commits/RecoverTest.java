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

import static org.assertj.core.api.Assertions.assertThat;

/** The commits of {@code make recover}, and the archiver. The drill point-in-time has the rest. */
class RecoverTest {
    private static final String FOLDER = "gitops/overlays/partitioned";
    private static final String LIST = FOLDER + "/kustomization.yaml";

    private Installation user;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        user = Installation.withOverlay(directory, "partitioned");
        user.given("bin/rollout release 2.0.0 && bin/rollout promote && bin/rollout promote");
    }

    private JsonNode job(String name) throws Exception {
        return user.render(FOLDER).objects().stream()
                .filter(object -> object.path("kind").asText().equals("Job")
                        && object.at("/metadata/name").asText().startsWith(name))
                .findFirst()
                .orElseThrow();
    }

    /** A kubectl for which the Job has a condition and a last line of its log. */
    private String withJob(String condition, String line) throws IOException {
        return withKubectl("*conditions*) echo %s ;; *' logs '*) echo %s ;;".formatted(condition, line));
    }

    /** A kubectl that succeeds in silence, except in these cases of its arguments. */
    private String withKubectl(String cases) throws IOException {
        Path kubectl = user.folder().resolveSibling("kubectl");
        Files.writeString(kubectl, "case \"$*\" in " + cases + " esac");
        return "WAIT=1 KUBECTL='bash " + kubectl + "' ";
    }

    @Test
    void theJobStaysTheSameThroughTheFourStepsAndTheLastOneRemovesIt() throws Exception {
        user.replace(LIST, "patches:", "  - ../../components/backup/identity\npatches:");
        user.push();
        String before = user.git("rev-parse", "HEAD^{tree}");

        String said = user.run("bin/rollout recover 2027-01-31T15:05:09+01:00 4b9f3f0e-1");

        assertThat(said).contains("not verified yet").doesNotContain("rollout restore");
        JsonNode job = job("recover-");
        String file = job.findValue("args").path(5).asText();
        assertThat(job.findValue("args"))
                .map(JsonNode::asText)
                .containsExactly(
                        "recover",
                        "--job",
                        "--at=2027-01-31T15:05:09+01:00",
                        "--timeline=4b9f3f0e-1",
                        "--exclude-keyspaces=",
                        file);
        assertThat(job.findValue("image").asText()).isEqualTo("registry.example/ashlar/store:2.0.0");
        assertThat(job.findValue("serviceAccountName").asText()).isEqualTo("backup");
        assertThat(job.at("/metadata/namespace").asText()).isEqualTo("ashlar");
        user.run("bin/rollout switch stopped");
        assertThat((Object) job("recover-")).isEqualTo(job);
        user.run("bin/rollout switch recovery");
        assertThat((Object) job("recover-")).isEqualTo(job);
        assertThat(job("restore").findValue("args")).map(JsonNode::asText).containsExactly("restore", file);
        assertThat(user.refused("bin/rollout recover latest")).contains("switch stopped first");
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

        assertThat(running).contains("replaying", "delete nothing yet").doesNotContain("rollout restore");
        assertThat(failed)
                .contains("committed already", "in a gap", "delete nothing")
                .doesNotContain("rollout restore");
        assertThat(done).contains("the backup is verified", "bin/rollout restore\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"result":"needs_timeline","timelines":"4b9f3f0e-1 4b9f3f0e-2"} | 2 | 4b9f3f0e-2
        {"result":"needs_exclusion","keyspaces":"a,b-1"}                | 1 | a,b-1
        """)
    void aRefusalOfTheJobNamesTheCommandsThatAvoidIt(String report, int count, String argument) throws Exception {
        String cases =
                "'patch --local'*) kubectl \"$@\" ;; *conditions*) echo Failed ;; *terminated.message*) echo '%s' ;;";
        List<String> advice = user.run(
                        "! " + withKubectl(cases.formatted(report)) + "bin/rollout recover latest '' '' 20Gi")
                .lines()
                .filter(each -> each.startsWith("  OVERLAY="))
                .toList();

        assertThat(advice).hasSize(count);
        user.run(advice.getLast());
        JsonNode job = job("recover-");
        assertThat(job.findValue("args").toString()).contains("--at=latest", "=" + argument);
        assertThat(job.findValuesAsText("ephemeral-storage")).containsExactly("20Gi");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"components: [../../production/partition]\n", "components:\r\n- ../../production/partition\r\n"})
    void anEditedListSurvivesARecoveryThatIsAbandoned(String components) throws Exception {
        String shipped = Files.readString(user.file(LIST));
        Files.writeString(user.file(LIST), shipped.replaceAll("(?ms)^components:.*?(?=^patches:)", components));
        user.push();
        String before = user.git("rev-parse", "HEAD^{tree}");

        user.run("bin/rollout recover latest && bin/rollout recover 2027-01-31T14:05:09Z");
        assertThat(job("recover-").findValue("args").path(2).asText()).isEqualTo("--at=2027-01-31T14:05:09Z");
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
    }

    @Test
    void wrongTargetsAreRefusedBeforeACommit() throws Exception {
        assertThat(user.refused("bin/rollout recover 2027-01-31T14:05:09")).contains("no time zone");
        assertThat(user.refused("bin/rollout recover \"latest', --list\"")).contains("is not a time");
        assertThat(user.refused("bin/rollout recover latest 'a b'")).contains("is not a timeline");
    }

    @Test
    void theArchiverFollowsTheImageOfTheStoresAndStopsWithThem() throws Exception {
        user.replace(LIST, "patches:", "  - ../../production/archiver\npatches:");
        user.push();

        JsonNode archiver = user.render(FOLDER).only("Deployment");
        user.run("bin/rollout switch stopped");

        assertThat(archiver.findValue("image").asText()).isEqualTo("registry.example/ashlar/store:2.0.0");
        assertThat(archiver.at("/spec/replicas").asInt()).isEqualTo(1);
        assertThat(user.render(FOLDER).objects()).map(Rendering::id).doesNotContain("Deployment/archiver");
    }

    @Test
    void theJobRequestsDiskSpaceAndCanExcludeKeyspaces() throws Exception {
        user.run("bin/rollout recover latest");
        assertThat(job("recover-").findValuesAsText("ephemeral-storage")).containsExactly("2Gi");

        user.run("bin/rollout recover latest '' a,b 20Gi");

        assertThat(job("recover-").findValuesAsText("ephemeral-storage")).containsExactly("20Gi");
        assertThat(job("recover-").findValue("args")).map(JsonNode::asText).contains("--exclude-keyspaces=a,b");
        assertThat(user.refused("bin/rollout recover latest '' 'a b'")).contains("not a list of keyspaces");
        assertThat(user.refused("bin/rollout recover latest '' '' 20")).contains("not a size");
    }
}
