package dev.ashlar.coordinator.group;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import org.jboss.logging.Logger;

import dev.ashlar.access.load.ConnectionGuard;
import dev.ashlar.common.Limits;
import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.MemberProgress;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.coordinator.bootstrap.GroupMembers;
import dev.ashlar.coordinator.journal.Journal;
import dev.ashlar.coordinator.state.Applied.Outcome;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.Pulse;
import dev.ashlar.raft.RaftHost;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.raft.Scope;
import dev.ashlar.raft.state.RocksResources;

/** This coordinator's replica of the coordinators' Raft group. Thread-safe. */
public final class ClusterGroup implements AutoCloseable {
    /** Id of the coordinators' group in the Raft hosts of the coordinators. */
    public static final int GROUP_ID = 0;

    private static final Logger LOG = Logger.getLogger(ClusterGroup.class);
    private static final long MIB = 1L << 20;
    private static final long BLOCK_CACHE_BYTES = 4 * MIB;
    private static final long MEMTABLE_BYTES = 4 * MIB;
    private static final long TRANSFER_MS = 3_000;

    private final RaftHost host;
    private final RocksResources resources;
    private final ClusterStateMachine machine;
    private final ReplicatedGroup group;
    private final Journal journal;
    private final StateCodec codec = new StateCodec();
    private final int replicationFactor;
    private final long electionMs;
    private volatile Seen seen = new Seen(ClusterState.EMPTY, ClusterState.EMPTY);

    /** A replicated state, and the same state with this coordinator's own replication factor. */
    private record Seen(ClusterState replicated, ClusterState state) {}

    private ClusterGroup(
            RaftHost host,
            RocksResources resources,
            ClusterStateMachine machine,
            ReplicatedGroup group,
            Journal journal,
            int replicationFactor,
            long electionMs) {
        this.electionMs = electionMs;
        this.host = host;
        this.resources = resources;
        this.machine = machine;
        this.group = group;
        this.journal = journal;
        this.replicationFactor = replicationFactor;
    }

    /**
     * Starts the replica and takes ownership of the host: {@link #close()} closes it.
     *
     * @param replicationFactor the setting of this coordinator. It is used while this coordinator leads, and only if it
     *     is higher than the factor with which the cluster was created
     * @throws IOException when the log or the state cannot be used; the message says why and what to do
     */
    public static ClusterGroup start(
            RaftHost host, Path dataDir, Member local, List<Member> voters, int replicationFactor, long electionMs)
            throws IOException {
        RocksResources resources = new RocksResources(RocksResources.Budget.of(BLOCK_CACHE_BYTES, MEMTABLE_BYTES));
        try {
            Journal journal = new Journal();
            ClusterStateMachine machine = new ClusterStateMachine(resources, dataDir.resolve("state"), journal);
            ReplicatedGroup group = host.start(GROUP_ID, local, voters, List.of(), machine);
            return new ClusterGroup(host, resources, machine, group, journal, replicationFactor, electionMs);
        } catch (IOException | RuntimeException e) {
            host.close();
            resources.close();
            throw e;
        }
    }

    /**
     * The replicated state as this coordinator has applied it, with the replication factor of this coordinator's
     * settings.
     */
    public ClusterState state() {
        ClusterState replicated = machine.state();
        Seen last = seen;
        if (last.replicated != replicated) {
            last = new Seen(replicated, replicated.withReplicationFactor(replicationFactor));
            seen = last;
        }
        return last.state;
    }

    public Journal journal() {
        return journal;
    }

    public GroupStatus status() {
        return group.status();
    }

    /**
     * Whether this replica leads, as far as it knows, and a quorum has responded within the election timeout. It may
     * have been replaced since, so a response that needs the newest {@link #state()} waits for {@link #confirmed}.
     */
    public boolean leads() {
        return group.servingTerm() != 0 && group.stalenessMs() < electionMs;
    }

    /**
     * Completes when a quorum has confirmed, after this call, that this replica leads. {@link #state()} then has every
     * acknowledged change. Otherwise it fails with {@code no_leader}. Completes on any thread, which must not block.
     */
    public CompletableFuture<Void> confirmed() {
        CompletableFuture<Boolean> leads = new CompletableFuture<>();
        if (leads()) {
            group.readBarrier(Scope.NONE, () -> leads.complete(group.servingTerm() != 0), _ -> leads.complete(false));
        } else {
            leads.complete(false);
        }
        return leads.completeOnTimeout(false, electionMs, TimeUnit.MILLISECONDS).thenAccept(isConfirmed -> {
            if (!isConfirmed) {
                throw new ApiException(ErrorCode.NO_LEADER, "this coordinator is not the leader", 500);
            }
        });
    }

    /** The node id of the leader that this replica knows of. */
    public Optional<String> leader() {
        return status().leader().map(Member::nodeId);
    }

    /** Age of the local state in milliseconds, see {@link ReplicatedGroup#stalenessMs()}. */
    public long stalenessMs() {
        return group.stalenessMs();
    }

    /** Why the engine or this replica has failed; an empty string while both work. */
    public String fault() {
        String fault = host.fault();
        return fault.isEmpty() ? group.fault() : fault;
    }

    public boolean diskFull() {
        return host.diskFull();
    }

    /** See {@link RaftHost#checkDiskSpace}. */
    public void checkDiskSpace() {
        host.checkDiskSpace();
    }

    /** The raised {@link Alarms} of this coordinator. */
    public List<String> alarms() {
        List<String> alarms = new ArrayList<>();
        (diskFull() ? Optional.of(Alarms.DISK_FULL) : pulse().speedAlarm()).ifPresent(alarms::add);
        if (ConnectionGuard.descriptorsLow()) {
            alarms.add(Alarms.DESCRIPTORS_LOW);
        }
        if (!machine.fileDamage().isEmpty()) {
            alarms.add(Alarms.STATE_DAMAGED);
        }
        return alarms;
    }

    /** See {@link ReplicatedGroup#progress()}. */
    public List<MemberProgress> progress() {
        return group.progress();
    }

    /** Progress of the engine. */
    public Pulse pulse() {
        return host.pulse();
    }

    /** The node ids of the current voters, without learners. Empty while this replica knows no membership. */
    public List<String> members() {
        return status().voters().stream().map(Member::nodeId).sorted().toList();
    }

    /**
     * Changes the members of the group. Completes when the change is committed; fails when this replica does not lead.
     */
    public CompletableFuture<Void> change(GroupMembers.Change change) {
        return switch (change) {
            case GroupMembers.Change.AddLearner add -> group.addLearner(add.member());
            case GroupMembers.Change.Promote promote -> group.promote(promote.member());
            case GroupMembers.Change.Remove remove -> group.remove(remove.member());
            case GroupMembers.Change.HandOver handOver -> group.transferLeadership(handOver.member());
        };
    }

    /** Proposes a command. The future fails with an {@link ApiException}. */
    public CompletableFuture<Outcome> propose(ClusterCommand command) {
        Proposal proposal = new Proposal(codec.encode(command));
        group.submit(proposal);
        return proposal.outcome()
                .orTimeout(Limits.WRITE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failed -> CompletableFuture.failedFuture(
                        failed instanceof TimeoutException
                                ? new ApiException(
                                        ErrorCode.TIMEOUT,
                                        "no majority of the coordinators responded in time: the request may or may"
                                                + " not have been applied",
                                        1_000)
                                : failed));
    }

    /** Transfers the leadership to the most up-to-date follower, flushes and closes. */
    @Override
    public void close() throws IOException {
        transferLeadership();
        try {
            host.close();
        } finally {
            resources.close();
        }
    }

    /**
     * Transfers the leadership to the voter with the most log entries. If that voter does not take over in time, tries
     * the next one.
     */
    private void transferLeadership() {
        GroupStatus status = status();
        List<Member> heirs = status.role() != GroupStatus.Role.LEADER
                ? List.of()
                : status.matchIndexes().entrySet().stream()
                        .filter(entry -> status.voters().contains(entry.getKey()))
                        .sorted(Map.Entry.<Member, Long>comparingByValue()
                                .thenComparing(entry -> entry.getKey().nodeId(), Comparator.naturalOrder())
                                .reversed())
                        .map(Map.Entry::getKey)
                        .toList();
        for (Member heir : heirs) {
            try {
                group.transferLeadership(heir).get(TRANSFER_MS, TimeUnit.MILLISECONDS);
                return;
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return;
            } catch (ExecutionException | TimeoutException e) {
                LOG.infof("the leadership was not transferred to %s before the stop: %s", heir, e.getMessage());
            }
        }
    }
}
