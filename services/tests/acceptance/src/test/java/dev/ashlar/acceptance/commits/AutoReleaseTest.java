package dev.ashlar.acceptance.commits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The commits of {@code release} with {@code AUTO=1}, against a kubectl whose pods have every commit at once. */
class AutoReleaseTest {
    private static final String CURRENT = "gitops/overlays/current/store";
    private static final String KUBECTL = """
            version=$(sed -n 's/.*image: .*://p' gitops/overlays/rolling/store/version.yaml)
            partition=$(sed -n 's/ *partition: //p' gitops/environments/partitioned/store/rollout.yaml)
            image=ashlar/store:$version stated='' revision=new waiting=''
            case $* in
              *'get statefulset'*updateRevision*) . ../meanwhile; echo "2|2|new|$image|$stated" ;;
              *'get statefulset'*) ;;
              *port-forward*) echo 'Forwarding from 127.0.0.1:1 -> 9000'; exec sleep 60 ;;
              *'get pods'*controller-revision-hash*)
                . ../meanwhile
                for i in 0 1 2; do echo "store-$i|uid||$revision|True|then|0|$waiting"; done ;;
              *) exit 1 ;;
            esac
            """;
    private static final String IDLE_PAGE = """
            ashlar_requests_total{kind="get",outcome="ok"} 0.0
            ashlar_requests_total{kind="get",outcome="refused"} 0.0
            ashlar_requests_total{kind="get",outcome="unavailable"} 0.0
            ashlar_requests_total{kind="get",outcome="unknown"} 0.0
            ashlar_requests_total{kind="get",outcome="error"} 0.0
            ashlar_request_latency_seconds_bucket{kind="get",le="+Inf"} 0.0
            ashlar_shard_revision{shard="0"} 1.0
            ashlar_shard_lag_entries{shard="0"} 0.0
            ashlar_alarm{name="replica_damaged"} 0.0
            """;
    /** A sleep of whole seconds only advances the script's clock. */
    private static final String RELEASE = """
            sleep() { if [[ $1 == *.* ]]; then command sleep "$1"; else SECONDS=$((SECONDS + $1)); fi; }; export -f sleep
            curl() { [[ $* == */q/metrics ]] && cp ../page "${*: -2:1}"; }; export -f curl
            KUBECTL='sh ../kubectl' WAIT=8 SOAK=1 AUTO=1 bin/rollout release 2.0.0""";

    @TempDir
    Path directory;

    private Installation installation;

    @BeforeEach
    void partitionedInstallation() throws Exception {
        installation = Installation.create(directory);
        installation.given("bin/rollout switch partitioned");
        Files.writeString(directory.resolve("kubectl"), KUBECTL);
        Files.writeString(directory.resolve("page"), IDLE_PAGE);
        meanwhile("");
    }

    @Test
    void heldReleaseIsResumedFollowsOtherPushesAndIsJudgedOnce() throws Exception {
        meanwhile("[ $partition != 0 ] || revision=old");
        assertThat(installation.run(RELEASE + "; [ $? = 1 ]")).contains("stays at partition 0, neither promoted nor");

        pushMeanwhile("date > notes");
        installation.run(RELEASE);

        assertThat(subjects(5))
                .containsExactly(
                        "Accept store 2.0.0",
                        "Meanwhile",
                        "Promote store 2.0.0 to store-0",
                        "Promote store 2.0.0 to store-1",
                        "Release store 2.0.0, canary store-2");
        assertThat(installation.git("log", "-1", "--format=%b", "origin/main~3"))
                .contains("Partition 2: healthy for", "judged by health alone", "updated   1/1", "other     2/2");
        assertThat(installation.running(CURRENT)).isEqualTo("2.0.0 x3 partition 0");

        meanwhile("waiting=CrashLoopBackOff");
        assertThat(installation.run(RELEASE)).contains("already is at 2.0.0").doesNotContain("judging");
    }

    @Test
    void crashInALaterStepRevertsTheWholeRelease() throws Exception {
        String before = installation.running(CURRENT);
        meanwhile("[ $partition = 2 ] || waiting=CrashLoopBackOff");

        String said = installation.run(RELEASE + "; [ $? = 1 ]");

        assertThat(said).contains("store 2.0.0 was reverted: store-1 is in CrashLoopBackOff");
        assertThat(installation.running(CURRENT)).isEqualTo(before);
        assertThat(installation.git("log", "-1", "--format=%B", "origin/main"))
                .contains("Roll store back to", "Partition 1: store-1 is in CrashLoopBackOff.", "updated   0/2");
    }

    @ParameterizedTest
    @CsvSource({"original-awk, image=$image@sha256:00", "mawk, stated=$image image=ashlar/store@sha256:00"})
    void crashingCanaryIsRevertedWhereImagesArePinnedByDigest(String awk, String webhook) throws Exception {
        meanwhile(webhook + " waiting=CrashLoopBackOff");

        String said =
                installation.run("PATH='" + Programs.pathWithAwk(directory, awk) + "'; " + RELEASE + "; [ $? = 1 ]");

        assertThat(said).contains("was reverted: store-2 is in CrashLoopBackOff");
    }

    @Test
    void missingEvidenceHoldsTheRelease() throws Exception {
        String held = RELEASE.replace("WAIT=8", "WAIT=1") + "; [ $? = 1 ]";

        assertThat(installation.run(
                        "awk() { [[ $* == */observations ]] || command awk \"$@\"; }; export -f awk; " + held))
                .contains("hold: awk has failed");
        Files.writeString(directory.resolve("page"), "");
        assertThat(installation.run(held)).contains("the metrics of store-2 lack ashlar_requests_total");
        meanwhile("image=ashlar/store:old");
        assertThat(installation.run(held)).contains("store-2 still runs the old version");

        assertThat(subjects(1)).containsExactly("Release store 2.0.0, canary store-2");
    }

    @ParameterizedTest
    @CsvSource({
        "push, notes, was reverted, Roll store back",
        "fetch, notes, was reverted, Roll store back",
        "push, " + CURRENT + "/kustomization.yaml, the commit is taken back, Meanwhile"
    })
    void revertFollowsAPushThatOvertakesItUnlessThatChangesTheRelease(
            String before, String file, String said, String newest) throws Exception {
        meanwhile("waiting=CrashLoopBackOff; [ -d ../other ] || git clone -q -b main ../origin.git ../other");
        String overtakenTwice = """
                git() {
                  if [[ $1 == %s && -d ../other ]] && ((overtaken++ < 2)); then
                    (unset -f git; cd ../other; echo '# mine' >> %s; git add -A
                      git -c user.name=other -c user.email=other@localhost commit -q -m Meanwhile; git push -q origin main)
                  fi
                  command git "$@"
                }; export -f git; export overtaken=0
                """.formatted(before, file);
        installation.run("echo staged > mine; git add mine");

        assertThat(installation.run(overtakenTwice + RELEASE + "; [ $? = 1 ]")).contains(said);

        assertThat(subjects(2)).contains("Meanwhile").first().asString().startsWith(newest);
        assertThat(installation.running(CURRENT).startsWith("2.0.0")).isEqualTo(newest.equals("Meanwhile"));
        assertThat(installation.git("status", "--porcelain")).isEqualTo("A  mine");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gitops/overlays/rolling/store/version.yaml", CURRENT + "/kustomization.yaml"})
    void verdictIsNotAppliedToAReleaseThatSomebodyHasChanged(String file) throws Exception {
        pushMeanwhile("echo '# mine' >> " + file);

        assertThat(installation.run(RELEASE + "; [ $? = 1 ]")).contains("somebody has changed the release");

        assertThat(subjects(2)).containsExactly("Meanwhile", "Release store 2.0.0, canary store-2");
    }

    @Test
    void releaseThatWasEditedByHandIsNotJudgedSinceItsRevertWouldUndoAnother() throws Exception {
        installation.run("WAIT=0 bin/rollout release 2.0.0");
        installation.run(
                "echo '# mine' >> gitops/overlays/rolling/store/version.yaml; git commit -qam Mine; git push -q origin main");

        assertThat(installation.run(RELEASE + "; [ $? = 1 ]"))
                .contains("cannot be reverted automatically")
                .doesNotContain("judging");
    }

    @Test
    void tagThatWasPushedToAllPodsIsNotReportedAsJudged() throws Exception {
        installation.replace("gitops/overlays/rolling/store/version.yaml", "store:0.1.0", "store:2.0.0");
        installation.push();

        assertThat(installation.refused(RELEASE)).contains("without a canary", "make rollback");
    }

    @Test
    void alarmOnTheMetricsPageRevertsTheRelease() throws Exception {
        Programs.replace(directory.resolve("page"), "damaged\"} 0.0", "damaged\"} 1.0");

        assertThat(installation.run(RELEASE + "; [ $? = 1 ]"))
                .contains("was reverted: store-2 has raised the alarm replica_damaged");
    }

    @Test
    void releaseThatCannotBeJudgedIsRefusedBeforeItsCommit() throws Exception {
        assertThat(installation.refused(RELEASE.replace("SOAK=1", "SOAK=1m"))).contains("SOAK is a number");
        assertThat(installation.refused("export CANARY_FAILED_MAX=5%; " + RELEASE))
                .contains("CANARY_FAILED_MAX is a number from 0 to 1, not '5%'");
        assertThat(installation.refused(RELEASE.replace("AUTO=1", "AUTO=yes"))).contains("AUTO is 1 or 0");
        assertThat(installation.refused(RELEASE.replace("WAIT=8", "WAIT=0"))).contains("leave out WAIT=0");
        assertThat(installation.refused(RELEASE.replace("sh ../kubectl", "false")))
                .contains("set KUBECONFIG");
        installation.run("bin/rollout switch rolling");
        assertThat(installation.refused(RELEASE)).contains("switch TO=partitioned comes first");
    }

    /** Shell commands that run whenever the pods are sampled. */
    private void meanwhile(String commands) throws Exception {
        Files.writeString(directory.resolve("meanwhile"), commands + "\n");
    }

    /** Somebody else pushes an edit during the next soak. */
    private void pushMeanwhile(String edit) throws Exception {
        meanwhile("""
                [ -d ../other ] || (git clone -q -b main ../origin.git ../other && cd ../other && %s && git add -A &&
                  git -c user.name=other -c user.email=other@localhost commit -q -m Meanwhile && git push -q origin main)
                """.formatted(edit));
    }

    private List<String> subjects(int count) throws Exception {
        return installation
                .git("log", "-" + count, "--format=%s", "origin/main")
                .lines()
                .toList();
    }
}
