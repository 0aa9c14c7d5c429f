package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.BackupToken;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.FreePorts;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.launch.LocalProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** A cluster with the log reserve, SeaweedFS, and archivers that are started as the image of the store starts them. */
final class ArchivedCluster implements AutoCloseable {
    static final String ARCHIVE = "s3://backups/ashlar/";

    final SeaweedFs s3;
    final LocalCluster cluster;
    private final Path directory;
    private final List<LocalProcess> archivers = new ArrayList<>();

    /** A row of {@code recover --list}. */
    record Row(String timeline, String state, long fromMs, long toMs) {
        boolean isRecoverable() {
            return state.equals("recoverable");
        }
    }

    private ArchivedCluster(SeaweedFs s3, LocalCluster cluster, Path directory) {
        this.s3 = s3;
        this.cluster = cluster;
        this.directory = directory;
    }

    static ArchivedCluster start(String name, ClusterSize size, Path directory, Map<String, String> ofStores)
            throws IOException {
        SeaweedFs s3 = SeaweedFs.start(Files.createDirectory(directory.resolve("s3")));
        try {
            return new ArchivedCluster(
                    s3,
                    LocalCluster.start(name, size, (process, environment) -> {
                        Settings.ETCD.apply(process, environment);
                        if (process.startsWith("store-")) {
                            environment.put("ASHLAR_LOG_RESERVE", "true");
                            environment.putAll(ofStores);
                        }
                    }),
                    directory);
        } catch (RuntimeException | AssertionError notUp) {
            s3.close();
            throw notUp;
        }
    }

    /** Adds SeaweedFS to a running cluster with the log reserve. {@link #close} closes that cluster too. */
    static ArchivedCluster of(LocalCluster cluster, Path directory) throws IOException {
        return new ArchivedCluster(SeaweedFs.start(Files.createDirectory(directory.resolve("s3"))), cluster, directory);
    }

    /** The settings of the command line for the bucket and the cluster. */
    Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(s3.environment());
        String stores =
                cluster.stores().stream().map(store -> store.ports().url()).collect(Collectors.joining(","));
        environment.putAll(
                Map.of("ASHLAR_ENDPOINT", stores, "ASHLAR_STORE_URL", stores, "ASHLAR_TOKEN", BackupToken.TEXT));
        return environment;
    }

    LocalProcess startArchiver() {
        Map<String, String> environment = environment();
        environment.putAll(Map.of(
                "ASHLAR_S3_URL",
                s3.url() + "/backups/ashlar",
                "ASHLAR_ARCHIVE_UPLOAD_EVERY",
                "2s",
                "ASHLAR_MANAGEMENT_HOST",
                "127.0.0.1",
                "ASHLAR_MANAGEMENT_PORT",
                Integer.toString(FreePorts.take().management())));
        String name = "archiver-" + archivers.size();
        Path log = cluster.stores().getFirst().log().resolveSibling(name + ".log");
        archivers.add(new LocalProcess(name, AshlarCli.storeProgram("archive"), environment, log));
        archivers.getLast().start();
        return archivers.getLast();
    }

    LocalProcess archiver() {
        return archivers.getLast();
    }

    /** A metric of the last archiver; 0 while it does not respond. */
    long metric(String name) {
        assertThat(archiver().isAlive()).as(archiver().logTail()).isTrue();
        try {
            return new Http("http://127.0.0.1:" + archiver().environment().get("ASHLAR_MANAGEMENT_PORT"), "")
                    .send("GET", "/q/metrics", "")
                    .body()
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                    .sum();
        } catch (UncheckedIOException notListening) {
            return 0;
        }
    }

    /** Waits until the archive has every write that was acknowledged before this call. Returns a target that has them. */
    long awaitArchived() {
        long sinceMs = System.currentTimeMillis();
        cluster.await(
                "the archive to reach the present",
                () -> metric("ashlar_archive_end_timestamp_seconds") * 1_000 > sinceMs + 2_000);
        return list().stream()
                .filter(Row::isRecoverable)
                .mapToLong(Row::toMs)
                .max()
                .orElseThrow();
    }

    List<Row> list() {
        Ran listed = AshlarCli.runJob(environment(), "recover", "--from", ARCHIVE, "--list");
        assertThat(listed.exit()).as(listed.output()).isZero();
        return rows(listed.output());
    }

    static List<Row> rows(String listing) {
        return listing.lines()
                .dropWhile(line -> !line.startsWith("TIMELINE"))
                .skip(1)
                .map(line -> line.split(" +", -1))
                .map(cells -> new Row(
                        cells[0],
                        cells[1],
                        Instant.parse(cells[2]).toEpochMilli(),
                        Instant.parse(cells[3]).toEpochMilli()))
                .toList();
    }

    /** Runs the store's program, which {@code ashlar recover} calls, to write {@link #file}. */
    Ran recover(Object at, String... more) throws IOException {
        Files.deleteIfExists(file());
        String time = at instanceof Long ms ? Instant.ofEpochMilli(ms).toString() : at.toString();
        return AshlarCli.runJob(
                environment(),
                Stream.concat(Stream.of("recover", "--from", ARCHIVE, "--at", time, file()), Stream.of(more))
                        .toArray());
    }

    /** Runs the first commands below a heading of the guide in a shell, with the test's bucket, time and file. */
    List<Ran> runRecipe(String heading, Instant before) throws IOException {
        String guide = Files.readString(LocalCluster.home().resolve("docs/operations/restore.md"));
        Files.deleteIfExists(file());
        return guide.substring(guide.indexOf(heading))
                .lines()
                .dropWhile(line -> !line.startsWith("    "))
                .takeWhile(line -> line.startsWith("    "))
                .map(line -> line.replace("s3://my-bucket/ashlar/", ARCHIVE)
                        .replace("2027-01-31T14:05:09Z", before.toString())
                        .replace("old.backup", file().toString()))
                .map(command -> AshlarCli.runInShell(environment(), command))
                .toList();
    }

    Path file() {
        return directory.resolve("recovered.backup");
    }

    @Override
    public void close() {
        archivers.forEach(LocalProcess::close);
        try {
            cluster.close();
        } finally {
            s3.close();
        }
    }
}
