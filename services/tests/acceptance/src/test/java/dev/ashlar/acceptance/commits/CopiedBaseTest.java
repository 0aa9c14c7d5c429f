package dev.ashlar.acceptance.commits;

import java.nio.file.Path;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code make-overlay --copy-base}, in a user's repository beside a clone of Ashlar. */
class CopiedBaseTest {
    private static final String MAKE = " ../clone/gitops/production/make-overlay ";

    private Installation ashlar;
    private Installation user;

    @BeforeEach
    void createRepositories(@TempDir Path directory) throws Exception {
        ashlar = Installation.create(directory);
        ashlar.run("""
                git init -q --bare -b main ../mine.git && git init -q -b main ../mine &&
                git -C ../mine remote add origin ../mine.git""");
        user = new Installation(directory.resolve("mine"));
        Programs.identify(user.folder());
    }

    @Test
    void aFreshCloneRendersAndRestoresWithoutAshlarDespiteCommonIgnoreRules() throws Exception {
        ashlar.run("touch gitops/components/tls/ca.key");
        user.run("printf '%s\\n' '*.env' bin/ backup generated/ > .gitignore &&" + MAKE + "kv r --s3");
        user.push();

        user.run("""
                rm -rf ../clone ../origin.git && git clean -qfdx &&
                OVERLAY=kv kv/upstream/bin/rollout switch recovery""");
        String beside = user.run("kv/upstream/gitops/production/make-overlay --beside kv copy");

        assertThat(user.render("kv").only("Job/restore").toString()).contains("ashlar-s3");
        assertThat(user.render("copy").only("Job/restore").toString()).contains("ashlar-s3-source");
        assertThat(beside).doesNotContain("warning");
        assertThat(user.file("kv/upstream/gitops/components/tls/ca.key")).doesNotExist();
    }

    @Test
    void theCopyAdmitsATeamWithoutAClone() throws Exception {
        user.run(MAKE + "kv r --s3 && rm -rf ../clone");

        user.run("OVERLAY=kv FOR=shop/api kv/upstream/bin/keyspace team-a");

        assertThat(user.render("kv").only("ConfigMap/access").toString()).contains("shop/api  write@team-a");
    }

    @Test
    void aBaseByUrlBecomesACopyWithTheSameObjects() throws Exception {
        user.run("BASE_URL=file://${PWD%/*}/origin.git" + MAKE + "kv r --no-s3");
        Rendering cluster = user.render("kv");
        Rendering bootstrap = user.render("kv/bootstrap");

        user.run(MAKE + "--copy-base kv && rm -rf ../origin.git");

        assertThat(user.render("kv")).isEqualTo(cluster);
        assertThat(user.render("kv/bootstrap")).isEqualTo(bootstrap);
        assertThat(user.file("kv/kustomization.yaml"))
                .content()
                .contains("# - upstream/gitops/production/archiver\n")
                .doesNotContain("?ref=");
    }

    @Test
    void aRenewalReplacesOnlyTheCopy() throws Exception {
        user.run(MAKE + "kv r --no-s3");
        user.push();
        ashlar.run("git mv gitops/production/renovate.json gitops/production/moved.json");

        user.run(MAKE + "--copy-base kv/");

        assertThat(user.git("status", "--porcelain").lines().map(String::strip))
                .containsExactly(
                        "M kv/upstream/README.md",
                        "D kv/upstream/gitops/production/renovate.json",
                        "?? kv/upstream/gitops/production/moved.json");
    }

    @Test
    void mistakesOverwriteNothing() throws Exception {
        user.run(MAKE + "kv r --no-s3");
        user.push();

        assertThat(user.run("touch kv/upstream/mine; !" + MAKE + "--copy-base kv"))
                .contains("not committed");
        assertThat(user.run("rm kv/upstream/README.md; !" + MAKE + "--copy-base kv"))
                .contains("no copy of Ashlar");
        assertThat(user.run("!" + MAKE + "other --copy-base")).contains("REGISTRY");
        assertThat(user.run("! BASE_REF=v0.6.0" + MAKE + "other r --copy-base")).contains("unset BASE_REF");
        assertThat(user.run("!" + MAKE + "other r --s3 s3://bucket")).contains("--s3-env");

        assertThat(user.file("kv/upstream/mine")).exists();
        assertThat(user.file("other")).doesNotExist();
    }
}
