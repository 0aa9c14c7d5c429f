package dev.ashlar.acceptance.api;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The heap that three stores with TLS allocate for one request of 256 bytes. Requests are sent one at a time, so none shares its
 * messages between the stores with another one, as under load.
 */
@Tag("faults")
class AllocationTest {
    private static final int BATCHES = 5;
    private static final int REQUESTS_PER_BATCH = 600;

    @Test
    void aPutAndAGetStayWithinTheirBounds(@TempDir Path certificates) throws Exception {
        TlsFiles.makeCertificates(certificates);
        SSLContext trust = TlsFiles.context(certificates, Optional.empty());
        try (LocalCluster cluster =
                        LocalCluster.start("allocation", new ClusterSize(3, 1, 1), counted(certificates, trust));
                HttpClient https = TlsFiles.client(trust)) {
            cluster.awaitPreferredLeaders();

            double putKib = kibPerRequest(cluster, https, "PUT", BodyPublishers.ofByteArray(new byte[256]));
            double getKib = kibPerRequest(cluster, https, "GET", BodyPublishers.noBody());

            // About 110 and 20 KiB are usual. An unpooled TLS buffer adds 16 KiB for each message.
            assertThat(putKib).isBetween(1.0, 150.0);
            assertThat(getKib).isBetween(1.0, 32.0);
        }
    }

    /** The median of the batches, since the first one loads classes, and a stall adds the garbage of idle time. */
    private static double kibPerRequest(LocalCluster cluster, HttpClient https, String method, BodyPublisher body)
            throws IOException, InterruptedException {
        long[] bytes = new long[BATCHES];
        for (int batch = 0; batch < BATCHES; batch++) {
            long before = allocatedBytes(cluster);
            for (int i = 0; i < REQUESTS_PER_BATCH; i++) {
                ServerProcess store = cluster.stores().get(i % cluster.stores().size());
                HttpRequest request = HttpRequest.newBuilder(
                                URI.create("https://127.0.0.1:" + store.ports().http() + "/v1/kv/key"))
                        .timeout(Duration.ofMinutes(1))
                        .method(method, body)
                        .build();
                assertThat(https.send(request, BodyHandlers.discarding()).statusCode())
                        .isBetween(200, 201);
            }
            bytes[batch] = allocatedBytes(cluster) - before;
        }
        Arrays.sort(bytes);
        return bytes[BATCHES / 2] / 1024.0 / REQUESTS_PER_BATCH;
    }

    private static long allocatedBytes(LocalCluster cluster) {
        return cluster.metric(cluster.stores(), "jvm_gc_memory_allocated_bytes_total");
    }

    /**
     * Only a JVM counts its allocation, and only at collections, which a small young generation makes frequent. The first
     * compiler removes no allocation, so the result does not depend on the progress of the second.
     */
    private static Settings counted(Path certificates, SSLContext trust) {
        Settings tls = TlsFiles.settings(certificates, trust);
        return new Settings() {
            @Override
            public void apply(String name, Map<String, String> environment) {
                tls.apply(name, environment);
                if (name.startsWith("store-")) {
                    environment.put("JDK_JAVA_OPTIONS", "-Xmn2m -XX:TieredStopAtLevel=1");
                }
            }

            @Override
            public Optional<SSLContext> trust() {
                return tls.trust();
            }

            @Override
            public Start start() {
                return Start.ALWAYS_JVM;
            }
        };
    }
}
