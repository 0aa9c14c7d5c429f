package dev.ashlar.acceptance.backup;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.api.TlsFiles;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The command line gets credentials from STS and SSO as the AWS CLI does. All servers are mocks on the loopback. The SDK loads
 * these providers by reflection, so the test has the tag of those that CI runs on native executables.
 */
@Tag("faults")
class AwsProfilesTest {
    private static final String PROFILES = """
            [profile key]
            aws_access_key_id = source
            aws_secret_access_key = secret
            [profile role]
            region = eu-north-1
            role_arn = arn:aws:iam::1:role/backup
            source_profile = key
            [profile sso]
            sso_session = work
            sso_account_id = 1
            sso_role_name = backup
            [sso-session work]
            sso_region = eu-north-1
            sso_start_url = https://127.0.0.1/start
            """;

    @TempDir
    private Path home;

    private final Map<String, String> environment = new HashMap<>();
    /** The access key of each request to S3. */
    private final List<String> signers = new CopyOnWriteArrayList<>();
    /** The first line of each request to the proxy, which refuses all. */
    private final List<String> proxied = new CopyOnWriteArrayList<>();

    private HttpServer s3;
    private HttpsServer credentials;
    private ServerSocket proxy;

    @BeforeEach
    void start() throws Exception {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        Path certs = home.resolve("certs");
        TlsFiles.makeCertificates(certs);
        credentials = HttpsServer.create(new InetSocketAddress(loopback, 0), 0, "/", AwsProfilesTest::giveCredentials);
        credentials.setHttpsConfigurator(new HttpsConfigurator(TlsFiles.context(certs, Optional.of(certs))));
        credentials.start();
        s3 = HttpServer.create(new InetSocketAddress(loopback, 0), 0, "/", this::noteSigner);
        s3.start();
        proxy = new ServerSocket(0, 0, loopback);
        Thread.ofPlatform().daemon().start(this::refuseRequests);

        String s3Url = "http://127.0.0.1:" + s3.getAddress().getPort();
        environment.putAll(Map.of(
                "HOME",
                home.toString(),
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_CONFIG_FILE",
                Files.writeString(home.resolve("config"), PROFILES).toString(),
                "AWS_SHARED_CREDENTIALS_FILE",
                Files.createFile(home.resolve("empty")).toString(),
                "AWS_ACCESS_KEY_ID",
                "",
                "AWS_SECRET_ACCESS_KEY",
                "",
                "AWS_REGION",
                "eu-north-1",
                "AWS_CA_BUNDLE",
                certs.resolve("ca.crt").toString(),
                "AWS_ENDPOINT_URL_S3",
                s3Url));
        for (String service : List.of("STS", "SSO", "SSO_OIDC")) {
            environment.put("AWS_ENDPOINT_URL_" + service, "https://" + credentialsAddress());
        }
        setInBothCases("HTTP_PROXY", s3Url);
        setInBothCases("HTTPS_PROXY", "http://127.0.0.1:" + proxy.getLocalPort());
        setInBothCases("NO_PROXY", ".example.invalid, 127.0.0.0/8");
    }

    @AfterEach
    void stop() throws IOException {
        credentials.stop(0);
        s3.stop(0);
        proxy.close();
    }

    @Test
    void stsIsReachedWithTheCaBundleAndARangeInNoProxy() {
        String output = listWith("role");

        assertThat(signers).as(output).containsExactly("of-sts");
        assertThat(proxied).isEmpty();
    }

    @Test
    void stsIsReachedThroughHttpsProxy() {
        setInBothCases("NO_PROXY", "example.invalid");

        String output = listWith("role");

        assertThat(proxied).as(output).containsOnly("CONNECT " + credentialsAddress() + " HTTP/1.1");
        assertThat(signers).isEmpty();
    }

    @Test
    void theCaOfS3IsNotThatOfSts() {
        environment.put("ASHLAR_S3_CA_FILE", environment.put("AWS_CA_BUNDLE", ""));

        assertThat(listWith("role")).contains("certification path");
        assertThat(signers).isEmpty();
    }

    @Test
    void anSsoProfileRenewsItsTokenAndGetsCredentials() throws Exception {
        String name =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest("work".getBytes(UTF_8)));
        Files.writeString(
                Files.createDirectories(home.resolve(".aws/sso/cache")).resolve(name + ".json"), """
                {"accessToken": "expired", "expiresAt": "2020-01-01T00:00:00Z", "refreshToken": "refresh",
                 "clientId": "id", "clientSecret": "secret", "registrationExpiresAt": "2100-01-01T00:00:00Z",
                 "region": "eu-north-1", "startUrl": "https://127.0.0.1/start"}
                """);

        String output = listWith("sso");

        assertThat(signers).as(output).containsExactly("of-sso-for-renewed");
        assertThat(proxied).isEmpty();
    }

    private String listWith(String profile) {
        environment.put("AWS_PROFILE", profile);
        return AshlarCli.run(environment, "backup", "--verify", "s3://bucket/folder/")
                .output();
    }

    private void setInBothCases(String name, String value) {
        environment.put(name, value);
        environment.put(name.toLowerCase(Locale.ROOT), value);
    }

    private String credentialsAddress() {
        return "127.0.0.1:" + credentials.getAddress().getPort();
    }

    private void noteSigner(HttpExchange exchange) throws IOException {
        signers.add(exchange.getRequestHeaders().getFirst("Authorization").replaceAll(".*Credential=|/.*", ""));
        respond(exchange, "<ListBucketResult/>");
    }

    private static void giveCredentials(HttpExchange exchange) throws IOException {
        Instant expiry = Instant.now().plusSeconds(3_600);
        String token = exchange.getRequestHeaders().getFirst("x-amz-sso_bearer_token");
        String body =
                switch (exchange.getRequestURI().getPath()) {
                    case "/token" -> "{\"accessToken\": \"renewed\", \"expiresIn\": 3600}";
                    case "/federation/credentials" -> """
                            {"roleCredentials": {"accessKeyId": "of-sso-for-%s", "secretAccessKey": "secret",
                             "sessionToken": "session", "expiration": %d}}
                            """.formatted(token, expiry.toEpochMilli());
                    default -> """
                            <AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>of-sts</AccessKeyId>
                            <SecretAccessKey>secret</SecretAccessKey><SessionToken>session</SessionToken>
                            <Expiration>%s</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>
                            """.formatted(expiry);
                };
        respond(exchange, body);
    }

    private static void respond(HttpExchange exchange, String text) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            byte[] body = text.getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private void refuseRequests() {
        while (!proxy.isClosed()) {
            try (Socket client = proxy.accept()) {
                new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .reduce((first, header) -> first)
                        .ifPresent(proxied::add);
                client.getOutputStream().write("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));
            } catch (IOException closed) {
                return;
            }
        }
    }
}
