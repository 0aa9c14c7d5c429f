package dev.ashlar.node.job;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.disk.FreeSpace;

import static java.net.http.HttpResponse.BodySubscribers.ofFile;
import static java.net.http.HttpResponse.BodySubscribers.replacing;

/**
 * The command of the backup CronJob: {@code backup DIRECTORY}.
 *
 * <ol>
 *   <li>Delete the partial files of earlier runs that were killed, since they take the disk space of this one.
 *   <li>Stream {@code GET /v1/backup} of a store into a file whose name ends in {@code .part}. If the volume is full,
 *       delete the oldest backup and try again, but never delete the newest.
 *   <li>Read that file to its end. Only a complete backup gets its final name, {@code ashlar-TIME.backup}. A backup
 *       without keys ({@link #content}) is discarded: after a loss of data such backups would push out the good ones.
 *   <li>Delete all backups but the {@code ASHLAR_KEEP} newest.
 *   <li>With {@code ASHLAR_S3_URL}, copy them out of the cluster ({@link BucketCopies}).
 * </ol>
 *
 * <p>Settings: {@code ASHLAR_STORE_URL}, the URL of a store; {@code ASHLAR_TOKEN}, a token with the role admin;
 * {@code ASHLAR_CA_FILE}, the CA that is trusted for https.
 *
 * <p>Exit codes: 0 success, 2 wrong arguments, 3 no backup, 4 a backup that was not copied.
 */
final class BackupJob {
    private static final int EXIT_NO = 3;
    /** The manifests repeat no Job that ends so: it would make another backup. */
    private static final int EXIT_NOT_COPIED = 4;

    private static final int BUFFER_BYTES = 1 << 20;
    /** A volume with less free space than this counts as full after a failed write. */
    private static final long FULL_BYTES = 1 << 20;

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private BackupJob() {}

    static int run(Path directory, Map<String, String> environment) {
        String url = environment.getOrDefault("ASHLAR_STORE_URL", "http://store:8080") + "/v1/backup";
        String token = environment.getOrDefault("ASHLAR_TOKEN", "").strip();
        int keep = Integer.parseInt(environment.getOrDefault("ASHLAR_KEEP", "7"));
        try {
            tidy(directory, keep);
            String time =
                    Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "");
            Path file = directory.resolve("ashlar-" + time + ".backup");
            Path part = directory.resolve(file.getFileName() + ".part");
            try {
                download(url, token, environment, part);
                if (content(part).keys() == 0) {
                    return withoutKeys(directory);
                }
                Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(part);
            }
            int old = tidy(directory, keep);
            System.out.println("backup: " + file + ", " + Files.size(file) + " bytes, " + old + " older ones deleted");
            return copy(directory, environment);
        } catch (IOException | ApiFailure e) {
            System.out.println("backup: no backup was made: " + (e.getMessage() == null ? e : e.getMessage()));
            return EXIT_NO;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return EXIT_NO;
        }
    }

    /** Copies the backups out of the cluster, if the settings name a place. */
    private static int copy(Path directory, Map<String, String> environment) throws IOException, InterruptedException {
        try {
            BucketCopies.update(backups(directory), environment);
            return 0;
        } catch (IOException | ApiFailure e) {
            System.out.println("backup: the backup was made, and not copied out of the cluster: " + e.getMessage()
                    + ". The next run copies it");
            return EXIT_NOT_COPIED;
        }
    }

    /** Reports a backup without keys. That is a failure if earlier backups exist. */
    private static int withoutKeys(Path directory) throws IOException {
        int older = backups(directory).size();
        System.out.println(
                "backup: no backup was made: the cluster has no keys, or a restore is still running. Older backups that were kept: "
                        + older);
        return older == 0 ? 0 : EXIT_NO;
    }

    private static void download(String url, String token, Map<String, String> environment, Path part)
            throws IOException, ApiFailure, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        int status = 0;
        try (HttpClient http = Clients.of(CONNECT_TIMEOUT, "ASHLAR_CA_FILE", environment)) {
            while (status == 0) {
                try {
                    status = http.send(request.build(), info -> info.statusCode() == 200 ? into(part) : replacing(part))
                            .statusCode();
                } catch (IOException e) {
                    makeRoom(part.getParent(), e);
                }
            }
        }
        if (status != 200) {
            throw new ApiFailure(url + " answered " + status + advice(status));
        }
    }

    private static HttpResponse.BodySubscriber<Path> into(Path part) {
        return ofFile(part, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
    }

    /**
     * Deletes the oldest backup if the volume is full. Throws {@code failure} if it has another cause, or if only one
     * backup is left.
     */
    private static void makeRoom(Path directory, IOException failure) throws IOException {
        if (FreeSpace.of(directory) >= FULL_BYTES) {
            throw failure;
        }
        List<Path> backups = backups(directory);
        if (backups.size() < 2) {
            throw new IOException(
                    directory + " is full, and there is no older backup to delete: use a larger volume", failure);
        }
        Files.delete(backups.getLast());
        System.out.println("backup: " + directory + " is full: " + backups.getLast() + " was deleted");
    }

    private static String advice(int status) {
        return switch (status) {
            case 401 -> ": a token is required: set ASHLAR_TOKEN";
            case 403 -> ": the token of ASHLAR_TOKEN must have the role admin";
            case 429 -> ": two other backups are running; try again later";
            default -> "";
        };
    }

    /**
     * Content of a backup.
     *
     * @param keys number of keys that it can restore, with those of etcd's API. 0 for a backup of a partly restored
     *     cluster: the backup from which that cluster is restored has more
     * @param above revision above which a restored cluster begins
     * @param keyspaces names of the keyspaces of etcd's API, which need a finalized cluster
     */
    record Content(BackupHeader header, long keys, long above, Set<String> keyspaces) {}

    /** Reads a backup to its end. Fails if the file is incomplete. */
    static Content content(Path file) throws IOException {
        long keys = 0;
        boolean filled = true;
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES)) {
            BackupReader reader = new BackupReader(in);
            for (List<BackupItem> items = reader.next(); !items.isEmpty(); items = reader.next()) {
                for (BackupItem item : items) {
                    if (item.isOfKeyspace()) {
                        continue;
                    }
                    if (item.key().equals(RestoreJob.MARK)) {
                        filled = !new String(item.value(), StandardCharsets.UTF_8).startsWith(RestoreJob.BEGUN);
                    } else {
                        keys++;
                    }
                }
            }
            return new Content(
                    reader.header(), filled ? keys + reader.etcdKeys() : 0, reader.restoredAbove(), reader.keyspaces());
        }
    }

    /** Deletes partial files and all backups but the newest ones; returns the number of deleted backups. */
    private static int tidy(Path directory, int keep) throws IOException {
        for (Path part : files(directory, ".part")) {
            Files.delete(part);
        }
        List<Path> old = backups(directory).stream().skip(Math.max(1, keep)).toList();
        for (Path path : old) {
            Files.delete(path);
        }
        return old.size();
    }

    /** All backups, newest first: their names sort by time. */
    private static List<Path> backups(Path directory) throws IOException {
        return files(directory, ".backup");
    }

    private static List<Path> files(Path directory, String end) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(path -> path.getFileName().toString().startsWith("ashlar-")
                            && path.toString().endsWith(end))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }
}
