package dev.ashlar.node.job;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.backup.BackupItem;

import static org.assertj.core.api.Assertions.assertThat;

/** Restores into a simulated store, which keeps keys and can answer 503 or refuse writes. */
class RestoreJobTest {
    private static final String STRANGE = "b/ü %?#+";

    @TempDir
    Path directory;

    private final Map<String, String> keys = new ConcurrentSkipListMap<>();
    private final AtomicInteger unavailable = new AtomicInteger();
    private final AtomicInteger puts = new AtomicInteger();
    private final AtomicInteger requests = new AtomicInteger();
    /** Content type and time to live of each key in a batch. */
    private final Map<String, String> forms = new ConcurrentSkipListMap<>();

    private final AtomicInteger batches = new AtomicInteger();
    private final AtomicInteger singlePuts = new AtomicInteger();
    private volatile String unavailableInBatches = "";
    private volatile boolean everyOther;
    private volatile int refusesPutsFrom = Integer.MAX_VALUE;
    private HttpServer store;

    @BeforeEach
    void start() throws IOException {
        store = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        store.createContext("/v1/kv", this::answer);
        store.createContext("/v1/batch", this::answer);
        store.start();
        Files.write(
                directory.resolve("ashlar-2.backup"),
                BackupJobTest.backup(
                        item("a", "1", 0),
                        item(RestoreJob.MARK, "done old", 0),
                        item(STRANGE, "2", 0),
                        item("c", "3", 60_000)));
        Files.write(directory.resolve("ashlar-1.backup"), BackupJobTest.backup(item("old", "0", 0)));
        Files.writeString(directory.resolve("ashlar-3.backup.part"), "half");
    }

    @AfterEach
    void stop() {
        store.stop(0);
    }

    @Test
    void newestBackupIsRestoredOnceAndNeverAgain() {
        unavailable.set(2);
        assertThat(run(directory)).isZero();
        assertThat(keys)
                .containsEntry("a", "1")
                .containsEntry(STRANGE, "2")
                .containsEntry("c", "3")
                .containsEntry(RestoreJob.MARK, "done ashlar-2.backup, 3 keys")
                .hasSize(4);
        assertThat(forms).containsEntry("a", "text/plain for ever").containsEntry("c", "text/plain 60000ms");
        keys.remove("a");
        keys.put("c", "changed");
        assertThat(run(directory)).as("the Job comes back").isZero();
        assertThat(keys).doesNotContainKey("a").containsEntry("c", "changed");
    }

    /**
     * Regression: the newest backup was chosen by name, and an old {@code recovered.backup} won against the last
     * nightly one.
     */
    @Test
    void theNewestIsTheOneThatWasBegunLastWhateverItsName() throws IOException {
        Files.write(directory.resolve("recovered.backup"), BackupJobTest.backup(7, item("a", "recovered", 0)));
        Files.write(directory.resolve("ashlar-4.backup"), BackupJobTest.backup(8, item("a", "later", 0)));
        assertThat(run(directory)).isZero();
        assertThat(keys).containsEntry("a", "later").containsEntry(RestoreJob.MARK, "done ashlar-4.backup, 1 keys");

        keys.clear();
        Files.write(directory.resolve("recovered.backup"), BackupJobTest.backup(9, item("a", "recovered again", 0)));
        assertThat(run(directory)).isZero();
        assertThat(keys).containsEntry("a", "recovered again");
    }

    @Test
    void oneThatDoesNotSayWhenItWasBegunIsNamedAndNothingIsRestored() throws IOException {
        Files.writeString(directory.resolve("copied.backup"), "half");
        assertThat(run(directory)).isEqualTo(3);
        assertThat(keys).isEmpty();
        assertThat(run(directory.resolve("ashlar-2.backup")))
                .as("the file that is meant")
                .isZero();
    }

    /** Regression: the restore took the backup of the new, empty cluster and said "done, 0 keys". */
    @Test
    void backupsOfAnEmptyOrHalfFilledClusterArePassedOver() throws IOException {
        Files.write(directory.resolve("ashlar-4.backup"), BackupJobTest.backup(8));
        Files.write(
                directory.resolve("ashlar-5.backup"),
                BackupJobTest.backup(9, item(RestoreJob.MARK, "done x, 0 keys", 0)));
        Files.write(
                directory.resolve("ashlar-6.backup"),
                BackupJobTest.backup(10, item("a", "1", 0), item(RestoreJob.MARK, "begun ashlar-2.backup", 0)));
        assertThat(run(directory)).isZero();
        assertThat(keys).containsEntry(RestoreJob.MARK, "done ashlar-2.backup, 3 keys");
    }

    /** Regression: the restore took the backup of the new, empty cluster and said "done, 0 keys". */
    @Test
    void backupsWithoutAnyKeyAreNoSuccess() throws IOException {
        Path empty = Files.createDirectory(directory.resolve("empty"));
        Files.write(empty.resolve("ashlar-4.backup"), BackupJobTest.backup());
        assertThat(run(empty)).isEqualTo(3);
        assertThat(keys).isEmpty();
    }

    @Test
    void keysGoInBatchesAndOneThatFailsThereIsSentAlone() throws IOException {
        BackupItem[] items = IntStream.range(0, 5_000)
                .mapToObj(i -> item("key/%04d".formatted(i), "value " + i, 0))
                .toArray(BackupItem[]::new);
        Path file = Files.write(directory.resolve("many.backup"), BackupJobTest.backup(items));
        unavailableInBatches = "key/0777";

        assertThat(run(file)).isZero();

        assertThat(keys).hasSize(5_001).containsEntry("key/0777", "value 777").containsEntry("key/4999", "value 4999");
        assertThat(batches).hasValueLessThan(25);
        assertThat(singlePuts).as("that key, and the mark at the end").hasValue(2);
    }

    @Test
    void clusterThatHoldsKeysIsRefused() {
        keys.put("somebody", "else");
        assertThat(run(directory)).isEqualTo(3);
        assertThat(keys).hasSize(1);
    }

    @Test
    void interruptedRestoreGoesOn() {
        refusesPutsFrom = 3;
        assertThat(run(directory)).isNotZero();
        assertThat(keys).containsKey("a").doesNotContainKey("c");
        refusesPutsFrom = Integer.MAX_VALUE;
        assertThat(run(directory)).isZero();
        assertThat(keys).containsEntry("c", "3").containsEntry(RestoreJob.MARK, "done ashlar-2.backup, 3 keys");
    }

    /** Regression: a backup made during an interrupted restore prevented that restore from continuing. */
    @Test
    void interruptedRestoreContinuesWithItsFile() throws IOException {
        refusesPutsFrom = 3;
        assertThat(run(directory)).isNotZero();
        refusesPutsFrom = Integer.MAX_VALUE;
        Files.write(directory.resolve("ashlar-4.backup"), BackupJobTest.backup(8, item("a", "1", 0)));
        assertThat(run(directory)).isZero();
        assertThat(keys).containsEntry("c", "3").containsEntry(RestoreJob.MARK, "done ashlar-2.backup, 3 keys");
    }

    @Test
    void interruptedRestoreNeedsItsOwnFile() throws IOException {
        keys.put(RestoreJob.MARK, "begun ashlar-0.backup");
        assertThat(run(directory)).isEqualTo(3);
        assertThat(run(directory.resolve("ashlar-2.backup"))).isEqualTo(3);
        assertThat(keys).hasSize(1);
    }

    /** Regression: five minutes after its start, a restore took a single 503 for a final refusal. */
    @Test
    void unavailableStoresEndOnlyTheAttempt() {
        unavailable.set(Integer.MAX_VALUE);
        assertThat(run(directory, "0")).as("try again").isEqualTo(1);
    }

    /** Regression: five minutes after its start, a restore took a single 503 for a final refusal. */
    @Test
    void waitingTimeAppliesToEachRequest() {
        unavailable.set(3);
        everyOther = true;
        assertThat(run(directory, "2")).isZero();
    }

    @Test
    void existingKeyIsNotOverwritten() {
        refusesPutsFrom = 3;
        assertThat(run(directory)).isNotZero();
        refusesPutsFrom = Integer.MAX_VALUE;
        keys.put("c", "mine");
        assertThat(run(directory)).isEqualTo(3);
        assertThat(keys).containsEntry("c", "mine");
    }

    @Test
    void damagedBackupIsRefusedBeforeAnythingIsSent() throws IOException {
        Path file = directory.resolve("ashlar-2.backup");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        assertThat(run(directory)).isNotZero();
        assertThat(keys).isEmpty();
    }

    @Test
    void folderWithoutBackupIsRefused() throws IOException {
        assertThat(run(Files.createDirectory(directory.resolve("empty")))).isEqualTo(3);
    }

    private int run(Path path) {
        return run(path, "20");
    }

    private int run(Path path, String waitS) {
        return RestoreJob.run(
                path,
                Map.of(
                        "ASHLAR_STORE_URL",
                        "http://127.0.0.1:" + store.getAddress().getPort(),
                        "ASHLAR_WAIT_S",
                        waitS));
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        byte[] sent = exchange.getRequestBody().readAllBytes();
        int status;
        String body = "";
        if (!(everyOther && requests.incrementAndGet() % 2 == 0) && unavailable.getAndDecrement() > 0) {
            status = 503;
        } else if (path.equals("/v1/kv")) {
            status = 200;
            body = keys.isEmpty() ? "{\"items\":[]}" : "{\"items\":[{\"key\":\"x\"}]}";
        } else if (path.equals("/v1/batch")) {
            status = 207;
            body = batch(sent);
        } else {
            String key = path.substring("/v1/kv/".length());
            if (exchange.getRequestMethod().equals("GET")) {
                status = keys.containsKey(key) ? 200 : 404;
                body = keys.getOrDefault(key, "");
            } else {
                singlePuts.incrementAndGet();
                status = put(key, sent, exchange.getRequestHeaders().containsKey("If-None-Match"));
            }
        }
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private String batch(byte[] request) throws IOException {
        batches.incrementAndGet();
        StringJoiner answers = new StringJoiner(",", "{\"items\":[", "]}");
        for (JsonNode item : new ObjectMapper().readTree(request).path("items")) {
            String key = item.path("key").asText();
            forms.put(
                    key,
                    item.path("content_type").asText() + " " + item.path("ttl").asText("for ever"));
            int status = key.equals(unavailableInBatches)
                    ? 503
                    : put(
                            key,
                            item.path("value").binaryValue(),
                            item.path("absent").asBoolean());
            answers.add("{\"status\":" + status + "}");
        }
        return answers.toString();
    }

    private int put(String key, byte[] value, boolean onlyIfAbsent) {
        if (onlyIfAbsent && keys.containsKey(key)) {
            return 412;
        }
        if (puts.incrementAndGet() >= refusesPutsFrom) {
            return 413;
        }
        keys.put(key, new String(value, StandardCharsets.UTF_8));
        return 201;
    }

    private static BackupItem item(String key, String value, long ttlMs) {
        return new BackupItem(key, value.getBytes(StandardCharsets.UTF_8), "text/plain", 1, 1, ttlMs);
    }
}
