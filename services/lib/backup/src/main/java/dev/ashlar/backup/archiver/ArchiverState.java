package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import dev.ashlar.backup.archive.Archive;
import dev.ashlar.backup.archive.ArchiveCatalog;
import dev.ashlar.backup.archive.ArchiveTimeline;
import dev.ashlar.backup.archive.Chain;
import dev.ashlar.backup.archive.ChainIndex;
import dev.ashlar.backup.archive.ObjectName;
import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.ArchiveWarning;

/** What the archiver knows of its archive: the last listing, and its own uploads since. Thread-safe. */
final class ArchiverState {
    /** Makes one listing at a time. It is not the lock of this object, since a listing takes seconds. */
    private final Object listing = new Object();

    private final List<ObjectName> duringListing = new ArrayList<>();
    private boolean isListing;
    private ArchiveCatalog catalog = new ArchiveCatalog();
    private Optional<ObjectName.Log> lastUpload = Optional.empty();
    private long uploadedBytes;
    private long uploadedLogBytes;
    private long gapMs;
    private final Set<ArchiveWarning> warnings = EnumSet.noneOf(ArchiveWarning.class);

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
            uploadedLogBytes += bytes;
        }
    }

    /** The last log object that this process has uploaded. */
    synchronized Optional<ObjectName.Log> lastUpload() {
        return lastUpload;
    }

    synchronized long uploadedBytes() {
        return uploadedBytes;
    }

    synchronized long uploadedLogBytes() {
        return uploadedLogBytes;
    }

    synchronized void addGap(long ms) {
        gapMs += ms;
    }

    /** Total length of the gaps between the polls of this process. */
    synchronized long gapMs() {
        return gapMs;
    }

    /** Raises or clears a warning, and returns whether that is a change. */
    synchronized boolean set(ArchiveWarning warning, boolean applies) {
        return applies ? warnings.add(warning) : warnings.remove(warning);
    }

    /** Whether the bucket has a log object of a chain, from which a base can begin. */
    synchronized boolean hasLog(Chain chain) {
        return catalog.chain(chain).flatMap(ChainIndex::lastLog).isPresent();
    }

    /** The newest base from which the last upload can be replayed. */
    synchronized Optional<ObjectName.Base> currentBase() {
        return lastUpload.flatMap(log -> catalog.chain(log.chain())).flatMap(ChainIndex::currentBase);
    }

    /** The periods of a cluster's last timeline. */
    synchronized ArchiveStatus status(String clusterId) {
        set(ArchiveWarning.BASE_MISSING, currentBase().isEmpty());
        List<String> codes = warnings.stream().map(ArchiveWarning::code).toList();
        return catalog.lastTimeline(clusterId)
                .map(ArchiveTimeline::periods)
                .filter(periods -> !periods.isEmpty())
                .map(periods -> new ArchiveStatus(
                        true, periods.getFirst().fromMs(), periods.getLast().toMs(), periods.size() - 1, codes))
                .orElseGet(() -> new ArchiveStatus(true, 0, 0, 0, codes));
    }

    /** The periods of the cluster whose entries were uploaded last. */
    synchronized ArchiveStatus status() {
        return lastUpload.map(log -> status(log.chain().clusterId())).orElse(ArchiveStatus.EMPTY);
    }
}
