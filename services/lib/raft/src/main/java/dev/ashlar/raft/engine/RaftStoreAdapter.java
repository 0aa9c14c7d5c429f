package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.log.LogFullException;
import dev.ashlar.raft.log.LogPosition;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.log.SnapshotMark;
import dev.ashlar.raft.wire.Endpoint;
import dev.ashlar.raft.wire.Entry;

/**
 * MicroRaft's store for one group, on the shared log. Its methods never wait for the disk: they note the number of the
 * sync that will make a write durable, and {@link Outbox} holds back the messages that depend on it.
 *
 * <p>The class also decides which entries the log may release: those up to a durable snapshot mark that the state
 * machine has durably reached, and that MicroRaft no longer keeps for slow followers. With a
 * {@link LogReserve}, those entries stay until {@link #trimReserve}.
 */
final class RaftStoreAdapter implements RaftStore {
    private static final Logger LOG = LoggerFactory.getLogger(RaftStoreAdapter.class);
    private static final long NOTHING_DROPPED = Long.MAX_VALUE;
    private static final PlacedMark NO_MARK = new PlacedMark(0, 0, 0);

    private final int group;
    private final Member local;
    private final Engine engine;
    private final SharedLog log;
    private final PayloadCache cache;
    private final CommittedEntries committed;
    /** The snapshot marks in the log, in the order of writing, which is not always the order of their indexes. */
    private final List<PlacedMark> marks = new ArrayList<>();

    private boolean voting;
    /** The value of {@link #voting} in the log. */
    private boolean votingWritten;

    private RaftGroupMembersView initialMembers;
    private boolean groupWritten;
    private long termSync;
    private long entrySync;
    private long truncatedUntil;
    private boolean installing;
    /** First entry that the snapshot being installed drops, {@link #NOTHING_DROPPED} for none. */
    private long dropFrom = NOTHING_DROPPED;

    private long released;

    /** The last entry that neither a restart nor a follower needs. Entries after {@link #released} are the reserve. */
    private long unneeded;

    private boolean keepsReserve;
    private long stateDurable;
    private volatile String damage = "";

    RaftStoreAdapter(int group, Member local, Engine engine, PayloadCache cache) {
        this.group = group;
        this.local = local;
        this.engine = engine;
        this.log = engine.log();
        this.cache = cache;
        this.committed = new CommittedEntries(group, log);
    }

    CommittedEntries committed() {
        return committed;
    }

    /**
     * Turns the {@link LogReserve} on: entries that Raft no longer needs stay until {@link #trimReserve}.
     *
     * @param releasedBefore the last entry that the log has released
     */
    void keepReserve(long releasedBefore) {
        keepsReserve = true;
        released = releasedBefore;
    }

    long reservedEntries() {
        return Math.max(0, unneeded - released);
    }

    /** Releases the reserve up to an index, and further until it has at most {@code entriesMax}. */
    void trimReserve(long entriesMax, long until) {
        releaseUntil(Math.min(unneeded, Math.max(until, unneeded - entriesMax)));
    }

    /**
     * Initializes the adapter of a replica that was found in the log, with its group record and these snapshot marks.
     * The replica restarts from the snapshot at {@code head}, so entries up to that index stay only as a reserve.
     *
     * @param leadsToHead see {@link LogReserve#leadsTo}
     */
    void restored(boolean wasVoting, List<SnapshotMark> found, long head, boolean leadsToHead) {
        voting = wasVoting;
        votingWritten = wasVoting;
        groupWritten = true;
        truncatedUntil = head;
        stateDurable = head;
        found.forEach(mark -> marks.add(new PlacedMark(mark.index(), mark.term(), 0)));
        unneeded = head;
        if (!keepsReserve || !leadsToHead) {
            // The log may end before the mark: the next entry then follows the mark.
            releaseUntil(head);
        }
        committed.advance(head);
    }

    /** Records that an entry cannot be read back. This affects neither the state nor the guarantees of the replica. */
    void damaged(Exception cause) {
        if (damage.isEmpty()) {
            damage = String.valueOf(cause.getMessage());
            LOG.error("group {}: the log of {} is damaged: {}", group, local, damage, cause);
        }
    }

    /** Why entries cannot be read back, or an empty string while no damage is known. Any thread. */
    String damage() {
        return damage;
    }

    /** Number of the sync for the newest term, vote or change between learner and voter. */
    long termSync() {
        return termSync;
    }

    /** Number of the sync for the newest entry or truncation. */
    long entrySync() {
        return entrySync;
    }

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) {
        voting = state.isVoting();
        writeGroupUnlessWritten();
    }

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView initialGroupMembers) {
        initialMembers = initialGroupMembers;
        writeGroupUnlessWritten();
    }

    /**
     * Writes the group record if it is new or has changed. MicroRaft reports the endpoint and the members when it
     * starts, in any order, and a restored membership may have promoted a learner.
     */
    private void writeGroupUnlessWritten() {
        if (initialMembers == null || (groupWritten && votingWritten == voting)) {
            return;
        }
        Collection<RaftEndpoint> voters = initialMembers.getVotingMembers();
        log.writeGroup(
                group,
                local,
                voting,
                members(voters),
                members(initialMembers.getMembers().stream()
                        .filter(member -> !voters.contains(member))
                        .toList()));
        groupWritten = true;
        votingWritten = voting;
        termSync = engine.syncNumber();
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState state) {
        RaftEndpoint votedFor = state.getVotedFor();
        log.writeTerm(
                group,
                state.getTerm(),
                votedFor == null ? "" : Endpoint.memberOf(votedFor).toString());
        termSync = engine.syncNumber();
    }

    /** Whether the log is so large that only required entries may be kept. */
    boolean isCrowded() {
        return log.crowded();
    }

    /**
     * Whether the disk is too full for these entries. Entries that begin a term have no payload and are always
     * accepted, from reserved space.
     */
    boolean refuses(List<LogEntry> entries) {
        return log.full() && entries.stream().anyMatch(entry -> ((Entry) entry).payloadBytes() > 0);
    }

    /**
     * Writes all entries or, when the disk is full, none: MicroRaft then forgets all of them and will write them again.
     *
     * @throws DiskFull when the disk is full
     */
    @Override
    public void persistLogEntries(List<LogEntry> entries) {
        if (refuses(entries)) {
            // Start no write that cannot be finished: the leader repeats its request, and a truncation needs disk
            // space, too.
            throw new DiskFull(new LogFullException("the disk is full"));
        }
        try {
            for (LogEntry each : entries) {
                Entry entry = (Entry) each;
                LogPosition position =
                        log.append(group, entry.getIndex(), entry.getTerm(), entry.type(), entry.payload());
                entry.stored(position, log::read);
                cache.add(entry);
            }
        } catch (LogFullException full) {
            truncateLogEntriesFrom(entries.getFirst().getIndex());
            throw new DiskFull(full);
        }
        entrySync = engine.syncNumber();
    }

    /**
     * Writes the mark of a snapshot that this replica took. Skips the mark if the log would have to drop the mark that
     * a restart needs. Nothing is lost: a restart only commits again from an earlier index.
     */
    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) {
        if (!needsOldestMark()) {
            mark(chunk);
        }
    }

    /**
     * Writes the mark of a snapshot unless the log has it, and returns the number of the sync that makes it durable.
     * The mark of a snapshot that is about to be installed must be written, because the log begins there afterwards. If
     * the log would have to drop the mark that a restart needs until then, the new mark replaces the newest one.
     */
    long mark(SnapshotChunk chunk) {
        for (PlacedMark mark : marks) {
            if (mark.index == chunk.getIndex() && mark.term == chunk.getTerm()) {
                return mark.syncNumber;
            }
        }
        boolean insteadOfNewest = needsOldestMark();
        RaftGroupMembersView view = chunk.getGroupMembersView();
        Collection<RaftEndpoint> voters = view.getVotingMembers();
        log.writeSnapshot(
                group,
                new SnapshotMark(
                        chunk.getIndex(),
                        chunk.getTerm(),
                        view.getLogIndex(),
                        members(voters),
                        members(view.getMembers().stream()
                                .filter(member -> !voters.contains(member))
                                .toList())),
                insteadOfNewest);
        if (insteadOfNewest) {
            marks.removeLast();
        } else if (marks.size() == SharedLog.MARKS_KEPT) {
            marks.removeFirst();
        }
        marks.add(new PlacedMark(chunk.getIndex(), chunk.getTerm(), engine.syncNumber()));
        return engine.syncNumber();
    }

    /**
     * Handles a message that may install a snapshot. MicroRaft drops the entries that it does not know to be committed
     * before the state has installed the snapshot. This replica may have acknowledged those entries, so they stay in
     * the log until {@link #installed}: if the state fails, a restart finds them.
     */
    void installing(Runnable handler) {
        installing = true;
        try {
            handler.run();
        } finally {
            installing = false;
            dropFrom = NOTHING_DROPPED;
        }
    }

    @Override
    public void truncateLogEntriesFrom(long logIndexInclusive) {
        if (installing) {
            dropFrom = Math.min(dropFrom, logIndexInclusive);
            return;
        }
        log.truncateFrom(group, logIndexInclusive);
        entrySync = engine.syncNumber();
    }

    @Override
    public void truncateLogEntriesUntil(long logIndexInclusive) {
        truncatedUntil = Math.max(truncatedUntil, logIndexInclusive);
    }

    /**
     * Does nothing. A mark whose snapshot never arrived does no harm: a restart uses a mark only if the state machine
     * has reached it.
     */
    @Override
    public void deleteSnapshotChunks(long logIndex, int snapshotChunkCount) {}

    /** Does nothing: the engine syncs the log for all groups at once. */
    @Override
    public void flush() {}

    /** Whether writing another mark would displace the oldest one, from which a restart begins, or may soon begin. */
    private boolean needsOldestMark() {
        if (marks.size() < SharedLog.MARKS_KEPT) {
            return false;
        }
        PlacedMark restart = restartMark();
        return restart.equals(NO_MARK) || restart.equals(marks.getFirst());
    }

    /** The mark from which a restart would begin now: the newest durable mark that the state has durably reached. */
    private PlacedMark restartMark() {
        PlacedMark best = NO_MARK;
        for (PlacedMark mark : marks) {
            if (mark.index >= best.index
                    && mark.index <= stateDurable
                    && mark.syncNumber <= engine.outbox().durableSync()) {
                best = mark;
            }
        }
        return best;
    }

    /**
     * Called when the state durably contains a snapshot whose mark is durable, too. Entries up to it are no longer
     * needed, and the next entry may follow it directly.
     */
    void installed(long index) {
        if (dropFrom != NOTHING_DROPPED) {
            log.truncateFrom(group, dropFrom);
            dropFrom = NOTHING_DROPPED;
            entrySync = engine.syncNumber();
        }
        stateDurable = Math.max(stateDurable, index);
        truncatedUntil = Math.max(truncatedUntil, index);
        // MicroRaft also installs the snapshot from which it restarts. The entries up to that snapshot are committed,
        // so they may stay as the reserve.
        if (!keepsReserve || index > committed.lastIndex()) {
            releaseUntil(index);
        }
        committed.advance(index);
    }

    private void releaseUntil(long index) {
        if (index > released) {
            released = index;
            log.release(group, index);
        }
    }

    /** Releases the entries that are no longer needed. */
    void release(long stateDurableIndex) {
        stateDurable = Math.max(stateDurable, stateDurableIndex);
        unneeded = Math.max(unneeded, Math.min(restartMark().index, truncatedUntil));
        if (!keepsReserve) {
            releaseUntil(unneeded);
        }
    }

    private static List<Member> members(Collection<RaftEndpoint> endpoints) {
        List<Member> members = new ArrayList<>(endpoints.size());
        endpoints.forEach(endpoint -> members.add(Endpoint.memberOf(endpoint)));
        return members;
    }

    /**
     * The disk has no space for an entry. This is an {@link Error} because MicroRaft ends the replica after any
     * exception of its store, but after an {@code Error} fails only the one request.
     */
    static final class DiskFull extends Error {
        private static final long serialVersionUID = 1;

        DiskFull(LogFullException cause) {
            super(cause.getMessage(), cause);
        }
    }

    private record PlacedMark(long index, int term, long syncNumber) {}
}
