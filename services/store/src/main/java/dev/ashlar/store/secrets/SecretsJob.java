package dev.ashlar.store.secrets;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

import dev.ashlar.access.HttpAnswer;
import dev.ashlar.node.kubernetes.KubernetesApi;

/**
 * The command {@code secrets [--tls DNS-DOMAIN]}: creates those Secrets of its pod's namespace that are missing.
 *
 * <p>They are {@code ashlar-auth}, and with {@code --tls} also {@code ashlar-tls} and {@code ashlar-authority}. The last
 * one has the key of the CA for a renewal, and no pod mounts it.
 */
public final class SecretsJob {
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_USAGE = 2;
    private static final String TOKENS = "ashlar-auth";
    private static final String CERTIFICATE = "ashlar-tls";
    private static final String AUTHORITY = "ashlar-authority";

    private final KubernetesApi api;
    private final PrintStream log;

    private SecretsJob(KubernetesApi api, PrintStream log) {
        this.api = api;
        this.log = log;
    }

    /** Whether the arguments of the process name this command. */
    public static boolean isAsked(String... args) {
        return args.length > 0 && args[0].equals("secrets");
    }

    /** Runs the command and returns the exit code of the process. */
    public static int run(String[] args, Map<String, String> environment, PrintStream log) {
        boolean tls = args.length == 3 && args[1].equals("--tls");
        if ((args.length != 1 && !tls) || !KubernetesApi.isAvailable(environment, KubernetesApi.account(environment))) {
            log.println("usage, in a pod with a service account's token: secrets [--tls DNS-DOMAIN]");
            return EXIT_USAGE;
        }
        // Without class path resolving, Vert.x needs no writable folder.
        Vertx vertx = Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
        try (KubernetesApi api = new KubernetesApi(vertx, environment, KubernetesApi.account(environment))) {
            SecretsJob job = new SecretsJob(api, log);
            job.provideTokens();
            if (tls) {
                job.provideCertificate(args[2]);
            }
            return 0;
        } catch (IOException | GeneralSecurityException failure) {
            log.println(
                    "secrets: " + failure.getMessage() + ". No existing Secret was changed, and the pods wait for"
                            + " the missing ones. Fix the cause, delete this Job, and upgrade or sync again; or create them: docs/operations/overlay.md#secrets");
            return EXIT_FAILED;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return EXIT_FAILED;
        } finally {
            var unused = vertx.close();
        }
    }

    private void provideTokens() throws IOException, InterruptedException, GeneralSecurityException {
        if (read(TOKENS).isPresent()) {
            return;
        }
        String admin = newToken();
        String backup = newToken();
        String table = JsonObject.of("tokens", JsonArray.of(adminEntry("admin", admin), adminEntry("backup", backup)))
                .encode();
        create(
                TOKENS,
                JsonObject.of(
                        "tokens.json", table, "admin-token", admin, "backup-token", backup, "peer-token", newToken()));
    }

    private void provideCertificate(String domain) throws IOException, InterruptedException, GeneralSecurityException {
        if (read(CERTIFICATE).isPresent()) {
            return;
        }
        Credential authority = provideAuthority();
        Credential issued = authority.issue(dnsNames(api.namespace(), domain));
        create(CERTIFICATE, filesOf(issued).put("ca.crt", authority.certificatePem()));
    }

    private Credential provideAuthority() throws IOException, InterruptedException, GeneralSecurityException {
        Optional<JsonObject> saved = read(AUTHORITY);
        if (saved.isEmpty()) {
            Credential authority = Credential.newAuthority();
            create(AUTHORITY, filesOf(authority));
            return authority;
        }
        try {
            return Credential.read(file(saved.get(), "tls.crt"), file(saved.get(), "tls.key"));
        } catch (GeneralSecurityException | IllegalArgumentException unusable) {
            throw new IOException("the Secret " + AUTHORITY + " has no CA with an EC key in PKCS #8", unusable);
        }
    }

    /** The names of {@code make-certificates}. The first wildcard is for the Services of keyspaces. */
    private static List<String> dnsNames(String namespace, String domain) {
        List<String> names = new ArrayList<>(List.of("store", "coordinator", "localhost"));
        for (String host : List.of(
                "*",
                "store",
                "store-headless",
                "*.store-headless",
                "coordinator",
                "coordinator-headless",
                "*.coordinator-headless")) {
            String name = host + "." + namespace;
            names.addAll(List.of(name, name + ".svc", name + ".svc." + domain));
        }
        return names;
    }

    private Optional<JsonObject> read(String name) throws IOException, InterruptedException {
        HttpAnswer response = api.get(path() + "/" + name);
        if (response.status() == 404) {
            return Optional.empty();
        }
        require(200, response, "read the Secret " + name);
        log.println("the Secret " + name + " exists, and stays as it is");
        return Optional.of(response.body().toJsonObject());
    }

    /** Fails if somebody else has created the Secret meanwhile. The Job's next pod then finds it. */
    private void create(String name, JsonObject files) throws IOException, InterruptedException {
        JsonObject secret = JsonObject.of("metadata", JsonObject.of("name", name), "stringData", files);
        require(201, api.send(HttpMethod.POST, path(), secret.encode()), "create the Secret " + name);
        log.println("created the Secret " + name);
    }

    private String path() throws IOException {
        return "/api/v1/namespaces/" + api.namespace() + "/secrets";
    }

    private static void require(int status, HttpAnswer response, String action) throws IOException {
        if (response.status() != status) {
            throw new IOException("cannot " + action + ": the API server responds with " + response.status() + " "
                    + response.body().toString(StandardCharsets.UTF_8).strip());
        }
    }

    private static JsonObject filesOf(Credential credential) throws GeneralSecurityException {
        return JsonObject.of("tls.crt", credential.certificatePem(), "tls.key", credential.keyPem());
    }

    private static String file(JsonObject secret, String name) {
        String encoded = secret.getJsonObject("data", new JsonObject()).getString(name, "");
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.US_ASCII);
    }

    private static String newToken() {
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    private static JsonObject adminEntry(String name, String token) throws GeneralSecurityException {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.US_ASCII));
        return JsonObject.of(
                "token_sha256", HexFormat.of().formatHex(hash),
                "name", name,
                "grants", JsonArray.of(JsonObject.of("role", "admin")));
    }
}
