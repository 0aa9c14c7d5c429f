package dev.ashlar.acceptance.commits;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code bin/keyspace} writes a keyspace with its limits and its Service into the manifests. */
class DeclaredKeyspacesTest {
    private static final Path ROOT = RolloutCommandsTest.repositoryRoot();

    @TempDir
    private Path checkout;

    private Path component;

    @BeforeEach
    void copyManifests() throws Exception {
        component = Files.createDirectories(checkout.resolve("gitops/components/keyspaces"));
        Files.createDirectory(checkout.resolve("bin"));
        for (String file : new String[] {
            "bin/keyspace", "gitops/components/keyspaces/quotas", "gitops/components/keyspaces/services.yaml"
        }) {
            Files.copy(ROOT.resolve(file), checkout.resolve(file));
        }
    }

    @Test
    void itsLimitsCanBeChangedLater() throws Exception {
        assertThat(keyspace("team-a", "2GiB", "500")).isZero();
        assertThat(keyspace("team-b", "", "")).isZero();
        assertThat(Files.readString(component.resolve("quotas"))).endsWith("\nteam-a=2GiB 500/s\nteam-b=0\n");

        assertThat(keyspace("team-a", "4GiB")).isZero();

        assertThat(Files.readString(component.resolve("quotas"))).endsWith("\nteam-b=0\nteam-a=4GiB\n");
        assertThat(Files.readString(component.resolve("services.yaml")))
                .containsOnlyOnce("name: team-a")
                .containsOnlyOnce("name: team-b");
    }

    @Test
    void whatIsNoLimitChangesNothing() throws Exception {
        String before = Files.readString(component.resolve("quotas"));

        assertThat(keyspace("Team")).isEqualTo(2);
        assertThat(keyspace("team-a", "2GB")).isEqualTo(2);
        assertThat(keyspace("team-a", "2GiB", "500/s")).isEqualTo(2);

        assertThat(Files.readString(component.resolve("quotas"))).isEqualTo(before);
    }

    private int keyspace(String... arguments) throws Exception {
        String[] command = new String[arguments.length + 1];
        command[0] = checkout.resolve("bin/keyspace").toString();
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        System.out.print(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        return process.waitFor();
    }
}
