package dev.ashlar.acceptance.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.common.disk.FileTree;

import static org.assertj.core.api.Assertions.assertThat;

/** Volumes that are restored from snapshots after a power failure (S5). */
@Tag("campaign")
class VolumeSnapshotsTest {
    private static final String KEY = "order";
    private static final String OLDER = "is damaged: this disk is an older copy";

    private final StoreClient client = new StoreClient();
    private LocalCluster cluster;

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /**
     * The snapshot is of the running process, so it has the newest incarnation. The coordinator that has missed the
     * write starts with one that has not.
     */
    @Test
    void aRestoredVolumeErasesNoWriteThatAnIntactDiskHas() {
        start("one-snapshot", ClusterSize.STANDARD);
        ServerProcess intact = cluster.stores().get(0);
        ServerProcess behind = cluster.stores().get(1);
        ServerProcess restored = cluster.stores().get(2);
        List<ServerProcess> informed = cluster.coordinators().subList(0, 2);
        put(intact, "open");
        cluster.awaitReplicasAgree();
        snapshot(restored);
        cluster.coordinators().getLast().kill();
        behind.kill();
        putUntilMarked(intact, "paid", restored, informed);
        cluster.processes().forEach(ServerProcess::kill);
        restore(restored);

        List.of(behind, restored).forEach(ServerProcess::start);
        awaitProblem(restored, "store-2 started without coordinators");
        assertThat(client.get(behind, KEY).status()).as("without coordinators").isIn(503, 504);

        cluster.coordinators().subList(1, 3).forEach(ServerProcess::start);
        assertThat(restored.awaitExit(120)).isNotZero();
        restored.start();
        awaitProblem(behind, "the replica on store-2 " + OLDER);
        assertThat(client.get(behind, KEY).status()).as("with coordinators").isIn(503, 504);

        intact.start();
        awaitValue(cluster.stores(), "paid");
        cluster.coordinators().getFirst().start();
        cluster.awaitFullyReplicated();
        assertThat(intact.logContains("older copy") || behind.logContains("older copy"))
                .as("an honest disk is marked")
                .isFalse();
    }

    /** The procedure of restore.md, for snapshots of different ages, of which the coordinator's is the newest. */
    @Test
    void aWholeClusterStartsFromSnapshotsWithTheNewestLog() {
        start("all-snapshots", ClusterSize.ONE_COORDINATOR);
        List<ServerProcess> stores = cluster.stores();
        ServerProcess coordinator = cluster.coordinators().getFirst();
        for (ServerProcess store : stores) {
            put(store, "before " + store.name());
            cluster.awaitReplicasAgree();
            snapshot(store);
        }
        stores.forEach(store -> putUntilMarked(store, "after the snapshots", store, List.of(coordinator)));
        cluster.processes().forEach(ServerProcess::kill);
        stores.forEach(this::restore);
        cluster.processes().forEach(ServerProcess::start);
        cluster.await("the stores to register", () -> stores.stream()
                .allMatch(store -> store.logContains("replicas do not start") || !store.isAlive()));

        stores.forEach(ServerProcess::kill);
        List<ServerProcess> trusted = stores.stream()
                .map(store -> store.with(Map.of("ASHLAR_TRUST_DISK", "true")))
                .toList();
        try {
            trusted.subList(0, 2).forEach(ServerProcess::start);
            awaitProblem(coordinator, "store-0: disk_trusted");
            awaitProblem(coordinator, "store-1: disk_trusted");
            trusted.getLast().start();

            awaitValue(trusted, "before store-2");
            assertThat(AshlarCli.run(stores.getFirst().ports().url(), "status", "--check")
                            .output())
                    .contains("remove ASHLAR_TRUST_DISK");
            assertThat(AshlarCli.run(stores.getFirst().ports().url(), "status", "--check")
                            .exit())
                    .isNotZero();
        } finally {
            trusted.forEach(ServerProcess::kill);
        }

        stores.forEach(ServerProcess::start);
        awaitValue(stores, "before store-2");
        cluster.await(
                "health",
                () -> AshlarCli.run(stores.getFirst().ports().url(), "status", "--check")
                                .exit()
                        == 0);
    }

    private void start(String name, ClusterSize size) {
        cluster = LocalCluster.start(
                name, size, (_, environment) -> environment.put("ASHLAR_START_ALONE_AFTER_MS", "1000"));
        cluster.awaitFullyReplicated();
    }

    private void put(ServerProcess store, String value) {
        cluster.await(
                "a write of " + value,
                () -> client.put(store, KEY, value.getBytes(StandardCharsets.UTF_8))
                                        .status()
                                / 100
                        == 2);
    }

    /** Writes until coordinators have saved a mark of a store that is far beyond its snapshot. */
    private void putUntilMarked(ServerProcess through, String value, ServerProcess store, List<ServerProcess> saving) {
        long before = savedPosition(saving.getFirst(), store);
        cluster.await("a saved mark of " + store.name(), () -> {
            put(through, value);
            return saving.stream().allMatch(coordinator -> savedPosition(coordinator, store) > before + 20);
        });
    }

    private long savedPosition(ServerProcess coordinator, ServerProcess store) {
        Path file = cluster.data(coordinator).resolve("marks.json");
        try {
            return !Files.exists(file)
                    ? 0
                    : new ObjectMapper()
                            .readTree(file.toFile())
                            .valueStream()
                            .filter(mark -> mark.path("store").asText().startsWith(store.name() + "."))
                            .mapToLong(mark -> mark.path("log_position").asLong())
                            .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitValue(List<ServerProcess> stores, String value) {
        for (ServerProcess store : stores) {
            cluster.await(
                    "a read from " + store.name(), () -> client.get(store, KEY).status() == 200);
            assertThat(client.get(store, KEY).text()).isEqualTo(value);
        }
    }

    private void awaitProblem(ServerProcess asked, String text) {
        cluster.await(text, () -> cluster.view(asked).stream()
                .flatMap(view -> view.problems().stream())
                .anyMatch(problem -> problem.contains(text)));
    }

    private void snapshot(ServerProcess store) {
        store.freeze();
        overwrite(snapshotOf(store), cluster.data(store));
        store.thaw();
    }

    private void restore(ServerProcess store) {
        overwrite(cluster.data(store), snapshotOf(store));
    }

    private Path snapshotOf(ServerProcess store) {
        return cluster.data(store).resolveSibling(store.name() + "-snapshot");
    }

    /** Files keep their inodes, as on a restored volume, so the store cannot tell that the directory is a copy. */
    private static void overwrite(Path target, Path source) {
        try (Stream<Path> wanted = Files.walk(source)) {
            for (Path path : wanted.toList()) {
                Path copy = target.resolve(source.relativize(path).toString());
                if (Files.isDirectory(path)) {
                    Files.createDirectories(copy);
                } else {
                    Files.write(
                            copy,
                            Files.readAllBytes(path),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.TRUNCATE_EXISTING);
                }
            }
            try (Stream<Path> present = Files.walk(target)) {
                for (Path path : present.toList()) {
                    if (!Files.exists(source.resolve(target.relativize(path).toString()))) {
                        FileTree.delete(path);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
