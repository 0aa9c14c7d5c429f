package dev.ashlar.acceptance.client;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.FreePorts;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.commits.Programs;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.launch.LocalProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** The extension under {@code quarkus:dev}, in an application without the scheduler, health checks and Micrometer. */
@Tag("example")
class QuarkusDevModeTest {
    /** Dev mode refuses Maven 3.8, which the rest of the build accepts. */
    private static final String MAVEN = "3.9.16";

    private LocalCluster cluster;
    private LocalProcess dev;
    private Http application;

    @Test
    void noReloadLeavesAWatchOrACandidateBehind() throws Exception {
        ExampleCopy example = withoutOptionalExtensions();
        Path properties = example.folder().resolve("src/main/resources/application.properties");
        try (LocalCluster started = LocalCluster.start("quarkus-dev", new ClusterSize(1, 1, 1));
                AshlarClient client = AshlarClient.builder()
                        .endpoints(started.stores().getFirst().ports().url())
                        .build()) {
            cluster = started;
            Patience.call(() -> client.put("config/shop.greeting", "round 0"));
            startDevMode(example);
            awaitPrinted("version 0 starts with round 0");
            awaitWatches(1);

            for (int round = 1; round <= 2; round++) {
                String before = owner(client);
                Programs.replace(example.source("Probe"), "version " + (round - 1), "version " + round);
                awaitPrinted("version " + round + " starts");
                client.put("config/shop.greeting", "round " + round);

                awaitPrinted("version " + round + " sees [shop.greeting]: round " + round);
                assertThat(dev.log()).content().containsOnlyOnce("sees [shop.greeting]: round " + round);
                assertThat(owner(client)).isNotEqualTo(before);
                awaitWatches(1);
            }

            // This start fails after the source has loaded, and before any bean exists.
            Programs.replace(properties, "shop.greeting=", "quarkus.thread-pool.core-threads=many\nshop.greeting=");
            awaitPrinted("quarkus.thread-pool.core-threads");
            awaitWatches(0);
            Programs.replace(properties, "core-threads=many", "core-threads=1");
            awaitPrinted("version 2 starts with round 2");
            awaitWatches(1);
        } finally {
            if (dev != null) {
                dev.process().descendants().forEach(ProcessHandle::destroyForcibly);
                dev.kill();
            }
        }
    }

    private static ExampleCopy withoutOptionalExtensions() throws Exception {
        ExampleCopy example = ExampleCopy.create("quarkus-dev", "Probe");
        Files.delete(example.source("Report"));
        Path pom = example.folder().resolve("pom.xml");
        Programs.replace(pom, "quarkus-scheduler", "quarkus-arc");
        Programs.replace(pom, "quarkus-smallrye-health", "quarkus-core");
        Programs.replace(pom, "quarkus-micrometer-registry-prometheus", "quarkus-vertx-http");
        return example;
    }

    private void startDevMode(ExampleCopy example) {
        example.build(
                Map.of(),
                "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:unpack",
                "-Dartifact=org.apache.maven:apache-maven:" + MAVEN + ":tar.gz:bin",
                "-DoutputDirectory=" + example.folder());
        int port = FreePorts.take().http();
        application = new Http("http://127.0.0.1:" + port, "");
        dev = example.startMaven(
                "dev",
                example.folder().resolve("apache-maven-" + MAVEN + "/bin/mvn").toString(),
                Map.of(
                        "QUARKUS_ASHLAR_ENDPOINTS",
                        cluster.stores().getFirst().ports().url(),
                        "QUARKUS_ASHLAR_ELECTION_TTL",
                        "1h",
                        "QUARKUS_HTTP_HOST",
                        "127.0.0.1",
                        "QUARKUS_HTTP_PORT",
                        Integer.toString(port)),
                "quarkus:dev",
                "-Ddebug=false",
                "-Dquarkus.console.enabled=false",
                "-Dquarkus.devservices.enabled=false");
    }

    /** Each request makes dev mode look for changed files. */
    private void awaitPrinted(String text) {
        cluster.await("'" + text + "' in " + dev.log(), () -> {
            try {
                application.send("GET", "/reload", "");
            } catch (UncheckedIOException starting) {
                // The next request follows.
            }
            return ExampleCopy.hasPrinted(dev, text);
        });
    }

    private void awaitWatches(int count) {
        cluster.await(count + " watches", () -> cluster.metric(cluster.stores(), "ashlar_watches") == count);
    }

    private String owner(AshlarClient client) {
        cluster.await("a leader", () -> client.lockHolder("{report}leader").isPresent());
        return client.lockHolder("{report}leader").orElseThrow().owner();
    }
}
