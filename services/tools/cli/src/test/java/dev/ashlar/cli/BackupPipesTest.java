package dev.ashlar.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.ShardSection;

import static org.assertj.core.api.Assertions.assertThat;

/** A backup in a pipe: {@code ashlar backup - | ... | ashlar restore -}. */
class BackupPipesTest {
    private static final byte[] SAVED = "saved".getBytes(StandardCharsets.UTF_8);

    private final FakeStore store = new FakeStore();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @AutoClose
    private final FakeStore bucket = new FakeStore();

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void standardOutputHasTheBackupAndNothingElse() throws Exception {
        byte[] backup = backup("a");
        store.answers(backup);

        assertThat(ashlar(new byte[0], "backup", "-")).isZero();

        assertThat(out.toByteArray()).isEqualTo(backup);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("complete, cluster c-1, 1 shard, 1 key");
    }

    @Test
    void aBackupThatEndsTooEarlyIsAnErrorInAPipeToo() throws Exception {
        byte[] backup = backup("a");
        store.answers(Arrays.copyOf(backup, backup.length - 10));

        assertThat(ashlar(new byte[0], "backup", "-")).isEqualTo(3);
    }

    @Test
    void aBackupWhoseReaderHasGoneIsNotWhole() throws Exception {
        store.answers(backup("a"));
        OutputStream gone = new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                throw new IOException("Broken pipe");
            }
        };

        assertThat(ashlar(new StandardStream(gone), new byte[0], "backup", "-")).isEqualTo(3);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("no backup was made");
    }

    @Test
    void standardInputIsCheckedAndRestored() throws Exception {
        emptyCluster()
                .answers(200, "{\"above\":1}")
                .answers(200, "{\"closed\":true}")
                .answers(200, "{\"items\":[{\"status\":201,\"key\":\"a\",\"revision\":1}],\"failed\":0}");

        assertThat(ashlar(backup("a"), "restore", "-"))
                .as(err.toString(StandardCharsets.UTF_8))
                .isZero();

        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("restored 1 key\n");
        assertThat(err.toString(StandardCharsets.UTF_8)).doesNotContain("note:");
    }

    @Test
    void aKeyThatAnAttemptWithoutAnAnswerHasCreatedCountsAsRestored() throws Exception {
        secondAttemptFindsTheKey().answers(200, "saved", "Content-Type", "text/plain");

        assertThat(ashlar(backup("a", SAVED), "restore", "-")).isZero();

        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("restored 1 key\n");
    }

    @Test
    void aKeyThatAnotherClientHasCreatedEndsTheRestore() throws Exception {
        secondAttemptFindsTheKey().answers(200, "other", "Content-Type", "text/plain");

        assertThat(ashlar(backup("a", SAVED), "restore", "-")).isEqualTo(3);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains("the key a already exists with another value");
    }

    @Test
    void aKeyThatCannotBeComparedIsNoReasonToBeginAnew() throws Exception {
        secondAttemptFindsTheKey().refuses(500, "internal", "the disk has failed");

        assertThat(ashlar(backup("a", SAVED), "restore", "-")).isEqualTo(3);

        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("the disk has failed", "continue with --resume")
                .doesNotContain("another value");
    }

    /** The responses to the checks of a restore: the shards, default is empty, the keys are open, and there are none. */
    private FakeStore emptyCluster() {
        return store.answers(200, "{\"shards\":[{},{}]}")
                .answers(200, "{\"keyspaces\":[]}")
                .answers(200, "")
                .answers(200, "{\"items\":[],\"cursor\":null}")
                .answers(200, "{\"items\":[],\"cursor\":null}");
    }

    private FakeStore secondAttemptFindsTheKey() {
        return emptyCluster()
                .answers(200, "{\"above\":1}")
                .answers(200, "{\"closed\":true}")
                .answers(207, "{\"items\":[{\"status\":504,\"code\":\"timeout\"}],\"failed\":1}")
                .answers(207, "{\"items\":[{\"status\":412,\"code\":\"revision_mismatch\"}],\"failed\":1}");
    }

    @Test
    void jsonIsKept() throws Exception {
        assertThat(ashlar(backup("a"), "backup", "--verify", "-", "-o", "json")).isZero();
        emptyCluster()
                .refuses(409, "conflict", "the shard is not new")
                .answers(200, "{\"closed\":true}")
                .answers(200, "{\"items\":[{\"status\":201,\"key\":\"a\",\"revision\":1}],\"failed\":0}");
        assertThat(ashlar(backup("a"), "restore", "-", "-o", "json")).isZero();

        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("""
                        {"file":"-","cluster_id":"c-1","shards":1,"keys":1}
                        {"restored":1,"were_there":0}
                        """);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("start over", "the shard is not new");
    }

    @Test
    void aCutBackupOnStandardInputIsRefusedBeforeAnythingIsSent() throws Exception {
        byte[] backup = backup("a");

        assertThat(ashlar(Arrays.copyOf(backup, backup.length - 10), "restore", "-"))
                .isEqualTo(3);

        assertThat(store.asked).isEmpty();
    }

    @Test
    void standardInputCanBeVerified() throws Exception {
        assertThat(ashlar(backup("a"), "backup", "--verify", "-")).isZero();
        assertThat(ashlar(new byte[3], "backup", "--verify", "-")).isEqualTo(3);
    }

    @Test
    void keysOfABackupAreExportedWithoutAskingTheCluster() throws Exception {
        byte[] backup = backup("app/db", SAVED);

        assertThat(ashlar(backup, "export", "--from", "-", "app/")).isZero();
        assertThat(ashlar(backup, "export", "--from", "-", "app/", "--exact")).isEqualTo(1);
        assertThat(ashlar(backup, "export", "--from", "-", "--keyspace", "team"))
                .isEqualTo(1);

        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("""
                        {"export":"begin"}
                        {"op":"put","key":"app/db","text":"saved","content_type":"text/plain"}
                        {"export":"end","keys":1}
                        """);
        assertThat(store.asked).isEmpty();
    }

    @Test
    void aKeyOfANamedKeyspaceGoesBackThroughImport() throws Exception {
        // A SavedRow with the key "k" and the value "v".
        BackupItem row = BackupItem.ofKeyspace(HexFormat.of().parseHex("0a080a060a016b2a0176"));
        byte[] backup = backup(BackupItem.keyspace("team", 0, 0), row);
        store.answers(200, "{\"items\":[{\"status\":201,\"key\":\"k\",\"revision\":2}],\"failed\":0}");

        assertThat(ashlar(backup, "-k", "team", "export", "--from", "-")).isZero();
        assertThat(ashlar(out.toByteArray(), "-k", "team", "import", "-", "--if-absent"))
                .as(err.toString(StandardCharsets.UTF_8))
                .isZero();

        assertThat(store.asked).singleElement().satisfies(batch -> {
            assertThat(batch.uri()).isEqualTo("/v1/keyspaces/team/batch");
            assertThat(batch.body()).contains("\"key\":\"k\"", "\"absent\":true");
        });
    }

    @Test
    void aCutBackupExportsNoKey() throws Exception {
        byte[] backup = backup("a");

        assertThat(ashlar(Arrays.copyOf(backup, backup.length - 10), "export", "--from", "-"))
                .isEqualTo(3);

        assertThat(out.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    @Test
    void aKeyThatAnExportCannotHaveFailsItUnlessSkipped() throws Exception {
        // A SavedRow with the key 0xff and the value "v".
        BackupItem row = BackupItem.ofKeyspace(HexFormat.of().parseHex("0a080a060a01ff2a0176"));
        byte[] backup = backup(BackupItem.keyspace("team", 0, 0), row);

        assertThat(ashlar(backup, "-k", "team", "export", "--from", "-")).isEqualTo(3);
        assertThat(out.toString(StandardCharsets.UTF_8)).doesNotContain("end");
        assertThat(ashlar(backup, "-k", "team", "export", "--from", "-", "--skip"))
                .isZero();
    }

    @Test
    void aBackupWithoutKeysComesWithAWarning() throws Exception {
        store.answers(backup());

        assertThat(ashlar(new byte[0], "backup", "-")).isZero();

        assertThat(err.toString(StandardCharsets.UTF_8)).contains("warning", "has no keys");
    }

    @Test
    void aFolderStandsForItsNewestBackupWithKeys() throws Exception {
        folderOf(backup(), backup("a"));
        emptyCluster()
                .answers(200, "{\"above\":1}")
                .answers(200, "{\"closed\":true}")
                .answers(200, "{\"items\":[{\"status\":201}],\"failed\":0}");

        assertThat(ashlar(new byte[0], "restore", "s3://bucket/")).isZero();

        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("restored 1 key\n");
        assertThat(err.toString(StandardCharsets.UTF_8)).containsSubsequence("2.backup", "has no keys", "1.backup");
    }

    @Test
    void aFolderWithoutKeysIsNotRestored() throws Exception {
        folderOf(backup());

        assertThat(ashlar(new byte[0], "restore", "s3://bucket/")).isEqualTo(3);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains("no backup with keys");
        assertThat(store.asked).isEmpty();
    }

    @Test
    void aFolderThatTwoClustersShareNeedsAName() throws Exception {
        folderOf(backupOf("a", 3), backupOf("b", 2), backupOf("a", 1));

        assertThat(ashlar(new byte[0], "restore", "s3://bucket/")).isEqualTo(3);

        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("s3://bucket/3.backup of cluster a", "s3://bucket/2.backup of cluster b");
        assertThat(store.asked).isEmpty();
    }

    @Test
    void nothingIsExportedFromAFolderThatTwoClustersShare() throws Exception {
        folderOf(backupOf("a", 3), backupOf("b", 2), backupOf("a", 1));

        assertThat(ashlar(new byte[0], "export", "--from", "s3://bucket/")).isEqualTo(3);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains("several clusters");
    }

    @Test
    void aFolderWithAClusterAndItsSuccessorNeedsNoName() throws Exception {
        folderOf(backupOf("b", 3), backupOf("a", 2), backupOf("a", 1));

        assertThat(ashlar(new byte[0], "export", "--from", "s3://bucket/")).isZero();

        assertThat(out.toString(StandardCharsets.UTF_8)).contains("key-of-b");
    }

    @Test
    void aVerificationPrintsTheAgeAndWarnsOfASharedFolder() throws Exception {
        folderOf(backupOf("a", 3), backupOf("b", 2), backupOf("a", 1));

        assertThat(ashlar(new byte[0], "backup", "--verify", "s3://bucket/")).isZero();

        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("warning: several clusters", "days ago, by cluster a");
    }

    @Test
    void aRefusalOfS3IsNoVerdictOnTheBackup() {
        bucket.answers(403, "");

        assertThat(ashlar(new byte[0], "backup", "--verify", "s3://bucket/")).isEqualTo(3);

        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("cannot be read", "403")
                .doesNotContain("no backup");
    }

    /** The responses of S3: the list, the header of each backup, and each backup. */
    private void folderOf(byte[]... newestFirst) {
        StringBuilder list = new StringBuilder("<ListBucketResult>");
        for (int i = newestFirst.length; i > 0; i--) {
            list.append("<Contents><Key>" + i + ".backup</Key><Size>1</Size>")
                    .append("<LastModified>2026-01-31T00:00:00Z</LastModified></Contents>");
        }
        bucket.answers(200, list + "</ListBucketResult>");
        Arrays.stream(newestFirst).forEach(bucket::answers);
        Arrays.stream(newestFirst).forEach(bucket::answers);
    }

    private int ashlar(byte[] in, String... args) {
        return ashlar(out, in, args);
    }

    private int ashlar(OutputStream to, byte[] in, String... args) {
        return Main.run(
                new Terminal(
                        new ByteArrayInputStream(in),
                        new PrintStream(to, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        Map.of(
                                "ASHLAR_ENDPOINT",
                                store.url(),
                                "AWS_ENDPOINT_URL",
                                bucket.url(),
                                "AWS_ACCESS_KEY_ID",
                                "tester",
                                "AWS_SECRET_ACCESS_KEY",
                                "secret",
                                "AWS_EC2_METADATA_DISABLED",
                                "true",
                                "AWS_PROFILE",
                                "ashlar-test"),
                        false),
                args);
    }

    private static byte[] backup(String key) throws IOException {
        return backup(key, new byte[] {1, -1});
    }

    private static byte[] backup(String key, byte[] value) throws IOException {
        return backup(new BackupItem(key, value, "text/plain", 7, 7, 0));
    }

    private static byte[] backupOf(String clusterId, long createdMs) throws IOException {
        return backup(
                new BackupHeader(clusterId, createdMs, "0.1.0", 1),
                new BackupItem("key-of-" + clusterId, SAVED, "text/plain", 7, 7, 0));
    }

    private static byte[] backup(BackupItem... items) throws IOException {
        return backup(new BackupHeader("c-1", 1, "0.1.0", 1), items);
    }

    private static byte[] backup(BackupHeader header, BackupItem... items) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(bytes, header);
        writer.shard(to -> {
            ShardSection section = ShardSection.begin(to, 0, 7);
            for (BackupItem item : items) {
                section.add(item);
            }
            return section.end();
        });
        writer.finish();
        return bytes.toByteArray();
    }
}
