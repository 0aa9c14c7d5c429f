package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.backup.archive.Archive;
import dev.ashlar.backup.archive.ArchiveCatalog;
import dev.ashlar.backup.archive.ArchiveTimeline;
import dev.ashlar.backup.archive.ChainIndex;
import dev.ashlar.backup.archive.ObjectName;
import dev.ashlar.common.cluster.ArchiveStatus;

/** What the archiver knows of its archive: the last listing, and its own uploads since. Thread-safe. */
final class ArchiverState {
    /** Makes one listing at a time. It is not the lock of this object, since a listing takes seconds. */
    private final Object listing = new Object();

    private final List<ObjectName> duringListing = new ArrayList<>();
    private boolean isListing;
    private ArchiveCatalog catalog = new ArchiveCatalog();
    private Optional<ObjectName.Log> lastUpload = Optional.empty();
    private long uploadedBytes;

    /** Lists the archive again. Returns a catalog that later uploads do not change. */
    ArchiveCatalog list(Archive archive) throws IOException {
        synchronized (listing) {
            setListing(true);
            try {
                ArchiveCatalog listed = archive.catalog();
                replace(listed.copy());
                return listed;
            } finally {
                setListing(false);
            }
        }
    }

    private synchronized void setListing(boolean now) {
        isListing = now;
        duringListing.clear();
    }

    private synchronized void replace(ArchiveCatalog listed) {
        duringListing.forEach(listed::add);
        catalog = listed;
    }

    synchronized void uploaded(ObjectName name, long bytes) {
        catalog.add(name);
        uploadedBytes += bytes;
        if (isListing) {
            duringListing.add(name);
        }
        if (name instanceof ObjectName.Log log) {
            lastUpload = Optional.of(log);
        }
    }

    /** The last log object that this process has uploaded. */
    synchronized Optional<ObjectName.Log> lastUpload() {
        return lastUpload;
    }

    synchronized long uploadedBytes() {
        return uploadedBytes;
    }

    /** The newest base from which the last upload can be replayed. */
    synchronized Optional<ObjectName.Base> currentBase() {
        return lastUpload.flatMap(log -> catalog.chain(log.chain())).flatMap(ChainIndex::currentBase);
    }

    /** The periods of a cluster's last timeline. */
    synchronized ArchiveStatus status(String clusterId) {
        return catalog.lastTimeline(clusterId)
                .map(ArchiveTimeline::periods)
                .filter(periods -> !periods.isEmpty())
                .map(periods -> new ArchiveStatus(
                        true, periods.getFirst().fromMs(), periods.getLast().toMs(), periods.size() - 1))
                .orElse(ArchiveStatus.EMPTY);
    }

    /** The periods of the cluster whose entries were uploaded last. */
    synchronized ArchiveStatus status() {
        return lastUpload.map(log -> status(log.chain().clusterId())).orElse(ArchiveStatus.EMPTY);
    }
}
