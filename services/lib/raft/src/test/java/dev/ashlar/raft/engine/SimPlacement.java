package dev.ashlar.raft.engine;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;

/**
 * Moves the replicas of one group between nodes in the same steps as the coordinators: create, add as learner, catch
 * up, promote, remove, destroy. Each step is decided from the committed members that the leader reports.
 *
 * <p>Orders go to every replica that believes to be the leader, may arrive late and twice, and are ignored when the
 * members have changed since. Sometimes the leader and the affected replica are cut off from the others at that moment:
 * the change is then in both their logs and never committed.
 */
final class SimPlacement {
    private static final long MILLISECOND = 1_000_000;
    private static final int VOTERS = 3;
    private static final long LAG_MAX = 100;

    private final SimCluster cluster;
    private final SimWorld world;
    private final int group;
    /**
     * Whether new replicas start with the present members and themselves, like those of shards, or only with the first
     * voters.
     */
    private final boolean shard;

    private final List<Member> firstVoters;
    /**
     * Permanently removed members: orders to add or promote them are obsolete, and they are destroyed once they are not
     * members. A learner of the coordinators' group is never in this set: it is removed when it is silent, and asks to
     * join again.
     */
    private final Set<Member> gone = new HashSet<>();

    private long nextReplica = 100;
    private long newestMembersIndex;
    private int changes;
    private boolean stopped;

    private SimPlacement(SimCluster cluster, int group, boolean shard) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.group = group;
        this.shard = shard;
        this.firstVoters = cluster.voters();
    }

    static SimPlacement start(SimCluster cluster, int group, boolean shard) {
        SimPlacement placement = new SimPlacement(cluster, group, shard);
        placement.later();
        return placement;
    }

    void stop() {
        stopped = true;
    }

    /** Number of membership changes that were ordered. */
    int changes() {
        return changes;
    }

    private void later() {
        world.at(50 * MILLISECOND + world.random.nextLong(300 * MILLISECOND), this::tick);
    }

    private void tick() {
        if (!stopped) {
            cluster.leader(group).map(node -> node.group(group).status()).ifPresent(this::decide);
            later();
        }
    }

    private void decide(GroupStatus status) {
        if (status.membersIndex() > status.commitIndex() || status.membersIndex() < newestMembersIndex) {
            // A change is in progress, or this leader does not know yet that it was replaced.
            return;
        }
        newestMembersIndex = status.membersIndex();
        destroyFormerMembers(status);
        if (!status.learners().isEmpty()) {
            ofLearner(status, status.learners().getFirst());
        } else if (status.voters().size() > VOTERS) {
            removeVoter(status);
        } else {
            beginMove(status);
        }
    }

    private void destroyFormerMembers(GroupStatus status) {
        for (SimNode node : cluster.nodes()) {
            if (node.runs(group)) {
                Member local = node.group(group).local();
                if (gone.contains(local)
                        && !status.voters().contains(local)
                        && !status.learners().contains(local)) {
                    node.destroy(group);
                }
            }
        }
    }

    private void ofLearner(GroupStatus status, Member learner) {
        if (gone.contains(learner)) {
            remove(status, learner);
            return;
        }
        long lag = status.commitIndex() - status.matchIndexes().getOrDefault(learner, 0L);
        if (lag > LAG_MAX) {
            return;
        }
        int dice = world.random.nextInt(10);
        if (dice == 0 && shard) {
            remove(status, learner);
        } else if (dice == 0) {
            order(status, learner, leader -> leader.remove(group, learner));
        } else if (dice < 4 && status.voters().size() == VOTERS) {
            removeVoter(status);
        } else {
            orderUnlessGone(status, learner, leader -> leader.promote(group, learner));
        }
    }

    private void removeVoter(GroupStatus status) {
        Member goes = world.anyOf(status.voters());
        if (goes.equals(status.local())) {
            Member next = world.anyOf(status.voters());
            cluster.node(goes.nodeId()).transfer(group, next);
        } else {
            remove(status, goes);
        }
    }

    private void beginMove(GroupStatus status) {
        Optional<SimNode> ready = cluster.nodes().stream()
                .filter(node -> node.runs(group)
                        && !gone.contains(node.group(group).local())
                        && !status.voters().contains(node.group(group).local()))
                .findFirst();
        if (ready.isPresent()) {
            Member learner = ready.get().group(group).local();
            orderUnlessGone(status, learner, leader -> leader.addLearner(group, learner));
            return;
        }
        world.shuffled(cluster.nodes()).stream()
                .filter(node -> node.isUp() && !node.isPaused() && !node.has(group))
                .findFirst()
                .ifPresent(node -> {
                    Member local = new Member(node.id, nextReplica++);
                    node.create(
                            group, local, shard ? status.voters() : firstVoters, shard ? List.of(local) : List.of());
                });
    }

    private interface Step {
        Object give(SimNode leader);
    }

    private void remove(GroupStatus decidedFor, Member member) {
        gone.add(member);
        order(decidedFor, member, leader -> leader.remove(group, member));
    }

    private void orderUnlessGone(GroupStatus decidedFor, Member target, Step step) {
        order(decidedFor, target, leader -> gone.contains(target) ? leader : step.give(leader));
    }

    private void order(GroupStatus decidedFor, Member target, Step step) {
        changes++;
        if (world.random.nextInt(4) == 0) {
            world.at(world.random.nextLong(4 * MILLISECOND), () -> cutOff(decidedFor.local(), target));
        }
        int times = world.random.nextInt(5) == 0 ? 2 : 1;
        for (int i = 0; i < times; i++) {
            long delay = world.random.nextInt(4) == 0 ? world.random.nextLong(2_000 * MILLISECOND) : MILLISECOND;
            world.at(delay, () -> arrive(decidedFor, step));
        }
    }

    private void arrive(GroupStatus decidedFor, Step step) {
        for (SimNode node : cluster.nodes()) {
            if (node.runs(group)) {
                GroupStatus now = node.group(group).status();
                if (now.role() == GroupStatus.Role.LEADER
                        && now.voters().equals(decidedFor.voters())
                        && now.learners().equals(decidedFor.learners())) {
                    step.give(node);
                }
            }
        }
    }

    /** Partitions both of them from the others, for about one election timeout or longer. */
    private void cutOff(Member leader, Member target) {
        if (stopped) {
            return;
        }
        Set<String> zone = Set.copyOf(
                List.of(leader.nodeId(), target.nodeId()).stream().distinct().toList());
        for (String inside : zone) {
            for (SimNode node : cluster.nodes()) {
                if (!zone.contains(node.id)) {
                    world.isolate(inside, Set.of(node.id));
                }
            }
        }
    }
}
