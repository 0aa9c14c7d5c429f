package dev.ashlar.acceptance.api;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.SmallDisk;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Faults of the disk: a store on a real file system of 64 MiB that becomes full or read-only, or holds data of a newer
 * version (S1, S8, S9).
 */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DiskFaultTest {
    private static final int EXIT_REFUSED = 2;
    private static final int VALUES = 100;
    private static final int EXIT_SECONDS_MAX = 120;

    private final Map<String, String> acknowledged = new LinkedHashMap<>();
    private Optional<SmallDisk> disk = Optional.empty();
    private LocalCluster cluster;
    private Api api;
    private ServerProcess store;

    @BeforeAll
    void start() {
        disk = SmallDisk.mount();
        Assumptions.assumeTrue(disk.isPresent(), "needs the right to mount a tmpfs");
        cluster = LocalCluster.start("disk-fault", new ClusterSize(1, 1, 1), (name, environment) -> {
            if (name.startsWith("store-")) {
                disk().use(name, environment);
            }
        });
        api = new Api(cluster);
        store = cluster.stores().getFirst();
    }

    @AfterAll
    void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
        if (disk.isPresent()) {
            disk().close();
        }
    }

    private SmallDisk disk() {
        return disk.orElseThrow();
    }

    @Test
    void fullDiskRefusesWritesAndServesReadsUntilSpaceIsFree() throws Exception {
        write("before");
        disk().fill();
        cluster.await("writes to be refused", () -> put("until-full").problem().equals("503 disk_full"));

        for (int i = 0; i < VALUES; i++) {
            Answer refused = put("full/" + i);
            assertThat(refused.problem()).isEqualTo("503 disk_full");
            assertThat(Integer.parseInt(refused.header("Retry-After"))).isPositive();
        }
        everyAcknowledgedValueIsThere();
        assertThat(cluster.view(store).orElseThrow().problems()).anyMatch(problem -> problem.startsWith("disk_full"));
        cluster.await(
                "the status to say that writes fail",
                () -> cluster.view(store).orElseThrow().health().equals("unavailable"));

        disk().makeRoom();
        cluster.await("writes to be taken again", () -> put("room").status() < 300);
        cluster.await(
                "the alarm to clear itself",
                () -> cluster.view(store).orElseThrow().health().equals("ok"));
        write("after");
        store.kill();
        restart();
        everyAcknowledgedValueIsThere();
    }

    @Test
    void storeStartedOnFullDiskServesOnceSpaceIsFree() throws Exception {
        write("before-restart");
        disk().fill();
        cluster.await(
                "writes to be refused", () -> put("until-full-again").problem().equals("503 disk_full"));
        store.kill();
        // The files that the dead process had open are free space again.
        disk().fill();
        store.start();
        cluster.await("the store to answer", () -> cluster.view(store).isPresent());

        disk().makeRoom();
        cluster.awaitReady(store);
        everyAcknowledgedValueIsThere();
        cluster.await(
                "writes to be taken again", () -> put("room-after-restart").status() < 300);
    }

    @Test
    void aReadOnlyDiskRefusesToStartAndSaysSo() throws Exception {
        write("read-only");
        store.terminate();
        disk().readOnly(true);
        try {
            store.start();
            assertThat(store.awaitExit(EXIT_SECONDS_MAX)).isEqualTo(EXIT_REFUSED);
            assertThat(store.logTail()).contains("cannot be used").contains("Read-only file system");
        } finally {
            disk().readOnly(false);
        }
        restart();
        everyAcknowledgedValueIsThere();
    }

    @Test
    void dataOfANewerFormatIsRefusedAndLeftAlone() throws Exception {
        write("format");
        store.terminate();
        Path identity = disk().path().resolve(store.name()).resolve("disk");
        String ours = Files.readString(identity);
        String newer = ours.replaceFirst("format=\\d+", "format=99");
        Files.writeString(identity, newer);
        store.start();
        assertThat(store.awaitExit(EXIT_SECONDS_MAX)).isEqualTo(EXIT_REFUSED);
        assertThat(store.logTail()).contains("written by a newer version");
        assertThat(identity).hasContent(newer);
        Files.writeString(identity, ours);
        restart();
        everyAcknowledgedValueIsThere();
    }

    private void restart() {
        store.start();
        cluster.awaitReady(store);
    }

    private void write(String prefix) {
        for (int i = 0; i < VALUES; i++) {
            assertThat(put(prefix + "/" + i).status()).isBetween(200, 201);
        }
    }

    private Answer put(String key) {
        String value = (key + " ").repeat(200);
        Answer answer = api.put(store, "/v1/kv/" + key, value);
        if (answer.status() < 300) {
            acknowledged.put(key, value);
        }
        return answer;
    }

    private void everyAcknowledgedValueIsThere() {
        acknowledged.forEach((key, value) ->
                assertThat(api.get(store, "/v1/kv/" + key).text()).as(key).isEqualTo(value));
    }
}
