package dev.ashlar.backup.job;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.restore.RestoreRecord;
import dev.ashlar.common.disk.DurableFile;

/**
 * The cluster that this one was restored from, the cluster that that one was restored from, and so on. A cluster rotates
 * only its own backups and theirs, so one that has formed empty deletes no backup of the cluster that was lost.
 *
 * <p>The evidence is the file that a backup's {@link RestoreRecord} names. That file is rotated too, so a further file in
 * the volume remembers its cluster.
 */
final class Predecessors {
    /** Properties of the form {@code CLUSTER=SOURCE NEWEST-MS}. */
    private static final String FILE = ".predecessors";

    private static final int REMEMBERED_MAX = 100;

    /** @param newestMs the time of the source's newest backup in the volume, when its successor was first saved */
    private record Source(String clusterId, long newestMs) {}

    private final Path directory;
    private final String clusterId;
    /** The source of this cluster, and of each predecessor. */
    private final Map<String, Source> sources = new LinkedHashMap<>();

    private Predecessors(Path directory, String clusterId) {
        this.directory = directory;
        this.clusterId = clusterId;
    }

    /** The predecessors of the cluster that has made a backup. */
    static Predecessors of(Backup backup, Path directory) throws IOException {
        Predecessors found = new Predecessors(directory, backup.header().clusterId());
        Properties remembered = found.read();
        Optional<Source> next = remembered(remembered, found.clusterId);
        if (next.isEmpty()) {
            next = sourceOf(backup, StoredBackup.in(directory));
        }
        String successor = found.clusterId;
        while (next.isPresent() && !found.includes(next.get().clusterId) && found.sources.size() < REMEMBERED_MAX) {
            found.sources.put(successor, next.get());
            successor = next.get().clusterId;
            next = remembered(remembered, successor);
        }
        return found;
    }

    private static Optional<Source> sourceOf(Backup backup, List<StoredBackup> newestFirst) {
        RestoreRecord record = new RestoreRecord(backup.restoreMark().orElse(""), false, false);
        return newestFirst.stream()
                .filter(file -> file.hasHeader() && record.isDoneWith(file.name()))
                .flatMap(file -> newestFirst.stream().filter(each -> each.isOf(file.clusterId())))
                .findFirst()
                .map(newest -> new Source(newest.clusterId(), newest.createdMs()));
    }

    /** Whether this is the ID of the cluster, or of a predecessor. */
    boolean includes(String id) {
        return id.equals(clusterId) || sources.values().stream().anyMatch(source -> source.clusterId.equals(id));
    }

    /**
     * The cluster, and the predecessors that have written nothing since. One with a later copy in the bucket may still be
     * running, and an unreadable copy may be of any cluster.
     */
    Set<String> rotatedIn(List<StoredBackup> copies) {
        Set<String> clusters = new HashSet<>(Set.of(clusterId));
        for (Source source : sources.values()) {
            if (copies.stream()
                    .noneMatch(copy ->
                            (copy.isOf(source.clusterId) || !copy.hasHeader()) && copy.createdMs() > source.newestMs)) {
                clusters.add(source.clusterId);
            }
        }
        return clusters;
    }

    /** Updates the file. It keeps the lines of other clusters, whose backups may be restored later. */
    void remember() throws IOException {
        Properties before = read();
        Properties lines = new Properties();
        if (before.size() < REMEMBERED_MAX) {
            lines.putAll(before);
        }
        sources.forEach((successor, source) -> lines.setProperty(successor, source.clusterId + " " + source.newestMs));
        if (!lines.equals(before)) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            lines.store(content, "Each cluster, and the one that it was restored from");
            DurableFile.replace(directory.resolve(FILE), content.toByteArray());
        }
    }

    /** The lines of 0.7.0 name no source, and are no evidence of a restore. */
    private static Optional<Source> remembered(Properties lines, String successor) {
        return Optional.of(lines.getProperty(successor, "").split(" ", -1))
                .filter(words -> words.length == 2 && words[1].matches("\\d{1,18}"))
                .map(words -> new Source(words[0], Long.parseLong(words[1])));
    }

    private Properties read() {
        Properties lines = new Properties();
        try (InputStream in = Files.newInputStream(directory.resolve(FILE))) {
            lines.load(in);
        } catch (IOException | IllegalArgumentException missingOrDamaged) {
            // Without this evidence, more backups stay.
            lines.clear();
        }
        return lines;
    }
}
