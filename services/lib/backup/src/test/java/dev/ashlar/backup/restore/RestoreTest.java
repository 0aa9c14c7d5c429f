package dev.ashlar.backup.restore;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.backup.FakeCluster;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Conversion;
import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.Endpoints;
import dev.ashlar.common.backup.BackupException;
import dev.ashlar.common.backup.BackupItem;

import static dev.ashlar.backup.Samples.backup;
import static dev.ashlar.backup.Samples.item;
import static dev.ashlar.backup.Samples.keyRow;
import static dev.ashlar.backup.Samples.leaseRow;
import static dev.ashlar.backup.Samples.revisionRow;
import static dev.ashlar.backup.Samples.silent;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class RestoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Request PLAIN = request(false, false);
    private static final Request RESUME = request(true, false);
    private static final Request SEPARATE = request(false, true);

    /** Keys that both APIs share, in the order of a compact backup; {@code leader} has a lease. */
    private static final BackupItem[] SHARED = {
        item("config", "1"),
        keyRow("config", "1", 0),
        item("leader", "n1"),
        keyRow("leader", "n1", -7),
        leaseRow(-7, 5),
        revisionRow(9)
    };

    @AutoClose
    private final FakeCluster cluster = new FakeCluster();

    private final List<String> notes = new ArrayList<>();
    private Runnable afterPlan = () -> {};
    private Progress progress = silent();

    @TempDir
    private Path directory;

    /** Regression: the leases of default ran while later keyspaces were restored, and those were open to clients. */
    @Test
    void allKeyspacesCloseFirstAndTheirLeasesBeginLast() throws Exception {
        List<BackupItem> items = new ArrayList<>(List.of(SHARED));
        for (String name : List.of("a", "b")) {
            items.addAll(List.of(BackupItem.keyspace(name, 5, 6), keyRow("k", "v", 3), leaseRow(3, 5), revisionRow(2)));
        }

        Restore.Result result = restore(backup(items.toArray(BackupItem[]::new)), PLAIN);

        assertThat(result).isEqualTo(new Restore.Result(2, 0, 4, List.of()));
        assertThat(cluster.writes)
                .containsExactly(
                        "default: begin",
                        "a: create quota_bytes=5&requests_per_s=6&retention=none",
                        "a: begin",
                        "b: create quota_bytes=5&requests_per_s=6&retention=none",
                        "b: begin",
                        "revision",
                        "revision",
                        "batch",
                        "default: key key",
                        "a: key",
                        "b: key",
                        "b: lease revision",
                        "a: lease revision",
                        "default: lease revision");
    }

    @Test
    void largeKeyspacesGoInRequestsOfBoundedSize() throws Exception {
        BackupItem large = keyRow("k", "x".repeat(300_000), 0);

        restore(backup(BackupItem.keyspace("a", 0, 0), large, large, revisionRow(2)), PLAIN);

        assertThat(cluster.writes).endsWith("a: key", "a: key", "a: revision", "default: revision");
    }

    @Test
    void sharedKeysAreNotSplitOverSeveralShardsUnlessAsked() throws Exception {
        cluster.shards = 3;
        assertThatThrownBy(() -> restore(backup(SHARED), PLAIN))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll("3 shards", "nothing was changed", "--separate-apis");
        assertThat(cluster.writes).isEmpty();

        restore(backup(SHARED), SEPARATE);

        assertThat(cluster.keys).as("the leased key would never expire here").containsOnlyKeys("config");
        assertThat(cluster.writes).contains("default: key key");
        assertThat(notes).singleElement().asString().contains("keys with a lease");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keysThatOnlyHttpHasWrittenGoToBothApisOfSeveralShards(boolean hasRows) throws Exception {
        cluster.shards = 3;

        assertThat(restore(httpOnly(hasRows), PLAIN)).isEqualTo(new Restore.Result(2, 0, 0, List.of()));

        assertThat(cluster.writes).endsWith("batch", "default: key", "default: revision");
        assertThat(notes).hasSize(hasRows ? 1 : 2).first().asString().contains("will not see later writes");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aKeyspaceThatWasOnlyReadBeginsEmptyWithSeparateApis(boolean hasRows) throws Exception {
        cluster.shards = 3;

        restore(httpOnly(hasRows), SEPARATE);

        assertThat(cluster.writes).endsWith("batch", "default: revision");
        assertThat(notes).singleElement().asString().contains("default begins empty");
    }

    @Test
    void keysThatOnlyHttpHasWrittenGetTheirRowsInOneShard() throws Exception {
        assertThat(restore(httpOnly(true), SEPARATE)).isEqualTo(new Restore.Result(2, 0, 0, List.of()));

        assertThat(cluster.writes).endsWith("batch", "default: key", "default: revision");
    }

    @Test
    void revisionsThatTheBackupLacksAreReported() throws Exception {
        restore(httpOnly(false), PLAIN);

        assertThat(cluster.writes).endsWith("batch", "default: key", "default: revision");
        assertThat(notes).singleElement().asString().contains("revision 3 as create_revision and mod_revision");
    }

    /** @param hasRows false for the form of release 0.2.0 */
    private static byte[] httpOnly(boolean hasRows) throws IOException {
        BackupItem route = item("route", "1");
        BackupItem session = item("session", "1", 60_000);
        return hasRows
                ? backup(route, keyRow("route", "1", 0), session, BackupItem.ofKeyspace(EtcdRow.httpOnlyEnd(3)))
                : backup(route, session, revisionRow(3));
    }

    @Test
    void separateKeysMergeIntoOneShardUnlessAValueWouldBeLost() throws Exception {
        assertThatThrownBy(() -> restore(backup(1, 3, item("a", "1"), keyRow("a", "2", 0), revisionRow(2)), PLAIN))
                .hasMessageContainingAll("the key a", "one value would be lost");
        assertThat(cluster.writes).isEmpty();

        byte[] fitting = backup(1, 3, item("a", "1"), keyRow("a", "1", 0), keyRow("b", "2", 0), revisionRow(2));

        assertThat(restore(fitting, PLAIN)).isEqualTo(new Restore.Result(1, 0, 2, List.of()));
    }

    @Test
    void aResumeBringsNoKeyBackIntoAClusterInUse() {
        cluster.keyspacesInUse.add("default");
        cluster.keys.put("other", "x");

        assertThatThrownBy(() -> restore(backup(SHARED), RESUME)).hasMessageContaining("holds keys");

        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void keysOfAKeyspaceInUseAreReportedAsNotRestored() throws Exception {
        cluster.keyspacesInUse.add("a");
        byte[] backup = backup(item("k", "1"), BackupItem.keyspace("a", 0, 0), keyRow("k", "v", 0), revisionRow(2));
        assertThatThrownBy(() -> restore(backup, PLAIN)).hasMessageContainingAll("keyspace a", "Nothing was sent");
        assertThat(cluster.writes).isEmpty();
        cluster.isClosed = true;

        assertThat(restore(backup, RESUME).conflicts())
                .singleElement()
                .asString()
                .contains("keyspace a");
    }

    /** A store would accept a keyspace that has only leases, and end them. */
    @Test
    void aResumeTouchesNoKeyspaceOfARunningCluster() throws Exception {
        cluster.keyspacesInUse.add("default");
        byte[] backup = backup(item("k", "1"), revisionRow(2), BackupItem.keyspace("locks", 0, 0), revisionRow(2));

        assertThatThrownBy(() -> restore(backup, RESUME)).isInstanceOf(RefusedException.class);

        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void aChangedKeyStaysAndDoesNotStopTheRest() throws Exception {
        cluster.keys.put("config", "changed");
        cluster.keyspacesBegun.add("default");

        Restore.Result result = restore(backup(SHARED), RESUME);

        assertThat(result.conflicts()).singleElement().asString().contains("the key config");
        assertThat(cluster.keys).isEqualTo(Map.of("config", "changed", "leader", "n1"));
        assertThat(cluster.writes).contains("default: key key");
        assertThat(cluster.writes).as("the keyspace is opened again").endsWith("default: lease revision");
    }

    @Test
    void aKeyThatExpiresInOnlyOneApiIsNotMerged() {
        assertThatThrownBy(() -> restore(backup(1, 3, item("a", "1"), keyRow("a", "1", 7), revisionRow(2)), PLAIN))
                .hasMessageContainingAll("the key a", "expiry");
        assertThatThrownBy(
                        () -> restore(backup(1, 3, item("a", "1", 5_000), keyRow("a", "1", 0), revisionRow(2)), PLAIN))
                .hasMessageContainingAll("the key a", "expiry");
    }

    /** Such a restore keeps its shard from migrating, and the stores refuse all other requests meanwhile. */
    @Test
    void aRestoreThatHasBegunInDataFormat3IsResumed() throws Exception {
        cluster.format = 3;
        cluster.keys.put("k", "1");
        cluster.keyspacesBegun.add("default");
        byte[] backup = backup(item("k", "1"), item("missing", "2"), revisionRow(2));
        assertThatThrownBy(() -> restore(backup, PLAIN)).hasMessageContaining("--resume");

        assertThat(restore(backup, RESUME)).isEqualTo(new Restore.Result(1, 1, 0, List.of()));

        assertThat(cluster.writes).endsWith("batch", "default: key key", "default: revision");
    }

    @Test
    void aDefaultThatIsInUseAndHasKeysOfItsOwnIsAConflict() throws Exception {
        cluster.shards = 3;
        cluster.keyspacesInUse.add("default");
        cluster.isClosed = true;

        assertThat(restore(backup(SHARED), request(true, true)).conflicts())
                .singleElement()
                .asString()
                .contains("keyspace default");
    }

    @Test
    void expiringKeysOfEarlyClientsDoNotBlockButALastingOneDoes() throws Exception {
        cluster.keys.putAll(Map.of("members/1", "new", "members/2", "up", "z", "lasting"));
        cluster.expiring.addAll(List.of("members/1", "members/2"));
        byte[] backup = backup(item("config", "1"), item("members/1", "old", 5_000));
        assertThatThrownBy(() -> restore(backup, PLAIN)).hasMessageContaining("holds keys (z");

        cluster.keys.remove("z");

        assertThat(restore(backup, PLAIN).conflicts()).isEmpty();
        assertThat(cluster.keys).isEqualTo(Map.of("config", "1", "members/1", "new", "members/2", "up"));
    }

    @Test
    void keysStayClosedFromTheFirstWriteUntilAnInterruptedRestoreIsResumed() throws Exception {
        byte[] backup = backup(item("a", "1"), item("b", "2"));
        cluster.refusesPutsFrom = 2;
        assertThatThrownBy(() -> restore(backup, PLAIN)).hasMessageContaining("b was not restored");
        assertThat(cluster.isClosed).isTrue();
        assertThatThrownBy(() -> restore(backup, PLAIN)).hasMessageContaining("--resume");

        cluster.refusesPutsFrom = Integer.MAX_VALUE;
        cluster.keyspacesBegun.add("default");
        assertThat(restore(backup, RESUME)).isEqualTo(new Restore.Result(1, 1, 0, List.of()));

        assertThat(cluster.isClosed).isFalse();
        assertThat(cluster.writes).as("etcd's API has the same keys").startsWith("default: begin");
        assertThat(cluster.writesWhileClosed)
                .containsExactly("batch", "default: begin", "revision", "batch", "default: revision");
    }

    @Test
    void aFinishedRestoreIsOnlyChecked() throws Exception {
        cluster.keyspacesRestored.add("default");
        cluster.keys.put("config", "changed");
        assertThat(restore(backup(SHARED), RESUME))
                .as("the key with a lease may have expired")
                .isEqualTo(new Restore.Result(0, 1, 0, List.of()));

        cluster.keys.remove("config");

        assertThatThrownBy(() -> restore(backup(SHARED), RESUME))
                .hasMessageContainingAll("lacks 1 keys", "`ashlar restore F --only-keyspace default --prefix ''`");
        assertThat(cluster.writes).isEmpty();
    }

    /** The store would ignore the rows, and {@code /v1/kv} would write the leased key without its lease. */
    @Test
    void aKeyspaceThatStillHasDataOfTheSameBackupRefusesASecondRestore() {
        cluster.keyspacesRestored.add("default");

        assertThatThrownBy(() -> restore(backup(SHARED), PLAIN))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("has other data");

        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void aRestoreThatHasOnlyClosedItsKeyspacesBeginsAgain() throws Exception {
        cluster.keyspacesBegun.add("default");

        assertThat(restore(backup(SHARED), PLAIN)).isEqualTo(new Restore.Result(2, 0, 2, List.of()));
    }

    /** A keyspace that the restore has finished may have nothing but the leases of its clients. */
    @Test
    void aResumeEndsLeasesOnlyWhereTheRestoreHasNotBegun() throws Exception {
        cluster.keyspacesBegun.add("default");
        cluster.keyspacesWithLeases.add("early");

        restore(
                backup(
                        revisionRow(2),
                        BackupItem.keyspace("finished", 0, 0),
                        revisionRow(2),
                        BackupItem.keyspace("early", 0, 0),
                        revisionRow(2)),
                RESUME);

        assertThat(cluster.leasesEnded).containsExactly("early");
    }

    @Test
    void anUnfinishedRestoreIsNotResumedWithAnotherBackup() throws Exception {
        cluster.isClosed = true;
        cluster.keyspacesOfAnother.add("default");

        for (byte[] backup : List.of(backup(SHARED), backup(item("a", "1")))) {
            assertThatThrownBy(() -> restore(backup, RESUME))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("another backup");
        }

        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void keysThatStayClosedAreNoSuccess() {
        cluster.shards = 3;
        afterPlan = () -> cluster.keyspacesOfAnother.add("default");

        assertThatThrownBy(() -> restore(backup(item("a", "1")), PLAIN))
                .hasMessageContaining("default is being restored");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSharedKeyIsSentOnceWithItsContentType(boolean isCompact) throws Exception {
        useKeyTable();
        List<BackupItem> items = new ArrayList<>(List.of(keyRow("binary", "0", 0), item("brief", "1", 5_000)));
        items.addAll(List.of(SHARED));
        items.add(6, item("session", "2", 5_000));
        if (!isCompact) {
            items.sort(Comparator.comparing(BackupItem::isOfKeyspace));
        }

        Restore.Result result = restore(backup(items.toArray(BackupItem[]::new)), PLAIN);

        assertThat(result).isEqualTo(new Restore.Result(4, 0, 3, List.of()));
        assertThat(cluster.keys)
                .as("keys with a ttl, or with both a lease and a content type")
                .containsOnlyKeys("brief", "leader", "session");
        assertThat(cluster.savedRows)
                .filteredOn(EtcdRow::isKey)
                .extracting(EtcdRow::contentType)
                .containsExactly("application/octet-stream", "text/plain", "text/plain");
        assertThat(cluster.writesWhileClosed).as("watches end first").startsWith("revision");
    }

    /** A row adds no event to the history, and only a jump of the revision ends the watches of early clients. */
    @Test
    void aShardThatCannotJumpGetsEveryKeyThroughHttp() throws Exception {
        cluster.hasLongHistory = true;

        restore(backup(SHARED), PLAIN);

        assertThat(cluster.keys).containsOnlyKeys("config", "leader");
        assertThat(cluster.writes).endsWith("batch", "default: key key", "default: lease revision");
        assertThat(notes).singleElement().asString().contains("start over");
    }

    @Test
    void aKeyThatAClientHasWrittenIsReportedAlthoughRowsRestoreTheOthers() throws Exception {
        useKeyTable();
        cluster.keys.putAll(Map.of("a", "on the first page", "config", "changed"));

        Restore.Result result =
                restore(backup(item("b", "1"), keyRow("b", "1", 0), SHARED[0], SHARED[1], revisionRow(2)), RESUME);

        assertThat(result.conflicts()).singleElement().asString().contains("the key config");
        assertThat(cluster.forms).containsOnlyKeys("config");
    }

    @Test
    void theLastRowWaitsForAStalledRequest() throws Exception {
        String value = "x".repeat(300_000);
        cluster.stalledRows.set(1);

        restore(backup(keyRow("a", value, 0), keyRow("b", value, 0), revisionRow(2)), PLAIN);

        assertThat(cluster.writes).endsWith("default: key", "default: key", "default: revision");
    }

    @Test
    void aFileThatChangesAfterItsVerificationOpensNothing() throws Exception {
        useKeyTable();
        byte[] verified = backup(SHARED);
        byte[] flipped = verified.clone();
        flipped[100] ^= 1;
        BackupItem[] edited = SHARED.clone();
        edited[0] = item("config", "2");

        for (byte[] changed : List.of(flipped, backup(2, SHARED), backup(edited), Arrays.copyOf(verified, 200))) {
            cluster.isClosed = false;
            cluster.keys.clear();

            assertThatThrownBy(() -> restore(verified, changed, PLAIN)).isInstanceOf(BackupException.class);
            assertThat(cluster.isClosed).isTrue();
            assertThat(cluster.writes).doesNotContain("default: lease revision");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "team"})
    void aKeyspaceThatLacksAKeyStaysClosed(String name) throws Exception {
        byte[] backup =
                backup(BackupItem.keyspace(name, 0, 0), keyRow("a", "1", 0), keyRow("b", "2", 0), revisionRow(2));
        useKeyTable();
        cluster.droppedRows.set(1);

        assertThatThrownBy(() -> restore(backup, PLAIN))
                .hasMessageContainingAll(name + " lacks 1 of the keys", "`ashlar restore F --resume`");

        assertThat(cluster.writes).noneMatch(write -> write.endsWith(": revision"));
        restore(backup, RESUME);
        assertThat(cluster.writes).contains(name + ": revision");
    }

    @Test
    void aClusterThatIsStillFormingIsAwaited() throws Exception {
        cluster.unregistered.set(1);

        assertThat(restore(backup(item("a", "1")), PLAIN).created()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "count=true, 400",
        "end_leases, 400",
        "restore=true, 400",
        "/v1/restore, 404",
        "/v1/restore, 409",
        "/v1/revision, 404",
        "/v1/keyspaces, 404"
    })
    void aRefusedRequestIsAnErrorAndOpensNothing(String request, int status) {
        afterPlan = () -> {
            cluster.refused = request;
            cluster.refusal = status;
        };

        assertThatThrownBy(() -> restore(backup(SHARED), PLAIN))
                .isInstanceOfAny(AshlarException.class, RefusedException.class);

        assertThat(cluster.writes).doesNotContain("default: lease revision");
    }

    /** Regression: the count of keys was complete when the sort had read them, long before they were sent. */
    @Test
    void progressHasThePhaseAndCountsAcknowledgedKeys() throws Exception {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        progress = new Progress(new PrintStream(log, true, UTF_8), "restore", Duration.ZERO);
        String value = "x".repeat(300_000);
        useKeyTable();

        restore(
                backup(
                        item("a", value),
                        keyRow("a", value, 0),
                        item("b", value),
                        keyRow("b", value, 0),
                        revisionRow(2)),
                PLAIN);

        assertThat(log.toString(UTF_8))
                .containsSubsequence(
                        "sorting 100 %, 0 keys", "writing 50 %, 1 key", "checking 50 %, 2 keys", "done, 2 keys");
    }

    private static Request request(boolean resumes, boolean separatesApis) {
        return new Request(resumes, separatesApis, Optional.empty(), false, new CommandLines(List.of(), "F"));
    }

    private void useKeyTable() {
        cluster.keyspacesBegun.add("default");
    }

    private Restore.Result restore(byte[] backup, Request options) throws IOException, InterruptedException {
        return restore(backup, backup, options);
    }

    /** @param later what the file has when the writes begin */
    private Restore.Result restore(byte[] backup, byte[] later, Request options)
            throws IOException, InterruptedException {
        Path file = Files.write(directory.resolve("a.backup"), backup);
        try (ApiClient stores = ApiClient.patient(
                new Connection(Endpoints.parse(cluster.url()), Optional.empty(), Optional.empty(), TIMEOUT))) {
            Restore restore = new Restore(
                    stores,
                    file,
                    Contents.verify(file, silent()),
                    new Conversion((_, _) -> {}, Optional.empty(), 0),
                    options,
                    new Restore.Settings(TIMEOUT, Optional.empty()),
                    notes::add);
            Plan.Steps plan = restore.plan();
            Files.write(file, later);
            afterPlan.run();
            return restore.run(plan, progress);
        }
    }
}
