package dev.ashlar.node.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The copies of the backups outside the cluster, in a {@link Bucket}: the {@code ASHLAR_S3_KEEP} newest of those that the
 * volume or the bucket has. Backups that a failed night did not copy follow in the next one.
 */
final class BucketCopies {
    private BucketCopies() {}

    /**
     * Copies backups that the bucket lacks, then deletes its oldest ones.
     *
     * @param backups the files of the volume
     */
    static void update(List<Path> backups, Map<String, String> environment)
            throws IOException, ApiFailure, InterruptedException {
        var configured = Bucket.of(environment);
        if (configured.isEmpty()) {
            return;
        }
        int keep = Math.max(1, Integer.parseInt(environment.getOrDefault("ASHLAR_S3_KEEP", "30")));
        try (Bucket bucket = configured.get()) {
            List<String> there = bucket.names();
            List<String> wanted = Stream.concat(there.stream(), backups.stream().map(file -> file.getFileName()
                            .toString()))
                    .distinct()
                    .sorted(Comparator.reverseOrder())
                    .limit(keep)
                    .toList();
            for (Path file : backups) {
                String name = file.getFileName().toString();
                if (wanted.contains(name) && !there.contains(name)) {
                    bucket.put(file);
                    System.out.println("backup: copied to " + bucket.address(name));
                }
            }
            for (String name : there) {
                if (!wanted.contains(name)) {
                    bucket.delete(name);
                    System.out.println("backup: deleted " + bucket.address(name));
                }
            }
        }
    }

    /**
     * Copies a backup from the bucket into a directory of backups: the one with this name, else the newest. Does
     * nothing without a bucket, or when the directory has the file.
     *
     * @param wanted the name of the backup; empty for the newest
     */
    static void fetch(Path directory, String wanted, Map<String, String> environment)
            throws IOException, ApiFailure, InterruptedException {
        var configured = Bucket.of(environment);
        if (configured.isEmpty()) {
            return;
        }
        try (Bucket bucket = configured.get()) {
            String name = bucket.names().stream()
                    .filter(each -> wanted.isEmpty() || each.equals(wanted))
                    .findFirst()
                    .orElse("");
            if (!name.isEmpty() && !Files.exists(directory.resolve(name))) {
                bucket.get(name, directory);
                System.out.println("restore: copied from " + bucket.address(name));
            }
        }
    }
}
