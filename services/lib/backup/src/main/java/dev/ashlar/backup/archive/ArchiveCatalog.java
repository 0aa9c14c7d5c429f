package dev.ashlar.backup.archive;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The timelines of an archive, as a function of the keys of its objects. Not thread-safe. */
public final class ArchiveCatalog {
    private final Map<Chain, ChainIndex> chains = new LinkedHashMap<>();
    private boolean hasNewerLayout;

    /** Adds a key. The keys must come in their order. */
    void add(String key) {
        hasNewerLayout |= ObjectNames.isOfNewerLayout(key);
        ObjectNames.parse(key).ifPresent(this::add);
    }

    /** Adds an object that was just uploaded, or that the catalog has already. */
    public void add(ObjectName name) {
        chains.computeIfAbsent(name.chain(), ChainIndex::new).add(name);
    }

    public ArchiveCatalog copy() {
        ArchiveCatalog copy = new ArchiveCatalog();
        copy.hasNewerLayout = hasNewerLayout;
        chains.forEach((chain, index) -> copy.chains.put(chain, index.copy()));
        return copy;
    }

    boolean hasNewerLayout() {
        return hasNewerLayout;
    }

    public Optional<ChainIndex> chain(Chain chain) {
        return Optional.ofNullable(chains.get(chain));
    }

    /** The timeline that an archiver of a cluster continues. */
    public Optional<ArchiveTimeline> lastTimeline(String clusterId) {
        return timelines().stream()
                .filter(timeline -> timeline.clusterId().equals(clusterId))
                .max(Comparator.comparingInt(ArchiveTimeline::number));
    }

    /** All timelines, in the order in which they began. */
    public List<ArchiveTimeline> timelines() {
        Map<String, List<ChainIndex>> byTimeline = new LinkedHashMap<>();
        chains.values().stream()
                .sorted(Comparator.comparingLong(index -> index.chain().startMs()))
                .forEach(index -> byTimeline
                        .computeIfAbsent(
                                index.chain().clusterId() + "/" + index.chain().timeline(), _ -> new ArrayList<>())
                        .add(index));
        return byTimeline.values().stream().map(this::timeline).toList();
    }

    private ArchiveTimeline timeline(List<ChainIndex> own) {
        Chain any = own.getFirst().chain();
        boolean isLast = chains.keySet().stream()
                .noneMatch(other -> other.clusterId().equals(any.clusterId()) && other.timeline() > any.timeline());
        long startMs = windowStartMs(isLast ? own : chains.values());
        List<Period> periods =
                Period.union(own.stream().flatMap(ChainIndex::periods).flatMap(period -> period.since(startMs)));
        return new ArchiveTimeline(own, periods, startMs);
    }

    /**
     * The retention counts back from the newest target that can be recovered, and not from the clock. The last timeline
     * of a cluster counts from its own end, so it stays when the cluster is gone.
     */
    private static long windowStartMs(Collection<ChainIndex> chains) {
        OptionalLong endMs = chains.stream()
                .flatMap(ChainIndex::periods)
                .mapToLong(Period::toMs)
                .max();
        return endMs.isEmpty()
                ? Long.MIN_VALUE
                : endMs.getAsLong()
                        - chains.stream()
                                .flatMap(ChainIndex::bases)
                                .max(Comparator.comparingLong(ObjectName.Base::usableMs))
                                .orElseThrow()
                                .keepMs();
    }
}
