package dev.ashlar.node.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.netty.util.NetUtil;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemTrustOptions;

import dev.ashlar.access.HttpAnswer;

/**
 * Connection to the API server of Kubernetes, as the pod's service account. The token is read for each request, since
 * Kubernetes renews it while the pod lives. A changed CA needs a new instance.
 *
 * <p>Blocks: never call it on an event loop.
 */
public final class KubernetesApi implements AutoCloseable {
    /** Where Kubernetes mounts the namespace, the token and the CA. */
    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    private static final int TIMEOUT_MS = 5_000;
    private static final String JSON = "application/json";

    private final Map<String, String> environment;
    private final Path account;
    private final boolean tls;
    private final HttpClient client;

    public KubernetesApi(Vertx vertx, Map<String, String> environment, Path account) {
        this.environment = environment;
        this.account = account;
        Path ca = account.resolve("ca.crt");
        this.tls = Files.isReadable(ca);
        HttpClientOptions options = new HttpClientOptions().setConnectTimeout(TIMEOUT_MS);
        if (tls) {
            options.setSsl(true).setTrustOptions(new PemTrustOptions().addCertPath(ca.toString()));
        }
        this.client = vertx.createHttpClient(options);
    }

    /** Returns the service account's directory: {@link #ACCOUNT}, unless a test overrides it in the environment. */
    public static Path account(Map<String, String> environment) {
        return Path.of(environment.getOrDefault("KUBERNETES_SERVICE_ACCOUNT_DIR", ACCOUNT.toString()));
    }

    /** Whether the environment names an API server, as that of every pod does. */
    public static boolean isConfigured(Map<String, String> environment) {
        return !host(environment).isEmpty();
    }

    /** Whether this process runs in a pod with a service account token. */
    public static boolean isAvailable(Map<String, String> environment, Path account) {
        return isConfigured(environment) && Files.isReadable(account.resolve("token"));
    }

    public String namespace() throws IOException {
        return Files.readString(account.resolve("namespace")).strip();
    }

    public HttpAnswer get(String path) throws IOException, InterruptedException {
        return send(HttpMethod.GET, path, "");
    }

    /** Gets a resource that the API server offers only in another media type than JSON. */
    public HttpAnswer get(String path, String mediaType) throws IOException, InterruptedException {
        return send(request(HttpMethod.GET, path, JSON, token()).putHeader("Accept", mediaType), "");
    }

    /** Sends a {@code POST} with somebody else's token in place of this pod's. */
    public HttpAnswer postAs(String token, String path, String json) throws IOException, InterruptedException {
        if (!tls) {
            throw new IOException("the API server's CA is missing, and a token is never sent in plain text");
        }
        return send(request(HttpMethod.POST, path, JSON, token), json);
    }

    /**
     * Sends a request with a JSON body, which for {@code PATCH} is a merge patch. Throws only if no response arrives; a
     * response with an error status is returned.
     */
    public HttpAnswer send(HttpMethod method, String path, String json) throws IOException, InterruptedException {
        String type = method.equals(HttpMethod.PATCH) ? "application/merge-patch+json" : JSON;
        return send(request(method, path, type, token()), json);
    }

    /**
     * Creates or updates an object by server-side apply. Unlike a {@code POST}, RBAC can restrict this call to one
     * object name.
     */
    public HttpAnswer apply(String path, String manager, String json) throws IOException, InterruptedException {
        String uri = path + "?force=true&fieldManager=" + manager;
        return send(request(HttpMethod.PATCH, uri, "application/apply-patch+yaml", token()), json);
    }

    private RequestOptions request(HttpMethod method, String path, String type, String token) throws IOException {
        return new RequestOptions()
                .setMethod(method)
                .setHost(host(environment))
                .setPort(port())
                .setURI(path)
                .setTimeout(TIMEOUT_MS)
                // Set the Host header explicitly: Vert.x would omit the brackets around an IPv6 address.
                .putHeader("Host", NetUtil.toSocketAddressString(host(environment), port()))
                .putHeader("Accept", JSON)
                .putHeader("Content-Type", type)
                .putHeader("Authorization", "Bearer " + token);
    }

    private HttpAnswer send(RequestOptions request, String json) throws IOException, InterruptedException {
        try {
            return HttpAnswer.of(client.request(request), Buffer.buffer(json))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(2L * TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(
                    "the request to the API server at " + request.getHost() + " failed: " + cause.getMessage(), e);
        }
    }

    /** Returns the service account's token, or an empty string without TLS: it must never be sent in plain text. */
    private String token() throws IOException {
        return tls ? Files.readString(account.resolve("token")).strip() : "";
    }

    private static String host(Map<String, String> environment) {
        return environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
    }

    private int port() throws IOException {
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
        try {
            return Integer.parseInt(port);
        } catch (NumberFormatException e) {
            throw new IOException("KUBERNETES_SERVICE_PORT is '" + port + "', which is not a number", e);
        }
    }

    @Override
    public void close() {
        var unused = client.close();
    }
}
