package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.common.disk.FileTree;
import dev.ashlar.launch.LocalProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** Continuous backup with real processes and SeaweedFS: restarts, outages, damage, and the recipe of the guide. */
@Tag("faults")
class ArchiveTest {
    private static final int SEGMENT_BYTES = 4 << 20;

    @TempDir
    private Path directory;

    private static Http http(ServerProcess store) {
        return new Http(store.ports().url(), "");
    }

    private static void put(ArchivedCluster archived, String key, String value) {
        archived.cluster.await(
                "the write of " + key,
                () -> http(archived.cluster.runningStores().getFirst())
                                        .send("PUT", "/v1/kv/" + key, value)
                                        .status()
                                / 100
                        == 2);
    }

    /** The keys of a recovery below a prefix, as {@code ashlar export} prints them. */
    private static String recovered(ArchivedCluster archived, Object at, String prefix, String... more)
            throws IOException {
        Ran ran = archived.recover(at, more);
        assertThat(ran.exit()).as(ran.output()).isZero();
        return AshlarCli.run(archived.environment(), "export", "--from", archived.file(), prefix)
                .output();
    }

    private static String isRefused(ArchivedCluster archived, Object at, String... messages) throws IOException {
        Ran ran = archived.recover(at);
        assertThat(ran.exit()).as(ran.output()).isEqualTo(3);
        assertThat(ran.output()).contains(messages);
        assertThat(archived.file().getParent()).isDirectoryNotContaining("glob:**/recover*");
        return ran.output();
    }

    @Test
    void rollingRestartsContinueTheChainAndTheRecipeUndoesADeletion() throws Exception {
        try (ArchivedCluster archived =
                ArchivedCluster.start("archive-restarts", ClusterSize.ONE_COORDINATOR, directory, Map.of())) {
            LocalCluster cluster = archived.cluster;
            LocalProcess first = archived.startArchiver();
            put(archived, "app/first", "1");
            archived.awaitArchived();
            Http any = http(cluster.stores().getFirst());
            any.send("PUT", "/v1/keyspaces/team", "").is(200);
            any.send("PUT", "/v1/keyspaces/team/kv/member?ttl=1h", "a").is(201);
            any.send("POST", "/v1/keyspaces/team/ttl/member?ttl=30d", "");

            archived.startArchiver();
            archived.awaitArchived();
            first.stop(60);
            for (ServerProcess store : cluster.stores()) {
                store.terminate();
                put(archived, "app/without-" + store.name(), "2");
                store.start();
                cluster.awaitReady(store);
            }
            long beforeMs = archived.awaitArchived();
            cluster.await("that target to pass", () -> System.currentTimeMillis() > beforeMs);
            http(cluster.stores().getFirst())
                    .send("DELETE", "/v1/kv?prefix=app/", "")
                    .is(200);
            put(archived, "app/first", "written after the mistake");
            archived.awaitArchived();
            System.out.println("after a rolling restart: " + archived.list());

            assertThat(archived.s3.keys())
                    .filteredOn(key -> key.contains("/bases/"))
                    .hasSize(1);
            assertThat(recovered(archived, beforeMs, "--keyspace=team"))
                    .as("the renewed ttl of a keyspace's key")
                    .containsPattern("\"key\":\"member\".*\"ttl\":\"259\\d{7}ms\"");
            runRecipe(archived, Instant.ofEpochMilli(beforeMs));
            assertThat(AshlarCli.run(archived.environment(), "export", "app/").output())
                    .contains("without-store-0", "without-store-1", "without-store-2", "written after the mistake");
            cluster.await(
                    "the period in the live view",
                    () -> AshlarCli.run(cluster, "status").output().contains("archive: recoverable from 20"));
            assertThat(AshlarCli.run(cluster, "events", "--limit", "1000").output())
                    .contains("checkpoint_sent", "entries_sent");
            Http store = http(cluster.stores().getFirst());
            String future = "/v1/archive/marks/0?cluster="
                    + store.get("/v1/cluster").path("cluster_id").asText() + "&now="
                    + (System.currentTimeMillis() + 3_600_000);
            assertThat(store.send("GET", future, "").is(409).body()).contains("ahead of this store's");
            assertThat(cluster.metric(cluster.stores(), "ashlar_log_reserve_enabled"))
                    .isEqualTo(3);
        }
    }

    private void runRecipe(ArchivedCluster archived, Instant before) throws IOException {
        List<Ran> results = archived.runRecipe("### With the command line", before);

        assertThat(results)
                .as("diff finds differences, and import keeps a newer key: %s", results)
                .extracting(Ran::exit)
                .containsExactly(0, 0, 1, 3);
    }

    @Test
    void anOutageDelaysNoWriteFillsNoDiskAndLeavesAGap() throws IOException {
        try (ArchivedCluster archived = ArchivedCluster.start(
                "archive-outage",
                new ClusterSize(1, 1, 1),
                directory,
                Map.of("ASHLAR_WAL_SEGMENT_BYTES", Integer.toString(SEGMENT_BYTES)))) {
            ServerProcess store = archived.cluster.stores().getFirst();
            archived.startArchiver();
            put(archived, "k/before", "1");
            long beforeMs = archived.awaitArchived();

            archived.s3.signal("STOP");
            String value = "x".repeat(256 << 10);
            for (int i = 0; i < 24 * SEGMENT_BYTES / value.length(); i++) {
                assertThat(http(store).send("PUT", "/v1/kv/large", value).status())
                        .isBetween(200, 201);
            }
            archived.cluster.await(
                    "the log to keep its target",
                    () -> store.dataDir().resolve("wal").toFile().list().length <= 13);
            put(archived, "k/during", "2");
            archived.s3.signal("CONT");
            archived.awaitArchived();

            assertThat(archived.archiver().logTail()).contains("the stores no longer have entry");
            ArchivedCluster.Row gap = archived.list().stream()
                    .filter(row -> row.state().equals("gap"))
                    .toList()
                    .getLast();
            isRefused(archived, gap.toMs() - 1, "is in a gap", "The nearest usable times are");
            assertThat(recovered(archived, beforeMs, "k/")).contains("k/before");
            assertThat(recovered(archived, "latest", "k/")).contains("k/before", "k/during");
        }
    }

    @Test
    void oldCopiesOfAllDisksBeginANewTimeline() throws IOException {
        try (ArchivedCluster archived = ArchivedCluster.start(
                "archive-timelines",
                new ClusterSize(1, 1, 1),
                directory,
                Map.of("ASHLAR_WAL_SEGMENT_BYTES", Integer.toString(SEGMENT_BYTES)))) {
            LocalCluster cluster = archived.cluster;
            archived.startArchiver();
            put(archived, "k/common", "1");
            archived.awaitArchived();
            whileStopped(cluster, process -> copy(process.dataDir(), directory.resolve(process.name())));
            put(archived, "k/abandoned", "2");
            long abandonedMs = archived.awaitArchived();

            whileStopped(cluster, process -> copy(directory.resolve(process.name()), process.dataDir()));
            put(archived, "k/new", "3");
            archived.awaitArchived();

            List<String> timelines = archived.list().stream()
                    .map(ArchivedCluster.Row::timeline)
                    .distinct()
                    .toList();
            assertThat(timelines).hasSize(2);
            List<String> advice = ProxiedCluster.advice(isRefused(archived, "latest", "several timelines"));
            assertThat(advice).zipSatisfy(timelines, (command, name) -> assertThat(command)
                    .contains("--timeline " + name));
            // In a checkout, the command line runs the store's jar unless it is told otherwise.
            String program = Boolean.getBoolean("ashlar.acceptance.native") ? " --native" : "";
            Ran advised = AshlarCli.runInShell(
                    archived.environment(),
                    "ashlar " + advice.getFirst() + program + " && ashlar export --from " + archived.file());
            assertThat(advised.output()).contains("k/abandoned").doesNotContain("k/new");
            assertThat(recovered(archived, abandonedMs, "k/"))
                    .contains("k/common", "k/abandoned")
                    .doesNotContain("k/new");
            assertThat(recovered(archived, "latest", "k/", "--timeline", timelines.getLast()))
                    .contains("k/common", "k/new")
                    .doesNotContain("k/abandoned");
        }
    }

    private static void whileStopped(LocalCluster cluster, Consumer<ServerProcess> action) {
        cluster.processes().forEach(ServerProcess::kill);
        cluster.processes().forEach(action);
        cluster.processes().forEach(ServerProcess::start);
        cluster.awaitLeaders();
    }

    private static void copy(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            FileTree.delete(to);
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
