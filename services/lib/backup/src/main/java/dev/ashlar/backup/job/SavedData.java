package dev.ashlar.backup.job;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import dev.ashlar.backup.archive.Archive;
import dev.ashlar.backup.archive.ArchiveTimeline;
import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.s3.Bucket;

/**
 * The evidence of earlier clusters in a Job's volume and bucket.
 *
 * @param backups the files and objects, newest first
 */
record SavedData(List<StoredBackup> backups, List<ArchiveTimeline> timelines) {
    /** Fails if a place cannot be listed, since it may have a backup. */
    static SavedData read(Path directory, Optional<Bucket> bucket) throws IOException {
        List<StoredBackup> backups = new ArrayList<>(StoredBackup.in(directory));
        if (bucket.isEmpty()) {
            return new SavedData(backups, List.of());
        }
        // An unreadable object has the time of its upload, and the file of that name tells more.
        List<String> files = backups.stream().map(StoredBackup::name).toList();
        bucket.get().list().stream()
                .filter(object -> object.hasHeader() || !files.contains(object.name()))
                .forEach(backups::add);
        backups.sort(StoredBackup.NEWEST_FIRST);
        return new SavedData(backups, new Archive(bucket.get()).knownCatalog().timelines());
    }

    /**
     * The ID of the cluster that has saved last, or the name of a newest backup whose cluster cannot be read. A wipe must
     * name it. Unlike the name of a file, it stays the same while that cluster makes backups and extends its archive.
     */
    Optional<String> lastWriter() {
        Stream<StoredBackup> archives = timelines.stream()
                .map(timeline -> new StoredBackup(
                        timeline.name(),
                        timeline.clusterId(),
                        timeline.lastChain().endMs(),
                        false,
                        0));
        return Stream.concat(backups.stream(), archives)
                .min(StoredBackup.NEWEST_FIRST)
                .map(newest -> newest.hasHeader() ? newest.clusterId() : newest.name());
    }
}
