package dev.ashlar.acceptance.commits;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static dev.ashlar.acceptance.commits.Rendering.variables;
import static org.assertj.core.api.Assertions.assertThat;

/** What {@code make-overlay} gives a new folder, and the options that decline it. */
class OverlayDefaultsTest {
    private static final String MAKE = "gitops/production/make-overlay kv r ";
    private static final List<String> SERVICES = List.of("StatefulSet/store", "StatefulSet/coordinator");

    private Installation user;

    @BeforeEach
    void createRepository(@TempDir Path directory) throws Exception {
        user = Installation.create(directory);
    }

    @ParameterizedTest
    @CsvSource({
        "--s3,                      true,  true,  true,  true",
        "--no-s3,                   false, true,  true,  true",
        "--s3 --no-tls,             true,  false, true,  true",
        "--s3 --shared-nodes,       true,  true,  true,  false",
        "--trial,                   false, false, false, false",
        "--trial --tls --s3,        true,  true,  false, false",
    })
    void onlyAnOptionTakesADefaultAway(String options, boolean bucket, boolean tls, boolean logins, boolean separate)
            throws Exception {
        user.run(MAKE + options);

        Rendering cluster = user.render("kv");

        assertThat(cluster.only("CronJob/backup").toString().contains("ashlar-s3"))
                .isEqualTo(bucket);
        assertThat(SERVICES).map(cluster::only).allSatisfy(set -> {
            assertThat(variables(set).containsKey("ASHLAR_TLS_DIR")).isEqualTo(tls);
            assertThat(variables(set).containsKey("ASHLAR_AUTH_ACCESS_FILE")).isEqualTo(logins);
            assertThat(set.toString().contains("requiredDuringScheduling")).isEqualTo(separate);
        });
    }

    @Test
    void theFirstTeamChangesNoPod() throws Exception {
        user.run(MAKE + "--s3");
        Rendering before = user.render("kv");

        user.run("OVERLAY=kv FOR=shop/api bin/keyspace team-a");

        Rendering after = user.render("kv");
        assertThat(after.only("ConfigMap/keyspaces").path("data")).hasToString("{\"team-a\":\"128MiB\"}");
        assertThat(SERVICES.stream().map(after::only).toList())
                .isEqualTo(SERVICES.stream().map(before::only).toList());
    }

    @Test
    void certManagerGetsTheNamesOfTheNamespace() throws Exception {
        user.run("NAMESPACE=kv " + MAKE + "--s3 --cert-manager");

        Rendering cluster = user.render("kv");

        assertThat(cluster.only("Certificate/ashlar-tls").toString()).contains("store.kv.svc");
        assertThat(variables(cluster.only("StatefulSet/store"))).containsKey("ASHLAR_TLS_DIR");
    }

    @ParameterizedTest
    @CsvSource({
        "'',                           choose where the backups go",
        "--tls archiver,               choose where the backups go",
        "--s3 --no-s3,                 both ask for s3",
        "--no-s3 archiver,             the archiver needs a bucket",
        "--s3 --no-tls --cert-manager, both ask for tls",
    })
    void aMissingOrContradictoryChoiceWritesNothing(String options, String message) throws Exception {
        assertThat(user.run("! " + MAKE + options)).contains(message, "nothing was changed");

        assertThat(user.git("status", "--porcelain")).isEmpty();
    }
}
