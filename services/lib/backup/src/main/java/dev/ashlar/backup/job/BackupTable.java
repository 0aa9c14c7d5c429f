package dev.ashlar.backup.job;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.s3.Bucket;

/**
 * Table of the backups in a Job's volume and bucket, newest first. bin/rollout reads the columns up to the name, also
 * from other releases, so new ones go to the end.
 */
final class BackupTable {
    private static final String UNKNOWN = "-";

    /** @param keys empty for a damaged file, and for an object that no backup Job has copied */
    private record Row(String places, OptionalLong keys) {}

    private final Map<StoredBackup, Row> rows =
            new TreeMap<>(StoredBackup.NEWEST_FIRST.thenComparing(StoredBackup::clusterId));

    private BackupTable() {}

    /** A broken bucket gives a warning, and no report. */
    static void print(Path directory, JobSettings settings, JobReport report) throws IOException {
        BackupTable table = new BackupTable();
        for (StoredBackup file : StoredBackup.in(directory)) {
            table.rows.put(file, new Row("claim", Backup.keysIn(directory.resolve(file.name()))));
        }
        Optional<Bucket> bucket = Optional.empty();
        try {
            bucket = settings.bucket();
            if (bucket.isPresent()) {
                table.addObjects(bucket.get());
            }
            report.listed(SavedData.read(directory, bucket).lastWriter().orElse("none"));
        } catch (IOException broken) {
            System.out.println(
                    "warning: the bucket cannot be read, and may have further backups: " + broken.getMessage());
        } finally {
            bucket.ifPresent(Bucket::close);
        }
        table.printRows();
    }

    private void addObjects(Bucket bucket) throws IOException {
        for (StoredBackup object : bucket.list()) {
            Row file = rows.get(object);
            rows.put(
                    object,
                    file == null
                            ? new Row("bucket", bucket.keysOf(object.name()))
                            : new Row("claim,bucket", file.keys));
        }
    }

    private void printRows() {
        int nameChars = rows.keySet().stream()
                .mapToInt(backup -> backup.name().length())
                .max()
                .orElse(1);
        String format = "%-20s  %-36s  %-12s  %-14s  %-" + nameChars + "s  %10s  %12s";
        System.out.println(format.formatted("TIME", "CLUSTER", "STORED IN", "KIND", "NAME", "KEYS", "BYTES"));
        rows.forEach((backup, row) -> System.out.println(format.formatted(
                Instant.ofEpochMilli(backup.createdMs()).truncatedTo(ChronoUnit.SECONDS),
                backup.hasHeader() ? backup.clusterId() : UNKNOWN,
                row.places,
                kind(backup),
                backup.name(),
                row.keys.isPresent() ? row.keys.getAsLong() : UNKNOWN,
                backup.bytes())));
    }

    private static String kind(StoredBackup backup) {
        if (!backup.hasHeader()) {
            return "unreadable";
        }
        if (backup.isPartial()) {
            return "partial";
        }
        return backup.isBeforeRestore() ? "before-restore" : "full";
    }
}
