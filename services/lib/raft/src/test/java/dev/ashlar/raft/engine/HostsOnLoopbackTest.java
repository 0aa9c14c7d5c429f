package dev.ashlar.raft.engine;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

import io.vertx.core.Vertx;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.PeerSecurity;
import dev.ashlar.raft.ReplicatedGroup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Three hosts with real disks and sockets in one process. */
@Tag("slow")
class HostsOnLoopbackTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int GROUPS = 3;

    @TempDir
    private Path directory;

    private final Vertx vertx = Vertx.vertx();
    private final Executor flusher =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
    private final Map<String, String> addresses = new HashMap<>();
    private final List<Member> members = new ArrayList<>();
    private final MicroRaftHost[] hosts = new MicroRaftHost[3];
    private final ReplicatedGroup[][] groups = new ReplicatedGroup[3][GROUPS];
    private final SimState[][] states = new SimState[3][GROUPS];
    private final ConcurrentLinkedQueue<Long> acknowledged = new ConcurrentLinkedQueue<>();
    private long next = 1;

    @BeforeEach
    void startAll() throws IOException {
        try (ServerSocket first = new ServerSocket(0);
                ServerSocket second = new ServerSocket(0);
                ServerSocket third = new ServerSocket(0)) {
            for (ServerSocket socket : List.of(first, second, third)) {
                int i = members.size();
                String id = "store-" + i + ".000000000000000" + i;
                members.add(new Member(id, i + 1));
                addresses.put(id, "127.0.0.1:" + socket.getLocalPort());
            }
        }
        for (int i = 0; i < 3; i++) {
            start(i);
        }
    }

    @AfterEach
    void stopAll() throws IOException {
        for (MicroRaftHost host : hosts) {
            host.close();
        }
        vertx.close();
    }

    @Test
    void commandsAreReplicatedAndSurviveARestartOfEveryHostInTurn() throws IOException {
        for (int i = 0; i < 3; i++) {
            write(200);
            hosts[i].close();
            write(200);
            start(i);
        }
        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> {
            for (int group = 0; group < GROUPS; group++) {
                long last = groups[leader(group)][group].status().appliedIndex();
                for (int i = 0; i < 3; i++) {
                    assertThat(groups[i][group].status().appliedIndex()).isEqualTo(last);
                }
            }
        });
        for (int group = 0; group < GROUPS; group++) {
            assertThat(states[1][group].applied()).isEqualTo(states[0][group].applied());
            assertThat(states[2][group].applied()).isEqualTo(states[0][group].applied());
        }
        List<Long> all = new ArrayList<>();
        for (int group = 0; group < GROUPS; group++) {
            all.addAll(states[0][group].applied());
        }
        assertThat(all).containsAll(acknowledged);
    }

    @Test
    void everyReplicaCountsANewLeaderAndEveryHostReportsItsSyncs() throws Exception {
        write(10);
        int to = (leader(0) + 1) % 3;
        long[] before = new long[3];
        AtomicLongArray syncNanos = new AtomicLongArray(3);
        for (int i = 0; i < 3; i++) {
            int host = i;
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> groups[host][0].status().leader().isPresent());
            before[host] = groups[host][0].leaderChanges();
            hosts[host].onSync(nanos -> syncNanos.addAndGet(host, nanos));
        }

        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreException(ExecutionException.class)
                .untilAsserted(() ->
                        groups[leader(0)][0].transferLeadership(members.get(to)).get(30, TimeUnit.SECONDS));

        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> {
            for (int host = 0; host < 3; host++) {
                ReplicatedGroup group = groups[host][0];
                assertThat(group.leaderChanges())
                        .isGreaterThan(before[host])
                        .isLessThanOrEqualTo(group.status().term());
                assertThat(syncNanos.get(host)).isPositive();
            }
        });
    }

    @Test
    void leadershipIsTransferred() throws Exception {
        int from = leader(0);
        int to = (from + 1) % 3;
        // A leader needs only one follower. The transfer is refused while the other one has not answered yet.
        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreException(ExecutionException.class)
                .untilAsserted(() ->
                        groups[leader(0)][0].transferLeadership(members.get(to)).get(30, TimeUnit.SECONDS));
        Awaitility.await().atMost(PATIENCE).until(() -> groups[to][0].servingTerm() != 0);
        assertThat(groups[from][0].servingTerm()).isZero();
    }

    @Test
    void aReadBarrierSucceedsOnAnyVoter() {
        // A follower refuses while it has not heard of the leader, and for a second after a slow answer.
        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> {
            int leader = leader(1);
            assertThat(List.of(readBarrier(leader), readBarrier((leader + 1) % 3)))
                    .containsExactly("ready", "ready");
        });
    }

    private String readBarrier(int host) throws Exception {
        CompletableFuture<String> told = new CompletableFuture<>();
        groups[host][1].readBarrier(() -> told.complete("ready"), failure -> told.complete("failed"));
        return told.get(30, TimeUnit.SECONDS);
    }

    /**
     * MicroRaft writes the term again when a replica ends. If the log had already removed the group, the waiting
     * clients would get no outcome.
     */
    @Test
    void aDestroyedReplicaFailsWaitingCommands() throws Exception {
        int leader = leader(0);
        for (int i = 0; i < 3; i++) {
            if (i != leader) {
                hosts[i].destroy(0).get(30, TimeUnit.SECONDS);
            }
        }
        long before = groups[leader][0].status().lastIndex();
        ConcurrentLinkedQueue<Command.Failure> told = new ConcurrentLinkedQueue<>();
        groups[leader][0].submit(new SimCommand(next++, () -> {}, told::add));
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> groups[leader][0].status().lastIndex() > before);
        hosts[leader].destroy(0).get(30, TimeUnit.SECONDS);
        assertThat(told).containsExactly(Command.Failure.UNKNOWN);
    }

    /** Regression: a store with a full disk did not exit when it was told to stop, until it was killed. */
    @Test
    void aHostWithAFullDiskCloses() throws Exception {
        int leader = leader(0);
        states[leader][0].diskFull(true);
        groups[leader][0].submit(new SimCommand(next++, () -> {}, failure -> {}));
        Awaitility.await().atMost(PATIENCE).until(hosts[leader]::diskFull);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                hosts[leader].close();
                closed.complete(null);
            } catch (IOException e) {
                closed.completeExceptionally(e);
            }
        });
        closed.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        start(leader);
        write(10);
    }

    /** A store stops waiting for a destruction after a timeout, and may then get the order to create a replica. */
    @Test
    void aReplicaIsNotCreatedBeforeItsPredecessorHasLeftTheLog() throws Exception {
        int leader = leader(0);
        MicroRaftHost host = hosts[leader];
        states[leader][0].diskFull(true);
        groups[leader][0].submit(new SimCommand(next++, () -> {}, failure -> {}));
        Awaitility.await().atMost(PATIENCE).until(host::diskFull);
        Member successor = new Member(members.get(leader).nodeId(), 100);
        Callable<ReplicatedGroup> create =
                () -> host.start(0, successor, members, List.of(successor), new SimState(() -> {}));

        CompletableFuture<Void> destroyed = host.destroy(0);
        FutureTask<ReplicatedGroup> early = new FutureTask<>(create);
        Thread creator = Thread.ofPlatform().daemon().start(early);
        Awaitility.await().atMost(PATIENCE).until(() -> creator.getState() == Thread.State.WAITING);
        states[leader][0].diskFull(false);

        assertThatThrownBy(early::get).hasMessageContaining("the previous replica has not stopped yet");
        destroyed.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(create.call().fault()).isEmpty();
    }

    private void start(int i) throws IOException {
        Member local = members.get(i);
        String[] address = addresses.get(local.nodeId()).split(":");
        hosts[i] = MicroRaftHost.open(
                vertx,
                new HostOptions(
                        "4b9f3f0e-0000-4000-8000-000000000001",
                        local.nodeId(),
                        i + 1,
                        directory.resolve("node-" + i),
                        address[0],
                        Integer.parseInt(address[1]),
                        id -> addresses.getOrDefault(id, ""),
                        100,
                        1_000,
                        4 << 20,
                        1 << 20,
                        1 << 20,
                        PeerSecurity.NONE,
                        false,
                        true));
        for (int group = 0; group < GROUPS; group++) {
            SimState old = states[i][group];
            SimState state = old == null ? new SimState(() -> {}) : old.crashed(() -> {});
            states[i][group] = state;
            groups[i][group] = hosts[i].start(group, local, members, List.of(), state);
        }
    }

    private int leader(int group) {
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> {
                            for (int i = 0; i < 3; i++) {
                                if (groups[i][group].servingTerm() != 0) {
                                    return i;
                                }
                            }
                            return -1;
                        },
                        i -> i >= 0);
    }

    /** Writes until this many more commands are acknowledged. Failed commands are repeated with a new number. */
    private void write(int count) {
        int wanted = acknowledged.size() + count;
        for (int i = 0; i < count; i++) {
            submit(i % GROUPS);
        }
        Awaitility.await().atMost(PATIENCE).until(() -> acknowledged.size() >= wanted);
    }

    private synchronized void submit(int group) {
        long number = next++;
        int leader = leader(group);
        groups[leader][group].submit(new SimCommand(
                number, () -> acknowledged.add(number), failure -> flusher.execute(() -> submit(group))));
    }
}
