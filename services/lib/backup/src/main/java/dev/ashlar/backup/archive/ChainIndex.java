package dev.ashlar.backup.archive;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the names of a chain's objects tell. Its memory grows with the gaps and bases, not with the log objects. Not
 * thread-safe.
 */
public final class ChainIndex {
    private final Chain chain;
    private final List<Stretch> stretches = new ArrayList<>();
    private final Set<ObjectName.Base> manifests = new HashSet<>();
    private final Map<String, BitSet> checkpoints = new HashMap<>();
    private Optional<ObjectName.Log> lastLog = Optional.empty();
    private long sequence;
    private long endMs;

    /** Log objects of which none is missing, and the periods of their cuts. */
    private static final class Stretch {
        private final long startMs;
        private final List<Period> periods = new ArrayList<>();

        Stretch(long startMs) {
            this.startMs = startMs;
        }

        void add(Period next) {
            if (!periods.isEmpty() && periods.getLast().contains(next.fromMs())) {
                Period last = periods.removeLast();
                periods.add(new Period(last.fromMs(), Math.max(last.toMs(), next.toMs())));
            } else {
                periods.add(next);
            }
        }
    }

    ChainIndex(Chain chain) {
        this.chain = chain;
    }

    ChainIndex copy() {
        ChainIndex copy = new ChainIndex(chain);
        for (Stretch stretch : stretches) {
            copy.stretches.add(new Stretch(stretch.startMs));
            copy.stretches.getLast().periods.addAll(stretch.periods);
        }
        copy.manifests.addAll(manifests);
        checkpoints.forEach((id, shards) -> copy.checkpoints.put(id, (BitSet) shards.clone()));
        copy.lastLog = lastLog;
        copy.sequence = sequence;
        copy.endMs = endMs;
        return copy;
    }

    public Chain chain() {
        return chain;
    }

    /** Adds an object. Log objects must come in the order of their keys, or have been added before. */
    void add(ObjectName name) {
        switch (name) {
            case ObjectName.Log log -> addLog(log);
            case ObjectName.Base base -> manifests.add(base);
            case ObjectName.Checkpoint checkpoint ->
                checkpoints.computeIfAbsent(checkpoint.id(), _ -> new BitSet()).set(checkpoint.shard());
        }
    }

    private void addLog(ObjectName.Log log) {
        if (stretches.isEmpty() || log.sequence() > sequence + 1) {
            stretches.add(new Stretch(log.fromMs()));
        }
        if (log.hasCuts() && log.fromMs() >= stretches.getLast().startMs) {
            stretches.getLast().add(new Period(log.fromMs(), log.toMs()));
            endMs = Math.max(endMs, log.toMs());
        }
        sequence = Math.max(sequence, log.sequence());
        if (lastLog.isEmpty() || lastLog.get().fromMs() <= log.fromMs()) {
            lastLog = Optional.of(log);
        }
    }

    public Optional<ObjectName.Log> lastLog() {
        return lastLog;
    }

    /** The end of the last cut, whether it can be recovered or not; 0 without a cut. */
    public long endMs() {
        return endMs;
    }

    boolean hasManifest(String id) {
        return manifests.stream().anyMatch(base -> base.id().equals(id));
    }

    /** The bases that have all their objects, newest first. */
    Stream<ObjectName.Base> bases() {
        return manifests.stream()
                .filter(base ->
                        checkpoints.getOrDefault(base.id(), new BitSet()).nextClearBit(0) >= base.shards())
                .sorted(Comparator.comparingLong(ObjectName.Base::usableMs).reversed());
    }

    private Stream<ObjectName.Base> basesOf(Stretch stretch) {
        return bases().filter(base -> base.fromMs() >= stretch.startMs);
    }

    /** The newest base from which the last log object can be replayed. */
    public Optional<ObjectName.Base> currentBase() {
        return stretches.isEmpty()
                ? Optional.empty()
                : basesOf(stretches.getLast()).findFirst();
    }

    /** The bases from which a target can be recovered. */
    Stream<ObjectName.Base> basesFor(long targetMs) {
        return stretches.reversed().stream()
                .filter(stretch -> stretch.periods.stream().anyMatch(period -> period.contains(targetMs)))
                .flatMap(this::basesOf)
                .filter(base -> base.usableMs() <= targetMs)
                .distinct();
    }

    /** The periods that have cuts, a base, and all log objects between the two. */
    Stream<Period> periods() {
        return stretches.stream().flatMap(stretch -> {
            long usableMs =
                    basesOf(stretch).mapToLong(ObjectName.Base::usableMs).min().orElse(Long.MAX_VALUE);
            return stretch.periods.stream().flatMap(period -> period.since(usableMs));
        });
    }
}
