package dev.ashlar.acceptance.login;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import dev.ashlar.acceptance.api.TlsFiles;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * One HTTPS server that plays Kubernetes' API server and an OIDC provider, with tokens of their form and size. The drill
 * {@code life-logins} has the real API server.
 */
final class Issuers implements AutoCloseable {
    private static final String CLUSTER = "https://kubernetes.default.svc.cluster.local";

    private final Path directory;
    private final KeyPair key;
    private final HttpsServer server;
    /** User names by the tokens of Secrets that exist. */
    private final Map<String, String> secrets = new ConcurrentHashMap<>();

    private volatile boolean isDown;

    Issuers(Path directory) throws Exception {
        this.directory = directory;
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        key = generator.generateKeyPair();
        TlsFiles.makeCertificates(directory);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(TlsFiles.context(directory, Optional.of(directory))));
        server.createContext("/", this::respond);
        server.setExecutor(Thread::startVirtualThread);
        server.start();
        Files.writeString(directory.resolve("namespace"), "ashlar");
        Files.writeString(directory.resolve("token"), ofPod("ashlar/store", CLUSTER, 3_600));
    }

    /** Makes a process use both issuers. */
    void configure(Map<String, String> environment) {
        environment.put("KUBERNETES_SERVICE_HOST", "127.0.0.1");
        environment.put(
                "KUBERNETES_SERVICE_PORT", Integer.toString(server.getAddress().getPort()));
        environment.put("KUBERNETES_SERVICE_ACCOUNT_DIR", directory.toString());
        environment.put("ASHLAR_OIDC_ISSUER", provider());
        environment.put("ASHLAR_OIDC_AUDIENCE", "dashboard,cli");
        environment.put("ASHLAR_OIDC_CA_FILE", directory.resolve("ca.crt").toString());
    }

    private String provider() {
        return "https://localhost:" + server.getAddress().getPort() + "/sso";
    }

    void setDown(boolean down) {
        isDown = down;
    }

    /** @param account {@code NAMESPACE/NAME} */
    String ofPod(String account, String audience, int seconds) {
        long now = System.currentTimeMillis() / 1_000;
        String[] parts = account.split("/", -1);
        return sign("""
                {"aud":["%s"],"exp":%d,"iat":%d,"iss":"%s","jti":"%s","kubernetes.io":{"namespace":"%6$s",\
                "node":{"name":"node-1","uid":"%5$s"},"pod":{"name":"%7$s-6d4cf56db6-x7k2p","uid":"%5$s"},\
                "serviceaccount":{"name":"%7$s","uid":"%5$s"}},"nbf":%3$d,"sub":"system:serviceaccount:%6$s:%7$s"}""".formatted(audience, now + seconds, now, CLUSTER, UUID.randomUUID(), parts[0], parts[1]));
    }

    String ofSecret(String account) {
        String user = "system:serviceaccount:" + account.replace('/', ':');
        String token = sign("{\"iss\":\"kubernetes/serviceaccount\",\"sub\":\"%s\",\"uid\":\"%s\"}"
                .formatted(user, UUID.randomUUID()));
        secrets.put(token, user);
        return token;
    }

    void deleteSecret(String token) {
        secrets.remove(token);
    }

    /** @param groups the elements of a JSON array */
    String ofPerson(String email, String groups) {
        return sign("""
                {"iss":"%s","aud":"cli","exp":%d,"email":"%s","email_verified":true,"groups":[%s]}""".formatted(provider(), System.currentTimeMillis() / 1_000 + 3_600, email, groups));
    }

    private String sign(String claims) {
        String signed =
                base64("{\"alg\":\"RS256\",\"kid\":\"one\"}".getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
        try {
            Signature signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(key.getPrivate());
            signature.update(signed.getBytes(UTF_8));
            return signed + "." + base64(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private String keySet() {
        BigInteger modulus = ((RSAPublicKey) key.getPublic()).getModulus();
        return "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"one\",\"e\":\"AQAB\",\"n\":\"%s\"}]}"
                .formatted(base64(Arrays.copyOfRange(modulus.toByteArray(), 1, 257)));
    }

    private void respond(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        String token = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"))
                .replace("Bearer ", "");
        switch (isDown ? "down" : exchange.getRequestURI().getPath()) {
            case "down" -> send(exchange, 503, "{}");
            case "/openid/v1/jwks" ->
                send(
                        exchange,
                        exchange.getRequestHeaders().getFirst("Accept").contains("jwk-set") ? 200 : 406,
                        keySet());
            case "/apis/authentication.k8s.io/v1/selfsubjectreviews" ->
                send(
                        exchange,
                        secrets.containsKey(token) ? 201 : 401,
                        "{\"status\":{\"userInfo\":{\"username\":\"" + secrets.get(token) + "\"}}}");
            case "/sso/.well-known/openid-configuration" ->
                send(exchange, 200, "{\"issuer\":\"%1$s\",\"jwks_uri\":\"%1$s/keys\"}".formatted(provider()));
            case "/sso/keys" -> send(exchange, 200, keySet());
            default -> send(exchange, 404, "{}");
        }
    }

    private static void send(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            byte[] body = json.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
