package dev.ashlar.node.login;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.lang.JoseException;

import dev.ashlar.access.HttpAnswer;
import dev.ashlar.node.kubernetes.KubernetesApi;

/**
 * The API server as the issuer of service accounts' tokens. Both calls need no role. The keys come from the API server
 * itself, and not from the {@code jwks_uri} of its discovery document, which pods often cannot reach. Blocks.
 */
final class KubernetesIssuer implements SigningKeys.Source, SecretTokens.Reviewer {
    private static final String REVIEWS = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
    private static final String REVIEW = "{\"apiVersion\":\"authentication.k8s.io/v1\",\"kind\":\"SelfSubjectReview\"}";

    private final Vertx vertx;
    private final Map<String, String> environment;
    private final Path account;
    private final ObjectMapper json = new ObjectMapper();
    private volatile String url;
    /** The connection for reviews, and the CA that it trusts. Reusing it spares the event loop a handshake for each. */
    private KubernetesApi api;

    private String ca = "";

    /** @throws IOException if the token of this process cannot be read */
    KubernetesIssuer(Vertx vertx, Map<String, String> environment, Path account) throws IOException {
        this.vertx = vertx;
        this.environment = environment;
        this.account = account;
        this.url = ownIssuer();
    }

    /** The claim {@code iss} of projected tokens, which is taken from the token of this process. */
    Optional<String> url() {
        return Optional.of(url);
    }

    private String ownIssuer() throws IOException {
        Path file = account.resolve("token");
        try {
            JsonWebSignature own = new JsonWebSignature();
            own.setCompactSerialization(Files.readString(file).strip());
            return Optional.ofNullable(
                            JwtClaims.parse(own.getUnverifiedPayload()).getIssuer())
                    .orElseThrow(() -> new IOException(file + " has no issuer"));
        } catch (JoseException | InvalidJwtException | MalformedClaimException malformed) {
            // Drop the cause, whose message quotes the token.
            throw new IOException(file + " is no JWT");
        }
    }

    @Override
    public String fetch() throws IOException, InterruptedException {
        url = ownIssuer();
        HttpAnswer response = api().get("/openid/v1/jwks", "application/jwk-set+json");
        if (response.status() != 200) {
            throw new IOException("GET /openid/v1/jwks gave " + response.status()
                    + (response.status() == 403
                            ? "; bind the ClusterRole system:service-account-issuer-discovery to Ashlar's accounts"
                            : ""));
        }
        return response.body().toString();
    }

    @Override
    public Optional<String> userOf(String token) throws IOException, InterruptedException {
        HttpAnswer response = api().postAs(token, REVIEWS, REVIEW);
        if (response.status() == 401) {
            return Optional.empty();
        }
        String user = response.status() / 100 == 2
                ? json.readTree(response.body().getBytes())
                        .at("/status/userInfo/username")
                        .asText()
                : "";
        if (user.isEmpty()) {
            throw new IOException("a SelfSubjectReview gave " + response.status() + " without a user name");
        }
        return Optional.of(user);
    }

    private synchronized KubernetesApi api() throws IOException {
        String current = Files.readString(account.resolve("ca.crt"));
        if (api == null || !current.equals(ca)) {
            if (api != null) {
                api.close();
            }
            api = new KubernetesApi(vertx, environment, account);
            ca = current;
        }
        return api;
    }
}
