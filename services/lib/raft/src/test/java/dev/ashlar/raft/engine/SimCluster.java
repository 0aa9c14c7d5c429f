package dev.ashlar.raft.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.CommittedEntry;
import dev.ashlar.raft.CommittedLog;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.raft.Scope;

/**
 * A cluster in virtual time, together with the commands that its clients know to be acknowledged. {@link #check} is
 * called after every turn of every engine.
 */
final class SimCluster {
    final SimWorld world;
    final Timing timing = new Timing(250, 1_500);
    final int groupCount;
    final int snapshotEvery;
    /** For {@link #readsJoinSentQuestions}: time between the question and the read that joins it. */
    private static final long JOINS_AFTER_NANOS = 3_000_000;

    private final Map<String, SimNode> nodes = new LinkedHashMap<>();
    private final Map<Integer, List<Long>> acknowledged = new HashMap<>();
    /** Commands whose clients were told that nothing was appended, and so may retry them. */
    private final Set<Long> refused = new HashSet<>();

    private final Map<Long, Member> leaderOfTerm = new HashMap<>();
    /** For each group, the number of commands that clients have seen in a state, by a read or an acknowledgement. */
    private final int[] seen;

    /** Like {@link #seen}, up to the last command of each scope. */
    private final int[][] seenInScope;

    private int reads;
    private int followerReads;
    private int servedReads;

    /** Every command whose number is a multiple of this one is heavy, and some writes stall; 0 for neither. */
    int heavyEvery;

    /** Planted fault: a read barrier does not wait for the apply thread. */
    boolean barriersDoNotWait;

    /** Planted fault: a read barrier waits for the entries of another scope. */
    boolean barriersWaitForAnotherScope;
    /** Planted fault: disks report a sync before they have written. */
    boolean lyingDisk;
    /** Planted fault: a read is answered by a question for the read index that was sent before the read began. */
    boolean readsJoinSentQuestions;
    /** Planted fault: a leader answers the question for the read index even if it may have been replaced. */
    boolean leadersNeedNoQuorum;
    /** Planted fault: a command with an unknown outcome is reported as refused. */
    boolean unknownOutcomesAreRefusals;
    /** Whether idle processes sync their logs now and then, as real ones do. */
    boolean probesDisks;

    /** Id of a node that does not vote; none by default. Must be set before the start. */
    String learner = "";

    /** Nodes that start without replicas. Must be set before the start. */
    final Set<String> spares = new HashSet<>();

    /** Size of a log segment. Must be set before the start. */
    int segmentBytes = 64 << 10;
    /** Target size of a node's log. Must be set before the node starts. */
    long logTargetBytes = 512 << 10;

    /** Applies to nodes that start from now on. */
    LogReserve reserve = LogReserve.OFF;

    /** Term and bytes of each entry that some replica has shown as committed, by group and index. */
    private final Map<List<Long>, List<Integer>> committed = new HashMap<>();

    double clockDrift = 0.08;
    private long nextCommand = 1;

    SimCluster(long seed, int nodeCount, int groupCount, int snapshotEvery, Path directory) {
        world = new SimWorld(seed);
        this.groupCount = groupCount;
        this.seen = new int[groupCount];
        this.seenInScope = new int[groupCount][SimState.SCOPES];
        this.snapshotEvery = snapshotEvery;
        for (int i = 0; i < nodeCount; i++) {
            String id = "store-" + i + ".000000000000000" + i;
            nodes.put(id, new SimNode(id, this, directory.resolve("node-" + i)));
        }
        for (int group = 0; group < groupCount; group++) {
            acknowledged.put(group, new ArrayList<>());
        }
    }

    double clockRate() {
        return 1 - clockDrift + 2 * clockDrift * world.random.nextDouble();
    }

    List<SimNode> nodes() {
        return List.copyOf(nodes.values());
    }

    SimNode node(String id) {
        return nodes.get(id);
    }

    Set<String> others(SimNode node) {
        return nodes.keySet().stream().filter(id -> !id.equals(node.id)).collect(Collectors.toSet());
    }

    Member member(String id) {
        return new Member(id, new ArrayList<>(nodes.keySet()).indexOf(id) + 1);
    }

    List<Member> voters() {
        return nodes.keySet().stream()
                .filter(id -> !id.equals(learner) && !spares.contains(id))
                .map(this::member)
                .toList();
    }

    List<Member> learners() {
        return learner.isEmpty() ? List.of() : List.of(member(learner));
    }

    void startAll() {
        nodes().forEach(SimNode::start);
    }

    /** The leader of a group in the highest term, among the nodes that are up and not paused. */
    Optional<SimNode> leader(int group) {
        return nodes().stream()
                .filter(node -> node.runs(group))
                .filter(node -> node.status(group).role() == GroupStatus.Role.LEADER)
                .max((a, b) ->
                        Integer.compare(a.status(group).term(), b.status(group).term()));
    }

    /** The first node that does not lead a group. */
    SimNode follower(int group) {
        SimNode leads = leader(group).orElseThrow();
        return nodes().stream().filter(node -> node != leads).findFirst().orElseThrow();
    }

    /** Submits a command to the leader of a group, if there is one. */
    void submit(int group) {
        submit(group, 0);
    }

    void submit(int group, int bytesMin) {
        leader(group).ifPresent(node -> {
            long number = nextCommand++;
            node.submit(
                    group,
                    new SimCommand(
                            number,
                            bytesMin,
                            () -> {
                                acknowledged.get(group).add(number);
                                sees(group, node);
                            },
                            failure -> {
                                if (failure != Command.Failure.UNKNOWN || unknownOutcomesAreRefusals) {
                                    refused.add(number);
                                }
                            }));
        });
    }

    /**
     * Starts a linearizable read on any replica, and checks that it sees everything that clients had seen before its
     * start. On a paused process, the read is the first thing that happens after the pause.
     */
    void read(int group, SimNode node) {
        if (!node.isUp() || node.replica(group) == null) {
            return;
        }
        boolean follows = !node.replica(group).leads();
        int scope = follows || reads++ % 2 == 0 ? Scope.ALL : SimState.scopeOf(reads);
        AtomicInteger expected = new AtomicInteger(seen(group, scope));
        if (readsJoinSentQuestions) {
            world.at(JOINS_AFTER_NANOS, () -> expected.set(seen(group, scope)));
        }
        node.barrier(
                group,
                plantedScope(scope),
                () -> {
                    checkSeen(group, node, expected.get(), "a read");
                    sees(group, node);
                    followerReads += follows ? 1 : 0;
                    servedReads++;
                },
                failure -> {});
    }

    private int plantedScope(int scope) {
        if (barriersDoNotWait) {
            return Scope.NONE;
        }
        return barriersWaitForAnotherScope && scope != Scope.ALL ? SimState.scopeOf(scope + 1L) : scope;
    }

    int servedReads() {
        return servedReads;
    }

    private void sees(int group, SimNode node) {
        List<Long> commands = node.state(group).applied();
        for (int at = seen(group, Scope.ALL); at < commands.size(); at++) {
            seenInScope[group][SimState.scopeOf(commands.get(at))] = at + 1;
        }
        seen[group] = Math.max(seen[group], commands.size());
    }

    private int seen(int group, int scope) {
        return scope == Scope.ALL ? seen[group] : seenInScope[group][scope];
    }

    /** All replicas apply the same commands in the same order, so their number says which ones a state contains. */
    private static void checkSeen(int group, SimNode node, int expected, String reader) {
        int found = node.state(group).applied().size();
        if (found < expected) {
            throw new AssertionError(reader + " of group " + group + " on " + node.id + " finds " + found
                    + " commands, although a client had seen " + expected + " before");
        }
    }

    /** Number of linearizable reads that followers have answered. */
    int followerReads() {
        return followerReads;
    }

    List<Integer> acknowledgedPerGroup() {
        return acknowledged.values().stream().map(List::size).toList();
    }

    /** Checks that every group has acknowledged a command since. */
    void checkProgress(List<Integer> before) {
        List<Integer> after = acknowledgedPerGroup();
        for (int group = 0; group < groupCount; group++) {
            if (after.get(group) <= before.get(group)) {
                throw new AssertionError("group " + group + " acknowledges nothing:" + describe(group));
            }
        }
    }

    String describe(int group) {
        StringBuilder text = new StringBuilder();
        for (SimNode node : nodes()) {
            if (node.isUp() && node.replica(group) != null) {
                text.append("\n  ")
                        .append(node.isPaused() ? "(paused) " : "")
                        .append(node.diskIsHanging() ? "(disk hangs) " : "")
                        .append(node.runsRelease() ? "(last release) " : "")
                        .append(node.replica(group).group().fault().isEmpty() ? "" : "(damaged) ")
                        .append(node.status(group));
            }
        }
        return text.toString();
    }

    long submittedCount() {
        return nextCommand - 1;
    }

    /** Whether a command was acknowledged that is not among the first {@code submitted} ones. */
    boolean hasAcknowledgedAfter(int group, long submitted) {
        return !acknowledged.get(group).isEmpty() && acknowledged.get(group).getLast() > submitted;
    }

    int acknowledgedCount() {
        return acknowledged.values().stream().mapToInt(List::size).sum();
    }

    /** Checks the invariants that must hold at every moment. */
    void check() {
        for (int group = 0; group < groupCount; group++) {
            for (SimNode node : nodes()) {
                if (node.runs(group)) {
                    checkLeader(group, node);
                }
            }
        }
    }

    private void checkLeader(int group, SimNode node) {
        GroupStatus status = node.status(group);
        if (status.role() == GroupStatus.Role.LEADER) {
            long key = (long) status.term() * groupCount + group;
            Member before = leaderOfTerm.putIfAbsent(key, status.local());
            if (before != null && !before.equals(status.local())) {
                throw new AssertionError("two leaders of group " + group + " in term " + status.term());
            }
        }
        if (node.replica(group).leaseCovers(Scope.NONE)) {
            checkReadByLease(group, node, Scope.ALL);
            for (int scope = 0; scope < SimState.SCOPES; scope++) {
                checkReadByLease(group, node, scope);
            }
        }
    }

    private void checkReadByLease(int group, SimNode node, int scope) {
        if (node.replica(group).leaseCovers(scope)) {
            checkSeen(group, node, seen(group, scope), "a read by lease");
        }
    }

    /** Checks that an archiver would get the same entries from every replica, at any time. */
    void checkCommittedEntries() {
        if (!reserve.isOn()) {
            return;
        }
        for (int group = 0; group < groupCount; group++) {
            for (SimNode node : nodes()) {
                for (CommittedEntry entry :
                        node.runs(group) ? committedEntries(node.replica(group).group()) : List.<CommittedEntry>of()) {
                    List<Integer> digest = List.of(entry.term(), Arrays.hashCode(entry.payload()));
                    if (!committed
                            .computeIfAbsent(List.of((long) group, entry.index()), _ -> digest)
                            .equals(digest)) {
                        throw new AssertionError(
                                node.id + " has another entry " + entry.index() + " of group " + group);
                    }
                }
            }
        }
    }

    /** The committed entries that the log of a replica has, oldest first. */
    static List<CommittedEntry> committedEntries(ReplicatedGroup replica) {
        CommittedLog log = replica.committedLog();
        List<CommittedEntry> entries = new ArrayList<>();
        try {
            for (long index = log.lastIndex(); log.read(index).map(entries::add).isPresent(); ) {
                index--;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return entries.reversed();
    }

    /** Checks a healed cluster: all replicas are equal, with every acknowledged command and no refused one. */
    void checkConverged() {
        checkCommittedEntries();
        for (int group = 0; group < groupCount; group++) {
            List<SimNode> members = members(group);
            List<Long> first = members.getFirst().state(group).applied();
            for (SimNode node : members) {
                if (!node.state(group).applied().equals(first)) {
                    throw new AssertionError(
                            "replicas of group " + group + " differ: " + members.getFirst().id + " has "
                                    + first.size() + " commands, " + node.id + " has "
                                    + node.state(group).applied().size() + describe(group));
                }
            }
            for (Long number : acknowledged.get(group)) {
                if (!first.contains(number)) {
                    throw new AssertionError("group " + group + " lost the acknowledged command " + number);
                }
            }
            for (Long number : first) {
                if (refused.contains(number)) {
                    throw new AssertionError("group " + group + " applied the refused command " + number);
                }
            }
            if (first.size() != Set.copyOf(first).size()) {
                throw new AssertionError("group " + group + " applied a command twice");
            }
        }
    }

    /** The nodes of a group's voters and learners, according to its leader. */
    List<SimNode> members(int group) {
        GroupStatus status = leader(group)
                .orElseThrow(() -> new AssertionError("group " + group + " has no leader"))
                .status(group);
        return nodes().stream()
                .filter(node -> node.runs(group))
                .filter(node -> {
                    Member local = node.replica(group).local();
                    return status.voters().contains(local) || status.learners().contains(local);
                })
                .toList();
    }
}
