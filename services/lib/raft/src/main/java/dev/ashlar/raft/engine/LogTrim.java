package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

import io.microraft.RaftNodeStatus;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.LeaderState;
import io.microraft.impl.state.RaftState;
import io.microraft.model.impl.log.DefaultRaftGroupMembersViewOrBuilder;
import io.microraft.model.impl.log.DefaultSnapshotEntryOrBuilder;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;

import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.wire.Codec;
import dev.ashlar.raft.wire.Entry;

/**
 * Takes the snapshots of a replica, so that its log can be truncated.
 *
 * <ol>
 *   <li>One snapshot after a fixed number of entries, at exactly the index where MicroRaft would take its own, so that
 *       MicroRaft takes none. MicroRaft would truncate by a count from that index, and would assume entries that are
 *       not there if the log already begins later, for instance after a restart.
 *   <li>One more whenever the shared log exceeds its target size, or is too long for an empty follower
 *       ({@link ShortLog}). The entries kept for slow followers are then bounded in bytes: the usual number, a tenth of
 *       the entries between two snapshots, would fill the disk if they are large (S9). A follower that lacks more gets
 *       a snapshot.
 *   <li>No such extra snapshot while a peer copies the state, or is about to continue from the copy, as long as the log
 *       may grow: otherwise the copy would be outdated on arrival.
 * </ol>
 *
 * <p>Engine thread only, except for {@link #snapshotForPeer}.
 */
final class LogTrim {
    /**
     * Time for the receiver of a copy to install it and to request the entries that follow: some heartbeats and a sync.
     */
    private static final long INSTALL_GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RaftStoreAdapter store;
    private final LongSupplier clockNanos;
    private final Runnable taken;
    private final AtomicInteger copies = new AtomicInteger();
    private volatile Optional<Long> copiedAtNanos = Optional.empty();
    private RaftNodeImpl node;

    /**
     * @param clockNanos readable from any thread
     * @param taken runs after a snapshot, when the state must be made durable
     */
    LogTrim(RaftStoreAdapter store, LongSupplier clockNanos, Runnable taken) {
        this.store = store;
        this.clockNanos = clockNanos;
        this.taken = taken;
    }

    void bind(RaftNodeImpl raft) {
        node = raft;
    }

    /**
     * Takes a snapshot if one is due after this entry. Takes none at the entry that removes this replica: no further
     * entry follows, and a restart from a snapshot whose members lack this replica would fail.
     */
    void applied(long index) {
        if (node.getStatus() != RaftNodeStatus.TERMINATED
                && index % node.getConfig().getCommitCountToTakeSnapshot() == 0) {
            take(index, Long.MAX_VALUE);
        }
    }

    /** Takes a snapshot because the log is too large. */
    void shrink(long keptBytesMax) {
        long index = node.state().lastApplied();
        if (index > node.state().log().snapshotIndex() && (!isBeingCopied() || store.isCrowded())) {
            take(index, keptBytesMax);
        }
    }

    private boolean isBeingCopied() {
        return copies.get() > 0
                || copiedAtNanos
                        .filter(ended -> clockNanos.getAsLong() - ended < INSTALL_GRACE_NANOS)
                        .isPresent();
    }

    /**
     * Creates a snapshot for a peer. The state counts as being copied from before the snapshot's creation until the
     * snapshot is closed. Any thread.
     */
    SnapshotFiles snapshotForPeer(StateMachine state) throws IOException {
        copies.incrementAndGet();
        SnapshotFiles files;
        try {
            files = state.snapshot();
        } catch (IOException | RuntimeException e) {
            copies.decrementAndGet();
            throw e;
        }
        return new SnapshotFiles() {
            private boolean closed;

            @Override
            public long index() {
                return files.index();
            }

            @Override
            public long origin() {
                return files.origin();
            }

            @Override
            public boolean isImmutable(String name) {
                return files.isImmutable(name);
            }

            @Override
            public void verify(String name) throws IOException {
                files.verify(name);
            }

            @Override
            public Path directory() {
                return files.directory();
            }

            @Override
            public List<String> names() throws IOException {
                return files.names();
            }

            @Override
            public void close() throws IOException {
                if (!closed) {
                    closed = true;
                    copiedAtNanos = Optional.of(clockNanos.getAsLong());
                    copies.decrementAndGet();
                }
                files.close();
            }
        };
    }

    private void take(long index, long keptBytesMax) {
        RaftState raft = node.state();
        RaftLog log = raft.log();
        long until = truncateUntil(index, keptBytesMax);
        int term = log.getLogEntry(index).getTerm();
        RaftGroupMembersView members =
                raft.committedGroupMembers().populate(new DefaultRaftGroupMembersViewOrBuilder());
        SnapshotChunk chunk = Codec.chunk(index, term, members);
        store.persistSnapshotChunk(chunk);
        log.setSnapshot(
                new DefaultSnapshotEntryOrBuilder()
                        .setIndex(index)
                        .setTerm(term)
                        .setSnapshotChunks(List.of(chunk))
                        .setGroupMembersView(members)
                        .build(),
                until);
        taken.run();
    }

    private long truncateUntil(long index, long keptBytesMax) {
        RaftLog log = node.state().log();
        int entriesMax =
                RaftLog.getMaxLogEntryCountToKeepAfterSnapshot(node.getConfig().getCommitCountToTakeSnapshot());
        long needless = Math.max(unneededUntil(node.state(), index), index - entriesMax);
        long until = index;
        for (long bytes = 0; until > needless && log.containsLogEntry(until); until--) {
            bytes += ((Entry) log.getLogEntry(until)).payloadBytes();
            if (bytes > keptBytesMax) {
                break;
            }
        }
        return until;
    }

    /**
     * The index up to which no follower of this leader needs the log, 0 on other replicas. A follower's last matching
     * entry is still needed, because the next append request names it as the previous entry.
     */
    private static long unneededUntil(RaftState raft, long index) {
        LeaderState leader = raft.leaderState();
        if (leader == null) {
            return 0;
        }
        long matched = leader.getFollowerStates().values().stream()
                .mapToLong(FollowerState::matchIndex)
                .min()
                .orElse(index);
        return Math.min(matched, index) - 1;
    }
}
