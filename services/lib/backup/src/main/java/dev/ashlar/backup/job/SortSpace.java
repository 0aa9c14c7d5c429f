package dev.ashlar.backup.job;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

import dev.ashlar.backup.restore.RevisionSort;

/**
 * The check that the restore Job's temporary file causes no disk pressure. The Job requests no ephemeral storage, so
 * that it runs on any node, and its {@code emptyDir} shares a disk with the node's other pods.
 */
public final class SortSpace {
    /** The higher of the kubelet's default eviction thresholds, {@code imagefs.available}. */
    public static final int FREE_PERCENT_MIN = 15;

    private SortSpace() {}

    static boolean suffices(Path directory) {
        try {
            FileStore disk = Files.getFileStore(directory);
            return suffices(disk.getUsableSpace(), disk.getTotalSpace());
        } catch (IOException unusable) {
            return false;
        }
    }

    static boolean suffices(long freeBytes, long totalBytes) {
        return freeBytes - RevisionSort.fileBytesMax(freeBytes) > totalBytes / 100 * FREE_PERCENT_MIN;
    }
}
