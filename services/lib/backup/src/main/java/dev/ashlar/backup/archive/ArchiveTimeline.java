package dev.ashlar.backup.archive;

import java.util.Comparator;
import java.util.List;

/**
 * One history of one cluster in the archive.
 *
 * @param periods the targets within the retention that can be recovered, in order
 * @param windowStartMs start of the retention; {@link Long#MIN_VALUE} without a base
 */
public record ArchiveTimeline(List<ChainIndex> chains, List<Period> periods, long windowStartMs) {
    public String name() {
        return any().timelineName();
    }

    public String clusterId() {
        return any().clusterId();
    }

    public int number() {
        return any().timeline();
    }

    private Chain any() {
        return chains.getFirst().chain();
    }

    /** The chain with the newest cut. */
    public ChainIndex lastChain() {
        return chains.stream().max(Comparator.comparingLong(ChainIndex::endMs)).orElseThrow();
    }

    /** Whether the cluster was being archived at a time, even if that time cannot be recovered. */
    boolean spans(long timeMs) {
        return Math.max(windowStartMs, any().startMs()) <= timeMs
                && timeMs <= lastChain().endMs();
    }

    /** Whether the newest cuts cannot be recovered: an object is missing, or their base is not complete. */
    boolean lacksItsEnd() {
        return periods.isEmpty() || periods.getLast().toMs() < lastChain().endMs();
    }

    /** The bases from which a target can be recovered, newest first. */
    List<ObjectName.Base> basesFor(long targetMs) {
        return chains.stream()
                .flatMap(chain -> chain.basesFor(targetMs))
                .filter(_ -> targetMs >= windowStartMs)
                .sorted(Comparator.comparingLong(ObjectName.Base::usableMs).reversed())
                .toList();
    }
}
