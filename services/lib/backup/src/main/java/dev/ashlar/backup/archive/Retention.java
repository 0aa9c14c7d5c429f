package dev.ashlar.backup.archive;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which objects of an archive may be deleted. A chain keeps its newest base before the window, and everything
 * after that base. Deletion lags a day behind the window that users see, so a running recovery keeps its objects.
 */
public final class Retention {
    public static final long LAG_MS = Duration.ofDays(1).toMillis();

    private final ArchiveCatalog catalog;

    /** For each chain, {@code fromMs} of the oldest base that stays; {@link Long#MAX_VALUE} when nothing stays. */
    private final Map<Chain, Long> keptFromMs = new HashMap<>();

    public Retention(ArchiveCatalog catalog) {
        this.catalog = catalog;
        for (ArchiveTimeline timeline : catalog.timelines()) {
            if (timeline.windowStartMs() != Long.MIN_VALUE) {
                long horizonMs = timeline.windowStartMs() - LAG_MS;
                timeline.chains().forEach(index -> keptFromMs.put(index.chain(), keptFromMs(index, horizonMs)));
            }
        }
    }

    private static long keptFromMs(ChainIndex index, long horizonMs) {
        if (Math.max(index.endMs(), index.chain().startMs()) < horizonMs) {
            return Long.MAX_VALUE;
        }
        return index.bases()
                .filter(base -> base.usableMs() <= horizonMs)
                .findFirst()
                .map(ObjectName.Base::fromMs)
                .orElse(0L);
    }

    public boolean isExpired(ObjectName name) {
        long fromMs = keptFromMs.getOrDefault(name.chain(), 0L);
        return switch (name) {
            case ObjectName.Log log -> log.toMs() < fromMs - LogObject.SPAN_MS_MAX;
            case ObjectName.Base base -> base.fromMs() < fromMs;
            case ObjectName.Checkpoint checkpoint -> checkpoint.fromMs() < fromMs || isAbandoned(checkpoint);
        };
    }

    /** Whether a checkpoint is of a base whose archiver has ended before the manifest. */
    private boolean isAbandoned(ObjectName.Checkpoint checkpoint) {
        return catalog.chain(checkpoint.chain())
                .filter(index -> !index.hasManifest(checkpoint.id()) && checkpoint.fromMs() < index.endMs() - LAG_MS)
                .isPresent();
    }
}
