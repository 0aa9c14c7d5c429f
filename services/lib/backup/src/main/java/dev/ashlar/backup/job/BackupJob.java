package dev.ashlar.backup.job;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.CheckpointDownload;
import dev.ashlar.backup.file.Download;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.cluster.ClusterHeader;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.disk.FreeSpace;

/**
 * The command of the backup CronJob: {@code backup DIRECTORY}.
 *
 * <ol>
 *   <li>Delete the partial files of earlier runs that were killed, since they take the disk space of this one.
 *   <li>Download a backup, and a logical one if the stores cannot clean a checkpoint. If the volume is full, verify and
 *       measure a backup without saving it. Only if that one is usable and can fit, delete the oldest backups and try
 *       again. Never delete the newest.
 *   <li>Discard a backup without keys: after a loss of data such backups would push out the good ones.
 *   <li>Delete all backups but the newest ones, and copy them to the bucket ({@link BucketCopies}). Only those of this
 *       cluster and its {@link Predecessors} count.
 * </ol>
 *
 * <p>With {@code --before-restore}, the Job deletes and copies no backup, since the restore may need the oldest one.
 *
 * <p>Exit codes: 0 success or a cluster without keys, 3 no backup, 4 a backup that was not copied.
 */
final class BackupJob {
    private static final int EXIT_NO = 3;
    /** The manifests repeat no Job that ends so: it would make another backup. */
    private static final int EXIT_NOT_COPIED = 4;

    /** A volume with less free space than this counts as full after a failed write. */
    private static final long FULL_BYTES = 1 << 20;

    private static final int VIEW_BYTES_MAX = 16 << 20;

    private final Path directory;
    private final JobSettings settings;
    private final JobReport report;
    private final boolean isBeforeRestore;
    private final int keptInVolume;
    private final int keptInBucket;
    /** Turns false when the stores refuse a checkpoint. */
    private boolean makesCheckpoints;

    private BackupJob(Path directory, JobSettings settings, boolean isBeforeRestore, JobReport report)
            throws IOException {
        this.report = report;
        this.isBeforeRestore = isBeforeRestore;
        this.directory = directory;
        this.settings = settings;
        this.keptInVolume = settings.keptInVolume();
        this.keptInBucket = settings.keptInBucket();
        this.makesCheckpoints = settings.makesCheckpoints();
    }

    static int run(Path directory, Map<String, String> environment, boolean isBeforeRestore, JobReport report) {
        try {
            return new BackupJob(directory, new JobSettings(environment), isBeforeRestore, report).backUp();
        } catch (IOException | AshlarException e) {
            System.out.println("backup: no backup was made: " + (e.getMessage() == null ? e : e.getMessage())
                    + (e instanceof AshlarException refused ? advice(refused) : ""));
            return EXIT_NO;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return EXIT_NO;
        }
    }

    private int backUp() throws IOException, InterruptedException {
        Path file = directory.resolve(isBeforeRestore ? StoredBackup.newNameBeforeRestore() : StoredBackup.newName());
        Path part = Download.part(file);
        Backup backup;
        try (ApiClient stores = settings.stores()) {
            deleteParts();
            field(stores, "/v1/cluster", "cluster_id").ifPresent(id -> stores.addHeader(ClusterHeader.NAME, id));
            if (field(stores, "/v1/seed", "state").equals(Optional.of(SeedState.WAITING.word()))) {
                report.noKeys();
                System.out.println("backup: no backup was made, and none was deleted: the cluster has no data, and"
                        + " waits for a restore");
                return isBeforeRestore ? 0 : EXIT_NO;
            }
            backup = download(stores, part);
            if (backup.shortcoming().isPresent()) {
                return discard(backup);
            }
            Download.publish(part, file);
        } finally {
            Files.deleteIfExists(part);
        }
        Predecessors lineage = Predecessors.of(backup, directory);
        remember(lineage);
        long bytes = Files.size(file);
        report.saved(file);
        if (isBeforeRestore) {
            System.out.println("backup: " + file + ", " + bytes + " bytes, all older ones kept");
            return 0;
        }
        int deleted = deleteOld(lineage);
        System.out.println("backup: " + file + ", " + bytes + " bytes, " + deleted + " older ones deleted");
        return copy(lineage);
    }

    /** A failure, as on a full volume, must not stop the rotation that makes room. */
    private static void remember(Predecessors lineage) {
        try {
            lineage.remember();
        } catch (IOException failed) {
            System.out.println("backup: the earlier clusters were not recorded, so their backups may stay: " + failed);
        }
    }

    /** Asks once. A backup does not depend on the status, and its download reports what is wrong with the stores. */
    private static Optional<String> field(ApiClient stores, String path, String name) throws InterruptedException {
        try (InputStream view = stores.stream(path)) {
            return Optional.of(JsonValue.parse(view.readNBytes(VIEW_BYTES_MAX))
                            .path(name)
                            .asText())
                    .filter(value -> !value.isEmpty());
        } catch (IOException | AshlarException unknown) {
            return Optional.empty();
        }
    }

    private Backup download(ApiClient stores, Path part) throws IOException, InterruptedException {
        while (true) {
            try {
                return Download.toPart(part, source(stores, "backup"));
            } catch (AshlarException refused) {
                if (!makesCheckpoints || !CheckpointDownload.suggestsLogicalBackup(refused)) {
                    throw refused;
                }
                System.out.println(
                        "backup: making a logical backup, since no store sends a checkpoint: " + refused.getMessage());
                makesCheckpoints = false;
                continue;
            } catch (IOException e) {
                if (FreeSpace.of(directory) >= FULL_BYTES) {
                    throw e;
                }
            }
            if (isBeforeRestore) {
                throw new IOException(
                        directory + " is full, and nothing is deleted before a restore: use a larger volume");
            }
            if (BucketCopies.rotated(StoredBackup.in(directory)).size() < 2) {
                throw new IOException(
                        directory + " is full, and there is no older backup to delete: use a larger volume");
            }
            ByteCounter size = new ByteCounter(OutputStream.nullOutputStream());
            Backup trial = source(stores, "verify").writeTo(size);
            if (trial.shortcoming().isPresent()) {
                return trial;
            }
            Predecessors lineage = Predecessors.of(trial, directory);
            makeRoom(lineage, size.bytes - FreeSpace.of(directory) - (Files.exists(part) ? Files.size(part) : 0));
            remember(lineage);
        }
    }

    private Download.Source source(ApiClient stores, String what) {
        Progress progress = Progress.inLog(System.out, what);
        if (!makesCheckpoints) {
            return Download.logical(stores, ExcludedKeyspaces.NONE, progress);
        }
        CheckpointDownload checkpoints = new CheckpointDownload(stores, progress);
        return out -> {
            Backup checkpoint = checkpoints.writeTo(out);
            System.out.println(what + ": received a checkpoint");
            return checkpoint;
        };
    }

    /** Frees this much space by deleting the oldest backups, at least one. Deletes none if they do not suffice. */
    private void makeRoom(Predecessors lineage, long bytes) throws IOException {
        List<Path> backups = backups(lineage);
        int kept = backups.size();
        long missing = Math.max(1, bytes);
        while (missing > 0 && kept > 1) {
            missing -= Files.size(backups.get(--kept));
        }
        if (missing > 0) {
            throw new IOException(directory + " is full, and would lack " + missing
                    + " bytes even with only this cluster's newest backup: use a larger volume, or delete the backups"
                    + " of other clusters");
        }
        for (Path old : backups.subList(kept, backups.size()).reversed()) {
            Files.delete(old);
            System.out.println("backup: " + directory + " is full: " + old + " was deleted");
        }
    }

    /** Reports a backup that is not saved. A cluster that nobody uses is no failure, but an unfinished restore is. */
    private int discard(Backup backup) {
        report.noKeys();
        System.out.println("backup: no backup was made, and none was deleted: the new one "
                + backup.shortcoming().orElseThrow());
        return backup.isPartlyRestored() && !isBeforeRestore ? EXIT_NO : 0;
    }

    private int copy(Predecessors lineage) {
        try {
            Optional<Bucket> named = settings.bucket();
            if (named.isPresent()) {
                try (Bucket bucket = named.get()) {
                    BucketCopies.update(directory, lineage, bucket, keptInBucket);
                    report.copiedToBucket();
                }
            }
            return 0;
        } catch (IOException | RuntimeException e) {
            System.out.println("backup: the backup was made, and not copied out of the cluster: " + e.getMessage()
                    + ". The next run copies it");
            return EXIT_NOT_COPIED;
        }
    }

    private static String advice(AshlarException refused) {
        return switch (refused.status()) {
            case 401 -> " Set ASHLAR_TOKEN.";
            case 403 -> " The token of ASHLAR_TOKEN must have the role admin.";
            default -> "";
        };
    }

    private void deleteParts() throws IOException {
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(directory, "ashlar-*.part")) {
            for (Path part : parts) {
                Files.delete(part);
            }
        }
    }

    /** Deletes all backups but the newest ones, and returns their number. */
    private int deleteOld(Predecessors lineage) throws IOException {
        BucketCopies.report(
                BucketCopies.rotated(StoredBackup.in(directory)).stream()
                        .filter(backup -> !rotates(backup, lineage))
                        .toList(),
                backup -> directory.resolve(backup.name()).toString());
        List<Path> old = backups(lineage).stream().skip(keptInVolume).toList();
        for (Path file : old) {
            Files.delete(file);
        }
        return old.size();
    }

    /** The backups that this Job rotates, newest first. */
    private List<Path> backups(Predecessors lineage) throws IOException {
        return BucketCopies.rotated(StoredBackup.in(directory)).stream()
                .filter(backup -> rotates(backup, lineage))
                .map(backup -> directory.resolve(backup.name()))
                .toList();
    }

    /** A readable file without a header is damaged. An unreadable one may be a good backup of any cluster. */
    private boolean rotates(StoredBackup file, Predecessors lineage) {
        return file.hasHeader() ? lineage.includes(file.clusterId()) : Files.isReadable(directory.resolve(file.name()));
    }

    /** A stream that counts its bytes. */
    private static final class ByteCounter extends FilterOutputStream {
        private long bytes;

        ByteCounter(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int one) throws IOException {
            out.write(one);
            bytes++;
        }

        @Override
        public void write(byte[] from, int offset, int length) throws IOException {
            out.write(from, offset, length);
            bytes += length;
        }
    }
}
