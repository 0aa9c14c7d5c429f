package dev.ashlar.store.replica;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.PeerSecurity;
import dev.ashlar.raft.RaftHost;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.state.StateDamagedException;
import dev.ashlar.raft.state.StateDiskFullException;
import dev.ashlar.raft.state.StateIoException;
import dev.ashlar.store.kv.KvReader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** S9: a replica that cannot be opened on a full disk is opened when there is space, without a restart. */
class ReplicasOnAFullDiskTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Replicas replicas = new Replicas();
    private volatile boolean full = true;
    private volatile int refused;
    private volatile IOException failure = new StateDiskFullException("no room", null);
    private final List<Object> witnesses = new ArrayList<>();

    @TempDir
    Path data;

    @AfterEach
    void close() throws IOException {
        replicas.close();
    }

    @Test
    void replicasStartWhenThereIsRoom() throws Exception {
        start();
        assertThat(replicas.all()).isEmpty();
        assertThat(replicas.waitingForDiskSpace()).containsOnlyKeys(0, 1);
        assertThat(replicas.diskFull()).isTrue();
        assertThat(replicas.problems()).isEmpty();
        assertThat(replicas.damaged()).isEmpty();

        int refusedAtStart = refused;
        await().atMost(PATIENCE).until(() -> refused > refusedAtStart + 1);
        assertThat(replicas.waitingForDiskSpace()).containsOnlyKeys(0, 1);

        full = false;
        await().atMost(PATIENCE).until(() -> replicas.waitingForDiskSpace().isEmpty());
        assertThat(replicas.all()).extracting(Replica::shard).containsExactly(0, 1);
    }

    @Test
    void notTheOneThatWasDestroyedMeanwhile() throws Exception {
        start();
        replicas.destroy(0, 1);
        full = false;
        await().atMost(PATIENCE).until(() -> replicas.waitingForDiskSpace().isEmpty());
        // The replicas are tried in this order, so shard 0 would run by now.
        assertThat(replicas.all()).extracting(Replica::shard).containsExactly(1);
    }

    @Test
    void replicasAlsoStartAfterAnotherTransientError() throws Exception {
        failure = new StateIoException("Too many open files", null);
        start();
        assertThat(replicas.problems()).containsOnlyKeys(0, 1);
        assertThat(replicas.damaged()).isEmpty();

        full = false;

        await().atMost(PATIENCE).until(() -> replicas.problems().isEmpty());
        assertThat(replicas.all()).hasSize(2);
    }

    @Test
    void damagedReplicasStartAsWitnessesInstead() throws Exception {
        failure = new StateDamagedException("Corruption");

        start();

        assertThat(witnesses).containsExactlyInAnyOrder(0, 1);
        assertThat(replicas.damaged()).containsOnlyKeys(0, 1);
        assertThat(replicas.all()).isEmpty();
    }

    private void start() throws IOException {
        replicas.start(
                new Storage(),
                new HostOptions(
                        "cluster",
                        "store-0.disk",
                        1,
                        data,
                        "127.0.0.1",
                        0,
                        _ -> "",
                        100,
                        1_000,
                        1,
                        1,
                        1,
                        PeerSecurity.NONE,
                        false,
                        true));
    }

    private static <T> T untouched(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    throw new AssertionError(method);
                }));
    }

    private final class Storage implements ReplicaStorage {
        @Override
        public RaftHost openHost(HostOptions options) {
            return (RaftHost) Proxy.newProxyInstance(
                    RaftHost.class.getClassLoader(),
                    new Class<?>[] {RaftHost.class},
                    (self, method, arguments) -> switch (method.getName()) {
                        case "storedGroups" -> Set.of(0, 1);
                        case "storedReplica" -> 1L;
                        case "destroy" -> CompletableFuture.completedFuture(null);
                        case "start" -> untouched(ReplicatedGroup.class);
                        case "startWitness" -> witnesses.add(arguments[0]);
                        case "diskFull" -> false;
                        case "close", "onNewLeader", "diskVerified" -> null;
                        default -> throw new AssertionError(method);
                    });
        }

        @Override
        public synchronized State openState(Path directory) throws IOException {
            if (full) {
                refused++;
                throw failure;
            }
            return new State(untouched(StateMachine.class), untouched(KvReader.class));
        }

        @Override
        public void deleteState(Path directory) {}

        @Override
        public void close() {}
    }
}
