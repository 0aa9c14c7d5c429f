package dev.ashlar.acceptance.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.zip.CRC32C;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.etcd.Secrets;

import static org.assertj.core.api.Assertions.assertThat;

/** In a cluster with tokens and without TLS, the Raft port lets nobody in who lacks the token of the processes. */
@Tag("faults")
class RaftPortTest {
    private static final String REFUSED = "the peer token is missing or wrong";

    @TempDir
    private Path directory;

    @Test
    void onlyProcessesOfTheClusterComeIn() throws Exception {
        Secrets secrets = Secrets.make(directory);
        try (LocalCluster cluster = LocalCluster.start("raft-port", new ClusterSize(3, 1, 1), secrets.withTokens())) {
            for (ServerProcess process : cluster.processes()) {
                assertThat(answer(process, "")).contains(REFUSED);

                assertThat(answer(process, proof(secrets.tokens().get("root")))).contains(REFUSED);
                assertThat(answer(process, "no hash")).contains(REFUSED);
                assertThat(answer(process, proof(Files.readString(directory.resolve("peer-token")))))
                        .contains("wrong cluster");
            }

            ServerProcess store = cluster.stores().getFirst();
            store.kill();
            store.start();

            cluster.awaitReady(store);
            cluster.awaitFullyReplicated();
        }
    }

    private static String proof(String token) throws NoSuchAlgorithmException {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    /** The answer to the handshake of a process of another cluster, with a proof that may be empty. */
    private static String answer(ServerProcess process, String proof) {
        ByteBuffer body = ByteBuffer.allocate(512).put((byte) 0).putLong(1);
        for (String text : new String[] {"other cluster", "store-9.0000000000000009", process.name()}) {
            put(body, text);
        }
        put(body, proof);
        // The vote promise, no fast failover, and no sender.
        body.putLong(1_500_000_000).put((byte) 0).putShort((short) 0);
        ByteBuffer hello = ByteBuffer.allocate(1024).put("ASHLPEER".getBytes(StandardCharsets.US_ASCII));
        hello.putShort((short) 1)
                .putShort((short) 4)
                .putShort((short) body.position())
                .put(body.flip());
        CRC32C checksum = new CRC32C();
        checksum.update(hello.array(), 0, hello.position());
        hello.putInt((int) checksum.getValue());
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), process.ports().peer())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(hello.array(), 0, hello.position());
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void put(ByteBuffer body, String text) {
        body.put((byte) text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
    }
}
