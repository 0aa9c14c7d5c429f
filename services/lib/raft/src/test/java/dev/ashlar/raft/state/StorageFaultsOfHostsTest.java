package dev.ashlar.raft.state;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;

import io.vertx.core.Vertx;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.PeerSecurity;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.engine.MicroRaftHost;

import static org.assertj.core.api.Assertions.assertThat;

/** Hosts with RocksDB states and real sockets, in one process, whose files are damaged or cannot be written. */
@Tag("slow")
class StorageFaultsOfHostsTest {
    private static final int SEGMENT_BYTES = 128 << 10;

    private final Vertx vertx = Vertx.vertx();
    private final Random random = new Random(1);
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final List<Node> nodes = List.of(new Node(0), new Node(1), new Node(2));
    private StateFixture fixture;
    private int keys;

    @BeforeEach
    void createDirectory() throws IOException {
        fixture = new StateFixture();
    }

    @AfterEach
    void stopAll() throws IOException {
        for (Node node : nodes) {
            node.stop();
        }
        fixture.close();
        vertx.close();
    }

    /** The sender does not detect the damage. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDamagedSenderIsReplaced(boolean verifies) throws IOException {
        nodes.get(0).start(verifies);
        nodes.get(1).start(verifies);
        while (keys < 80) {
            write();
        }
        await().until(() -> nodes.get(0).hasTrimmedLog() && nodes.get(1).hasTrimmedLog());
        Node sender = leader();
        Node intact = nodes.get(1 - nodes.indexOf(sender));
        DamagedFilesTest.flip(sender.path("state"));

        Node late = nodes.get(2);
        late.start(true);

        await().until(() -> late.state.count() >= keys);
        await().untilAsserted(() -> assertThat(late.state.checksum()).isEqualTo(intact.state.checksum()));
        if (verifies) {
            assertThat(sender.state.fileDamage()).contains("Corruption");
            await().until(() -> leader() != sender);
        }
    }

    @Test
    void aReplicaWhoseStateCannotBeOpenedCompletesTheQuorum() throws IOException {
        Node damaged = nodes.get(0);
        damaged.start();
        nodes.get(1).start();
        while (keys < 80) {
            write();
        }
        await().until(damaged::hasTrimmedLog);
        damaged.stop();
        nodes.get(1).stop();

        damaged.openHost();
        damaged.host.startWitness(0, "planted");
        nodes.get(1).start();
        write();

        damaged.stop();
        damaged.start();
        await().until(() -> damaged.state.count() >= keys);
    }

    @ParameterizedTest
    @ValueSource(strings = {"state", "wal"})
    void anIoErrorStopsTheEngineAndIsNoDamage(String directory) throws IOException {
        for (Node node : nodes) {
            node.start();
        }
        write();
        Node victim = nodes.get((nodes.indexOf(leader()) + 1) % 3);

        // While a file is in the place of the directory, nothing can be created there, even by root.
        Path obstacle = Files.createFile(victim.path("obstacle"));
        Files.move(victim.path(directory), victim.path("aside"));
        Files.move(obstacle, victim.path(directory));
        await().until(() -> {
            write();
            victim.state.requestFlush();
            return !victim.host.fault().isEmpty() || !victim.group.fault().isEmpty();
        });

        assertThat(victim.group.fault()).isEmpty();
        assertThat(victim.state.fileDamage()).isEmpty();
        Files.delete(victim.path(directory));
        Files.move(victim.path("aside"), victim.path(directory));
        victim.stop();
        victim.start();
        await().untilAsserted(() ->
                assertThat(victim.state.checksum()).isEqualTo(leader().state.checksum()));
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofSeconds(60));
    }

    private Node leader() {
        return await().until(() -> nodes.stream().filter(Node::leads).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    /** Writes 20 kB that do not compress to a new key. */
    private void write() {
        byte[] value = new byte[15_000];
        random.nextBytes(value);
        String text = "key-" + keys++ + "=" + Base64.getEncoder().encodeToString(value);
        await().until(() -> {
            OutcomeCounter command = new OutcomeCounter(text);
            leader().group.submit(command);
            await().until(() -> command.applied + command.failed > 0);
            return command.applied > 0;
        });
    }

    /** The same object, except that neither it nor its snapshots verify what they send. */
    private static <T> T withoutVerification(Class<T> type, Object real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> switch (method.getName()) {
                    case "verify" -> null;
                    case "snapshot" -> withoutVerification(SnapshotFiles.class, method.invoke(real));
                    default -> method.invoke(real, arguments);
                }));
    }

    private final class Node {
        private final Member member;
        private MicroRaftHost host;
        private Register state;
        private ReplicatedGroup group;
        private int incarnation;

        Node(int number) {
            member = new Member("store-" + number + ".000000000000000" + number, number + 1);
        }

        Path path(String name) {
            return fixture.root.resolve(member.nodeId()).resolve(name);
        }

        void openHost() throws IOException {
            host = MicroRaftHost.open(
                    vertx,
                    new HostOptions(
                            "4b9f3f0e-0000-4000-8000-000000000001",
                            member.nodeId(),
                            ++incarnation,
                            path(""),
                            "127.0.0.1",
                            0,
                            id -> addresses.getOrDefault(id, ""),
                            100,
                            1_000,
                            SEGMENT_BYTES,
                            1 << 20,
                            1 << 20,
                            PeerSecurity.NONE,
                            false,
                            true));
            addresses.put(member.nodeId(), "127.0.0.1:" + host.peerPort());
        }

        void start() throws IOException {
            start(true);
        }

        void start(boolean verifies) throws IOException {
            openHost();
            state = new Register(fixture.resources, path("state"));
            group = host.start(
                    0,
                    member,
                    nodes.stream().map(node -> node.member).toList(),
                    List.of(),
                    verifies ? state : withoutVerification(StateMachine.class, state));
        }

        boolean leads() {
            return group != null && group.servingTerm() != 0;
        }

        boolean hasTrimmedLog() throws IOException {
            return group.committedLog().read(2).isEmpty();
        }

        void stop() throws IOException {
            if (host != null) {
                host.close();
                state.close();
                host = null;
                group = null;
            }
        }
    }
}
