package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.cluster.Unavailable;
import dev.ashlar.launch.Programs;

/**
 * A waiting store of one version is restored from a released file, by the command line of either version. The other
 * version then opens the disks. The coordinator is of the last release, so the cluster starts at that release's format.
 */
@Tag("release")
class SeedAcrossReleasesTest {
    @ParameterizedTest(name = "{0} into an old cluster: {1}, by an old command line: {2}")
    @CsvSource({
        "checkpoint-9bc59901, false, false",
        "checkpoint-9bc59901, false, true",
        "checkpoint-9bc59901, true, false",
        "backup-a94f0ffe, false, false",
        "backup-a94f0ffe, false, true",
        "backup-a94f0ffe, true, false"
    })
    void theOtherVersionOpensTheDisks(String name, boolean isOldCluster, boolean isOldCli, @TempDir Path directory)
            throws IOException, InterruptedException {
        Archive archive = Archive.unpack(name, directory);
        try (LocalCluster cluster = LocalCluster.start(
                "seed-" + name + "-" + isOldCluster + "-" + isOldCli,
                new ClusterSize(1, 1, 1),
                waiting(),
                started -> started.awaitReady(started.stores().getFirst()))) {
            ServerProcess store = cluster.stores().getFirst();
            if (!isOldCluster) {
                store.kill();
                store.startFrom(build(false));
                cluster.awaitReady(store);
            }
            Http http = new Http(store.ports().url(), "");
            List<String> words = List.of(
                    "-e",
                    http.url(),
                    "--timeout",
                    "2m",
                    "restore",
                    archive.backup().toString());

            Ran restore = isOldCli ? Release.LAST.run(words) : AshlarCli.run(http.url(), words.toArray());
            restore.ends(0);
            cluster.processes().forEach(ServerProcess::kill);
            cluster.processes().forEach(process -> process.startFrom(build(!isOldCluster)));
            cluster.processes().forEach(cluster::awaitReady);

            JsonNode expected = archive.expected();
            Unavailable.retry("the keyspaces", () -> StoredKeyspace.checkAll(http, store.etcdPort(), expected));
            Unavailable.retry("the keys", new StoredKeys(http, expected)::checkRestored);
        }
    }

    private static Programs build(boolean isOld) {
        return isOld ? Release.LAST.services() : Programs.find();
    }

    private static Settings waiting() {
        return new Settings() {
            @Override
            public void apply(String name, Map<String, String> environment) {
                Settings.ETCD.apply(name, environment);
                if (name.startsWith("coordinator-")) {
                    environment.put("ASHLAR_AWAIT_RESTORE", "true");
                }
            }

            @Override
            public Programs build() {
                return Release.LAST.services();
            }
        };
    }
}
