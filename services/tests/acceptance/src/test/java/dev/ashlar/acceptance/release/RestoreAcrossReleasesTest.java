package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.backup.RestoreProxy;
import dev.ashlar.acceptance.cluster.BackupToken;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.cluster.Unavailable;
import dev.ashlar.launch.Programs;

import static org.assertj.core.api.Assertions.assertThat;

/** A restore is interrupted, and resumed after both the store and the command line have changed their version. */
class RestoreAcrossReleasesTest {
    @TempDir
    Path directory;

    @ParameterizedTest(name = "begun by an old store: {0}, by an old command line: {1}")
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    @Tag("release")
    void theOtherVersionsResume(boolean isOldStore, boolean isOldCli) throws Exception {
        Archive archive = Archive.unpack("backup-a94f0ffe", directory);
        String name = "restore-" + isOldStore + "-" + isOldCli;
        try (LocalCluster cluster = LocalCluster.start(name, new ClusterSize(1, 1, 1), startedByTheRelease())) {
            ServerProcess store = cluster.stores().getFirst();
            Http http = new Http(store.ports().url(), "");
            awaitKeyTable(cluster);
            if (!isOldStore) {
                store.kill();
                store.startFrom(build(false));
                cluster.awaitReady(store);
            }
            interrupt(isOldCli, http.url(), "restore", archive.backup());

            store.kill();
            store.startFrom(build(!isOldStore));
            cluster.awaitReady(store);
            Ran resumed = ashlar(!isOldCli, http.url(), "restore", "--resume", archive.backup());

            succeeds(resumed);
            assertThat(resumed.output()).doesNotContain("unverified");
            if (isOldCli) {
                resumeOneKeyspace(http, archive.backup());
            }

            var expected = archive.expected();
            Unavailable.retry("the keyspaces", () -> StoredKeyspace.checkAll(http, store.etcdPort(), expected));
            Unavailable.retry("the keys", new StoredKeys(http, expected)::checkRestored);
            Path again = directory.resolve("again.backup");
            succeeds(ashlar(!isOldCli, http.url(), "backup", again));
            succeeds(ashlar(isOldCli, http.url(), "backup", "--verify", again));
        }
    }

    private static void awaitKeyTable(LocalCluster cluster) {
        cluster.await("the key table", () -> cluster.view(cluster.stores().getFirst()).stream()
                .flatMap(view -> view.shards().stream())
                .anyMatch(shard -> shard.data().format() >= 4));
    }

    /** The last release begins the restore of one keyspace, and this version finishes it. */
    private void resumeOneKeyspace(Http http, Path backup) throws Exception {
        http.send("DELETE", "/v1/keyspaces/team-a", "").is(204);
        interrupt(true, http.url(), "restore", backup, "--only-keyspace", "team-a");

        assertThat(ashlar(false, http.url(), "restore", backup, "--resume").output())
                .contains("nothing was changed", "--only-keyspace team-a --resume`");
        succeeds(ashlar(false, http.url(), "restore", backup, "--only-keyspace", "team-a", "--resume"));
    }

    /** Restores through a proxy that fails after the first request with rows. */
    private void interrupt(boolean isOldCli, String store, Object... arguments) throws Exception {
        try (RestoreProxy proxy = new RestoreProxy(store)) {
            proxy.at(RestoreProxy.KEY_ROWS, 1, () -> RestoreProxy.Fate.FAILS_AFTER);
            assertThat(ashlar(isOldCli, proxy.url(), arguments).output()).contains("continue with --resume");
            assertThat(proxy.isBroken()).isTrue();
        }
    }

    private Ran ashlar(boolean isOld, String store, Object... arguments) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("-e", store, "--timeout", "2m"));
        Stream.of(arguments).map(Object::toString).forEach(words::add);
        if (!isOld) {
            return AshlarCli.runAs(BackupToken.TEXT, store, words.toArray());
        }
        words.addAll(0, List.of("--token", BackupToken.TEXT));
        return Release.LAST.run(words);
    }

    private static void succeeds(Ran ran) {
        assertThat(ran.exit()).as(ran.output()).isZero();
    }

    private Programs build(boolean isOld) {
        return isOld ? Release.LAST.services() : Programs.find();
    }

    /** A cluster that this version forms has a data format which the last release refuses. */
    private Settings startedByTheRelease() {
        return new Settings() {
            @Override
            public void apply(String name, Map<String, String> environment) {
                BackupToken.SETTINGS.apply(name, environment);
            }

            @Override
            public Programs build() {
                return Release.LAST.services();
            }
        };
    }
}
