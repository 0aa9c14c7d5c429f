package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import dev.ashlar.raft.CommittedEntry;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.log.LogOptions;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.log.SnapshotMark;
import dev.ashlar.raft.log.StoredEntry;
import dev.ashlar.raft.log.StoredGroup;
import dev.ashlar.raft.wire.Entry;
import dev.ashlar.raft.wire.Operation;
import dev.ashlar.raft.wire.WireException;

/**
 * Applies the log of a stopped process to the states of its groups, without peers. Used for recovery after the loss of
 * a majority.
 *
 * <p>Every entry in the log is applied, whether it was known to be committed or not: only a majority could tell which
 * of the last entries were. So no write that this disk received is missing, and a write that was never acknowledged may
 * be present.
 *
 * <p>Opening a log repairs its torn tail, so open a copy. Not thread-safe.
 */
public final class OfflineReplay implements AutoCloseable {
    private static final long SEGMENT_BYTES = 4 << 20;

    private final SharedLog log;
    private final Map<Integer, StoredGroup> groups;

    /**
     * The last entries of a replica's state and log.
     *
     * @param applied the last entry that the state contains
     * @param term the term of the last entry in the log. A state received as a snapshot may be ahead of the log, which
     *     does not know the term there; this is then the term of the snapshot's mark, which may be lower
     * @param index the last entry in the state or the log; 0 when the replica has received nothing yet: even an empty
     *     group has the entry that began its first term
     */
    public record Tail(long applied, int term, long index) {
        /**
         * Selects the replica of a group that has the most committed entries.
         *
         * <ol>
         *   <li>Everything that a state contains was committed. The most advanced state therefore has all committed
         *       entries of any log that ends at or before its index, whatever the terms are, and those replicas are
         *       excluded. Terms cannot decide here, because the term of a received state is unknown.
         *   <li>Among the others the highest term wins, then the highest index, as in an election (Raft §5.4.1).
         * </ol>
         */
        public static Tail furthest(Collection<Tail> replicas) {
            long committed = replicas.stream().mapToLong(Tail::applied).max().orElseThrow();
            return replicas.stream()
                    .filter(each -> each.applied == committed || each.index > committed)
                    .max(Comparator.comparingInt(Tail::term).thenComparingLong(Tail::index))
                    .orElseThrow();
        }
    }

    private OfflineReplay(SharedLog log) {
        this.log = log;
        this.groups = new TreeMap<>(log.groups());
    }

    /** Opens the log in a directory, the {@code wal/} of a copied data directory. */
    public static OfflineReplay open(Path wal) throws IOException {
        return new OfflineReplay(SharedLog.open(wal, new LogOptions(SEGMENT_BYTES, Long.MAX_VALUE, 0)));
    }

    /** The replicas in the log, by group. */
    public Map<Integer, Member> replicas() {
        Map<Integer, Member> replicas = new TreeMap<>();
        groups.forEach((group, found) -> replicas.put(group, found.local()));
        return replicas;
    }

    /** Whether the replica of a group was never made a voter. It may not have caught up yet. */
    public boolean isLearner(int group) {
        return !groups.get(group).voting();
    }

    /** The index of the newest snapshot mark in the log of a group, 0 for none. The state may not have reached it. */
    public long newestMark(int group) {
        return groups.get(group).marks().stream()
                .mapToLong(SnapshotMark::index)
                .max()
                .orElse(0);
    }

    /**
     * The {@link Tail} of a replica whose state has reached an index. Ignores marks beyond the state, because their
     * snapshots never arrived.
     *
     * @param applied the last entry that the state contains
     */
    public Tail tail(int group, long applied) {
        int term = newestTerm(group, applied);
        List<StoredEntry> entries = entriesSince(group, term);
        if (entries.isEmpty()) {
            return new Tail(applied, term, applied);
        }
        StoredEntry last = entries.getLast();
        return new Tail(applied, last.term(), Math.max(applied, last.index()));
    }

    /** The term of the newest mark that a state has reached. */
    private int newestTerm(int group, long applied) {
        return groups.get(group).marks().stream()
                .filter(mark -> mark.index() <= applied)
                .mapToInt(SnapshotMark::term)
                .max()
                .orElse(0);
    }

    /**
     * The entries from a term on, which is the term of the newest snapshot. Older entries do not continue from that
     * snapshot: a former leader appended them, nobody acknowledged them, and the log keeps them until other entries
     * replace them.
     */
    private List<StoredEntry> entriesSince(int group, int term) {
        return groups.get(group).entries().stream()
                .filter(each -> each.term() >= term)
                .toList();
    }

    /**
     * Applies the log entries that the state lacks.
     *
     * @return the number of applied entries
     * @throws IOException when entries between the state and the log are missing, or either is damaged
     */
    public long replay(int group, StateMachine state) throws IOException {
        long applied = 0;
        for (StoredEntry each : entriesSince(group, newestTerm(group, state.appliedIndex()))) {
            if (each.index() <= state.appliedIndex()) {
                continue;
            }
            if (each.index() != state.appliedIndex() + 1) {
                throw new IOException("shard " + group + ": the state ends at index " + state.appliedIndex()
                        + " but the log continues at " + each.index() + "; the entries between are missing");
            }
            apply(new CommittedEntry(each.index(), each.term(), each.type(), log.read(each.position())), state);
            applied++;
        }
        state.endOfTurn();
        return applied;
    }

    /**
     * Applies the entry that follows the applied index of a state. The caller must call {@link StateMachine#endOfTurn}
     * later.
     */
    public static void apply(CommittedEntry entry, StateMachine state) throws IOException {
        Object operation;
        try {
            operation = Entry.received(entry.index(), entry.term(), entry.type(), entry.payload())
                    .getOperation();
        } catch (WireException invalid) {
            throw new IOException("entry " + entry.index() + " cannot be applied: " + invalid.getMessage(), invalid);
        }
        if (operation instanceof Operation.Batch batch) {
            state.apply(new LogEntry(entry.index(), batch.commands(), List.of()));
        } else {
            state.advance(entry.index());
        }
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
