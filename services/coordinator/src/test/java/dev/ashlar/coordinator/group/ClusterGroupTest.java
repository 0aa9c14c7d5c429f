package dev.ashlar.coordinator.group;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.Settings;
import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.PeerSecurity;
import dev.ashlar.raft.RaftHost;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.engine.MicroRaftHost;
import dev.ashlar.raft.state.StateDamagedException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Timeout(120)
class ClusterGroupTest {
    private static final Member SELF = new Member("a.0000000000000001", 1);

    private final Vertx vertx = Vertx.vertx();

    @TempDir
    Path data;

    private ReplicatedGroup replica;

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    /** A coordinator exits on the alarm without recording it, so its next start must find the damage again. */
    @Test
    void damageFoundWhileRunningRaisesTheAlarmAndFailsTheNextStart() throws IOException {
        try (ClusterGroup group = start()) {
            await().forever().until(group::leads);
            group.propose(new ClusterCommand.Initialize("cluster", 1, new Settings(1, 3, 3), 1))
                    .join();
            assertThat(group.alarms()).doesNotContain(Alarms.STATE_DAMAGED);

            damageASnapshotAndVerifyIt();

            assertThat(group.alarms()).contains(Alarms.STATE_DAMAGED);
            assertThat(group.fault())
                    .as("a fault would end the process without a majority")
                    .isEmpty();
        }
        assertThatThrownBy(this::start).isInstanceOf(StateDamagedException.class);
    }

    /** A snapshot shares its table files with the live state. */
    private void damageASnapshotAndVerifyIt() throws IOException {
        try (SnapshotFiles files = replica.checkpoint()) {
            String table = files.names().stream()
                    .filter(name -> name.endsWith(".sst"))
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(files.directory().resolve(table));
            bytes[10] ^= 0x20;
            Files.write(files.directory().resolve(table), bytes);
            assertThatThrownBy(() -> files.verify(table)).isInstanceOf(StateDamagedException.class);
        }
    }

    /** Starts a group of one on a real host, and keeps its replica. */
    private ClusterGroup start() throws IOException {
        RaftHost host = MicroRaftHost.open(
                vertx,
                new HostOptions(
                        "cluster",
                        SELF.nodeId(),
                        1,
                        data,
                        "127.0.0.1",
                        0,
                        _ -> "",
                        250,
                        1_500,
                        4 << 20,
                        4 << 20,
                        0,
                        PeerSecurity.NONE,
                        false,
                        false));
        RaftHost recording = (RaftHost) Proxy.newProxyInstance(
                RaftHost.class.getClassLoader(), new Class<?>[] {RaftHost.class}, (_, method, arguments) -> {
                    Object result = method.invoke(host, arguments);
                    if (result instanceof ReplicatedGroup started) {
                        replica = started;
                    }
                    return result;
                });
        return ClusterGroup.start(recording, data, SELF, List.of(SELF), 3, 1_500);
    }
}
