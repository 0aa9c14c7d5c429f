package dev.ashlar.backup.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.s3.Bucket;

/** Keeps the newest backups of the volume and the bucket in the bucket. A copy that failed follows in the next run. */
final class BucketCopies {
    private BucketCopies() {}

    /** Copies the backups that the bucket lacks, then deletes its oldest ones. */
    static void update(Path directory, Bucket bucket, int keep) throws IOException {
        List<StoredBackup> local = rotated(StoredBackup.in(directory));
        List<StoredBackup> remote = rotated(bucket.list());
        List<String> wanted = Stream.concat(remote.stream(), local.stream())
                .sorted(StoredBackup.NEWEST_FIRST)
                .map(StoredBackup::name)
                .distinct()
                .limit(keep)
                .toList();
        Set<String> present =
                new HashSet<>(remote.stream().map(StoredBackup::name).toList());
        for (String name : wanted) {
            Path file = directory.resolve(name);
            if (!present.contains(name) || (Files.isReadable(file) && bucket.hasCutCopyOf(file))) {
                bucket.put(file);
                System.out.println("backup: copied to " + bucket.address(name));
            }
        }
        for (StoredBackup old : remote) {
            if (!wanted.contains(old.name())) {
                bucket.delete(old.name());
                System.out.println("backup: deleted " + bucket.address(old.name()));
            }
        }
    }

    static List<StoredBackup> rotated(List<StoredBackup> backups) {
        return backups.stream().filter(StoredBackup::isRotated).toList();
    }
}
