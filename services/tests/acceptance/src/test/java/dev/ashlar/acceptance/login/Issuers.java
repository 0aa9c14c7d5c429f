package dev.ashlar.acceptance.login;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECPoint;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import dev.ashlar.acceptance.api.TlsFiles;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * One HTTPS server that plays Kubernetes' API server and an OIDC provider, with tokens of their form and size. The first
 * signs with RS256 and the second with ES256. The drill {@code life-logins} has the real API server.
 */
final class Issuers implements AutoCloseable {
    private static final String CLUSTER = "https://kubernetes.default.svc.cluster.local";

    private final Path directory;
    /** The last key signs. */
    private final List<KeyPair> clusterKeys = new CopyOnWriteArrayList<>();

    private final KeyPair providerKey = generate("EC", 256);
    private final HttpsServer server;
    /** User names by the tokens of Secrets that exist. */
    private final Map<String, String> secrets = new ConcurrentHashMap<>();

    private volatile boolean isDown;

    Issuers(Path directory) throws Exception {
        this.directory = directory;
        TlsFiles.makeCertificates(directory);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(TlsFiles.context(directory, Optional.of(directory))));
        server.createContext("/", this::respond);
        server.setExecutor(Thread::startVirtualThread);
        server.start();
        Files.writeString(directory.resolve("namespace"), "ashlar");
        rotate();
    }

    private static KeyPair generate(String algorithm, int bits) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    /** Gives the cluster a new signing key, and replaces the token of Ashlar's own pods, whose old one stops working. */
    void rotate() throws IOException, GeneralSecurityException {
        clusterKeys.add(generate("RSA", 2048));
        Path next = Files.writeString(directory.resolve("next"), ofPod("ashlar/store", CLUSTER, 3_600));
        Files.move(next, directory.resolve("token"), StandardCopyOption.ATOMIC_MOVE);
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
        return sign("{\"alg\":\"ES256\"}", "SHA256withECDSAinP1363Format", providerKey, """
                {"iss":"%s","aud":"cli","exp":%d,"email":"%s","email_verified":true,"groups":[%s]}""".formatted(
                        provider(), System.currentTimeMillis() / 1_000 + 3_600, email, groups));
    }

    private String sign(String claims) {
        String header = "{\"alg\":\"RS256\",\"kid\":\"key-" + (clusterKeys.size() - 1) + "\"}";
        return sign(header, "SHA256withRSA", clusterKeys.getLast(), claims);
    }

    private static String sign(String header, String algorithm, KeyPair key, String claims) {
        String signed = base64(header.getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
        try {
            Signature signature = Signature.getInstance(algorithm);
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

    private static String base64(BigInteger number, int bytes) {
        return base64(HexFormat.of().parseHex(("%0" + 2 * bytes + "x").formatted(number)));
    }

    private String clusterKeySet() {
        return IntStream.range(0, clusterKeys.size())
                .mapToObj(i -> "{\"kty\":\"RSA\",\"kid\":\"key-%d\",\"e\":\"AQAB\",\"n\":\"%s\"}"
                        .formatted(i, base64(((RSAPublicKey) clusterKeys.get(i).getPublic()).getModulus(), 256)))
                .collect(Collectors.joining(",", "{\"keys\":[", "]}"));
    }

    private String providerKeySet() {
        ECPoint point = ((ECPublicKey) providerKey.getPublic()).getW();
        return "{\"keys\":[{\"kty\":\"EC\",\"crv\":\"P-256\",\"x\":\"%s\",\"y\":\"%s\"}]}"
                .formatted(base64(point.getAffineX(), 32), base64(point.getAffineY(), 32));
    }

    private void respond(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        String token = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"))
                .replace("Bearer ", "");
        switch (isDown ? "down" : exchange.getRequestURI().getPath()) {
            case "down" -> send(exchange, 503, "{}");
            case "/openid/v1/jwks" -> {
                int status = exchange.getRequestHeaders().getFirst("Accept").contains("jwk-set") ? 200 : 406;
                send(
                        exchange,
                        token.equals(Files.readString(directory.resolve("token"))) ? status : 401,
                        clusterKeySet());
            }
            case "/apis/authentication.k8s.io/v1/selfsubjectreviews" ->
                send(
                        exchange,
                        secrets.containsKey(token) ? 201 : 401,
                        "{\"status\":{\"userInfo\":{\"username\":\"" + secrets.get(token) + "\"}}}");
            case "/sso/.well-known/openid-configuration" ->
                send(exchange, 200, "{\"issuer\":\"%1$s\",\"jwks_uri\":\"%1$s/keys\"}".formatted(provider()));
            case "/sso/keys" -> send(exchange, 200, providerKeySet());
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
