package dev.ashlar.acceptance.api;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static dev.ashlar.acceptance.api.TlsFiles.client;
import static dev.ashlar.acceptance.api.TlsFiles.context;
import static dev.ashlar.acceptance.api.TlsFiles.isAcceptedByPeerPort;
import static dev.ashlar.acceptance.api.TlsFiles.makeCertificates;
import static dev.ashlar.acceptance.api.TlsFiles.rotateAuthority;
import static dev.ashlar.acceptance.api.TlsFiles.settings;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Replacement of the certificate authority in three steps, as docs/operations/security.md describes it: no process
 * restarts, and no write fails.
 */
@Tag("faults")
class AuthorityRotationTest {
    private static final int FURTHER_WRITES = 20;

    @TempDir
    private Path directory;

    /** Certificates of the authority before and after, for clients that show and believe one of them alone. */
    @TempDir
    private Path before;

    @TempDir
    private Path after;

    private final AtomicReference<SSLContext> believed = new AtomicReference<>();
    private final AtomicInteger writes = new AtomicInteger();
    private final AtomicBoolean stop = new AtomicBoolean();

    @Test
    void authorityIsReplacedWhileTheClusterServes() throws Exception {
        makeCertificates(directory);
        copyAuthority("ca", before);
        SSLContext trust = context(directory, Optional.empty());
        believed.set(trust);
        try (LocalCluster cluster =
                LocalCluster.start("authority-rotation", new ClusterSize(3, 1, 1), settings(directory, trust))) {
            Thread writer = Thread.ofVirtual().start(() -> write(cluster));

            rotateAuthority(directory);
            copyAuthority("next", after);
            believed.set(context(directory, Optional.empty()));
            cluster.await("all to believe the new authority", () -> all(cluster, before, after));

            rotateAuthority(directory);
            cluster.await("all to show a certificate of the new authority", () -> all(cluster, after, after));
            assertThat(all(cluster, after, before)).as("both CAs are trusted").isTrue();

            rotateAuthority(directory);
            cluster.await("nobody to believe the old authority", () -> cluster.processes().parallelStream()
                    .noneMatch(process -> accepts(process, after, before)));
            int written = writes.get();
            cluster.await("further writes", () -> writes.get() > written + FURTHER_WRITES || !writer.isAlive());
            assertThat(writer.isAlive()).as("no write has failed").isTrue();
            stop.set(true);
            writer.join();
        }
    }

    /** Writes through every store in turn, each time over a new connection, ten a second, until one fails. */
    private void write(LocalCluster cluster) {
        while (!stop.get()) {
            ServerProcess store =
                    cluster.stores().get(writes.get() % cluster.size().stores());
            URI uri = URI.create(store.ports().url().replaceFirst("^http:", "https:") + "/v1/kv/rotation");
            try (HttpClient client = client(believed.get())) {
                HttpResponse<String> answer = client.send(
                        HttpRequest.newBuilder(uri)
                                .timeout(Duration.ofSeconds(20))
                                .PUT(BodyPublishers.ofString("x"))
                                .build(),
                        BodyHandlers.ofString());
                if (answer.statusCode() != 200 && answer.statusCode() != 201) {
                    System.err.println("write " + writes + " got " + answer.statusCode() + " " + answer.body());
                    return;
                }
                writes.incrementAndGet();
                TimeUnit.MILLISECONDS.sleep(100);
            } catch (IOException e) {
                System.err.println("write " + writes + " failed: " + e);
                return;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private static boolean all(LocalCluster cluster, Path trusted, Path shown) {
        // A connection that stays open costs the test two seconds.
        return cluster.processes().parallelStream().allMatch(process -> accepts(process, trusted, shown));
    }

    /** Whether a peer that trusts one authority and shows a certificate of another gets a connection. */
    private static boolean accepts(ServerProcess process, Path trusted, Path shown) {
        try {
            return isAcceptedByPeerPort(process.ports().peer(), context(trusted, Optional.of(shown)));
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void copyAuthority(String name, Path to) throws Exception {
        Files.copy(directory.resolve(name + ".key"), to.resolve("ca.key"));
        Files.copy(directory.resolve(name + ".crt"), to.resolve("ca.crt"));
        makeCertificates(to);
    }
}
