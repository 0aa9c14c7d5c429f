package dev.ashlar.acceptance.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.etcd.Secrets;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.AshlarClientBuilder;

import static org.assertj.core.api.Assertions.assertThat;

/** Applications keep running while an operator rotates their tokens, or replaces and restores their cluster. */
@Tag("faults")
@Timeout(600)
class RecipesRecoveryTest {
    private final List<Application> applications = new ArrayList<>();
    private final List<ServerProcess> replacements = new ArrayList<>();

    @TempDir
    private Path directory;

    private Secrets secrets;
    private LocalCluster cluster;

    @BeforeEach
    void start() throws Exception {
        secrets = Secrets.make(directory, "app:write", "team:write@team");
        Files.writeString(Files.createDirectory(secrets.keyspaces()).resolve("team"), "");
        writeTokenFiles(secrets.tokens());
        cluster = LocalCluster.start("recipes-recovery", new ClusterSize(1, 1, 1), secrets.withTokens());
        applications.add(new Application("kv", client("app")));
        applications.add(new Application("default", client("app").keyspace("default")));
        applications.add(new Application("team", client("team").keyspace("team")));
        applications.forEach(application -> application.configure("first"));
    }

    @AfterEach
    void stop() {
        applications.forEach(Application::close);
        replacements.forEach(ServerProcess::kill);
        cluster.close();
    }

    @Test
    void theRecipesReturnWhenTheirTokenFileFollowsARotation() throws Exception {
        Map<String, String> rotated = secrets.rotate("app", "team");
        applications.forEach(Application::awaitRefusal);

        writeTokenFiles(rotated);

        applications.forEach(application -> application.configure("second"));
    }

    @Test
    void theRecipesFollowAnEmptyClusterAndItsRestore() {
        Path backup = directory.resolve("backup");
        ashlar("backup", backup);
        applications.forEach(application -> application.configure("lost"));

        for (int shards : List.of(1, 2)) {
            replaceCluster(shards);
            applications.forEach(Application::awaitEmpty);

            ashlar("restore", backup);

            applications.forEach(application -> application.awaitConfigured("first"));
            applications.forEach(application -> application.configure("second"));
        }
    }

    private void replaceCluster(int shards) {
        cluster.processes().forEach(ServerProcess::kill);
        replacements.forEach(ServerProcess::kill);
        replacements.clear();
        for (ServerProcess process : cluster.processes()) {
            cluster.loseDisk(process);
            replacements.add(process.with(Map.of("ASHLAR_SHARDS", Integer.toString(shards))));
        }
        replacements.forEach(ServerProcess::start);
        replacements.forEach(cluster::awaitReady);
    }

    private void writeTokenFiles(Map<String, String> tokens) throws Exception {
        for (Map.Entry<String, String> token : tokens.entrySet()) {
            Files.writeString(tokenFile(token.getKey()), token.getValue());
        }
    }

    private Path tokenFile(String name) {
        return directory.resolve(name + ".token");
    }

    private AshlarClientBuilder client(String token) {
        return AshlarClient.builder().endpoints(endpoint()).tokenFile(tokenFile(token));
    }

    private String endpoint() {
        return cluster.stores().getFirst().ports().url();
    }

    private void ashlar(String command, Path file) {
        AshlarCli.Ran ran = AshlarCli.run(endpoint(), "--token-file", tokenFile("root"), command, file);
        assertThat(ran.exit()).as(ran.output()).isZero();
    }
}
