package dev.ashlar.store.replica;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.PeerSecurity;
import dev.ashlar.raft.RaftHost;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.store.kv.KvReader;

import static org.assertj.core.api.Assertions.assertThat;

/** Replicas 0-1 and 1-1 on an older copy of a disk: its log ends at 12 when it is opened, but has been at 40. */
class ReplicasOfAnOlderCopyTest {
    private static final long FOUND = 12;
    private static final long TOLD = 40;

    private final Replicas replicas = new Replicas();

    @TempDir
    Path data;

    @AfterEach
    void close() throws IOException {
        replicas.close();
    }

    @Test
    void onlyTheSoleVoterOfAShardRuns() throws IOException {
        start(TOLD, Map.of(0, 1L));

        assertThat(replicas.all()).extracting(Replica::shard).containsExactly(0);
        assertThat(replicas.problems()).containsOnlyKeys(1);
        assertThat(replicas.logPosition()).isEqualTo(FOUND);
        assertThat(replicas.runsOutdated(TOLD, Map.of(0, 1L))).isFalse();
    }

    @Test
    void aCopyOnWhichNoReplicaRunsLeavesTheMarkOfTheOriginal() throws IOException {
        start(TOLD, Map.of());

        assertThat(replicas.logPosition()).isZero();
    }

    @Test
    void aStoreThatBeganWithoutACoordinatorHasToEndWhenOthersVoteWithIt() throws IOException {
        start(0, Map.of());
        assertThat(replicas.all()).hasSize(2);

        assertThat(replicas.runsOutdated(TOLD, Map.of(0, 1L, 1, 1L)))
                .as("only sole voters")
                .isFalse();
        assertThat(replicas.runsOutdated(FOUND, Map.of())).as("no older copy").isFalse();
        assertThat(replicas.runsOutdated(TOLD, Map.of(0, 1L))).isTrue();
    }

    private void start(long logPosition, Map<Integer, Long> soleVoters) throws IOException {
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
                        true),
                logPosition,
                soleVoters);
    }

    private static <T> T untouched(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    throw new AssertionError(method);
                }));
    }

    private static final class Storage implements ReplicaStorage {
        @Override
        public RaftHost openHost(HostOptions options) {
            return (RaftHost) Proxy.newProxyInstance(
                    RaftHost.class.getClassLoader(),
                    new Class<?>[] {RaftHost.class},
                    (self, method, arguments) -> switch (method.getName()) {
                        case "storedGroups" -> Set.of(0, 1);
                        case "storedReplica" -> 1L;
                        case "foundLogPosition", "logPosition" -> FOUND;
                        case "start" -> untouched(ReplicatedGroup.class);
                        case "close", "onNewLeader", "diskVerified" -> null;
                        default -> throw new AssertionError(method);
                    });
        }

        @Override
        public State openState(Path directory) {
            return new State(untouched(StateMachine.class), untouched(KvReader.class));
        }

        @Override
        public void deleteState(Path directory) {}

        @Override
        public void close() {}
    }
}
