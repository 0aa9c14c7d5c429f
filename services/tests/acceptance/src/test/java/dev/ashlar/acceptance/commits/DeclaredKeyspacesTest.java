package dev.ashlar.acceptance.commits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code bin/keyspace} writes a keyspace with its limits and its Service into the manifests. */
class DeclaredKeyspacesTest {
    private static final String OVERLAY = "gitops/overlays/production";

    @TempDir
    private Path checkout;

    private Path component;

    @BeforeEach
    void copyManifests() throws Exception {
        Programs.copy(Programs.ROOT.resolve("gitops"), checkout.resolve("gitops"));
        Programs.copy(Programs.ROOT.resolve("bin"), checkout.resolve("bin"));
        component = checkout.resolve(OVERLAY + "/keyspaces");
    }

    @Test
    void itsLimitsCanBeChangedLater() throws Exception {
        assertThat(keyspace("team-a", "2GiB", "500")).isZero();
        assertThat(keyspace("team-b", "", "")).isZero();
        assertThat(Files.readString(component.resolve("quotas"))).endsWith("\nteam-a=2GiB 500/s\nteam-b=128MiB\n");

        assertThat(keyspace("team-a", "4GiB")).isZero();

        assertThat(Files.readString(component.resolve("quotas"))).endsWith("\nteam-b=128MiB\nteam-a=4GiB 500/s\n");
        assertThat(keyspace("team-a", "", "100")).isZero();
        assertThat(Files.readString(component.resolve("quotas"))).endsWith("\nteam-a=4GiB 100/s\n");
        assertThat(keyspace("team-a", "", "0")).isZero();
        assertThat(Files.readString(component.resolve("quotas"))).endsWith("\nteam-a=4GiB\n");
        assertThat(Files.readString(component.resolve("services.yaml")))
                .containsOnlyOnce("name: team-a")
                .containsOnlyOnce("name: team-b");
    }

    @Test
    void theRetentionHasAFileOfItsOwnAndStaysUnlessGiven() throws Exception {
        assertThat(keyspace("team-a", "64MiB", "", "1h")).isZero();
        assertThat(keyspace("team-a", "", "", "500rev")).isZero();
        assertThat(keyspace("team-a", "128MiB")).isZero();
        assertThat(keyspace("team-a", "1MiB", "", "5")).isEqualTo(2);

        assertThat(Files.readString(component.resolve("retention")))
                .endsWith("\nteam-a=500rev\n")
                .containsOnlyOnce("\nteam-a");
        assertThat(Files.readString(component.resolve("quotas"))).endsWith("\nteam-a=128MiB\n");
    }

    @Test
    void onlyANewNameGetsTheDefaults() throws Exception {
        assertThat(run("new").text()).contains("defaults QUOTA=128MiB RETENTION=1h");
        Files.writeString(component.resolve("quotas"), "old=0\n", StandardOpenOption.APPEND);
        assertThat(run("old", "", "100").text()).doesNotContain("defaults");
        assertThat(run("unlimited", "0", "", "0").text()).doesNotContain("defaults");
        Programs.replace(
                checkout.resolve(OVERLAY + "/settings.yaml"),
                "env: []",
                "env: [{name: ASHLAR_KEYSPACE_RETENTION, value: 72h}]");
        assertThat(keyspace("with-setting")).isZero();

        assertThat(component.resolve("quotas"))
                .content()
                .endsWith("\nnew=128MiB\nold=0 100/s\nunlimited=0\nwith-setting=128MiB\n");
        assertThat(component.resolve("retention")).content().endsWith("\nnew=1h\nunlimited=0\n");
    }

    @Test
    void whatIsNoLimitChangesNothing() throws Exception {
        assertThat(keyspace("team-b")).isZero();
        String before = Files.readString(component.resolve("quotas"));

        assertThat(keyspace("Team")).isEqualTo(2);
        assertThat(keyspace("team-a", "2GB")).isEqualTo(2);
        assertThat(keyspace("team-a", "2GiB", "500/s")).isEqualTo(2);

        assertThat(Files.readString(component.resolve("quotas"))).isEqualTo(before);
    }

    @Test
    void anUnreadableLimitIsNotDroppedSilently() throws Exception {
        assertThat(keyspace("team-b")).isZero();
        Files.writeString(component.resolve("quotas"), "\nteam-a=2GB\n", StandardOpenOption.APPEND);

        assertThat(keyspace("team-a", "", "100")).isEqualTo(2);
        assertThat(keyspace("team-a", "2GiB", "100")).isZero();
    }

    @Test
    void theOverlayListsItsCopyOfTheComponentOnce() throws Exception {
        Path list = checkout.resolve(OVERLAY + "/kustomization.yaml");
        assertThat(run("team-a").text()).contains("http://team-a.ashlar.svc:2379");
        Programs.replace(list, "- ./keyspaces", "- './keyspaces' # for teams\r");

        assertThat(run("team-a", "256MiB").text()).contains("has the keyspace").doesNotContain("warning");

        assertThat(list).content().containsOnlyOnce("keyspaces");
    }

    @Test
    void warnsWhenTheQuotaDoesNotFitTheClaim() throws Exception {
        assertThat(run("team-a", "2GiB").text()).contains("claim of 1Gi fills up");

        Programs.replace(checkout.resolve(OVERLAY + "/settings.yaml"), "disk-size: 1Gi", "disk-size: \"5Gi\"");

        assertThat(run("team-a", "2GiB").text()).contains("has the keyspace").doesNotContain("fills up");
    }

    private int keyspace(String... arguments) throws Exception {
        return run(arguments).code();
    }

    private Programs.Ended run(String... arguments) throws Exception {
        String[] command = new String[arguments.length + 1];
        command[0] = "bin/keyspace";
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        return Programs.run(checkout, Map.of("OVERLAY", OVERLAY), command);
    }
}
