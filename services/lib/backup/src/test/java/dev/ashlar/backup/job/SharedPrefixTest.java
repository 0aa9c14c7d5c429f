package dev.ashlar.backup.job;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.backup.FakeS3;
import dev.ashlar.backup.Samples;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupReader;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The Jobs with backups of several clusters. {@code a3} is the backup that cluster {@code a} has made at time 3, and
 * {@code b4<a3} one of a cluster that was restored from that file.
 */
class SharedPrefixTest {
    private static final String FOLDER = "team a/";

    @AutoClose
    private final FakeS3 s3 = new FakeS3();

    @TempDir
    private Path volume;

    private Map<String, String> settings;
    private String log = "";

    @BeforeEach
    void configure() {
        settings = s3.settings();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # situation                              | volume   | bucket      | new   | bucket with a limit of 2
            another cluster                          | b4       | a1 a2 a3 b4 | b5    | a1 a2 a3 b4 b5
            own copies beside those of a stranger    | b3       | b1 a2 b3 a4 | b5    | a2 b3 a4 b5
            a predecessor                            | a2 a3    | a1 a2 a3    | b4<a3 | a3 b4
            a restore of an older backup             | a2 a3    | a1 a2 a3    | b4<a2 | a3 b4
            a cluster that began empty               | a2 a3    | a1 a2 a3    | b4    | a1 a2 a3 b4
            one of two was restored                  | a1 b2    | a1 b2       | c3<b2 | a1 b2 c3
            the last backup of a was never copied    | a1 a2    | a1          | b3<a2 | a2 b3
            the source of a rehearsal still runs     | a2 b3<a2 | a1 a2 b3 a4 | b5<a2 | a1 a2 b3 a4 b5
            the source has run beyond the volume     | a1       | a1 a2 a3    | b4<a1 | a1 a2 a3 b4
            the volume has a foreign backup          | b1 a3    | b1 a2 a3    | b4    | b1 a2 a3 b4
            a file that its cluster has rotated      | a1       | a2 a3       | b4<a1 | a2 a3 b4
            a predecessor that only the bucket shows | b2<a1    | a1 b2       | c3<b2 | a1 b2 c3
            """)
    void rotationCountsOnlyTheClusterAndItsPredecessors(
            String situation, String files, String objects, String made, String expected) throws IOException {
        given(files, objects);
        settings.put("ASHLAR_S3_KEEP", "2");

        backUp(made);

        assertThat(bucket()).as(situation).containsExactlyInAnyOrder(expected.split(" ", -1));
    }

    /** Regression: after a loss of all volumes, seven nights deleted the lost cluster's backups. */
    @Test
    @Tag("slow")
    void aClusterThatBeganEmptyRotatesOnlyItsOwnBackups() throws IOException {
        given("a1 a2", "a1 a2");

        for (int night = 3; night < 35; night++) {
            backUp("b" + night);
        }

        assertThat(files()).hasSize(2 + 7).contains(volume.resolve(name("a1")), volume.resolve(name("a2")));
        assertThat(bucket()).hasSize(2 + 30).contains("a1", "a2");
        assertThat(log).contains("not rotated: 2 backups of the other cluster a, the newest is " + volume);
    }

    @Test
    void aClusterRotatesTheWholeLineOfItsRestoresAndNoSideBranch() throws IOException {
        given("a1 a2", "a1 a2");
        backUp("b3<a2");
        backUp("x4<a1");
        settings.putAll(Map.of("ASHLAR_KEEP", "1", "ASHLAR_S3_KEEP", "1"));

        backUp("c5<b3");

        assertThat(bucket()).containsExactlyInAnyOrder("x4", "c5");
        assertThat(files())
                .containsExactly(
                        volume.resolve(".predecessors"), volume.resolve(name("c5")), volume.resolve(name("x4")));
    }

    @Test
    void thePredecessorsOfTheLastReleaseAreNoEvidenceOfARestore() throws IOException {
        given("a1", "a1");
        Files.writeString(volume.resolve(".predecessors"), "a=1");
        settings.putAll(Map.of("ASHLAR_KEEP", "1", "ASHLAR_S3_KEEP", "1"));

        backUp("b2");

        assertThat(bucket()).containsExactlyInAnyOrder("a1", "b2");
        assertThat(volume.resolve(name("a1"))).exists();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"a1 b2 |", "a1 b2 | a1 b2", "| a1 b2"})
    void aClusterThatBeganEmptyOutranksNoOther(String files, String objects) throws IOException {
        given(files, objects);

        assertThat(verify(volume)).isEqualTo(3);
        assertThat(verify(volume)).as("after any download").isEqualTo(3);

        assertThat(log).contains("began empty", name("a1") + " of cluster a", name("b2") + " of cluster b");
        assertThat(verify(volume.resolve(name("b2")))).isZero();
    }

    @Test
    void theLastBackupOfALaterClusterNeedsNoName() throws IOException {
        given("a1", null);
        backUp("b2<a1", "--before-restore");

        assertThat(verify(volume)).as(log).isZero();

        assertThat(log).contains("verified " + volume.resolve(name("a1")));
    }

    @Test
    void theJobNamesWhatItDoesNotRotate() throws IOException {
        given(null, "a1 a2");
        s3.objects.put(FOLDER + "ashlar-unreadable.backup", new byte[100]);
        settings.put("ASHLAR_S3_KEEP", "1");

        backUp("b" + Instant.now().toEpochMilli());

        assertThat(s3.objects).hasSize(4);
        assertThat(log)
                .contains("not rotated: 2 backups of the other cluster a", "ashlar-a2.backup", "its own prefix")
                .contains("not rotated: 1 backup whose cluster cannot be read");
    }

    @Test
    void aPredecessorIsRotatedAfterTheVolumeHasDeletedItsBackups() throws IOException {
        given("a3", "a1 a2 a3");
        settings.putAll(Map.of("ASHLAR_KEEP", "1", "ASHLAR_S3_KEEP", "3"));

        backUp("b4<a3");
        assertThat(bucket()).containsExactlyInAnyOrder("a2", "a3", "b4");
        backUp("b5<a3");
        backUp("b6<a3");

        assertThat(bucket()).containsExactlyInAnyOrder("b4", "b5", "b6");
        assertThat(log).doesNotContain("not rotated");
    }

    @Test
    void aDamagedRecordOfPredecessorsStopsNoBackup() throws IOException {
        given(null, "a1");
        Files.writeString(volume.resolve(".predecessors"), "a=\\u12");
        settings.put("ASHLAR_S3_KEEP", "1");

        backUp("b2");

        assertThat(bucket()).containsExactlyInAnyOrder("a1", "b2");
    }

    @Test
    void backupsOfOneSecondGetDifferentNames() throws IOException {
        Files.write(volume.resolve("ashlar-night.backup"), backup("b1"));
        s3.objects.put(FOLDER + "ashlar-night.backup", backup("a1"));
        settings.put("ASHLAR_S3_KEEP", "3");

        backUp("b2");
        backUp("b3");
        assertThat(bucket()).containsExactlyInAnyOrder("a1", "b1", "b2", "b3");
        assertThat(log).containsOnlyOnce("copied to");

        backUp("b4");
        assertThat(bucket()).containsExactlyInAnyOrder("a1", "b2", "b3", "b4");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # situation                       | volume      | bucket         | taken
            a cluster and its successor       | a1 b2<a1    | a1 b2<a1       | b2
            a new volume                      |             | a1 b2<a1 c3<b2 | c3
            a volume that lags behind         | a1          | a1 a2          | a2
            no bucket                         | a1 b2<a1    |                | b2
            a recovered backup                | a1 a2       | a1             | a2
            the first backup of b is uncopied | a1 a2 b3<a2 | a1 a2          | b3
            """)
    void oneHistoryNeedsNoName(String situation, String files, String objects, String taken) throws IOException {
        given(files, objects);

        assertThat(verify(volume)).as(log).isZero();

        assertThat(log).as(situation).contains("verified " + volume.resolve(name(taken)));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # situation                              | volume   | bucket   | named
            another cluster has the newest backup    | a1 a2    | a1 a2 b3 | b3
            another cluster has deleted the copies   | a1 a2    | b3 b4    | a2
            the volume does not know the bucket      | a2       | b1       | b1
            interleaved in the bucket                |          | a1 b2 a3 | a3
            interleaved, and the newest ones agree   | a1 a3    | a1 b2 a3 | b2
            interleaved in the volume                | a1 b2 a3 |          | a3
            the predecessor has written since        | a1 b3    | a1 a2    | a2
            """)
    void twoHistoriesNeedAName(String situation, String files, String objects, String named) throws IOException {
        given(files, objects);
        List<Path> before = files();
        Path file = volume.resolve(name(named));

        assertThat(verify(volume)).as(situation).isEqualTo(3);
        assertThat(log).contains("restoreFrom", file + " of cluster " + named.charAt(0));
        assertThat(files()).isEqualTo(before);

        assertThat(verify(file)).as(log).isZero();
        assertThat(log).contains("verified " + file);
    }

    @Test
    void aClusterIsLostAgainAndAgainWithItsVolume() throws IOException {
        settings.put("ASHLAR_S3_KEEP", "3");
        int time = 0;
        String source = "";
        for (String cluster : List.of("a", "b", "c")) {
            backUp(cluster + ++time + source);
            backUp(cluster + ++time + source);
            source = "<" + cluster + time;
            for (Path file : files()) {
                Files.delete(file);
            }

            assertThat(verify(volume)).as(log).isZero();

            assertThat(log).contains("verified " + volume.resolve(name(cluster + time)));
        }
        assertThat(bucket()).containsExactlyInAnyOrder("a2", "b4", "c5", "c6");
    }

    @Test
    void aVerificationEndsWithTheClusterAndTheAge() throws IOException {
        Instant made =
                Instant.ofEpochSecond(Instant.now().minus(Duration.ofHours(80)).getEpochSecond());
        Path file = Files.write(volume.resolve("old.backup"), Samples.backupOf("a", made.toEpochMilli()));

        assertThat(verify(volume)).isZero();

        assertThat(log.lines().toList().getLast())
                .isEqualTo("restore: verified " + file + " with 1 keys, made at " + made
                        + ", 3 days ago, by cluster a; nothing was restored");
    }

    @Test
    void theBackupBeforeARestoreRotatesNothingAndIsTakenOnlyByName() throws IOException {
        given("a1 a2", "a1 a2");
        settings.putAll(Map.of("ASHLAR_KEEP", "1", "ASHLAR_S3_KEEP", "1"));

        backUp("a3", "--before-restore");

        Path last = files().stream()
                .filter(file -> file.toString().endsWith("-before-restore.backup"))
                .findFirst()
                .orElseThrow();
        assertThat(volume.resolve(name("a1"))).exists();
        assertThat(bucket()).containsExactlyInAnyOrder("a1", "a2");
        assertThat(verify(volume)).isZero();
        assertThat(log).contains("verified " + volume.resolve(name("a2")));
        assertThat(verify(last)).isZero();

        backUp("b4<a2");
        assertThat(last).doesNotExist();
    }

    @Test
    void theListSaysWhereEachBackupIs() throws IOException {
        given("a2000 b3000", "a1000 a2000");
        Files.write(volume.resolve("cut\n.backup"), new byte[3]);

        assertThat(run("restore", volume.toString(), "--list")).as(log).isZero();

        assertThat(log.replaceAll(" +", " ").lines())
                .hasSize(5)
                .anyMatch(line -> line.contains(" - claim unreadable cut"))
                .endsWith(
                        "1970-01-01T00:00:03Z b claim full ashlar-b3000.backup 1 " + backup("b3000").length,
                        "1970-01-01T00:00:02Z a claim,bucket full ashlar-a2000.backup 1 " + backup("a2000").length,
                        "1970-01-01T00:00:01Z a bucket full ashlar-a1000.backup - " + backup("a1000").length);
    }

    @Test
    void theListHasTheKeysOfACopyWithoutItsFile() throws IOException {
        given("a1", null);
        backUp("a2");
        Files.delete(volume.resolve(name("a1")));

        assertThat(run("restore", volume.toString(), "--list")).as(log).isZero();

        assertThat(log.replaceAll(" +", " ")).contains("a bucket full ashlar-a1.backup 1 ");
    }

    /** Regression: a wrong key for the bucket hid the backups in the volume. */
    @Test
    void aBrokenBucketHidesNoBackupOfTheVolume() throws IOException {
        given("a1", "a1 a2");
        s3.chaos = _ -> Optional.of(FakeS3.error(403, "InvalidAccessKeyId"));

        assertThat(run("restore", volume.toString(), "--list")).as(log).isZero();
        assertThat(log).contains("warning: the bucket cannot be read", name("a1"));

        assertThat(verify(volume)).isNotZero();
        assertThat(log).contains("may have a newer", volume.resolve(name("a1")).toString());
        assertThat(verify(volume.resolve(name("a1")))).isZero();
    }

    private void given(String files, String objects) throws IOException {
        for (String each : files == null ? new String[0] : files.split(" ", -1)) {
            Files.write(volume.resolve(name(each)), backup(each));
        }
        for (String each : objects == null ? new String[0] : objects.split(" ", -1)) {
            s3.objects.put(FOLDER + name(each), backup(each));
        }
    }

    /** Runs the backup Job, and renames its file and its copy, since the next run may begin in the same second. */
    private void backUp(String made, String... options) throws IOException {
        byte[] backup = backup(made);
        HttpServer store = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        store.createContext("/v1/backup", exchange -> {
            exchange.sendResponseHeaders(200, backup.length);
            exchange.getResponseBody().write(backup);
            exchange.close();
        });
        store.start();
        try {
            settings.put(
                    "ASHLAR_STORE_URL", "http://127.0.0.1:" + store.getAddress().getPort());
            String[] arguments = Stream.concat(Stream.of("backup", volume.toString()), Stream.of(options))
                    .toArray(String[]::new);
            assertThat(run(arguments)).as(log).isZero();
        } finally {
            store.stop(0);
        }
        for (Path file : files()) {
            String name = file.getFileName().toString();
            if (name.endsWith("Z.backup")) {
                Files.move(file, volume.resolve(name(made)));
                s3.objects.put(FOLDER + name(made), s3.objects.remove(FOLDER + name));
            }
        }
    }

    private int verify(Path path) {
        return run("restore", path.toString(), "--verify");
    }

    private int run(String... arguments) {
        PrintStream original = System.out;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            return JobCommand.run(arguments, settings);
        } finally {
            System.setOut(original);
            log = output.toString(StandardCharsets.UTF_8);
        }
    }

    private List<String> bucket() throws IOException {
        List<String> backups = new ArrayList<>();
        for (byte[] object : s3.objects.values()) {
            BackupHeader header = BackupReader.headerOf(new ByteArrayInputStream(object));
            backups.add(header.clusterId() + header.createdMs());
        }
        return backups;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(volume)) {
            return files.sorted().toList();
        }
    }

    private static String name(String backup) {
        return "ashlar-" + backup.split("<", -1)[0] + ".backup";
    }

    private static byte[] backup(String backup) throws IOException {
        String[] words = backup.split("<", -1);
        String cluster = backup.substring(0, 1);
        long createdMs = Long.parseLong(words[0].substring(1));
        return words.length == 1
                ? Samples.backupOf(cluster, createdMs)
                : Samples.backupOf(cluster, createdMs, name(words[1]));
    }
}
