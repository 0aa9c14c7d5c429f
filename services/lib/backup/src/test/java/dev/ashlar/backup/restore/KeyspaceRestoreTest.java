package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.backup.FakeCluster;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Conversion;
import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.Endpoints;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.etcd.proto.SavedRow;

import static dev.ashlar.backup.Samples.backup;
import static dev.ashlar.backup.Samples.item;
import static dev.ashlar.backup.Samples.keyRow;
import static dev.ashlar.backup.Samples.revisionRow;
import static dev.ashlar.backup.Samples.silent;
import static org.assertj.core.api.Assertions.assertThat;

/** A key returns with its ttl and content type, which its saved row lacks, or the restore names it. */
class KeyspaceRestoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @AutoClose
    private final FakeCluster cluster = new FakeCluster();

    @AutoClose
    private final ApiClient stores;

    private final List<String> notes = new ArrayList<>();

    @TempDir
    private Path directory;

    KeyspaceRestoreTest() throws IOException {
        stores = ApiClient.patient(
                new Connection(Endpoints.parse(cluster.url()), Optional.empty(), Optional.empty(), TIMEOUT));
    }

    @Test
    void beforeFinalizeAnotherKeyspaceGetsContentTypesAndNoKeyWithATtl() throws Exception {
        Restore.Result result = restoreAs("copy", Optional.empty());

        assertKeysWithATtlAreNamed(result);
        assertThat(cluster.savedRows)
                .filteredOn(EtcdRow::isKey)
                .extracting(row -> row.name().orElseThrow() + " " + row.contentType())
                .containsExactly("config text/plain");
    }

    @Test
    void beforeFinalizeAPrefixInAnotherKeyspaceGetsNoKeyWithATtl() throws Exception {
        Restore.Result result = restoreAs("copy", Optional.of("session/"));

        assertKeysWithATtlAreNamed(result);
        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void anotherKeyspaceGetsTtlsInItsRows() throws Exception {
        cluster.format = 5;

        Restore.Result result = restoreAs("copy", Optional.empty());

        assertThat(result.conflicts()).isEmpty();
        assertThat(savedTtls()).containsExactlyInAnyOrder("config 0", "session/alone 5000", "session/paired 7000");
    }

    @Test
    void aPrefixInAnotherKeyspaceGetsTtls() throws Exception {
        cluster.format = 5;

        Restore.Result result = restoreAs("copy", Optional.of("session/"));

        assertThat(result).isEqualTo(new Restore.Result(2, 0, 0, List.of()));
        assertThat(cluster.forms)
                .isEqualTo(Map.of("session/alone", "text/plain 5000ms", "session/paired", "text/plain 7000ms"));
    }

    @Test
    void aClusterGetsTheTtlsOfItsKeyspacesAndThoseOfDefaultThroughItsKeyTable() throws Exception {
        cluster.format = 5;
        byte[] ofTwoShards = backup(
                1,
                2,
                BackupItem.ofKeyspace(keyRow("in-default", "1", 0).value(), 5_000),
                revisionRow(9),
                BackupItem.keyspace("team", 0, 0),
                BackupItem.ofKeyspace(keyRow("in-team", "2", 0).value(), 7_000),
                revisionRow(9));

        Restore.Result result = restore(ofTwoShards, Optional.empty());

        assertThat(result.conflicts()).isEmpty();
        assertThat(savedTtls()).containsExactly("in-team 7000");
        assertThat(cluster.forms).isEqualTo(Map.of("in-default", "application/octet-stream 5000ms"));
    }

    private List<String> savedTtls() throws IOException {
        List<String> ttls = new ArrayList<>();
        for (EtcdRow row : cluster.savedRows) {
            if (row.isKey()) {
                ttls.add(row.name().orElseThrow() + " "
                        + SavedRow.parseFrom(row.bytes()).getKey().getTtlMs());
            }
        }
        return ttls;
    }

    @Test
    void aPrefixInDefaultGetsTtlsAndContentTypes() throws Exception {
        Restore.Result result = restoreAs("default", Optional.of(""));

        assertThat(result).isEqualTo(new Restore.Result(3, 0, 0, List.of()));
        assertThat(cluster.forms)
                .isEqualTo(Map.of(
                        "config", "text/plain for ever",
                        "session/alone", "text/plain 5000ms",
                        "session/paired", "text/plain 7000ms"));
    }

    private void assertKeysWithATtlAreNamed(Restore.Result result) {
        assertThat(result.conflicts()).containsExactly("keys that cannot return, as named above: 2");
        assertThat(notes)
                .containsExactly(
                        "not restored, since a ttl in a keyspace needs `ashlar finalize`: session/alone",
                        "not restored, since a ttl in a keyspace needs `ashlar finalize`: session/paired");
    }

    private Restore.Result restoreAs(String target, Optional<String> prefix) throws Exception {
        byte[] backup = backup(
                item("config", "1"),
                keyRow("config", "1", 0),
                item("session/alone", "2", 5_000),
                item("session/paired", "3", 7_000),
                keyRow("session/paired", "3", 0),
                revisionRow(9));
        return restore(backup, Optional.of(new Request.Selection("default", target, prefix, false, Optional.empty())));
    }

    private Restore.Result restore(byte[] backup, Optional<Request.Selection> only) throws Exception {
        Path file = Files.write(directory.resolve("a.backup"), backup);
        Request request = new Request(false, false, only, false, new CommandLines(List.of(), "F"));
        Restore restore = new Restore(
                stores,
                file,
                Contents.verify(file, silent()),
                new Conversion((_, _) -> {}, Optional.empty(), 0),
                request,
                new Restore.Settings(TIMEOUT, Optional.empty()),
                notes::add);
        return restore.run(restore.plan(), silent());
    }
}
