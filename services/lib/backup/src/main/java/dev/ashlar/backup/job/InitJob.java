package dev.ashlar.backup.job;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Origins;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.restore.EmptyStart;
import dev.ashlar.backup.restore.RefusedException;
import dev.ashlar.backup.restore.SeedStatus;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.cluster.SeedState;

/**
 * The command of the Job that lets a waiting cluster start empty: {@code init DIRECTORY [--replace=CLUSTER]}. A first
 * install and a cluster that has lost its disks look the same, except that the second has backups. So the Job refuses if
 * the directory or the bucket has a backup or an archive, unless {@code --replace} names the cluster that has saved last.
 * It deletes nothing, and leaves a cluster that has formed alone.
 *
 * <p>Exit codes: 0 success, 3 there are backups, 1 try again.
 */
final class InitJob {
    private static final int EXIT_AGAIN = 1;
    /** The coordinator reports this code as the need for a decision. */
    private static final int EXIT_HAS_BACKUPS = 3;

    private final Path directory;
    private final Optional<String> replaced;
    private final JobSettings settings;

    private InitJob(Path directory, Optional<String> replaced, JobSettings settings) {
        this.directory = directory;
        this.replaced = replaced;
        this.settings = settings;
    }

    static int run(Path directory, Optional<String> replaced, Map<String, String> environment) {
        JobSettings settings = new JobSettings(environment);
        try (ApiClient stores = settings.storesOfOneCluster()) {
            return new InitJob(directory, replaced, settings).start(stores);
        } catch (IOException | AshlarException | RefusedException e) {
            System.out.println("init: the cluster stays closed: " + (e.getMessage() == null ? e : e.getMessage()));
            return EXIT_AGAIN;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return EXIT_AGAIN;
        }
    }

    private int start(ApiClient stores) throws IOException, InterruptedException {
        EmptyStart start = new EmptyStart(stores, settings.timeout());
        SeedStatus status = SeedStatus.of(stores);
        if (status.state() == SeedState.WAITING) {
            Optional<Bucket> bucket = settings.bucket();
            try {
                SavedData saved = SavedData.read(directory, bucket);
                Optional<String> writer = saved.lastWriter();
                if (writer.isPresent() && !writer.equals(replaced)) {
                    System.out.println(refusal(writer.get()));
                    return EXIT_HAS_BACKUPS;
                }
                if (replaced.isEmpty()) {
                    start.first();
                    System.out.println("init: there is no backup, so the cluster starts empty");
                    return 0;
                }
                start.replace(status, declaredKeyspaces(), newest(saved, bucket));
            } finally {
                bucket.ifPresent(Bucket::close);
            }
        }
        System.out.println(
                replaced.isPresent() && start.finish(Progress.inLog(System.out, "init"))
                        ? "init: the cluster has started empty, in place of " + replaced.get()
                                + ". No backup was deleted"
                        : "init: the cluster has formed already; nothing was changed");
        return 0;
    }

    private String refusal(String writer) {
        return "init: refused: the disks are empty, but there are backups, the newest of " + writer
                + replaced.map(named -> " and not of " + named).orElse("")
                + ". Nothing was changed, and the cluster serves nothing. Run `rollout restore` to get the data back, or"
                + " `rollout wipe` to start empty. With Helm, set restore.enabled=true, or wipe=" + writer;
    }

    private List<String> declaredKeyspaces() throws IOException {
        Optional<Path> declared = settings.keyspacesDirectory();
        if (declared.isEmpty()) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(declared.get())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(BackupItem::isKeyspaceName)
                    .toList();
        }
    }

    /** A damaged backup is a reason for a wipe, and must not prevent it. */
    private Optional<Backup> newest(SavedData saved, Optional<Bucket> bucket) {
        Optional<String> name = Origins.newest(saved.backups()).map(StoredBackup::name);
        if (name.isEmpty()) {
            return Optional.empty();
        }
        Path file = directory.resolve(name.get());
        try (InputStream in = bucket.isEmpty() || Files.exists(file)
                ? Files.newInputStream(file)
                : bucket.get().stream(name.get()).orElseThrow(() -> new NoSuchFileException(name.get()))) {
            return Optional.of(Backup.verify(in, Progress.inLog(System.out, "verify")));
        } catch (IOException unreadable) {
            System.out.println("init: fencing tokens may repeat in keyspaces that are not declared, since " + name.get()
                    + " cannot be read: " + unreadable.getMessage());
            return Optional.empty();
        }
    }
}
