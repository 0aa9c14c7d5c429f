package dev.ashlar.acceptance.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.common.disk.FileTree;

import static org.assertj.core.api.Assertions.assertThat;

/** Restarts of a store whose data directory has been changed meanwhile. */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BadDisksTest {
    private static final List<String> KEYS =
            IntStream.range(0, 24).mapToObj(i -> "disk/" + i).toList();

    private static final int EXIT_SECONDS_MAX = 120;

    private LocalCluster cluster;
    private StoreClient client;

    @BeforeAll
    void start() {
        cluster = LocalCluster.start("bad-disks", ClusterSize.ONE_COORDINATOR);
        client = new StoreClient();
        KEYS.forEach(key -> cluster.await(
                "a write of " + key,
                () -> client.put(cluster.stores().getFirst(), key, key.getBytes(StandardCharsets.UTF_8))
                                .status()
                        < 300));
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void dataSurvivesCleanStop() {
        ServerProcess store = cluster.stores().getFirst();
        assertThat(store.terminate()).isIn(StoreClient.STOPPED);
        assertThat(store.logTail()).contains("stopped");
        comeBack(store);
    }

    @Test
    void dataDirectoryIsAFile() throws IOException {
        ServerProcess store = cluster.stores().get(1);
        assertThat(store.terminate()).isIn(StoreClient.STOPPED);
        Path data = cluster.data(store);
        Path aside = data.resolveSibling("aside");
        Files.move(data, aside);
        Files.writeString(data, "no directory");
        store.start();
        assertThat(store.awaitExit(EXIT_SECONDS_MAX)).isEqualTo(2);
        assertThat(store.logTail()).contains("the store does not start").contains("is not a directory");
        Files.delete(data);
        Files.move(aside, data);
        comeBack(store);
    }

    @Test
    void damagedDatabaseIsReportedAndDataStaysReadable() throws IOException {
        ServerProcess store = cluster.stores().getLast();
        assertThat(store.terminate()).isIn(StoreClient.STOPPED);
        Path current;
        try (Stream<Path> shards = Files.list(cluster.data(store).resolve("shards"))) {
            current = shards.map(shard -> shard.resolve("CURRENT"))
                    .filter(Files::exists)
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
        byte[] good = Files.readAllBytes(current);
        Files.writeString(current, "MANIFEST-of-nothing\n");
        store.start();
        cluster.await("the damage to be reported", () -> store.logContains("the replica cannot be started"));
        cluster.awaitLeaders();
        allReadable();

        assertThat(store.terminate()).isIn(StoreClient.STOPPED);
        // The file is missing if the replica has been replaced meanwhile.
        if (Files.exists(current)) {
            Files.write(current, good);
        }
        comeBack(store);
    }

    @Test
    void disksUnderEachOthersNameAreRefusedAndNotTouched() throws IOException {
        List<ServerProcess> two = cluster.stores().subList(0, 2);
        two.forEach(store -> assertThat(store.terminateNow()).isIn(StoreClient.STOPPED));
        exchange(two);
        List<List<String>> before = List.of(files(cluster.data(two.get(0))), files(cluster.data(two.get(1))));

        two.forEach(ServerProcess::start);

        two.forEach(store -> assertThat(store.awaitExit(EXIT_SECONDS_MAX)).isEqualTo(2));
        assertThat(lastWords(two.get(0))).contains("belongs to the store store-1, and this process is store-0");
        assertThat(lastWords(two.get(1))).contains("belongs to the store store-0, and this process is store-1");
        assertThat(List.of(files(cluster.data(two.get(0))), files(cluster.data(two.get(1)))))
                .isEqualTo(before);
        exchange(two);
        two.get(0).start();
        comeBack(two.get(1));
    }

    @Test
    void replicasWithoutTheirLogAreRefusedAndNotTouched() throws IOException {
        ServerProcess store = cluster.stores().getLast();
        assertThat(store.terminate()).isIn(StoreClient.STOPPED);
        Path log = cluster.data(store).resolve("wal");
        Path aside = cluster.data(store).resolveSibling("wal-aside");
        Files.move(log, aside);
        List<String> before = files(cluster.data(store));

        store.start();

        assertThat(store.awaitExit(EXIT_SECONDS_MAX)).isEqualTo(2);
        assertThat(lastWords(store)).contains("the log is missing but").contains("replicas are there");
        assertThat(files(cluster.data(store))).isEqualTo(before);
        Files.move(aside, log);
        comeBack(store);
    }

    /** A restored volume snapshot: the votes and the writes since the snapshot are forgotten. */
    @Test
    void olderCopyOfDiskIsRebuilt() throws IOException {
        ServerProcess store = cluster.stores().getLast();
        cluster.awaitFullyReplicated();
        store.kill();
        Path data = cluster.data(store);
        Path copy = data.resolveSibling("copy");
        copyTree(data, copy);
        comeBack(store);
        store.kill();
        FileTree.delete(data);
        Files.move(copy, data);

        store.start();

        cluster.await("it to say so", () -> store.logContains("replicas do not start: this disk is an older copy"));
        becomeFullyReplicatedAgain(store);
    }

    @Test
    void anEmptyMapIsFetchedAgain() throws IOException {
        ServerProcess store = cluster.stores().getLast();
        store.kill();
        Files.writeString(cluster.data(store).resolve("map.json"), "");
        comeBack(store);
        assertThat(store.logContains("The map is fetched again")).isTrue();
    }

    @Test
    void anEmptyIdentityIsTakenFromItsCopy() throws IOException {
        ServerProcess store = cluster.stores().getLast();
        store.kill();
        Files.writeString(cluster.data(store).resolve("disk"), "");
        comeBack(store);
    }

    private void exchange(List<ServerProcess> two) throws IOException {
        Path first = cluster.data(two.get(0));
        Path second = cluster.data(two.get(1));
        Path aside = first.resolveSibling("aside");
        Files.move(first, aside);
        Files.move(second, first);
        Files.move(aside, second);
    }

    /** Every file with its size and time. */
    private static List<String> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> directory.relativize(file) + " "
                            + file.toFile().length() + " " + file.toFile().lastModified())
                    .sorted()
                    .toList();
        }
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path).toString()));
            }
        }
    }

    /** The reason why a store does not start, and the rest of its log: nothing may hide the reason. */
    private static String lastWords(ServerProcess store) {
        String log = store.logTail();
        String words = log.substring(log.lastIndexOf("the store does not start"));
        assertThat(words).doesNotContain("Exception", "\tat ");
        assertThat(words.lines()).hasSizeLessThan(6);
        return words;
    }

    private void becomeFullyReplicatedAgain(ServerProcess store) {
        cluster.awaitReady(store);
        cluster.awaitFullyReplicated();
        allReadable();
    }

    private void comeBack(ServerProcess store) {
        store.start();
        cluster.awaitReady(store);
        cluster.awaitLeaders();
        allReadable();
    }

    private void allReadable() {
        for (ServerProcess store : cluster.stores()) {
            for (String key : KEYS) {
                cluster.await(
                        key + " through " + store.name(),
                        () -> client.get(store, key).text().equals(key));
            }
        }
    }
}
