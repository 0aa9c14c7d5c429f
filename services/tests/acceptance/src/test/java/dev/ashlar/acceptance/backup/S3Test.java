package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.client.AshlarClient;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Both executables with the AWS SDK back up to SeaweedFS and restore from it. They get their credentials as pods on EKS
 * do, from a mock on the loopback.
 */
@Tag("faults")
class S3Test {
    /** Values of 1 MB: the backup has two parts. */
    private static final int LARGE_KEYS = 9;

    @TempDir
    private Path directory;

    private final List<String> credentialRequests = new CopyOnWriteArrayList<>();
    private final Map<String, String> common = new HashMap<>();
    private HttpServer credentials;

    @BeforeEach
    void serveCredentials() throws IOException {
        credentials = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        credentials.createContext("/", this::giveCredentials);
        credentials.start();
    }

    @AfterEach
    void stop() {
        credentials.stop(0);
    }

    @Test
    void commandLineAndJobsBackUpToABucketAndRestoreFromIt() throws IOException {
        try (SeaweedFs s3 = SeaweedFs.start(Files.createDirectory(directory.resolve("s3")));
                LocalCluster cluster = LocalCluster.start("backup-s3", new ClusterSize(1, 1, 1));
                AshlarClient client = AshlarClient.builder()
                        .endpoints(cluster.stores().getFirst().ports().url())
                        .timeout(Duration.ofSeconds(60))
                        .build()) {
            configure(s3, cluster);
            byte[] large = new byte[1_000_000];
            new Random(1).nextBytes(large);
            for (int i = 0; i < LARGE_KEYS; i++) {
                client.put("k/large-" + i, large);
            }
            client.put("k/state", "before the upgrade");

            Ran refused = AshlarCli.run(withKey("wrong"), "backup", "s3://backups/team a/");
            assertThat(refused.exit()).as(refused.output()).isEqualTo(3);
            assertThat(refused.output()).contains("status 403");
            succeeds(AshlarCli.run(withWebIdentity(), "backup", "s3://backups/team a/ashlar-before-upgrade.backup"));

            client.put("k/state", "at night");
            assertThat(succeeds(AshlarCli.runJob(withWebIdentity(), "backup", volume("first"))))
                    .contains("copied to");
            assertThat(s3.send("GET", "/backups?list-type=2", "Accept: */*").split("<Key>", -1))
                    .hasSize(3);

            client.deletePrefix("k/");
            assertThat(succeeds(AshlarCli.run(withPodIdentity(), "restore", "s3://backups/team a/")))
                    .contains("restored 10 keys");
            assertThat(client.get("k/state").orElseThrow().text()).isEqualTo("at night");
            assertThat(client.get("k/large-8").orElseThrow().value()).isEqualTo(large);

            client.deletePrefix("k/");
            assertThat(succeeds(AshlarCli.runJob(withPodIdentity(), "restore", volume("new"))))
                    .contains("copied from", "10 keys");
            assertThat(client.get("k/state").orElseThrow().text()).isEqualTo("at night");
            assertThat(client.get("k/large-8").orElseThrow().value()).isEqualTo(large);
            assertThat(credentialRequests).containsExactly("web identity", "web identity", "pod", "pod");
        }
    }

    /** No credentials of the machine that runs the test are used. */
    private void configure(SeaweedFs s3, LocalCluster cluster) throws IOException {
        String store = cluster.stores().getFirst().ports().url();
        String empty = Files.createFile(directory.resolve("empty")).toString();
        common.putAll(Map.of(
                "AWS_EC2_METADATA_DISABLED", "true",
                "AWS_CONFIG_FILE", empty,
                "AWS_SHARED_CREDENTIALS_FILE", empty,
                "AWS_ACCESS_KEY_ID", "",
                "AWS_SECRET_ACCESS_KEY", "",
                "AWS_SESSION_TOKEN", "",
                "AWS_REGION", "us-east-1",
                "AWS_ENDPOINT_URL_S3", s3.url(),
                "AWS_ENDPOINT_URL_STS", credentialsUrl()));
        common.putAll(Map.of(
                "ASHLAR_ENDPOINT", store, "ASHLAR_STORE_URL", store, "ASHLAR_S3_URL", s3.url() + "/backups/team%20a"));
    }

    private Map<String, String> withKey(String secret) {
        return with(Map.of("AWS_ACCESS_KEY_ID", SeaweedFs.KEY_ID, "AWS_SECRET_ACCESS_KEY", secret));
    }

    private Map<String, String> withWebIdentity() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "of-the-service-account");
        return with(
                Map.of("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString(), "AWS_ROLE_ARN", "arn:aws:iam::1:role/backup"));
    }

    private Map<String, String> withPodIdentity() {
        return with(Map.of(
                "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                credentialsUrl() + "/pod",
                "AWS_CONTAINER_AUTHORIZATION_TOKEN",
                "of-the-pod"));
    }

    private Map<String, String> with(Map<String, String> more) {
        Map<String, String> environment = new HashMap<>(common);
        environment.putAll(more);
        return environment;
    }

    private String credentialsUrl() {
        return "http://127.0.0.1:" + credentials.getAddress().getPort();
    }

    /** The session token is empty, since SeaweedFS knows only its fixed key. */
    private void giveCredentials(HttpExchange exchange) throws IOException {
        String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        boolean isPod = "of-the-pod".equals(exchange.getRequestHeaders().getFirst("Authorization"));
        credentialRequests.add(
                isPod ? "pod" : request.contains("WebIdentityToken=of-the-service-account") ? "web identity" : request);
        String template = isPod ? """
                {"AccessKeyId": "%s", "SecretAccessKey": "%s", "Expiration": "%s"}
                """ : """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>%s</AccessKeyId><SecretAccessKey>%s</SecretAccessKey><SessionToken></SessionToken>
                <Expiration>%s</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                """;
        byte[] body = template.formatted(
                        SeaweedFs.KEY_ID, SeaweedFs.SECRET, Instant.now().plusSeconds(6 * 3_600))
                .getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private Path volume(String name) throws IOException {
        return Files.createDirectory(directory.resolve(name));
    }

    private static String succeeds(Ran ran) {
        assertThat(ran.exit()).as(ran.output()).isZero();
        assertThat(ran.output()).doesNotContain("SLF4J", "LogManager");
        return ran.output();
    }
}
