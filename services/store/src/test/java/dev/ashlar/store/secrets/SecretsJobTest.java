package dev.ashlar.store.secrets;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The Job against a stand-in for the API server. OpenSSL judges its certificates. */
class SecretsJobTest {
    private static final String[] WITH_TLS = {"secrets", "--tls", "example.org"};

    /** The files of each Secret, as text. */
    private final Map<String, JsonObject> secrets = new ConcurrentHashMap<>();

    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private volatile int statusOfMissing = 404;
    private HttpServer server;

    @TempDir
    Path directory;

    @BeforeEach
    void startApiServer() throws IOException {
        Files.writeString(directory.resolve("token"), "token");
        Files.writeString(directory.resolve("namespace"), "kv");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/api/v1/namespaces/kv/secrets", this::respond);
        server.start();
    }

    @AfterEach
    void stopApiServer() {
        server.stop(0);
    }

    @Test
    void theTokensMatchTheirHashesAndStayOutOfTheLog() throws Exception {
        assertThat(run("secrets")).isZero();

        assertThat(secrets).containsOnlyKeys("ashlar-auth");
        JsonObject files = secrets.get("ashlar-auth");
        for (String name : new String[] {"admin", "backup"}) {
            String token = files.getString(name + "-token");
            String hash = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8)));
            assertThat(files.getString("tokens.json"))
                    .contains(hash + "\",\"name\":\"" + name + "\",\"grants\":[{\"role\":\"admin\"}]");
            assertThat(token).hasSize(43).isNotEqualTo(files.getString("peer-token"));
            assertThat(log.toString(UTF_8)).doesNotContain(token);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "sslserver, -verify_hostname, store-0.store-headless.kv.svc.example.org, 0",
        "sslclient, -verify_hostname, coordinator-2.coordinator-headless.kv.svc.example.org, 0",
        "sslserver, -verify_hostname, team-a.kv.svc, 0",
        "sslserver, -verify_hostname, store, 0",
        "sslserver, -verify_ip, 127.0.0.1, 0",
        "sslserver, -verify_hostname, store.other.svc, 2",
    })
    void theCertificateIsValidForTheNamesOfItsNamespace(String purpose, String option, String name, int exitCode)
            throws Exception {
        assertThat(run(WITH_TLS)).isZero();

        assertThat(verify(purpose, option, name)).isEqualTo(exitCode);
        assertThat(secrets.get("ashlar-tls").fieldNames()).containsOnly("tls.crt", "tls.key", "ca.crt");
    }

    @Test
    void aSecondRunChangesNothing() {
        assertThat(run(WITH_TLS)).isZero();
        Map<String, JsonObject> first = Map.copyOf(secrets);

        assertThat(run(WITH_TLS)).isZero();

        assertThat(secrets).hasSize(3).isEqualTo(first);
    }

    @Test
    void aMissingCertificateComesFromTheSavedAuthority() throws Exception {
        assertThat(run(WITH_TLS)).isZero();
        String authority = secrets.remove("ashlar-tls").getString("ca.crt");

        assertThat(run(WITH_TLS)).isZero();

        assertThat(secrets.get("ashlar-tls").getString("ca.crt")).isEqualTo(authority);
        assertThat(verify("sslserver", "-verify_hostname", "store")).isZero();
    }

    @Test
    void aCertificateFromElsewhereGetsNoAuthority() {
        secrets.put("ashlar-tls", JsonObject.of("ca.crt", "mine"));

        assertThat(run(WITH_TLS)).isZero();

        assertThat(secrets).containsOnlyKeys("ashlar-auth", "ashlar-tls");
    }

    @Test
    void aSecretThatCannotBeReadDoesNotCountAsMissing() {
        statusOfMissing = 403;

        assertThat(run(WITH_TLS)).isEqualTo(1);

        assertThat(secrets).isEmpty();
        assertThat(log.toString(UTF_8)).contains("cannot read the Secret ashlar-auth", "403");
    }

    private int run(String... args) {
        Map<String, String> environment = Map.of(
                "KUBERNETES_SERVICE_HOST", server.getAddress().getAddress().getHostAddress(),
                "KUBERNETES_SERVICE_PORT", Integer.toString(server.getAddress().getPort()),
                "KUBERNETES_SERVICE_ACCOUNT_DIR", directory.toString());
        return SecretsJob.run(args, environment, new PrintStream(log, true, UTF_8));
    }

    private int verify(String purpose, String option, String name) throws Exception {
        Path folder = Files.createTempDirectory(directory, "tls");
        for (String file : new String[] {"ca.crt", "tls.crt"}) {
            Files.writeString(folder.resolve(file), secrets.get("ashlar-tls").getString(file));
        }
        String command = "openssl verify -x509_strict -CAfile ca.crt -purpose %s %s %s tls.crt";
        return new ProcessBuilder(command.formatted(purpose, option, name).split(" ", -1))
                .directory(folder.toFile())
                .start()
                .waitFor();
    }

    private void respond(HttpExchange exchange) throws IOException {
        JsonObject data = new JsonObject();
        int status;
        if (exchange.getRequestMethod().equals("POST")) {
            JsonObject sent =
                    new JsonObject(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            String name = sent.getJsonObject("metadata").getString("name");
            status = secrets.putIfAbsent(name, sent.getJsonObject("stringData")) == null ? 201 : 409;
        } else {
            JsonObject files = secrets.get(exchange.getRequestURI().getPath().replaceAll(".*/", ""));
            status = files == null ? statusOfMissing : 200;
            if (files != null) {
                files.forEach(file -> data.put(
                        file.getKey(),
                        Base64.getEncoder()
                                .encodeToString(file.getValue().toString().getBytes(UTF_8))));
            }
        }
        byte[] body = JsonObject.of("data", data).toBuffer().getBytes();
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }
}
