package dev.ashlar.acceptance.partial;

import java.util.List;

import dev.ashlar.acceptance.cluster.ServerProcess;

/**
 * The parts that the members of one Raft group play in a cell.
 *
 * @param victim gets the fault
 * @param sick suffers from it: the victim, or the follower from which a leader is cut
 * @param other is told to stop
 */
record Roles(ServerProcess leader, ServerProcess victim, ServerProcess sick, ServerProcess other) {
    static Roles of(Cell cell, FaultyCluster cluster) {
        boolean ofStores = cell.target() != Cell.Target.COORDINATOR;
        ServerProcess leader = ofStores ? cluster.local().leaderOf("any") : leadingCoordinator(cluster);
        List<ServerProcess> followers = cluster.local().processes().stream()
                .filter(process -> process.isStore() == ofStores && process != leader)
                .toList();
        if (cell.fault() == Fault.FAILING_DNS) {
            // When a leader stops, the others must reach a peer that they may never have called.
            return new Roles(
                    leader,
                    followers.getFirst(),
                    followers.getFirst(),
                    cell.target() == Cell.Target.FOLLOWER ? followers.getLast() : leader);
        }
        ServerProcess victim = cell.target() == Cell.Target.FOLLOWER ? followers.getFirst() : leader;
        if (cell.fault() != Fault.CUT_FROM_PEER) {
            return new Roles(leader, victim, victim, followers.getLast());
        }
        // The same link is cut for both targets, so their cells differ in the member that stops.
        return new Roles(leader, victim, followers.getFirst(), victim == leader ? followers.getLast() : leader);
    }

    private static ServerProcess leadingCoordinator(FaultyCluster cluster) {
        String name = cluster.status().orElseThrow().source();
        return cluster.local().coordinators().stream()
                .filter(coordinator -> name.startsWith(coordinator.name()))
                .findFirst()
                .orElseThrow();
    }
}
