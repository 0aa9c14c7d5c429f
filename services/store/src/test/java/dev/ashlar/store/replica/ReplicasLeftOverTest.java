package dev.ashlar.store.replica;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.cluster.ReplicaCheck;
import dev.ashlar.common.disk.FileTree;
import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.PeerSecurity;
import dev.ashlar.raft.RaftHost;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.store.kv.KvReader;

import static org.assertj.core.api.Assertions.assertThat;

/** Replicas that the log does not know stay on the disk until a coordinator has confirmed that they were removed. */
class ReplicasLeftOverTest {
    private final Replicas replicas = new Replicas();

    @TempDir
    Path data;

    @BeforeEach
    void startWithAReplicaThatTheLogDoesNotKnow() throws IOException {
        Files.createDirectories(data.resolve("shards/3-7"));
        Files.writeString(data.resolve("shards/3-7/000012.sst"), "data");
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

    @AfterEach
    void close() throws IOException {
        replicas.close();
    }

    @Test
    void aStartDeletesNothingAndReportsIt() {
        assertThat(data.resolve("shards/3-7/000012.sst")).hasContent("data");
        assertThat(replicas.leftovers()).isEqualTo(1);
        assertThat(replicas.checks()).containsExactly(new ReplicaCheck(3, 7, 0, 0, "", ""));
    }

    @Test
    void theOrderToDestroyItDeletesIt() throws IOException {
        replicas.destroy(3, 6);
        assertThat(data.resolve("shards/3-7")).isDirectory();

        replicas.destroy(3, 7);

        assertThat(data.resolve("shards/3-7")).doesNotExist();
        assertThat(replicas.leftovers()).isZero();
        assertThat(replicas.checks()).isEmpty();
    }

    private static <T> T closed(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    assertThat(method.getName()).isEqualTo("close");
                    return null;
                }));
    }

    private static final class Storage implements ReplicaStorage {
        @Override
        public RaftHost openHost(HostOptions options) {
            return (RaftHost) Proxy.newProxyInstance(
                    RaftHost.class.getClassLoader(),
                    new Class<?>[] {RaftHost.class},
                    (self, method, arguments) -> switch (method.getName()) {
                        case "storedGroups" -> Set.of();
                        case "storedReplica" -> 0L;
                        case "close", "onNewLeader", "diskVerified" -> null;
                        default -> throw new AssertionError(method);
                    });
        }

        @Override
        public State openState(Path directory) {
            return new State(closed(StateMachine.class), closed(KvReader.class));
        }

        @Override
        public void deleteState(Path directory) throws IOException {
            FileTree.delete(directory);
        }

        @Override
        public void close() {}
    }
}
