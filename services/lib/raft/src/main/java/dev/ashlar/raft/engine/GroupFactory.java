package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.log.DefaultRaftGroupMembersViewOrBuilder;
import io.microraft.model.impl.log.DefaultSnapshotEntryOrBuilder;
import io.microraft.model.impl.persistence.DefaultRaftEndpointPersistentStateOrBuilder;
import io.microraft.model.impl.persistence.DefaultRaftTermPersistentStateOrBuilder;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.log.LogCorruptException;
import dev.ashlar.raft.log.LogFullException;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.log.SnapshotMark;
import dev.ashlar.raft.log.StoredEntry;
import dev.ashlar.raft.log.StoredGroup;
import dev.ashlar.raft.state.StateDamagedException;
import dev.ashlar.raft.transport.PeerTransport;
import dev.ashlar.raft.wire.Codec;
import dev.ashlar.raft.wire.Endpoint;
import dev.ashlar.raft.wire.Entry;
import dev.ashlar.raft.wire.Models;

/** Creates replicas, new or from the log, and runs the periodic housekeeping for all of them. Engine thread only. */
final class GroupFactory {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFactory.class);

    /**
     * Size of the log, as a multiple of its target, from which the entries of replicas that do not run are rewritten at
     * the end of the log. Those replicas release no entries: with a factor of 1, a log that consists mostly of their
     * entries would be rewritten for ever.
     */
    private static final int IDLE_TARGETS = 2;

    private final Engine engine;
    private final Timing timing;
    private final VotePromise promise;
    private final Codec codec;
    private final PeerTransport transport;
    private final PayloadCache cache;
    private final ApplyThread applyThread;
    private final Path snapshots;
    private final int snapshotEveryEntries;
    private final LogReserve reserve;

    GroupFactory(
            Engine engine,
            Timing timing,
            VotePromise promise,
            Codec codec,
            PeerTransport transport,
            PayloadCache cache,
            ApplyThread applyThread,
            Path snapshots,
            int snapshotEveryEntries,
            LogReserve reserve) {
        this.reserve = reserve;
        this.engine = engine;
        this.timing = timing;
        this.promise = promise;
        this.codec = codec;
        this.transport = transport;
        this.cache = cache;
        this.applyThread = applyThread;
        this.snapshots = snapshots;
        this.snapshotEveryEntries = snapshotEveryEntries;
    }

    /** Starts a new replica with the initial membership of its group. */
    RaftReplica create(int id, Member local, List<Member> voters, List<Member> learners, StateMachine state)
            throws IOException {
        if (state.appliedIndex() != 0) {
            throw new StateDamagedException("group " + id + ": the state is at index " + state.appliedIndex()
                    + " but the log has no record of this replica: the log was lost. Rebuild it from the others");
        }
        RaftStoreAdapter log = adapter(id, local, 0);
        Parts parts = parts(id, local, state, log, false, snapshotEveryEntries);
        return start(
                parts,
                parts.builder
                        .setLocalEndpoint(new Endpoint(local))
                        .setInitialGroupMembers(endpoints(voters, learners), endpoints(voters, List.of())));
    }

    /** Starts a replica from its records in the log. */
    RaftReplica restore(int id, StoredGroup found, StateMachine state) throws IOException {
        Optional<SnapshotMark> mark = markFor(found, state.appliedIndex());
        long head = mark.map(SnapshotMark::index).orElse(0L);
        List<LogEntry> entries = entriesAfter(id, found, head);
        if (head < found.firstIndex() - 1 && found.initialVoters().equals(List.of(found.local()))) {
            // A seeded group may have no entry yet. Without this check, its only voter would start with an empty state.
            throw new StateDamagedException("group " + id + ": the state is at snapshot " + head
                    + " but the log begins at index " + found.firstIndex());
        }
        RaftStoreAdapter log = adapter(id, found.local(), found.firstIndex() - 1);
        log.restored(
                found.voting(),
                found.marks(),
                head,
                mark.filter(last -> LogReserve.leadsTo(found, last)).isPresent());
        boolean voting = isVoter(found, mark, entries);
        mark.map(SnapshotMark::voters).orElseGet(found::initialVoters).stream()
                .filter(voter -> !voter.equals(found.local()))
                .forEach(voter -> transport.dial(voter.nodeId()));
        // The state's last flush may be long ago; MicroRaft's buffer must hold all entries since.
        int snapshotEvery = Math.max(snapshotEveryEntries, entries.size());
        Parts parts = parts(id, found.local(), state, log, found.term() > 0, snapshotEvery);
        return start(
                parts,
                parts.builder.setRestoredState(new RestoredRaftState(
                        new DefaultRaftEndpointPersistentStateOrBuilder()
                                .setLocalEndpoint(new Endpoint(found.local()))
                                .setVoting(voting)
                                .build(),
                        view(0, found.initialVoters(), found.initialLearners()),
                        new DefaultRaftTermPersistentStateOrBuilder()
                                .setTerm(found.term())
                                .setVotedFor(votedFor(found))
                                .build(),
                        mark.map(GroupFactory::snapshot).orElse(null),
                        entries)));
    }

    /** Starts a replica whose state cannot be opened as a {@link Witness}, with all entries that its log has. */
    RaftReplica restoreWitness(int id, StoredGroup found, String damage) throws IOException {
        long head = LongStream.concat(LongStream.of(0), found.marks().stream().mapToLong(SnapshotMark::index))
                .filter(index -> index >= found.firstIndex() - 1)
                .min()
                .orElseThrow(() -> new IOException("group " + id + ": the log has no snapshot mark to begin at"));
        RaftReplica group = restore(id, found, new NoState(head));
        group.stateFailed(new StateDamagedException(damage));
        return group;
    }

    private RaftStoreAdapter adapter(int id, Member local, long released) {
        RaftStoreAdapter log = new RaftStoreAdapter(id, local, engine, cache);
        if (reserve.isOn()) {
            log.keepReserve(released);
        }
        return log;
    }

    /**
     * Whether the newest membership, committed or not, lists the replica as a voter. The replica's own record in the
     * log may be older: a crash can come between the membership entry and that record, and a snapshot may have reverted
     * a promotion that was never committed.
     */
    private static boolean isVoter(StoredGroup found, Optional<SnapshotMark> mark, List<LogEntry> entries) {
        return entries.reversed().stream()
                .filter(entry -> ((Entry) entry).changesMembers())
                .findFirst()
                .map(entry -> ((UpdateRaftGroupMembersOp) entry.getOperation()).getVotingMembers())
                .map(voters -> voters.contains(new Endpoint(found.local())))
                .orElseGet(() -> mark.map(SnapshotMark::voters)
                        .orElseGet(found::initialVoters)
                        .contains(found.local()));
    }

    /** The newest snapshot mark that the state has reached. MicroRaft commits again from there. */
    private static Optional<SnapshotMark> markFor(StoredGroup found, long appliedIndex) {
        return found.marks().stream()
                .filter(mark -> mark.index() <= appliedIndex)
                .reduce((earlier, later) -> later.index() >= earlier.index() ? later : earlier);
    }

    private List<LogEntry> entriesAfter(int id, StoredGroup found, long head) throws IOException {
        SharedLog log = engine.log();
        List<LogEntry> entries = new ArrayList<>();
        for (StoredEntry each : found.entries()) {
            if (each.index() > head) {
                if (each.index() != head + entries.size() + 1) {
                    throw new StateDamagedException("group " + id + ": the state is at snapshot " + head
                            + " but the log continues at index " + each.index()
                            + "; rebuild this replica from the others");
                }
                Entry entry = new Entry(
                        each.index(),
                        each.term(),
                        each.type(),
                        each.position(),
                        each.position().length(),
                        log::read);
                entry.loadUnlessBatch();
                entries.add(entry);
            }
        }
        return entries;
    }

    private Parts parts(
            int id,
            Member local,
            StateMachine state,
            RaftStoreAdapter log,
            boolean mayHaveGrantedLease,
            int snapshotEvery) {
        // The last vote promise may be that of an earlier process, or that of this process before it reopened the
        // replica.
        long withheldNanos = mayHaveGrantedLease ? Math.max(promise.inheritedNanos(), promise.nanos()) : 0;
        GroupPort port = new GroupPort(id, local, engine, timing, codec, log, transport, withheldNanos);
        SnapshotFetcher receiver =
                new SnapshotFetcher(engine, transport, snapshots.resolve(id + "-" + local.replicaId()));
        RaftReplica group =
                new RaftReplica(id, local, engine, state, log, port, timing, promise, receiver, applyThread);
        port.bind(group);
        LongSupplier awake = engine.awakeClock();
        RaftNode.RaftNodeBuilder builder = RaftNode.newBuilder()
                .setGroupId(id)
                .setConfig(timing.config(snapshotEvery))
                .setExecutor(port)
                .setTransport(port)
                .setStore(log)
                .setStateMachine(group.groupState())
                .setModelFactory(new Models())
                .setRaftNodeReportListener(report -> {
                    if (report.getReason() == RaftNodeReportReason.FATAL_FAILURE) {
                        group.microRaftEnded();
                    }
                })
                .setRandom(engine.random())
                .setClock(
                        timing.clock(() -> awake.getAsLong() + group.failover().skippedNanos()));
        return new Parts(group, builder);
    }

    private RaftReplica start(Parts parts, RaftNode.RaftNodeBuilder builder) {
        RaftNodeImpl node = (RaftNodeImpl) builder.build();
        parts.group.bind(node);
        engine.add(parts.group);
        engine.touch(parts.group);
        node.start();
        return parts.group;
    }

    /** Stops a replica. Completes when MicroRaft has released it. */
    CompletableFuture<?> terminate(RaftReplica group) {
        return group.node().terminate().whenComplete((ok, error) -> {
            group.halted();
            engine.remove(group);
        });
    }

    /**
     * Releases log entries that are durable elsewhere, and frees the oldest part of the shared log from the group that
     * pins it.
     *
     * @param idle the replicas in the log that do not run; updated when their entries are moved
     */
    void housekeep(Map<Integer, StoredGroup> idle) {
        engine.checkLog();
        for (RaftReplica group : engine.groups()) {
            group.housekeep();
        }
        reserve.trim(engine.log(), engine.groups(), idle);
        OptionalInt pinning = engine.log().oldestPinningGroup();
        if (pinning.isPresent()) {
            int id = pinning.getAsInt();
            engine.group(id).ifPresentOrElse(this::shrinkLog, () -> moveIdle(id, idle));
        }
    }

    /** Frees the log's oldest part: releases the entries of the group, or rewrites the few that it still needs. */
    private void shrinkLog(RaftReplica group) {
        group.shrinkLog(share(group));
        for (StoredEntry moved : moveOldEntries(group.id(), group.log()::damaged)) {
            group.entryMoved(moved.index(), moved.position());
        }
    }

    /**
     * Rewrites entries of a replica that does not run. A damaged replica, or one that waits for disk space, must not
     * pin the segments of the shared log until the disk is full.
     */
    private void moveIdle(int id, Map<Integer, StoredGroup> idle) {
        SharedLog log = engine.log();

        if (log.bytesOnDisk() > IDLE_TARGETS * log.targetBytes()) {
            List<StoredEntry> moved = moveOldEntries(
                    id, damaged -> LOG.debug("group {}, whose replica does not run: {}", id, damaged.getMessage()));
            idle.computeIfPresent(id, (_, found) -> found.withMoved(moved));
        }
    }

    private List<StoredEntry> moveOldEntries(int id, Consumer<LogCorruptException> whenDamaged) {
        try {
            return engine.log().moveOldEntries(id);
        } catch (LogFullException full) {
            LOG.debug("group {}: cannot move its old log entries because the disk is full", id);
        } catch (LogCorruptException damaged) {
            whenDamaged.accept(damaged);
        } catch (IOException e) {
            engine.fail("group " + id + ": cannot read the log: " + e.getMessage(), e);
        }
        return List.of();
    }

    /**
     * The group's share of the log, in bytes. Leaders share one half of the log and followers the other: only leaders
     * serve old entries.
     */
    private long share(RaftReplica group) {
        long alike = engine.groups().stream()
                .filter(other -> other.leads() == group.leads())
                .count();
        return engine.log().targetBytes() / 2 / alike;
    }

    private static RaftEndpoint votedFor(StoredGroup found) {
        String text = found.votedFor();
        if (text.isEmpty()) {
            return null;
        }
        int hash = text.lastIndexOf('#');
        return new Endpoint(new Member(text.substring(0, hash), Long.parseLong(text.substring(hash + 1))));
    }

    private static SnapshotEntry snapshot(SnapshotMark mark) {
        RaftGroupMembersView members = view(mark.membersIndex(), mark.voters(), mark.learners());
        return new DefaultSnapshotEntryOrBuilder()
                .setIndex(mark.index())
                .setTerm(mark.term())
                .setSnapshotChunks(List.of(Codec.chunk(mark.index(), mark.term(), members)))
                .setGroupMembersView(members)
                .build();
    }

    private static RaftGroupMembersView view(long index, List<Member> voters, List<Member> learners) {
        return new DefaultRaftGroupMembersViewOrBuilder()
                .setLogIndex(index)
                .setMembers(endpoints(voters, learners))
                .setVotingMembers(endpoints(voters, List.of()))
                .build();
    }

    private static Collection<RaftEndpoint> endpoints(List<Member> voters, List<Member> learners) {
        Collection<RaftEndpoint> endpoints = new LinkedHashSet<>();
        voters.forEach(member -> endpoints.add(new Endpoint(member)));
        learners.forEach(member -> endpoints.add(new Endpoint(member)));
        return endpoints;
    }

    private record Parts(RaftReplica group, RaftNode.RaftNodeBuilder builder) {}
}
