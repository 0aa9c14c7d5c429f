package dev.ashlar.backup.s3;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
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

    private boolean exists(String server) throws IOException {
        Map<String, String> settings = s3.settings();
        try (Bucket bucket = Bucket.open(S3Location.parse(server + "/bucket/").asFolder(), settings)) {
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
