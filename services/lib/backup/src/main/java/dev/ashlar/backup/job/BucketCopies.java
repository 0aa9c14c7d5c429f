package dev.ashlar.backup.job;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.s3.Bucket;

/**
 * Keeps the newest backups of the volume and the bucket in the bucket. A copy that failed follows in the next run. Only
 * the backups of this cluster and its {@link Predecessors} count, since another cluster may have the same prefix.
 */
final class BucketCopies {
    /** A backup in the volume, in the bucket, or in both. */
    private record Copy(Optional<StoredBackup> file, Optional<StoredBackup> object) {
        StoredBackup backup() {
            return file.or(() -> object).orElseThrow();
        }
    }

    private BucketCopies() {}

    /** Copies the backups that the bucket lacks, then deletes its oldest ones. */
    static void update(Path directory, Predecessors lineage, Bucket bucket, int keep) throws IOException {
        List<StoredBackup> objects = bucket.list();
        Set<String> clusters = lineage.rotatedIn(objects);

        List<Copy> copies = new ArrayList<>();
        List<StoredBackup> others = new ArrayList<>(rotated(objects));
        for (StoredBackup file : rotated(StoredBackup.in(directory))) {
            if (clusters.contains(file.clusterId())) {
                Optional<StoredBackup> object = copyOf(file, directory, others, bucket);
                object.ifPresent(others::remove);
                copies.add(new Copy(Optional.of(file), object));
            }
        }
        others.stream()
                .filter(object -> clusters.contains(object.clusterId()))
                .forEach(object -> copies.add(new Copy(Optional.empty(), Optional.of(object))));
        others.removeIf(object -> clusters.contains(object.clusterId()));
        copies.sort((one, other) -> StoredBackup.NEWEST_FIRST.compare(one.backup(), other.backup()));

        report(others, backup -> bucket.address(backup.name()));
        for (Copy copy : copies.stream().limit(keep).toList()) {
            if (copy.file().isPresent()) {
                Path file = directory.resolve(copy.file().get().name());
                String name = copy.object().map(StoredBackup::name).orElseGet(() -> freeName(copy.backup(), objects));
                if (copy.object().isEmpty() || bucket.isCutCopyOf(copy.object().get(), file)) {
                    bucket.put(file, name, Backup.keysIn(file));
                    System.out.println("backup: copied to " + bucket.address(name));
                }
            }
        }
        for (Copy old : copies.stream().skip(keep).toList()) {
            if (old.object().isPresent()) {
                bucket.delete(old.object().get().name());
                System.out.println(
                        "backup: deleted " + bucket.address(old.object().get().name()));
            }
        }
    }

    /** An object without a readable header may be another cluster's, so its name alone does not make it a copy. */
    private static Optional<StoredBackup> copyOf(
            StoredBackup file, Path directory, List<StoredBackup> objects, Bucket bucket) throws IOException {
        for (StoredBackup object : objects) {
            boolean hasName = object.name().equals(file.name()) || object.name().equals(secondName(file));
            if (hasName
                    && (object.hasHeader()
                            ? object.isOf(file.clusterId())
                            : object.bytes() == file.bytes()
                                    || bucket.isCutCopyOf(object, directory.resolve(file.name())))) {
                return Optional.of(object);
            }
        }
        return Optional.empty();
    }

    private static String freeName(StoredBackup file, List<StoredBackup> objects) {
        return objects.stream().anyMatch(object -> object.name().equals(file.name())) ? secondName(file) : file.name();
    }

    /** Clusters with the same schedule may begin their backups in the same second, which gives them one name. */
    private static String secondName(StoredBackup file) {
        return file.name().substring(0, file.name().length() - StoredBackup.SUFFIX.length()) + "-"
                + file.clusterId().replaceAll("[^0-9A-Za-z-]", "") + StoredBackup.SUFFIX;
    }

    /** Names the backups that stay, which must be ordered newest first. */
    static void report(List<StoredBackup> others, Function<StoredBackup, String> address) {
        Map<String, List<StoredBackup>> byCluster = others.stream()
                .collect(Collectors.groupingBy(StoredBackup::clusterId, TreeMap::new, Collectors.toList()));
        byCluster.forEach((cluster, backups) -> System.out.println("backup: not rotated: " + backups.size()
                + (backups.size() == 1 ? " backup" : " backups")
                + (cluster.isEmpty() ? " whose cluster cannot be read" : " of the other cluster " + cluster)
                + ", the newest is " + address.apply(backups.getFirst())
                + ". Give each cluster its own prefix, and delete backups that nobody needs"));
    }

    static List<StoredBackup> rotated(List<StoredBackup> backups) {
        return backups.stream().filter(StoredBackup::isRotated).toList();
    }
}
