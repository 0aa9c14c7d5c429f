package dev.ashlar.backup.archiver;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import dev.ashlar.backup.archive.Archive;
import dev.ashlar.backup.archive.Chain;
import dev.ashlar.backup.archive.Cut;
import dev.ashlar.backup.archive.EntryRun;
import dev.ashlar.backup.archive.LogObject;
import dev.ashlar.backup.archive.Mark;
import dev.ashlar.backup.archive.ObjectName;
import dev.ashlar.backup.archive.Position;

/** The end of a chain: the log object that is being filled, and the positions that it has reached. Not thread-safe. */
final class OpenLog {
    /** Memory of an entry besides its bytes. */
    private static final int ENTRY_OVERHEAD_BYTES = 48;

    private final Chain chain;
    private final List<Position> first;
    private final List<Position> positions;
    private final List<EntryRun> runs = new ArrayList<>();
    private final List<Cut> cuts = new ArrayList<>();
    private Optional<Cut> lastCut;
    private long sequence;

    /** No later cut or object has an earlier time. */
    private long lastMs;

    private long bytes;

    private OpenLog(Chain chain, List<Position> positions, Optional<Cut> lastCut, long sequence, long lastMs) {
        this.chain = chain;
        this.first = positions;
        this.positions = new ArrayList<>(positions);
        this.lastCut = lastCut;
        this.sequence = sequence;
        this.lastMs = lastMs;
        next();
    }

    /** Begins a chain at a cut, which the caller still has to add. */
    static OpenLog begin(String clusterId, int timeline, Cut first) {
        return new OpenLog(
                new Chain(clusterId, timeline, first.answeredMs()),
                first.marks().stream().map(Mark::position).toList(),
                Optional.empty(),
                0,
                first.answeredMs());
    }

    static OpenLog after(ObjectName.Log name, LogObject content) {
        Optional<Cut> last = content.cuts().isEmpty()
                ? Optional.empty()
                : Optional.of(content.cuts().getLast());
        return new OpenLog(
                name.chain(),
                content.runs().stream().map(EntryRun::end).toList(),
                last,
                name.sequence(),
                last.map(Cut::answeredMs).orElse(name.fromMs()));
    }

    Chain chain() {
        return chain;
    }

    int shards() {
        return positions.size();
    }

    Position position(int shard) {
        return positions.get(shard);
    }

    long lastMs() {
        return lastMs;
    }

    boolean hasCuts() {
        return !cuts.isEmpty();
    }

    boolean isFull() {
        return bytes >= Archive.LOG_BYTES_TARGET || cuts.size() >= LogObject.CUTS_MAX;
    }

    /** Whether a cut is behind the positions from which this process has continued the chain. */
    boolean beganAfter(Cut cut) {
        return IntStream.range(0, shards())
                .anyMatch(shard ->
                        cut.marks().get(shard).index() < first.get(shard).index());
    }

    /** Whether a gap lies between the cuts of this object and another one. */
    boolean endsBefore(Cut cut) {
        return hasCuts() && cuts.getLast().untilMs() < cut.answeredMs();
    }

    void add(int shard, EntryRun page) {
        runs.get(shard).entries().addAll(page.entries());
        positions.set(shard, page.end());
        bytes += page.entries().stream()
                .mapToLong(entry -> entry.bytes() + ENTRY_OVERHEAD_BYTES)
                .sum();
    }

    /** Adds a cut whose entries have all been added. */
    void add(Cut cut) {
        List<Mark> earlier = lastCut.orElse(cut).marks();
        List<Mark> marks = IntStream.range(0, shards())
                .mapToObj(shard -> cut.marks().get(shard).after(earlier.get(shard)))
                .toList();
        cuts.add(new Cut(cut.askedMs(), cut.answeredMs(), marks));
        lastCut = Optional.of(cuts.getLast());
        lastMs = cut.answeredMs();
    }

    /** A new name for the object as it is now. */
    ObjectName.Log name() {
        return hasCuts()
                ? new ObjectName.Log(
                        chain,
                        cuts.getFirst().answeredMs(),
                        sequence,
                        cuts.getLast().untilMs(),
                        ObjectName.newId())
                : new ObjectName.Log(chain, lastMs, sequence, lastMs, ObjectName.newId());
    }

    LogObject content() {
        return new LogObject(runs, cuts);
    }

    /** Begins the next object, after this one was uploaded. */
    void next() {
        sequence++;
        bytes = 0;
        cuts.clear();
        runs.clear();
        positions.forEach(position -> runs.add(new EntryRun(position, new ArrayList<>())));
    }
}
