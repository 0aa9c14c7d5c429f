package dev.ashlar.acceptance.commits;

import java.nio.file.Path;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** What the steps of a restore refuse. A function stands in for the cluster; the drills {@code life-restore-*} have one. */
class RestoreGuardsTest {
    private static final String CLAIMS = "CLAIMS=$(echo data-{store,coordinator}-{0,1,2}) ";
    private static final String CLUSTER = """
            cluster() {
              case $* in
                kustomize* | 'patch --local'*) kubectl "$@" ;;
                *source.path*) echo "${FOLLOWED:-kv}|${FOLLOWED:-kv}" ;;
                *'={.status.sync.revision}') echo "${REVISION:-$(git rev-parse HEAD)}" ;;
                *sync.revision*) echo "$(git rev-parse HEAD)|Succeeded|" ;;
                *can-i*) echo yes ;;
                *'{.spec.replicas}|{.status.readyReplicas}'*) eval "${SERVERS:-}" ;;
                *resourcequotas*) echo "${QUOTA:-}" | tr , '\\n' ;;
                *'pods --field-selector'*)
                  printf 'pod %s requests.cpu 0.1 limits.memory 512Mi 256Mi\\n' store-{0,1} coordinator-{0,1,2} ;;
                *'jobs -o jsonpath'*) [ -e ../deleted ] || echo "${BACKUP:-}" ;;
                *'delete job nightly'*) touch ../deleted ;;
                *'job-name=nightly'*) echo "${POD:-}" ;;
                *'job rollout-'*conditions* | *'job recover-'*conditions*) echo Complete ;;
                *'job recover-'*args*) echo /backup/point-in-time.backup ;;
                *'statefulsets store coordinator'*) echo 0 0 ;;
                *'/health-generation'*) echo "${HEALTH:-}" ;;
                *'job restore'*args*) echo "${ARGS-restore /backup/a.backup}" ;;
                *'job restore'*completionTime*) echo 2020-01-01T00:00:00Z ;;
                *'job restore'*conditions*) echo "${JOB:-}" ;;
                *'job backup-'*conditions*) echo Complete ;;
                *'create job backup-'*) echo '{"apiVersion": "batch/v1", "kind": "Job", "spec": {}}' ;;
                *'create -f -') cat > ../created; [ -n "${REPORT+set}" ] ;;
                *terminated.message*) echo "${REPORT:-}" ;;
                *' logs '*) echo "${LOG:-}" ;;
                *'pvc -o name') printf 'pvc/%s\\n' backup ${CLAIMS:-} ;;
                *'delete pvc'* | *create*) return 1 ;;
              esac
            }
            export -f cluster
            export KUBECTL=cluster FORCE=0 OVERLAY=kv
            """;

    @TempDir
    private Path directory;

    private Installation user;

    @BeforeEach
    void install() throws Exception {
        user = Installation.create(directory);
        user.given("""
                gitops/production/make-overlay kv images.example --trial && echo restoreFrom=/backup/a.backup >> kv/parameters.env &&
                git add kv && git commit -q -m Install && git push -q origin main""");
    }

    @Test
    void aStopDoesNotKillARunningBackup() throws Exception {
        assertThat(refused("BACKUP='nightly|backup|' bin/rollout switch stopped"))
                .contains("nightly is running");

        assertThat(run("BACKUP='nightly|backup|Complete' bin/rollout switch stopped"))
                .contains("pushed");
    }

    /** Regression: a backup that began under a wrong tag blocked restores for six hours. */
    @Test
    void aBackupThatCannotStartBlocksNothing() throws Exception {
        assertThat(run("BACKUP='nightly|backup|' POD='nightly-1|u||no such image' bin/rollout switch stopped"))
                .contains("deleting the backup nightly", "no such image", "pushed");
    }

    @Test
    void theRestoreOfAKeyspaceIsOneJobAndNoCommit() throws Exception {
        String head = user.git("rev-parse", "HEAD");

        assertThat(run("""
                REPORT= LOG='restore: restored 2 keys' WAIT=1 bin/rollout restore b.backup --keyspace team-a \\
                  --prefix "it's, \\$(HOME)"; tr -d ' \\n' < ../created"""))
                .contains("done: restored 2 keys")
                .contains("[\"restore\",\"/backup/b.backup\",\"--keyspace=team-a\",\"--prefix=it's,$$(HOME)\"]");

        assertThat(user.git("rev-parse", "HEAD")).isEqualTo(head);
        assertThat(refused("bin/rollout restore --yes --prefix app/")).contains("needs --keyspace");
        assertThat(refused("bin/rollout restore --yes --keyspace=")).contains("not the name of a keyspace");
        assertThat(refused("bin/rollout restore --yes --keyspace")).contains("needs a value");
    }

    @Test
    void aKeyspaceReturnsToATimeByARecoveryThatIsWithdrawn() throws Exception {
        String said = run("REPORT= WAIT=1 bin/rollout restore 2027-01-31T14:05:09Z --keyspace=a; cat ../created");

        assertThat(said).contains("\"/backup/point-in-time.backup\"", "--keyspace=a");
        assertThat(user.git("log", "-2", "--format=%s", "origin/main").lines())
                .containsExactly("End the recovery", "Recover the state of 2027-01-31T14:05:09Z");
        assertThat(user.git("diff", "HEAD~2")).isEmpty();
    }

    @Test
    void aBrokenBucketHidesNoBackupButDecidesNothing() throws Exception {
        String broken = """
                REPORT= WAIT=1 LOG=$'warning: the bucket cannot be read\\nTIME \\n2027-01-31T02:30:00Z  c  claim  full  b.backup' \
                """;

        assertThat(run(broken + "bin/rollout backups")).contains("warning: the bucket", "b.backup");

        user.given("gitops/production/make-overlay archived images.example s3 archiver");
        user.push();
        assertThat(run("! " + broken + "OVERLAY=archived FOLLOWED=archived bin/rollout restore latest --yes"))
                .contains("the bucket cannot be read. Fix the cause");
    }

    @Test
    void aWipeNamesTheLastWriterUntilTheEmptyClusterServes() throws Exception {
        run("bin/rollout switch rolling");
        String wipe = " LOG='TIME ' SERVERS=\"echo '3|3|3|'\" WAIT=5 bin/rollout wipe --no-last-backup";
        assertThat(refused("REPORT='{\"last_writer\":\"c-1\"}'" + wipe)).contains("no terminal");
        assertThat(refused("REPORT=" + wipe + " --yes")).contains("Repair the bucket");

        assertThat(run("REPORT='{\"last_writer\":\"c-1\"}'" + wipe + " --yes")).contains("the cluster is empty");

        assertThat(user.git("log", "-4", "--format=%s", "origin/main").lines())
                .containsExactly("End the wipe", "Switch to rolling", "Allow an empty cluster", "Switch to stopped");
        assertThat(user.git("show", "HEAD~1:kv/parameters.env")).contains("wipe=c-1");
        assertThat(user.file("kv/parameters.env")).content().doesNotContain("wipe=");
    }

    @Test
    void aClusterThatHasLostItsDataEndsTheWait() throws Exception {
        String said = run("""
                ! HEALTH='1|r r|1 r|degraded|data-lost|Decide.' SERVERS="echo '3|||'" WAIT=600 bin/rollout switch rolling""");

        assertThat(said).contains("Decide. To see the backups");
    }

    @Test
    void aStoppedClusterRestoresOnlyWithoutItsClaimsAndStartsOnlyWithThem() throws Exception {
        run("bin/rollout switch stopped");

        assertThat(refused("CLAIMS=data-store-4 bin/rollout switch recovery")).contains("delete pvc data-store-4\n");
        assertThat(refused("CLAIMS=data-store-2 bin/rollout switch automatic")).contains("without its data");
        assertThat(run(CLAIMS + "bin/rollout switch automatic")).contains("pushed");
    }

    @Test
    void aRestoreEndsOnlyAfterItsOwnJobHasCompleted() throws Exception {
        run("bin/rollout switch recovery");

        for (String job : new String[] {
            "JOB=",
            "JOB=Failed",
            "JOB=Complete ARGS='restore /backup/a.backup --verify'",
            "JOB=Complete ARGS='restore /backup'"
        }) {
            assertThat(refused(job + " bin/rollout switch automatic")).contains("has not completed");
        }
        assertThat(refused("KUBECTL=false WAIT=1 bin/rollout switch automatic")).contains("cannot read the Job");
        assertThat(run("JOB=Complete bin/rollout switch automatic")).contains("pushed");
    }

    @Test
    void aStopDoesNotHideAnUnfinishedRestoreAndThePrintedOverrideWorks() throws Exception {
        run("bin/rollout switch recovery && bin/rollout switch stopped");

        String refusal = refused(CLAIMS + "bin/rollout switch automatic");

        assertThat(refusal).contains("without its data");
        assertThat(run("unset OVERLAY; cd kv; " + refusal.substring(refusal.indexOf("UNCHECKED=1"))))
                .contains("Switch to automatic");
        assertThat(user.file("kv/parameters.env")).content().doesNotContain("restore");
    }

    @Test
    void anEarlierRestoreDoesNotPassForTheOneThatIsWanted() throws Exception {
        run("bin/rollout switch recovery");

        assertThat(refused("WAIT=1 JOB=Complete bin/rollout restore --yes")).contains("has restored nothing");
        assertThat(refused("WAIT=1 bin/rollout restore b.backup --yes")).contains("another restore has begun");
    }

    /** The images of 0.7.0 write no report. */
    @Test
    void aJobThatFindsAFinishedRestoreIsNoSuccess() throws Exception {
        run("bin/rollout switch recovery");
        String waiting = " WAIT=1 JOB=Complete bin/rollout switch recovery";

        assertThat(refused("REPORT='{\"result\":\"restored_earlier\"}'" + waiting))
                .contains("has restored nothing");
        assertThat(refused("LOG='restore: this cluster was restored already'" + waiting))
                .contains("has restored nothing");
        assertThat(run("REPORT='{\"result\":\"restored\"}'" + waiting)).contains("done: the mode is recovery");
        assertThat(run("LOG='restore: done a.backup'" + waiting)).contains("done: the mode is recovery");
    }

    @Test
    void aBackupEndsAsItsJobReports() throws Exception {
        String backup = "REPORT='%s' WAIT=1 bin/rollout backup";

        assertThat(run(backup.formatted("""
                {"result":"saved","file":"/backup/a.backup","stored_in":"claim,bucket"}"""))).contains("done: a.backup is in the claim and the bucket");
        assertThat(refused(backup.formatted("{\"result\":\"no_keys\"}"))).contains("no backup was made");
        // The images of 0.7.0 write no report.
        assertThat(run("LOG='backup: /backup/a.backup, 9 bytes' " + backup.formatted("")))
                .contains("done: the backup is in the claim");
        assertThat(refused("LOG='backup: no backup was made' " + backup.formatted("")))
                .contains("names no backup");
    }

    @Test
    void anUnrelatedPushDoesNotEndARestore() throws Exception {
        run("""
                bin/rollout switch rolling && printf 'restoreRequest=newest\\nrestoreDone=2999\\n' >> kv/parameters.env &&
                git commit -q -a -m Restored && git push -q origin main""");

        String said = run("""
                colleague=$(git commit-tree -p HEAD -m Meanwhile HEAD^{tree})
                SERVERS="git push -q origin $colleague:main; echo '3|3|3|'" WAIT=30 bin/rollout restore""");

        assertThat(said).contains("somebody else has pushed first", "the data is restored");
        assertThat(user.git("log", "-2", "--format=%s", "origin/main")).isEqualTo("End the restore\nMeanwhile");
    }

    @Test
    void mistakesInTheCommandChangeNothing() throws Exception {
        assertThat(refused("WAIT=1 bin/rollout restore")).contains("no terminal", "restore --yes");
        assertThat(refused("bin/rollout restore --yes")).contains("WAIT must be above 0");
        assertThat(refused("bin/rollout restore --force")).contains("no option --force");
        assertThat(refused("bin/rollout restore ~/a.backup")).contains("not a path");
        assertThat(refused("bin/rollout restore a.backup latest")).contains("one file or time");
        assertThat(refused("bin/rollout restore --disk=9Gi")).contains("need a time");
        assertThat(refused("OVERLAY= bin/rollout restore")).contains("set OVERLAY");
    }

    /** Regression: the restore stopped the overlay's cluster, and deleted the claims of the other one. */
    @ParameterizedTest
    @ValueSource(strings = {"restore --yes --no-last-backup", "switch stopped", "backup", "backups", "release 2.0.0"})
    void noCommandActsInAnotherNamespace(String command) throws Exception {
        assertThat(refused("WAIT=1 NAMESPACE=other bin/rollout " + command))
                .contains("NAMESPACE is other, but kv runs in ashlar");

        user.replace("kv/kustomization.yaml", "namespace: 'ashlar'", "namespace: other");
        user.push();

        assertThat(refused("WAIT=1 bin/rollout " + command)).contains("make them agree");
    }

    /** Regression: a backup ran in the other cluster, and a switch printed the deletion of that cluster's claims. */
    @Test
    void noCommandTakesAnotherContextForItsCluster() throws Exception {
        run("""
                gitops/production/make-overlay staging images.example --trial && mkdir wrapper &&
                echo 'resources: [../staging]' > wrapper/kustomization.yaml && bin/rollout switch stopped""");
        user.push();

        for (String command : new String[] {"backup", "backups", "switch recovery", "recover latest", "rollback"}) {
            assertThat(refused("WAIT=1 CLAIMS=data-store-0 FOLLOWED=staging bin/rollout " + command))
                    .contains("follows staging, and not kv; nothing was changed");
        }
        assertThat(refused("WAIT=1 FOLLOWED=wrapper bin/rollout restore --yes --no-last-backup"))
                .contains("follows wrapper, and not kv");
        assertThat(refused("WAIT=1 REVISION=%s bin/rollout backup".formatted("1".repeat(40))))
                .contains("follows another repository");

        user.replace("wrapper/kustomization.yaml", "../staging", "../staging, ../kv");
        assertThat(run(CLAIMS + "FOLLOWED=wrapper bin/rollout switch automatic"))
                .contains("pushed");
    }

    @Test
    void noArgumentOrFlagIsIgnored() throws Exception {
        assertThat(run("! bin/keyspace team-a 0 0 0 --dry-run")).contains("no '--dry-run'");
        assertThat(run("! bin/cluster staging --dry-run")).contains("no '--dry-run'");
        assertThat(run("! NATIVE=0 gitops/production/make-overlay staging r")).contains("NATIVE is 1 or empty");
        assertThat(refused("bin/rollout switch stopped --dry-run")).contains("no '--dry-run'");
        assertThat(refused("bin/rollout rollback 1.2.3")).contains("takes no arguments");
        assertThat(refused("FORCE=off bin/rollout scale 5")).contains("FORCE is 1 or 0");
    }

    /** kubectl's recommended preferences make it ask, and without input it then keeps the object. */
    @Test
    void aDeletionAsksNothing() throws Exception {
        String calls = user.run(CLUSTER + """
                recording() { echo "$*" >> ../calls; cluster "$@"; }
                export -f recording
                WAIT=1 KUBECTL=recording bin/rollout backups > /dev/null 2>&1; grep ' delete ' ../calls""");

        assertThat(calls.lines()).isNotEmpty().allMatch(call -> call.contains("--interactive=false"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"mawk", "original-awk"})
    void theQuotaMustHaveRoomForTheJobAndTheMissingStore(String awk) throws Exception {
        String quotas = "limit a limits.memory 5Gi,limit b cpu 650m,limit c count/pods 6,limit d memory 1G";

        String refusal = refused("PATH='%s' WAIT=1 QUOTA='%s' bin/rollout restore --yes"
                .formatted(Programs.pathWithAwk(directory, awk), quotas));

        assertThat(refusal)
                .contains("limits.memory=5Gi, and the restore needs 5376Mi", "count/pods=6, and the restore needs 7")
                .doesNotContain("quota b", "quota d");
    }

    private String run(String line) throws Exception {
        return user.run(CLUSTER + line);
    }

    private String refused(String line) throws Exception {
        return user.refused(CLUSTER + line);
    }
}
