package dev.ashlar.backup.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.restore.RefusedException;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.common.backup.BackupException;

/** The verified backup that the restore Job takes from its volume or its bucket. */
record ChosenBackup(Path file, Backup contents) {
    /** The file that the path names, or the newest backup with keys. What the volume lacks comes from the bucket. */
    static ChosenBackup of(Path path, JobSettings settings) throws IOException {
        if (Files.isRegularFile(path)) {
            return verified(path, true).orElseThrow(() -> new RefusedException("no backup with keys in " + path));
        }
        Optional<Bucket> bucket = settings.bucket();
        try {
            for (Path file : Files.isDirectory(path) ? newestFirst(path, bucket) : List.of(path)) {
                String name = file.getFileName().toString();
                if (!Files.exists(file)) {
                    if (bucket.isEmpty() || !bucket.get().exists(name)) {
                        throw new RefusedException("the backup " + file + " is missing");
                    }
                    bucket.get().get(name, file);
                    System.out.println("restore: copied from " + bucket.get().address(name));
                }
                Optional<ChosenBackup> chosen = verified(file, file.equals(path));
                if (chosen.isPresent()) {
                    return chosen.get();
                }
            }
            throw new RefusedException("no backup with keys in " + path);
        } finally {
            bucket.ifPresent(Bucket::close);
        }
    }

    private static List<Path> newestFirst(Path directory, Optional<Bucket> bucket) throws IOException {
        List<StoredBackup> backups = new ArrayList<>(StoredBackup.in(directory));
        if (bucket.isPresent()) {
            backups.addAll(bucket.get().list());
        }
        return backups.stream()
                .sorted(StoredBackup.NEWEST_FIRST)
                .map(backup -> directory.resolve(backup.name()))
                .distinct()
                .toList();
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

    /** Prints the result of {@code restore PATH --verify}. bin/rollout reads the file's name from this line. */
    void printVerified() {
        System.out.println("restore: verified " + file + " with " + contents.allKeys() + " keys, made at "
                + Instant.ofEpochMilli(contents.header().createdMs()) + "; nothing was restored");
    }
}
