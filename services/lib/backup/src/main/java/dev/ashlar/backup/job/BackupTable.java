package dev.ashlar.backup.job;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.s3.Bucket;

/** Table of the backups in a Job's volume and bucket, newest first. bin/rollout reads its columns. */
final class BackupTable {
    private static final String ROW = "%-20s  %-36s  %-12s  %-14s  %s";

    private BackupTable() {}

    static List<String> of(Path directory, JobSettings settings) throws IOException {
        Map<StoredBackup, String> places =
                new TreeMap<>(StoredBackup.NEWEST_FIRST.thenComparing(StoredBackup::clusterId));
        StoredBackup.in(directory).forEach(file -> places.put(file, "claim"));
        Optional<Bucket> named = settings.bucket();
        if (named.isPresent()) {
            try (Bucket bucket = named.get()) {
                bucket.list().forEach(object -> places.merge(object, "bucket", (_, _) -> "claim,bucket"));
            }
        }

        List<String> lines = new ArrayList<>(List.of(ROW.formatted("TIME", "CLUSTER", "STORED IN", "KIND", "NAME")));
        places.forEach((backup, place) -> lines.add(ROW.formatted(
                Instant.ofEpochMilli(backup.createdMs()).truncatedTo(ChronoUnit.SECONDS),
                backup.hasHeader() ? backup.clusterId() : "-",
                place,
                kind(backup),
                backup.name())));
        return lines;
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
