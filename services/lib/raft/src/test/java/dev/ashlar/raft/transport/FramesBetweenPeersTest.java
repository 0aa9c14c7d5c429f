package dev.ashlar.raft.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.common.dns.Names;
import dev.ashlar.raft.transport.TestPeers.Inbox;

import static dev.ashlar.raft.transport.TestPeers.A;
import static dev.ashlar.raft.transport.TestPeers.B;
import static dev.ashlar.raft.transport.TestPeers.C;
import static dev.ashlar.raft.transport.TestPeers.frame;
import static dev.ashlar.raft.transport.TestPeers.sendNow;
import static dev.ashlar.raft.transport.TestPeers.turn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("slow")
class FramesBetweenPeersTest {
    private final TestPeers peers = new TestPeers();
    private final Inbox inboxA = new Inbox();
    private final Inbox inboxB = new Inbox();

    @AfterEach
    void close() {
        peers.close();
    }

    @Test
    void framesOfOnePeerArriveWholeAndInOrderBothWays() throws Exception {
        TcpTransport a = peers.start(A, inboxA);
        TcpTransport b = peers.start(B, inboxB);
        Random sizes = new Random(7);
        for (int turn = 0; turn < 200; turn++) {
            int first = turn * 10;
            turn(a, () -> sendTen(a, B, first, sizes));
            turn(b, () -> sendTen(b, A, first, sizes));
        }
        List<Integer> expected = IntStream.range(0, 2_000).boxed().toList();
        await().untilAsserted(() -> assertThat(inboxB.frames).hasSize(2_000));
        await().untilAsserted(() -> assertThat(inboxA.frames).hasSize(2_000));
        assertThat(inboxB.numbers()).isEqualTo(expected);
        assertThat(inboxA.numbers()).isEqualTo(expected);
        assertThat(inboxB.frames).allMatch(f -> f.from().equals(A));
        assertThat(a.stats().framesDropped()).isZero();
        assertThat(a.isReachable(B)).isTrue();
        assertThat(a.isReachable(C)).isFalse();
        await().untilAsserted(
                        () -> assertThat(a.stats().peers().get(B).queuedBytes()).isZero());
    }

    @Test
    void aFrameArrivesWithTheVotePromiseOfItsSender() throws Exception {
        inboxA.ownPromise = new PeerPromise(600_000_000, true, false);
        TcpTransport a = peers.start(A, inboxA);
        peers.start(B, inboxB);

        turn(a, () -> a.send(B, frame(1, 4)));

        await().untilAsserted(() -> assertThat(inboxB.peerPromise).isEqualTo(inboxA.ownPromise));
    }

    @Test
    void aPeerIsUnreachableOnlyOnceItsOwnConnectionIsClosed() throws Exception {
        TcpTransport a = peers.start(A, inboxA, B, "no address", new Names());
        TcpTransport b = peers.start(B, inboxB);
        sendNow(b, A, frame(1, 4));
        await().until(() -> !inboxA.frames.isEmpty());

        sendNow(a, B, frame(2, 4));
        await().until(() -> a.stats().connectsFailed() > 2);
        assertThat(inboxA.unreachable).isEmpty();

        b.close();
        await().untilAsserted(() -> assertThat(inboxA.unreachable).contains(B));
    }

    @Test
    void aLostConnectionIsDialledAgainWithoutAFrame() throws Exception {
        TcpTransport a = peers.start(A, inboxA);
        TcpTransport b = peers.start(B, inboxB);
        sendNow(a, B, frame(1, 4));
        await().until(() -> !inboxB.frames.isEmpty());

        b.close();

        await().untilAsserted(() -> assertThat(inboxA.unreachable).contains(B));
    }

    @Test
    void aProbeReportsOnlyAMachineThatAcceptsNoConnection() throws Exception {
        TcpTransport a = peers.start(A, inboxA);
        peers.start(B, inboxB);
        peers.start(C, new Inbox());
        turn(a, () -> List.of(B, C).forEach(a::dial));
        await().until(() -> a.isReachable(B) && a.isReachable(C));
        peers.firewall.link(A, C).stopListening();

        turn(a, () -> List.of(B, C).forEach(peer -> a.probe(peer, 150_000_000)));

        await().until(() -> inboxA.unreachable.contains(C));
        assertThat(inboxA.unreachable).containsExactly(C);
    }

    @Test
    void aProbeDoesNotReportAPeerWhoseFramesArrive() throws Exception {
        TcpTransport a = peers.start(A, inboxA);
        TcpTransport b = peers.start(B, inboxB);
        peers.start(C, new Inbox());
        turn(a, () -> List.of(B, C).forEach(a::dial));
        await().until(() -> a.isReachable(B) && a.isReachable(C));
        peers.firewall.link(A, B).stopListening();
        peers.firewall.link(A, C).stopListening();

        turn(a, () -> List.of(B, C).forEach(peer -> a.probe(peer, 2_000_000_000L)));
        sendNow(b, A, frame(1, 4));

        await().until(() -> inboxA.unreachable.contains(C));
        assertThat(inboxA.unreachable).containsExactly(C);
    }

    @Test
    void theMachineOfAPausedProcessIsNotLost() throws Exception {
        try (ServerSocket neverAccepts = new ServerSocket(0, 64, InetAddress.getLoopbackAddress())) {
            InetSocketAddress address = (InetSocketAddress) neverAccepts.getLocalSocketAddress();

            await().until(() -> !new MachineProbe(address).findsMachineLost());
        }
    }

    private static void sendTen(TcpTransport from, String to, int first, Random sizes) {
        for (int number = first; number < first + 10; number++) {
            from.send(to, frame(number, 4 + sizes.nextInt(3_000)));
        }
    }

    /**
     * Regression: address lookups ran on the event loops, so an unreachable name server blocked all connections for
     * seconds.
     */
    @Test
    void anUnreachableNameServerDelaysNoConnection() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch answered = new CountDownLatch(1);
        Names names = new Names(name -> {
            asked.countDown();
            await().until(() -> answered.getCount() == 0);
            throw new UnknownHostException(name);
        });
        TcpTransport a = peers.start(A, inboxA, C, "store-2.invalid:1", names);
        peers.start(B, inboxB);
        try {
            sendNow(a, C, frame(0, 4));
            asked.await();
            sendNow(a, B, frame(1, 4));
            await().until(() -> inboxB.numbers().equals(List.of(1)));
            assertThat(answered.getCount()).as("C is still being looked up").isOne();
        } finally {
            answered.countDown();
        }
        await().until(() -> a.stats().connectsFailed() > 0);
    }

    /** The engine and its connections share data that only one thread may use. */
    @Test
    void everyConnectionRunsOnTheSendingEventLoop() throws Exception {
        Set<Thread> told = ConcurrentHashMap.newKeySet();
        Inbox inbox = new Inbox() {
            @Override
            public void onReachable(String nodeId) {
                told.add(Thread.currentThread());
                super.onReachable(nodeId);
            }
        };
        TcpTransport a = peers.start(A, inbox);
        peers.start(B, inboxB);
        peers.start(C, new Inbox());
        for (int connections = 2; connections <= 8; connections += 2) {
            int wanted = connections;
            await().until(() -> {
                sendNow(a, B, frame(1, 4));
                sendNow(a, C, frame(1, 4));
                return inbox.reachable.size() >= wanted;
            });
            peers.firewall.link(A, B).breakConnections();
            peers.firewall.link(A, C).breakConnections();
        }
        assertThat(told)
                .containsExactly(a.eventLoop().submit(Thread::currentThread).get());
    }

    @Test
    void theFramesOfATurnLeaveInOneWrite() throws Exception {
        TcpTransport a = peers.start(A, inboxA);
        peers.start(B, inboxB);
        sendNow(a, B, frame(0, 4));
        await().until(() -> inboxB.frames.size() == 1);
        long before = a.stats().writes();
        turn(a, () -> {
            for (int i = 0; i < 1_000; i++) {
                a.send(B, frame(i, 256));
            }
        });
        await().until(() -> inboxB.frames.size() == 1_001);
        assertThat(a.stats().writes() - before).isEqualTo(1);
    }

    @Test
    void aFrameOfTheLimitPassesAndALongerOneIsDropped() throws Exception {
        TcpTransport a = peers.start(A, inboxA);
        peers.start(B, inboxB);
        sendNow(a, B, frame(1, Limits.PEER_FRAME_BYTES_MAX));
        await().until(() -> inboxB.frames.size() == 1);
        assertThat(inboxB.frames.getFirst().bytes()).isEqualTo(Limits.PEER_FRAME_BYTES_MAX);
        sendNow(a, B, new byte[Limits.PEER_FRAME_BYTES_MAX + 1]);
        sendNow(a, B, new byte[0]);
        assertThat(a.stats().framesDropped()).isEqualTo(2);
    }

    @Test
    void orderHoldsAndResentFramesArriveWhileConnectionsBreak() throws Exception {
        TcpTransport a = peers.start(A, inboxA);
        peers.start(B, inboxB);
        int next = 0;
        for (int round = 0; round < 15; round++) {
            int target = next + 20;
            // Like Raft: sends further frames, and repeats those that have not arrived.
            int from = next;
            await().pollInterval(Duration.ofMillis(5)).until(() -> {
                for (int number = from; number < target; number++) {
                    if (!inboxB.numbers().contains(number)) {
                        sendNow(a, B, frame(number, 500));
                    }
                }
                return inboxB.numbers()
                        .containsAll(IntStream.range(from, target).boxed().toList());
            });
            next = target;
            peers.firewall.link(A, B).breakConnections();
        }
        assertThat(a.stats().connects()).isGreaterThan(5);
        assertThat(inboxB.numbers())
                .containsAll(IntStream.range(0, next).boxed().toList());
    }

    @Test
    void withoutResendingTheReceivedFramesAreAnOrderedSubsequence() throws Exception {
        TcpTransport a = peers.start(A, inboxA);
        peers.start(B, inboxB);
        for (int number = 0; number < 6_000; number++) {
            sendNow(a, B, frame(number, 100));
            if (number % 600 == 599) {
                int seen = inboxB.frames.size();
                peers.firewall.link(A, B).breakConnections();
                int probe = number;
                await().pollInterval(Duration.ofMillis(2)).until(() -> {
                    sendNow(a, B, frame(probe, 100));
                    return inboxB.frames.size() > seen + 5 && a.isReachable(B);
                });
            }
        }
        assertThat(inboxB.numbers()).isSorted();
        // Frames sent during a backoff are lost; each connection delivers at least the awaited ones.
        assertThat(inboxB.frames.size()).isGreaterThan(50);
    }

    @Test
    void aRestartedPeerIsFoundOnAnotherPort() throws Exception {
        TcpTransport a = peers.start(A, inboxA);
        TcpTransport first = peers.start(B, inboxB);
        sendNow(a, B, frame(1, 4));
        await().until(() -> inboxB.frames.size() == 1);
        first.close();
        await().until(() -> !a.isReachable(B));
        Inbox reborn = new Inbox();
        peers.start(B, 2, TestPeers.CLUSTER, reborn, TestPeers.QUICK);
        await().until(() -> {
            sendNow(a, B, frame(2, 4));
            return !reborn.frames.isEmpty();
        });
    }

    /** Regression: peers waited for the end of a backoff of up to a second before they contacted a restarted store. */
    @Test
    void aRestartedPeerIsDialledAtOnce() throws Exception {
        Timings patient = new Timings(2_000, 2_000, 500, 3_000, 60_000, 600_000, 600_000, 2_000);
        TcpTransport a = peers.start(A, 1, TestPeers.CLUSTER, inboxA, patient);
        sendNow(a, B, frame(0, 4));
        await().until(() -> a.stats().connectsFailed() == 1);
        assertThat(a.isReachable(B)).isFalse();

        TcpTransport b = peers.start(B, inboxB);
        turn(b, () -> b.dial(A));
        await().until(() -> a.isReachable(B));
        await().until(() -> inboxA.reachable.equals(List.of(B)) && inboxB.reachable.equals(List.of(A)));
        sendNow(a, B, frame(1, 4));
        await().until(() -> inboxB.numbers().equals(List.of(1)));
    }

    @Test
    void framesToAnUnknownPeerAreDroppedAndCounted() throws Exception {
        TcpTransport a = peers.start(A, inboxA);
        for (int i = 0; i < 100; i++) {
            sendNow(a, C, frame(i, 1_000));
        }
        await().untilAsserted(() -> assertThat(a.stats().framesDropped()).isEqualTo(100));
        assertThat(a.stats().peers().get(C).queuedBytes()).isZero();
        assertThat(a.stats().peers().get(C).lastError()).contains("unknown");
    }
}
