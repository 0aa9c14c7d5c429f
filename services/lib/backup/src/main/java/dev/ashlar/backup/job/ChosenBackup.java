package dev.ashlar.backup.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Origins;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.restore.RefusedException;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.common.backup.BackupException;

/** The verified backup that the restore Job takes from its volume or its bucket. */
record ChosenBackup(Path file, Backup contents) {
    /** The file that the path names, or the newest backup with keys. What the volume lacks comes from the bucket. */
    static ChosenBackup of(Path path, JobSettings settings) throws IOException {
        Optional<Bucket> bucket = Files.isRegularFile(path) ? Optional.empty() : settings.bucket();
        try {
            return (Files.isDirectory(path) ? newest(path, bucket) : verified(fetched(path, bucket), true))
                    .orElseThrow(() -> new RefusedException("no backup with keys in " + path));
        } finally {
            bucket.ifPresent(Bucket::close);
        }
    }

    private static Optional<ChosenBackup> newest(Path directory, Optional<Bucket> bucket) throws IOException {
        List<StoredBackup> files = StoredBackup.in(directory);
        List<StoredBackup> objects = bucket.isPresent() ? objects(bucket.get(), directory, files) : List.of();
        // An unreadable object has the time of its upload, which must not make the file of that name the newest.
        Stream<StoredBackup> usable = objects.stream()
                .filter(object -> object.hasHeader() || !Files.exists(directory.resolve(object.name())));
        List<StoredBackup> backups = Stream.concat(files.stream(), usable)
                .sorted(StoredBackup.NEWEST_FIRST)
                .toList();
        // A name that both places have means the file in the volume.
        List<StoredBackup> named = backups.stream()
                .filter(backup -> files.contains(backup) || !Files.exists(directory.resolve(backup.name())))
                .toList();
        String choices = ", so nothing was restored. Set restoreFrom to the right one, or name it to `rollout restore`."
                + " The newest are "
                + Origins.choices(
                        named, backup -> directory.resolve(backup.name()).toString());
        // Before any download, which would make another cluster's backup the newest one in the volume.
        if (Origins.areInterleaved(backups) || !haveOneHistory(files, objects)) {
            throw new RefusedException("the backups belong to several clusters" + choices);
        }
        Set<String> tried = new HashSet<>();
        for (StoredBackup backup : backups) {
            if (!backup.isBeforeRestore() && tried.add(backup.name())) {
                Optional<ChosenBackup> chosen = candidate(backup, directory, bucket);
                if (chosen.isPresent() && Origins.isOfFreshStart(chosen.get().contents, backups)) {
                    throw new RefusedException("the newest backup is of a cluster that began empty, and an earlier"
                            + " cluster has backups too" + choices);
                }
                if (chosen.isPresent()) {
                    return chosen;
                }
            }
        }
        return Optional.empty();
    }

    private static List<StoredBackup> objects(Bucket bucket, Path directory, List<StoredBackup> files)
            throws IOException {
        try {
            return bucket.list();
        } catch (IOException broken) {
            throw new IOException(
                    "the bucket may have a newer backup, and cannot be read: " + broken.getMessage()
                            + Origins.newest(files)
                                    .map(file -> ". Repair it, or name a backup of the claim, whose newest is "
                                            + directory.resolve(file.name()))
                                    .orElse(""),
                    broken);
        }
    }

    private static Optional<ChosenBackup> candidate(StoredBackup backup, Path directory, Optional<Bucket> bucket)
            throws IOException {
        try {
            return verified(fetched(directory.resolve(backup.name()), bucket), false);
        } catch (IOException failed) {
            if (backup.hasHeader()) {
                throw failed;
            }
            throw new RefusedException(StoredBackup.mayBeNewest(failed)
                    + ", so nothing was restored. Make it readable, or set restoreFrom to an older one");
        }
    }

    /**
     * Whether the newest backups in the volume and the bucket belong to one cluster, or the volume shows that the bucket
     * only lags behind. It does if a restored cluster's first backup was recovered from its disks, or was not copied.
     */
    private static boolean haveOneHistory(List<StoredBackup> files, List<StoredBackup> objects) {
        Optional<StoredBackup> file = Origins.newest(files);
        Optional<StoredBackup> object = Origins.newest(objects);
        if (file.isEmpty() || object.isEmpty()) {
            return true;
        }
        String cluster = object.get().clusterId();
        return file.get().isOf(cluster)
                || files.stream()
                        .anyMatch(each -> each.isOf(cluster)
                                && each.createdMs() >= object.get().createdMs());
    }

    private static Path fetched(Path file, Optional<Bucket> bucket) throws IOException {
        String name = file.getFileName().toString();
        if (!Files.exists(file)) {
            if (bucket.isEmpty() || !bucket.get().exists(name)) {
                throw new RefusedException("the backup " + file + " is missing");
            }
            bucket.get().get(name, file);
            System.out.println("restore: copied from " + bucket.get().address(name));
        }
        return file;
    }

    private static Optional<ChosenBackup> verified(Path file, boolean isNamed) throws IOException {
        try {
            Backup contents = Backup.verify(file, Progress.inLog(System.out, "verify"));
            Optional<String> unfit = contents.shortcoming().or(() -> isNamed ? Optional.empty() : contents.omission());
            if (unfit.isEmpty()) {
                contents.omission().ifPresent(what -> System.out.println("restore: the backup " + what));
                return Optional.of(new ChosenBackup(file, contents));
            }
            System.out.println("restore: skipped, because it " + unfit.get() + ": " + file);
            return Optional.empty();
        } catch (BackupException damaged) {
            throw new RefusedException(
                    file + ": " + damaged.getMessage() + ". Move it away, or name the file to restore");
        }
    }

    /** Reports the result of {@code restore PATH --verify}. The scripts of 0.7.0 read the file's name from the sentence. */
    void reportVerified(JobReport report) {
        String summary = "with " + contents.allKeys() + " keys, " + Origins.of(contents.header(), Instant.now());
        System.out.println("restore: verified " + file + " " + summary + "; nothing was restored");
        report.verified(file, summary);
    }
}
