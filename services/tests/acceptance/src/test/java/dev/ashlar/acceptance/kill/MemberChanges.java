package dev.ashlar.acceptance.kill;

import java.util.List;
import java.util.Optional;
import java.util.Random;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.placement.Members;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Changes of members during a {@link KillLoop}, one at a time: a store is decommissioned and stops, joins again, or
 * loses its disk. Needs one more store than each shard has replicas.
 */
final class MemberChanges {
    private enum Kind {
        LEAVE,
        JOIN,
        LOSE_DISK
    }

    /**
     * Five entries, so that over the rounds each kind of change meets each fault: the faults repeat after six rounds.
     */
    private static final List<Kind> TURN = List.of(Kind.LEAVE, Kind.JOIN, Kind.LOSE_DISK, Kind.LEAVE, Kind.JOIN);

    private final LocalCluster cluster;
    private final Random random;
    private Optional<ServerProcess> away = Optional.empty();

    MemberChanges(LocalCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /**
     * A change that has started.
     *
     * @param what description for people
     * @param spare whether every shard accepts writes with one more store down
     * @param end waits until the change is complete
     */
    record Change(String what, boolean spare, Runnable end) {
        static final Change NONE = new Change("no change of members", true, () -> {});
    }

    Change begin(int round) {
        return switch (TURN.get(round % TURN.size())) {
            case LEAVE -> leave();
            case JOIN -> join();
            case LOSE_DISK -> loseDisk();
        };
    }

    /** Restarts the store that is away, if there is one, and waits until every shard is fully replicated. */
    void settle() {
        if (away.isPresent()) {
            join().end().run();
        }
        cluster.awaitFullyReplicated();
    }

    private Change leave() {
        ServerProcess store = anyStore();
        order("decommission", store);
        return new Change(store.name() + " is decommissioned", true, () -> {
            cluster.await(store.name() + " to hold nothing", () -> Members.holdsNothing(cluster, store.name()));
            assertThat(store.terminate()).as("exit of " + store.name()).isNotEqualTo(-1);
            away = Optional.of(store);
            cluster.awaitFullyReplicated();
        });
    }

    private Change join() {
        ServerProcess store = away.orElseThrow();
        away = Optional.empty();
        boolean emptyDisk = random.nextBoolean();
        if (emptyDisk) {
            cluster.loseDisk(store);
        }
        store.start();
        cluster.awaitReady(store);
        order("undrain", store);
        return new Change(store.name() + " joins with " + (emptyDisk ? "an empty" : "its old") + " disk", true, () -> {
            cluster.await("replicas on " + store.name(), () -> !Members.holdsNothing(cluster, store.name()));
            cluster.awaitFullyReplicated();
        });
    }

    private Change loseDisk() {
        ServerProcess store = anyStore();
        store.kill();
        cluster.loseDisk(store);
        store.start();
        return new Change(store.name() + " has lost its disk", false, () -> {
            cluster.awaitReady(store);
            cluster.await("the new disk of " + store.name(), () -> Members.onPresentDisks(cluster));
            cluster.awaitFullyReplicated();
        });
    }

    private ServerProcess anyStore() {
        List<ServerProcess> running = cluster.runningStores();
        return running.get(random.nextInt(running.size()));
    }

    private void order(String command, ServerProcess store) {
        AshlarCli.Ran ran = AshlarCli.run(cluster, command, store.name());
        assertThat(ran.exit()).as(ran.output()).isZero();
    }
}
