package dev.ashlar.raft.transport;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.CRC32C;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.transport.Handshake.Hello;
import dev.ashlar.raft.transport.Handshake.Purpose;
import dev.ashlar.raft.transport.TestPeers.Inbox;

import static dev.ashlar.raft.transport.TestPeers.A;
import static dev.ashlar.raft.transport.TestPeers.B;
import static dev.ashlar.raft.transport.TestPeers.CLUSTER;
import static dev.ashlar.raft.transport.TestPeers.QUICK;
import static dev.ashlar.raft.transport.TestPeers.frame;
import static dev.ashlar.raft.transport.TestPeers.sendNow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("slow")
class HostilePeersTest {
    private static final String OTHER_CLUSTER = "99999999-2222-3333-4444-555555555555";

    private final TestPeers peers = new TestPeers();
    private final Inbox inboxB = new Inbox();

    @AfterEach
    void close() {
        peers.close();
    }

    @Test
    void aPeerOfAnotherClusterIsRefusedWithTheReason() throws Exception {
        peers.start(B, inboxB);
        TcpTransport stranger = peers.startHidden(A, 1, OTHER_CLUSTER, new Inbox());
        await().untilAsserted(() -> {
            sendNow(stranger, B, frame(1, 4));
            assertThat(stranger.stats().peers().get(B).lastError()).contains("wrong cluster");
        });
        assertThat(stranger.isReachable(B)).isFalse();
        assertThat(inboxB.frames).isEmpty();
    }

    @Test
    void aProcessWithAnOlderIncarnationIsRefusedAndItsOpenConnectionClosed() throws Exception {
        TcpTransport b = peers.start(B, inboxB);
        TcpTransport old = peers.start(A, 5, CLUSTER, new Inbox(), QUICK);
        sendNow(old, B, frame(1, 4));
        await().until(() -> inboxB.frames.size() == 1);
        TcpTransport next = peers.startHidden(A, 6, CLUSTER, new Inbox());
        await().until(() -> {
            sendNow(next, B, frame(2, 4));
            return inboxB.numbers().contains(2);
        });
        await().untilAsserted(() -> {
            sendNow(old, B, frame(3, 4));
            assertThat(old.stats().peers().get(B).lastError()).contains("older than 6");
        });
        assertThat(inboxB.numbers()).doesNotContain(3);
        assertThat(b.stats().connectionsRefused()).isPositive();
    }

    /** Regression: the original's processes refused each other for good once a copy had shown a higher incarnation. */
    @Test
    void aSenderAtAnotherAddressIsRefusedBeforeItsIncarnationCountsAndUntilTheMapChanges() throws Exception {
        AtomicReference<String> known = new AtomicReference<>("original");
        peers.startAs("b", B, 1, inboxB, stated -> stated.equals(known.get()));
        String elsewhere = "x".repeat(330);
        TcpTransport copy = peers.startAs(elsewhere, A, 2, new Inbox(), _ -> true);
        TcpTransport original = peers.startAs("original", A, 1, new Inbox(), _ -> true);

        await().untilAsserted(() -> {
            sendNow(copy, B, frame(1, 4));
            assertThat(copy.stats().peers().get(B).lastError()).contains("store-0 is known at another address");
        });
        await().until(() -> {
            sendNow(original, B, frame(2, 4));
            return inboxB.numbers().contains(2);
        });
        assertThat(inboxB.numbers()).doesNotContain(1);

        known.set(elsewhere);
        await().until(() -> {
            sendNow(copy, B, frame(3, 4));
            return inboxB.numbers().contains(3);
        });
    }

    @Test
    void theHandshakeOfAnOldReleaseWithoutTheSenderIsRefused() throws Exception {
        TcpTransport b = peers.startAs("b", B, 1, inboxB, String::isEmpty);
        byte[] current = hello(CLUSTER, A, 1, B);
        ByteBuffer older = ByteBuffer.wrap(Arrays.copyOf(current, current.length - Short.BYTES));
        int end = older.capacity() - Integer.BYTES;
        older.putShort(Handshake.PREFIX_BYTES - Short.BYTES, (short) (end - Handshake.PREFIX_BYTES));
        CRC32C crc = new CRC32C();
        crc.update(older.array(), 0, end);
        older.putInt(end, (int) crc.getValue());

        assertThat(answerTo(b, older.array()).reason()).isEqualTo(Handshake.TOO_OLD);
    }

    @Test
    void wrongVersionsTargetsAndDisksAreRefused() throws Exception {
        TcpTransport b = peers.start(B, inboxB);
        byte[] version = hello(CLUSTER, A, 1, B);
        version[9] = 2;
        assertThat(answerTo(b, version).reason()).contains("protocol version 2");
        assertThat(answerTo(b, hello(CLUSTER, A, 1, A)).reason()).contains("this is " + B);
        assertThat(answerTo(b, hello(CLUSTER, A, 1, B)).accepted()).isTrue();
        String otherDisk = "store-0.00000000000000ff";
        assertThat(answerTo(b, hello(CLUSTER, otherDisk, 1, B)).reason()).contains("belongs to " + A);
        byte[] flipped = hello(CLUSTER, A, 1, B);
        flipped[20] ^= 1;
        assertThat(answerTo(b, flipped).reason()).contains("checksum");
    }

    @Test
    void aPeerOfAnOldMinorVersionIsRefusedWithTheCauseAndTheCure() throws Exception {
        TcpTransport b = peers.start(B, inboxB);
        byte[] old = hello(CLUSTER, A, 1, B);
        old[11] = 3;

        Handshake.Answer response = answerTo(b, old);

        assertThat(response.accepted()).isFalse();
        assertThat(response.reason()).isEqualTo(Handshake.TOO_OLD).contains("older than 0.7.0", "Stop all");
    }

    @Test
    void twoHundredVariantsOfGarbageAreClosedAndARealPeerIsServed() throws Exception {
        TcpTransport b = peers.start(B, inboxB);
        Random random = new Random(42);
        for (int variant = 0; variant < 200; variant++) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), b.port())) {
                socket.setSoTimeout(10_000);
                byte[] garbage = garbage(random, variant % 4);
                socket.getOutputStream().write(garbage);
                socket.shutdownOutput();
                socket.getInputStream().readAllBytes();
            } catch (SocketException e) {
                // reset: closed while garbage was still arriving
            }
        }
        await().until(() -> b.stats().inboundConnections() == 0);
        assertThat(inboxB.frames).isEmpty();
        realPeerIsServed();
    }

    /** Random bytes alone, after the magic, after a valid handshake, or a damaged handshake. */
    private static byte[] garbage(Random random, int kind) {
        byte[] noise = new byte[1 + random.nextInt(5_000)];
        random.nextBytes(noise);
        byte[] hello = hello(CLUSTER, A, 1, B);
        return switch (kind) {
            case 0 -> noise;
            case 1 -> joined(Handshake.MAGIC, noise);
            case 2 -> {
                hello[8 + random.nextInt(hello.length - 8)] ^= (byte) (1 << random.nextInt(8));
                yield hello;
            }
            default -> joined(hello, noise);
        };
    }

    @Test
    void aThousandIdleSocketsAreBoundedAndARealPeerIsServed() throws Exception {
        TcpTransport b = peers.start(B, inboxB);
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 1_000; i++) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), b.port());
                socket.getOutputStream().write(Handshake.MAGIC, 0, i % 9);
                idle.add(socket);
            }
            assertThat(b.stats().inboundConnections()).isLessThanOrEqualTo(1_000);
            realPeerIsServed();
            // Only the connection of the real peer survives the handshake timeout.
            await().until(() -> b.stats().inboundConnections() == 1);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void anOversizedFrameClosesTheConnection() throws Exception {
        TcpTransport b = peers.start(B, inboxB);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), b.port())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(hello(CLUSTER, A, 1, B));
            assertThat(readAnswer(socket).accepted()).isTrue();
            byte[] header = ByteBuffer.allocate(4)
                    .putInt(Limits.PEER_FRAME_BYTES_MAX + 1)
                    .array();
            socket.getOutputStream().write(header);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(b.stats().protocolErrors()).isEqualTo(1);
        realPeerIsServed();
    }

    @Test
    void aPeerThatDoesNotReadHasABoundedQueueAndIsDisconnected() throws Exception {
        Timings patient = new Timings(2_000, 2_000, 500, 6_000, 60_000, 5, 50, 2_000);
        TcpTransport a = peers.start(A, 1, CLUSTER, new Inbox(), patient);
        peers.start(B, inboxB);
        sendNow(a, B, frame(1, 4));
        await().until(() -> inboxB.frames.size() == 1);
        // The tap blocks the proxy, which stops reading: the sender sees a slow reader.
        CountDownLatch stuck = new CountDownLatch(1);
        peers.firewall.link(A, B).tap((forth, offset, bytes, length) -> {
            try {
                stuck.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return length;
        });
        try {
            for (int i = 0; i < 200; i++) {
                sendNow(a, B, frame(i, 1 << 20));
                assertThat(a.stats().peers().get(B).queuedBytes()).isLessThanOrEqualTo(Limits.PEER_QUEUE_BYTES_MAX);
            }
            assertThat(a.stats().framesDropped()).isPositive();
            await().until(() -> !a.isReachable(B));
            await().until(() -> a.stats().peers().get(B).queuedBytes() == 0);
        } finally {
            stuck.countDown();
        }
    }

    @Test
    void aPeerBehindAOneWayNetworkIsDisconnectedAndFoundAgain() throws Exception {
        TcpTransport a = peers.start(A, new Inbox());
        TcpTransport b = peers.start(B, inboxB);
        sendNow(a, B, frame(1, 4));
        sendNow(b, A, frame(1, 4));
        await().until(() -> a.isReachable(B) && b.isReachable(A));
        peers.firewall.link(A, B).set(PeerProxy.Fault.DROP_FORTH);
        await().until(() -> !a.isReachable(B));
        assertThat(b.isReachable(A)).isTrue();
        peers.firewall.heal();
        await().until(() -> {
            sendNow(a, B, frame(2, 4));
            return inboxB.numbers().contains(2);
        });
    }

    private void realPeerIsServed() throws IOException {
        TcpTransport a = peers.start(A, new Inbox());
        await().until(() -> {
            sendNow(a, B, frame(4711, 4));
            return inboxB.numbers().contains(4711);
        });
    }

    private static Handshake.Answer answerTo(TcpTransport to, byte[] hello) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), to.port())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(hello);
            Handshake.Answer answer = readAnswer(socket);
            if (answer.accepted()) {
                // Remains the known process of its name after its end.
                return answer;
            }
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
            return answer;
        }
    }

    private static Handshake.Answer readAnswer(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] prefix = new byte[Handshake.PREFIX_BYTES];
        in.readFully(prefix);
        byte[] rest = new byte[ByteBuffer.wrap(prefix).getShort(12) + 4];
        in.readFully(rest);
        return Handshake.decodeAnswer(joined(prefix, rest));
    }

    private static byte[] hello(String cluster, String from, long incarnation, String to) {
        return Handshake.encode(new Hello(Purpose.FRAMES, cluster, from, incarnation, to, "", TestPeers.PROMISE, ""));
    }

    private static byte[] joined(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }
}
