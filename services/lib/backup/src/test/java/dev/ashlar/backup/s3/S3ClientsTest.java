package dev.ashlar.backup.s3;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.utils.internal.SystemSettingUtilsTestBackdoor;

import dev.ashlar.backup.FakeS3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The SDK reads the proxy's variables from the environment of the process, which these tests override. */
@Isolated
class S3ClientsTest {
    @AutoClose
    private final FakeS3 s3 = new FakeS3();

    @AutoClose
    private final ServerSocket proxy = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));

    /** The first line of each request that the proxy has refused. */
    private final List<String> proxied = new CopyOnWriteArrayList<>();

    private final Map<String, String> settings = s3.settings();

    @TempDir
    private Path directory;

    S3ClientsTest() throws IOException {}

    @BeforeEach
    void start() {
        Thread.ofPlatform().daemon().start(this::refuseRequests);
        setVariable("NO_PROXY", "example.invalid");
    }

    @AfterEach
    void restoreEnvironment() {
        SystemSettingUtilsTestBackdoor.clearEnvironmentVariableOverrides();
    }

    @Test
    void httpsGoesThroughHttpsProxy() {
        setVariable("HTTPS_PROXY", "http://127.0.0.1:" + proxy.getLocalPort());
        String server = s3.url().substring("http://".length());

        assertThatThrownBy(() -> exists("https://" + server)).hasMessageContaining("403");

        assertThat(proxied).containsOnly("CONNECT " + server + " HTTP/1.1");
    }

    @Test
    void httpGoesThroughHttpProxyUnlessNoProxyNamesTheServer() throws IOException {
        setVariable("HTTP_PROXY", "http://127.0.0.1:" + proxy.getLocalPort());
        s3.objects.put("a.backup", new byte[1]);
        assertThatThrownBy(() -> exists(s3.url())).hasMessageContaining("403");

        setVariable("NO_PROXY", "example.invalid,127.0.0.1");

        assertThat(exists(s3.url())).isTrue();
        assertThat(proxied).containsExactly("HEAD " + s3.url() + "/bucket/a.backup HTTP/1.1");
    }

    @Test
    void aRangeInNoProxyBypassesTheProxy() throws IOException {
        setVariable("HTTP_PROXY", "http://127.0.0.1:" + proxy.getLocalPort());
        settings.put("NO_PROXY", ".example.invalid, 127.0.0.0/8");

        assertThat(exists(s3.url())).isFalse();

        assertThat(proxied).isEmpty();
    }

    @Test
    void theProfileCanPutTheBucketIntoTheHostName() throws IOException {
        setVariable("HTTP_PROXY", "http://127.0.0.1:" + proxy.getLocalPort());
        configure("[default]\ns3 =\n  addressing_style = virtual\n");
        String server = "localhost:" + proxy.getLocalPort();

        assertThatThrownBy(() -> exists("http://" + server)).hasMessageContaining("403");

        assertThat(proxied).containsExactly("HEAD http://bucket." + server + "/a.backup HTTP/1.1");
        try (Bucket bucket = Bucket.open(S3Location.parse("http://" + server + "/bucket/"), settings)) {
            assertThatThrownBy(bucket::list).hasMessageContaining("403");
        }
        assertThat(proxied.getLast()).startsWith("GET http://bucket." + server + "/?");
    }

    @Test
    void theProfileGivesTheRegionUnlessAVariableDoes() throws IOException {
        configure("[profile night]\nregion = eu-north-1\n");
        settings.put("AWS_PROFILE", "night");

        exists(s3.url());
        settings.put("AWS_DEFAULT_REGION", "eu-west-1");
        exists(s3.url());

        assertThat(s3.authorizations).map(line -> line.split("/", -1)[2]).containsExactly("eu-north-1", "eu-west-1");
    }

    @Test
    void theEndpointHasThePrecedenceOfTheAwsCli() throws IOException {
        configure("""
                [default]
                endpoint_url = http://127.0.0.1/profile
                [profile own]
                endpoint_url = http://127.0.0.1/profile
                services = local
                [services local]
                s3 =
                  endpoint_url = http://127.0.0.1/service
                """);

        assertThat(endpoint(Map.of())).contains("/profile");
        assertThat(endpoint(Map.of("AWS_PROFILE", "own"))).contains("/service");
        assertThat(endpoint(Map.of("AWS_PROFILE", "own", "AWS_ENDPOINT_URL", "http://127.0.0.1/variable")))
                .contains("/variable");
        assertThat(endpoint(Map.of("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true")))
                .isEmpty();
    }

    @Test
    void theCaComesFromOurVariableThenFromThatOfAwsThenFromTheProfile() throws IOException {
        configure("[default]\nca_bundle = " + directory.resolve("profile.pem"));
        assertThatThrownBy(() -> exists(s3.url())).hasMessageContaining("profile.pem");

        for (String variable : List.of("AWS_CA_BUNDLE", "ASHLAR_S3_CA_FILE")) {
            settings.put(variable, directory.resolve(variable + ".pem").toString());
            assertThatThrownBy(() -> exists(s3.url())).hasMessageContaining(variable + ".pem");
        }
    }

    @Test
    void theProfileLimitsTheAttempts() throws IOException {
        configure("[default]\nmax_attempts = 1\n");
        s3.faults.put("head", exchange -> FakeS3.send(exchange, 503, ""));

        assertThatThrownBy(() -> exists(s3.url())).hasMessageContaining("503");
    }

    private static Optional<String> endpoint(Map<String, String> environment) throws IOException {
        return new AwsSettings(environment).endpoint().map(URI::getPath);
    }

    /** The next {@link FakeS3} resets the property. */
    private void configure(String profiles) throws IOException {
        System.setProperty(
                "aws.configFile",
                Files.writeString(directory.resolve("config"), profiles).toString());
    }

    private boolean exists(String server) throws IOException {
        S3Location folder = S3Location.parse(server + "/bucket/").asFolder();
        try (Bucket bucket = Bucket.open(folder, settings, Duration.ofMinutes(1), Duration.ofMillis(1))) {
            return bucket.exists("a.backup");
        }
    }

    private static void setVariable(String name, String value) {
        SystemSettingUtilsTestBackdoor.addEnvironmentVariableOverride(name, value);
    }

    private void refuseRequests() {
        while (!proxy.isClosed()) {
            try (Socket client = proxy.accept()) {
                BufferedReader in =
                        new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
                in.lines()
                        .takeWhile(line -> !line.isEmpty())
                        .reduce((first, header) -> first)
                        .ifPresent(proxied::add);
                client.getOutputStream()
                        .write("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
            } catch (IOException closed) {
                return;
            }
        }
    }
}
