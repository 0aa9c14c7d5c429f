package dev.ashlar.backup.file;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

import dev.ashlar.common.backup.BackupHeader;

/**
 * The clusters that have made the backups in a place. A restored cluster has a new ID, so several clusters are normal
 * if each one follows the other. A recovered or converted file has the ID of the cluster whose data it contains.
 */
public final class Origins {
    private static final int LISTED_MAX = 5;

    private Origins() {}

    /** The time, age and cluster of a backup, as a predicate. */
    public static String of(BackupHeader header, Instant now) {
        Instant made = Instant.ofEpochMilli(header.createdMs());
        return "made at " + made + ", " + age(Duration.between(made, now)) + ", by cluster " + header.clusterId();
    }

    private static String age(Duration age) {
        if (age.toMinutes() < 0) {
            return "which is in the future";
        }
        if (age.toHours() < 2) {
            return age.toMinutes() + " min ago";
        }
        return age.toDays() < 2 ? age.toHours() + " h ago" : age.toDays() + " days ago";
    }

    /** Whether a cluster has made backups before and after one of another cluster, so that both ran at one time. */
    public static boolean areInterleaved(List<StoredBackup> backups) {
        Set<String> seen = new HashSet<>();
        String current = "";
        for (StoredBackup backup : known(backups)) {
            if (!backup.clusterId().equals(current) && !seen.add(backup.clusterId())) {
                return true;
            }
            current = backup.clusterId();
        }
        return false;
    }

    /**
     * Whether a backup would outrank another cluster's, although its own cluster was never restored. That cluster may have
     * formed empty after a loss.
     */
    public static boolean isOfFreshStart(Backup backup, List<StoredBackup> backups) {
        BackupHeader header = backup.header();
        return backup.restoreMark().isEmpty()
                && known(backups).stream()
                        .anyMatch(other -> !other.isOf(header.clusterId()) && other.createdMs() < header.createdMs());
    }

    /** The newest backup whose cluster is known. */
    public static Optional<StoredBackup> newest(List<StoredBackup> backups) {
        return known(backups).stream().findFirst();
    }

    /** Lists the newest backup of each cluster, for a user who must choose one. */
    public static String choices(List<StoredBackup> backups, Function<StoredBackup, String> address) {
        Set<String> seen = new HashSet<>();
        return known(backups).stream()
                .filter(backup -> seen.add(backup.clusterId()))
                .limit(LISTED_MAX)
                .map(backup -> address.apply(backup) + " of cluster " + backup.clusterId())
                .collect(Collectors.joining(", "));
    }

    private static List<StoredBackup> known(List<StoredBackup> backups) {
        return backups.stream()
                .filter(StoredBackup::hasHeader)
                .sorted(StoredBackup.NEWEST_FIRST)
                .toList();
    }
}
