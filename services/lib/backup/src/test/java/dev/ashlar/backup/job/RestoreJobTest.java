package dev.ashlar.backup.job;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.backup.FakeCluster;
import dev.ashlar.backup.FakeS3;
import dev.ashlar.backup.Samples;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.common.backup.BackupItem;

import static dev.ashlar.backup.Samples.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

/** Restores into a simulated store, which keeps keys and can answer 503 or refuse writes. */
class RestoreJobTest {
    private static final String STRANGE = "b/ü %?#+";

    @TempDir
    Path directory;

    private final FakeCluster store = new FakeCluster();
    private final Map<String, String> keys = store.keys;
    private final Map<String, String> settings = new HashMap<>();

    @BeforeEach
    void start() throws IOException {
        Files.write(
                directory.resolve("ashlar-2.backup"),
                Samples.backup(
                        item("a", "1", 0),
                        item(Contents.RESTORE_MARK, "done old", 0),
                        item(STRANGE, "2", 0),
                        item("c", "3", 60_000)));
        Files.write(directory.resolve("ashlar-1.backup"), Samples.backup(item("old", "0", 0)));
        Files.writeString(directory.resolve("ashlar-3.backup.part"), "half");
    }

    @AfterEach
    void stop() {
        store.close();
    }

    @Test
    void newestBackupIsRestoredOnceAndNeverAgain() {
        store.unavailable.set(2);
        assertThat(run(directory)).isZero();
        assertThat(keys)
                .containsEntry("a", "1")
                .containsEntry(STRANGE, "2")
                .containsEntry("c", "3")
                .containsEntry(Contents.RESTORE_MARK, "done ashlar-2.backup, 3 keys")
                .hasSize(4);
        assertThat(store.forms).containsEntry("a", "text/plain for ever").containsEntry("c", "text/plain 60000ms");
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
        Files.write(directory.resolve("recovered.backup"), Samples.backup(7, item("a", "recovered", 0)));
        Files.write(directory.resolve("ashlar-4.backup"), Samples.backup(8, item("a", "later", 0)));
        assertThat(run(directory)).isZero();
        assertThat(keys)
                .containsEntry("a", "later")
                .containsEntry(Contents.RESTORE_MARK, "done ashlar-4.backup, 1 keys");

        keys.clear();
        Files.write(directory.resolve("recovered.backup"), Samples.backup(9, item("a", "recovered again", 0)));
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
        Files.write(directory.resolve("ashlar-4.backup"), Samples.backup(8));
        Files.write(
                directory.resolve("ashlar-5.backup"),
                Samples.backup(9, item(Contents.RESTORE_MARK, "done x, 0 keys", 0)));
        Files.write(
                directory.resolve("ashlar-6.backup"),
                Samples.backup(10, item("a", "1", 0), item(Contents.RESTORE_MARK, "begun ashlar-2.backup", 0)));
        assertThat(run(directory)).isZero();
        assertThat(keys).containsEntry(Contents.RESTORE_MARK, "done ashlar-2.backup, 3 keys");
    }

    /** Regression: the restore took the backup of the new, empty cluster and said "done, 0 keys". */
    @Test
    void backupsWithoutAnyKeyAreNoSuccess() throws IOException {
        Path empty = Files.createDirectory(directory.resolve("empty"));
        Files.write(empty.resolve("ashlar-4.backup"), Samples.backup());
        assertThat(run(empty)).isEqualTo(3);
        assertThat(keys).isEmpty();
    }

    @Test
    void keysGoInBatchesAndOneThatFailsThereIsSentAgain() throws IOException {
        BackupItem[] items = IntStream.range(0, 5_000)
                .mapToObj(i -> item("key/%04d".formatted(i), "value " + i, 0))
                .toArray(BackupItem[]::new);
        Path file = Files.write(directory.resolve("many.backup"), Samples.backup(items));
        store.unavailableOnce.add("key/0777");

        assertThat(run(file)).isZero();

        assertThat(keys).hasSize(5_001).containsEntry("key/0777", "value 777").containsEntry("key/4999", "value 4999");
        assertThat(store.unavailableOnce).isEmpty();
        assertThat(store.writes).filteredOn("batch"::equals).hasSizeLessThan(25);
    }

    @Test
    void clusterThatHoldsKeysIsRefused() {
        keys.put("somebody", "else");
        assertThat(run(directory)).isEqualTo(3);
        assertThat(keys).hasSize(1);
    }

    @Test
    void interruptedRestoreGoesOn() {
        store.refusesPutsFrom = 3;
        assertThat(run(directory)).isNotZero();
        assertThat(keys).containsKey("a").doesNotContainKey("c");
        store.refusesPutsFrom = Integer.MAX_VALUE;
        assertThat(run(directory)).isZero();
        assertThat(keys).containsEntry("c", "3").containsEntry(Contents.RESTORE_MARK, "done ashlar-2.backup, 3 keys");
    }

    @Test
    void theNextAttemptClosesTheKeysIfTheFirstOneHasOnlyWrittenItsMark() {
        store.failsToClose = true;
        assertThat(run(directory)).isEqualTo(1);
        assertThat(keys).containsOnlyKeys(Contents.RESTORE_MARK);
        store.failsToClose = false;

        assertThat(run(directory)).isZero();

        assertThat(store.writesWhileClosed).containsExactly("batch", "default: revision");
        assertThat(store.isClosed).isFalse();
    }

    /** Regression: a backup made during an interrupted restore prevented that restore from continuing. */
    @Test
    void interruptedRestoreContinuesWithItsFile() throws IOException {
        store.refusesPutsFrom = 3;
        assertThat(run(directory)).isNotZero();
        store.refusesPutsFrom = Integer.MAX_VALUE;
        Files.write(directory.resolve("ashlar-4.backup"), Samples.backup(8, item("a", "1", 0)));
        assertThat(run(directory)).isZero();
        assertThat(keys).containsEntry("c", "3").containsEntry(Contents.RESTORE_MARK, "done ashlar-2.backup, 3 keys");
    }

    @Test
    void anAttemptThatLacksOnlyItsLastMarkRevivesNothingAndCountsLeasedKeys() throws IOException {
        Path file = Files.write(
                directory.resolve("leased.backup"),
                Samples.backup(
                        item("deleted", "1"),
                        Samples.keyRow("deleted", "1", 0),
                        item("leader", "2"),
                        Samples.keyRow("leader", "2", 7),
                        Samples.leaseRow(7, 5),
                        Samples.revisionRow(3)));
        store.keyspacesRestored.add("default");
        keys.putAll(Map.of(Contents.RESTORE_MARK, "begun leased.backup", "leader", "2"));

        assertThat(run(file)).isZero();

        assertThat(keys).isEqualTo(Map.of(Contents.RESTORE_MARK, "done leased.backup, 1 keys", "leader", "2"));
    }

    /** Regression: the Job closed the keys of a cluster that served, and brought the deleted key back. */
    @Test
    void aStaleMarkWithoutAKeyspaceRevivesNothing() {
        store.shards = 3;
        keys.putAll(Map.of(Contents.RESTORE_MARK, "begun ashlar-2.backup", STRANGE, "2"));

        assertThat(run(directory)).isEqualTo(3);
        assertThat(store.writes).isEmpty();

        keys.put("a", "changed");
        assertThat(run(directory)).isZero();
        assertThat(store.writes).containsExactly("put");
    }

    /** Regression: a second restore found the mark of the first, restored nothing, and ended with exit code 0. */
    @Test
    void theMarkOfAnotherFileIsNoSuccess() {
        assertThat(run(directory.resolve("ashlar-1.backup"))).isZero();

        assertThat(run(directory.resolve("ashlar-2.backup"))).isEqualTo(3);

        assertThat(keys).containsOnlyKeys("old", Contents.RESTORE_MARK);
        assertThat(run(directory.resolve("ashlar-1.backup"))).isZero();
    }

    @Test
    void closedKeysAreNotRestoredWhateverTheMarkSays() {
        store.isClosed = true;
        keys.put(Contents.RESTORE_MARK, "done ashlar-2.backup, 3 keys");

        assertThat(run(directory)).isEqualTo(3);
    }

    @Test
    void interruptedRestoreNeedsItsOwnFile() throws IOException {
        keys.put(Contents.RESTORE_MARK, "begun ashlar-0.backup");
        assertThat(run(directory)).isEqualTo(3);
        assertThat(run(directory.resolve("ashlar-2.backup"))).isEqualTo(3);
        assertThat(keys).hasSize(1);
    }

    /** Regression: five minutes after its start, a restore took a single 503 for a final refusal. */
    @Test
    void unavailableStoresEndOnlyTheAttempt() {
        store.unavailable.set(Integer.MAX_VALUE);
        assertThat(run(directory, "1")).as("try again").isEqualTo(1);
    }

    /** Regression: five minutes after its start, a restore took a single 503 for a final refusal. */
    @Test
    void waitingTimeAppliesToEachRequest() {
        store.unavailable.set(3);
        store.everyOtherIsServed = true;
        assertThat(run(directory, "3")).isZero();
    }

    @Test
    void existingKeyIsNotOverwritten() {
        store.refusesPutsFrom = 3;
        assertThat(run(directory)).isNotZero();
        store.refusesPutsFrom = Integer.MAX_VALUE;
        keys.put("c", "mine");
        assertThat(run(directory)).isEqualTo(3);
        assertThat(keys).containsEntry("c", "mine").containsEntry(STRANGE, "2");
    }

    @Test
    void damagedBackupIsRefusedBeforeAnythingIsSent() throws IOException {
        Path file = directory.resolve("ashlar-2.backup");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        assertThat(run(directory)).isEqualTo(3);
        assertThat(keys).isEmpty();
    }

    @Test
    void folderWithoutBackupIsRefused() throws IOException {
        assertThat(run(Files.createDirectory(directory.resolve("empty")))).isEqualTo(3);
    }

    @Test
    void aJobWaitsUntilTheClusterHasMigrated() throws IOException {
        Files.write(
                directory.resolve("ashlar-4.backup"),
                Samples.backup(8, Samples.keyRow("a", "1", 0), Samples.revisionRow(2)));
        store.migrating.set(2);

        assertThat(run(directory)).isZero();

        assertThat(store.writes).containsSubsequence("default: begin", "default: key", "default: revision");
    }

    /** Regression: the bucket's newest backup was chosen by name, and an old one with a chosen name won. */
    @Test
    void theBucketGivesItsNewestBackupWithKeysUnlessTheRestoreHasBegunWithAnother() throws IOException {
        try (FakeS3 s3 = new FakeS3()) {
            settings.putAll(s3.settings());
            s3.objects.put("team a/ashlar-before-upgrade.backup", Samples.backup(5, item("a", "named")));
            s3.objects.put("team a/ashlar-6.backup", Samples.backup(6, item("a", "nightly")));
            s3.objects.put("team a/ashlar-7.backup", Samples.backup(7));
            assertThat(run(directory)).isZero();
            assertThat(keys).containsEntry("a", "nightly");
            assertThat(Files.getPosixFilePermissions(directory.resolve("ashlar-6.backup")))
                    .doesNotContain(PosixFilePermission.OTHERS_READ);
            assertThat(directory.resolve("ashlar-before-upgrade.backup")).doesNotExist();

            keys.clear();
            keys.put(Contents.RESTORE_MARK, "begun ashlar-before-upgrade.backup");
            assertThat(run(directory)).isZero();
            assertThat(keys).containsEntry("a", "named");

            keys.put(Contents.RESTORE_MARK, "begun ../ashlar-6.backup");
            assertThat(run(directory)).isEqualTo(3);
        }
    }

    @Test
    void aPartialBackupIsRestoredOnlyByItsName() throws IOException {
        Path partial =
                Files.write(directory.resolve("ashlar-9.backup"), Samples.partialBackup(9, item("a", "partial")));

        assertThat(run(directory)).isZero();
        assertThat(keys).containsEntry("a", "1");

        keys.clear();
        assertThat(run(partial)).isZero();
        assertThat(keys).containsEntry("a", "partial");
    }

    @Test
    void theNextAttemptSendsTheKeysThatAKeyspaceLacks() throws IOException {
        Path file = Files.write(
                directory.resolve("team.backup"),
                Samples.backup(BackupItem.keyspace("team", 0, 0), Samples.keyRow("a", "1", 0), Samples.revisionRow(2)));
        store.droppedRows.set(1);

        assertThat(run(file)).isEqualTo(1);
        assertThat(store.isClosed).isTrue();

        assertThat(run(file)).isZero();
        assertThat(keys.get(Contents.RESTORE_MARK)).startsWith("done");
    }

    @Test
    void aVerificationNamesTheBackupThatARestoreTakesAndWritesNothing() throws IOException {
        try (FakeS3 s3 = new FakeS3()) {
            settings.putAll(s3.settings());
            settings.put("ASHLAR_STORE_URL", store.url());
            s3.objects.put("team a/ashlar-6.backup", Samples.backup(6_000, item("a", "1"), item("b", "2")));
            s3.objects.put("team a/ashlar-7.backup", Samples.backup(7_000));
            PrintStream original = System.out;
            ByteArrayOutputStream log = new ByteArrayOutputStream();

            System.setOut(new PrintStream(log, true, StandardCharsets.UTF_8));
            try {
                assertThat(verify(directory)).isZero();
            } finally {
                System.setOut(original);
            }

            assertThat(log.toString(StandardCharsets.UTF_8))
                    .contains("restore: verified " + directory.resolve("ashlar-6.backup")
                            + " with 2 keys, made at 1970-01-01T00:00:06Z");
            assertThat(keys).isEmpty();
        }
    }

    @Test
    void theReportsTellAVerificationARestoreAndAnEarlierRestoreApart() throws IOException {
        settings.put("ASHLAR_STORE_URL", store.url());

        assertThat(report("restore", directory.toString(), "--verify"))
                .startsWith("""
                {"result":"verified","file":"%s","summary":"with 4 keys, """.formatted(directory.resolve("ashlar-2.backup")));
        assertThat(report("restore", directory.toString())).isEqualTo("{\"result\":\"restored\"}");
        assertThat(report("restore", directory.toString())).isEqualTo("{\"result\":\"restored_earlier\"}");
    }

    private String report(String... arguments) throws IOException {
        JobReport report = new JobReport();
        assertThat(JobCommand.run(arguments, settings, (_, _) -> fail("a logical backup needs no conversion"), report))
                .isZero();
        return report.json();
    }

    @Test
    void aVerificationFailsWithoutAnIntactBackupThatHasKeys() throws IOException {
        Path empty = Files.createDirectory(directory.resolve("empty"));
        assertThat(verify(empty)).isEqualTo(3);
        assertThat(verify(empty.resolve("missing.backup"))).isEqualTo(3);
        assertThat(verify(Files.write(empty.resolve("ashlar-4.backup"), Samples.backup())))
                .isEqualTo(3);

        Path newest = directory.resolve("ashlar-2.backup");
        byte[] bytes = Files.readAllBytes(newest);
        Files.write(newest, Arrays.copyOf(bytes, bytes.length - 1));
        assertThat(verify(directory)).isEqualTo(3);
    }

    /** The fake bucket gives each object the time 15. */
    @Test
    void anUnreadableObjectStopsARestoreOnlyIfItMayBeTheNewest() throws IOException {
        try (FakeS3 s3 = new FakeS3()) {
            settings.putAll(s3.settings());
            s3.objects.put("team a/ashlar-6.backup", Samples.backup(6, item("a", "locked")));
            s3.unreadable.put("team a/ashlar-6.backup", FakeS3.error(403, "AccessDenied"));

            assertThat(JobCommand.run(new String[] {"restore", directory.toString(), "--list"}, settings))
                    .isZero();
            assertThat(run(directory)).isEqualTo(3);
            assertThat(keys).isEmpty();

            s3.objects.put("team a/ashlar-20.backup", Samples.backup(20, item("a", "newest")));
            assertThat(run(directory)).isZero();
            assertThat(keys).containsEntry("a", "newest");
        }
    }

    @Test
    void anUnreadableCopyDoesNotMakeItsFileTheNewest() throws IOException {
        try (FakeS3 s3 = new FakeS3()) {
            settings.putAll(s3.settings());
            s3.objects.put("team a/ashlar-1.backup", Files.readAllBytes(directory.resolve("ashlar-1.backup")));
            s3.unreadable.put("team a/ashlar-1.backup", FakeS3.error(403, "AccessDenied"));

            assertThat(run(directory)).isZero();

            assertThat(keys).containsEntry("a", "1");
        }
    }

    @Test
    void aWrongSettingIsRefusedBeforeTheFirstRequest() {
        settings.put("ASHLAR_SEPARATE_APIS", "ture");
        store.unavailable.set(1);

        assertThat(run(directory)).isEqualTo(3);

        assertThat(store.unavailable).hasValue(1);
    }

    private int verify(Path path) {
        return JobCommand.run(new String[] {"restore", path.toString(), "--verify"}, settings);
    }

    private int run(Path path) {
        return run(path, "20");
    }

    private int run(Path path, String waitS) {
        settings.putAll(Map.of("ASHLAR_STORE_URL", store.url(), "ASHLAR_WAIT_S", waitS));
        return JobCommand.run(new String[] {"restore", path.toString()}, settings);
    }
}
