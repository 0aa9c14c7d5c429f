package dev.ashlar.node.login;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Key;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.access.login.Verdict;
import dev.ashlar.access.login.Verdict.Identity;
import dev.ashlar.access.login.Verdict.Reason;
import dev.ashlar.access.login.Verdict.Refusal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tokens of a cluster and of a provider, whose keys come from memory. */
class JwtVerifierTest {
    private static final long NOW_S = 2_000_000_000;

    private static PublicJsonWebKey clusterKey;
    private static PublicJsonWebKey providerKey;
    private static PublicJsonWebKey nextKey;

    @TempDir
    private Path saved;

    private final AtomicLong nowMs = new AtomicLong(NOW_S * 1_000);
    private final AtomicInteger fetches = new AtomicInteger();
    private volatile SigningKeys.Source provider = () -> keySet(providerKey);
    private SigningKeys providerKeys;
    private JwtVerifier verifier;

    @BeforeAll
    static void generateKeys() throws JoseException {
        clusterKey = RsaJwkGenerator.generateJwk(2048);
        clusterKey.setKeyId("cluster");
        providerKey = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        providerKey.setKeyId("provider");
        nextKey = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        nextKey.setKeyId("next");
    }

    @BeforeEach
    void start() {
        start("email");
    }

    private void start(String userClaim) {
        SavedState state = new SavedState(Optional.of(saved));
        SigningKeys.Source counted = () -> {
            fetches.incrementAndGet();
            return provider.fetch();
        };
        providerKeys = new SigningKeys("the provider", counted, state, nowMs::get);
        verifier = new JwtVerifier(
                List.of(
                        new Issuer(
                                () -> Optional.of("https://cluster"),
                                List.of("ashlar"),
                                new SigningKeys("Kubernetes", () -> keySet(clusterKey), state, nowMs::get),
                                Issuer.serviceAccounts()),
                        new Issuer(
                                () -> Optional.of("https://provider"),
                                List.of("dashboard", "cli"),
                                providerKeys,
                                Issuer.people(userClaim, "groups"))),
                Optional.empty(),
                nowMs::get);
    }

    @AfterEach
    void stop() {
        verifier.close();
    }

    private static String keySet(PublicJsonWebKey... keys) {
        return new JsonWebKeySet(keys).toJson();
    }

    private static String claims(String json, String changes) throws JoseException {
        Map<String, Object> claims = new HashMap<>(JsonUtil.parseJson(json.replace('\'', '"')));
        claims.put("exp", NOW_S + 600);
        claims.putAll(JsonUtil.parseJson("{" + changes.replace('\'', '"') + "}"));
        claims.values().removeIf(value -> value == null);
        return JsonUtil.toJson(claims);
    }

    private static String ofPod(String changes) throws JoseException {
        return claims("{'iss':'https://cluster','aud':['ashlar'],'sub':'system:serviceaccount:shop:api'}", changes);
    }

    private static String ofPerson(String changes) throws JoseException {
        return claims(
                "{'iss':'https://provider','aud':'cli','email':'ana@example.com','email_verified':true}", changes);
    }

    private static String sign(String claims, PublicJsonWebKey key) throws JoseException {
        return sign(claims, key, _ -> {});
    }

    private static String sign(String claims, PublicJsonWebKey key, Consumer<JsonWebSignature> change)
            throws JoseException {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(claims);
        signature.setKey(key.getPrivateKey());
        signature.setKeyIdHeaderValue(key.getKeyId());
        signature.setAlgorithmHeaderValue(key.getKeyType().equals("RSA") ? "RS256" : "ES256");
        change.accept(signature);
        return signature.getCompactSerialization();
    }

    private static String base64(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private Verdict verify(String token) {
        return verifier.verify(token).orTimeout(30, TimeUnit.SECONDS).join();
    }

    /** The name and groups of a valid token, or the reason of a refusal. */
    private String outcome(String token) {
        return switch (verify(token)) {
            case Identity identity -> (identity.name() + " " + String.join(" ", identity.groups())).strip();
            case Refusal refusal -> {
                assertThat(Stream.of(token.split("\\.")).filter(part -> part.length() > 8))
                        .noneMatch(refusal.message()::contains);
                yield refusal.reason().name();
            }
        };
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                     | serviceaccount:shop/api
            'aud':['vault','ashlar']               | serviceaccount:shop/api
            'aud':'ashlar'                         | serviceaccount:shop/api
            'aud':['https://cluster']              | INVALID
            'aud':['ashlar-2']                     | INVALID
            'aud':['cli']                          | INVALID
            'aud':[]                               | INVALID
            'aud':null                             | INVALID
            'iss':'https://cluster/'               | INVALID
            'iss':'https://provider'               | INVALID
            'iss':'kubernetes/serviceaccount'      | INVALID
            'iss':['https://cluster']              | INVALID
            'iss':null                             | INVALID
            'exp':2000000001                       | serviceaccount:shop/api
            'exp':2000000000                       | EXPIRED
            'exp':'2000000600'                     | INVALID
            'exp':9223372036854775807              | INVALID
            'exp':null                             | INVALID
            'nbf':2000000030,'iat':2000000030      | serviceaccount:shop/api
            'nbf':2000000090                       | EXPIRED
            'sub':'system:node:node-1'             | INVALID
            'sub':'system:serviceaccount:shop:a:b' | INVALID
            'sub':null                             | INVALID
            'groups':['admins']                    | serviceaccount:shop/api
            """)
    void theClaimsOfAPod(String changes, String expected) throws JoseException {
        assertThat(outcome(sign(ofPod(changes), clusterKey))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                       | user:ana@example.com
            'aud':['dashboard','other']              | user:ana@example.com
            'aud':['dashboard','other'],'azp':'cli'  | user:ana@example.com
            'aud':['dashboard','other'],'azp':'wiki' | INVALID
            'azp':['cli']                            | INVALID
            'aud':'ashlar'                           | INVALID
            'iss':'https://cluster','aud':'ashlar'   | INVALID
            'groups':['a','B',7]                     | user:ana@example.com group:a group:B
            'groups':'a'                             | user:ana@example.com group:a
            'groups':{'a':true}                      | user:ana@example.com
            'email_verified':'true'                  | user:ana@example.com
            'email_verified':false                   | FORBIDDEN
            'email_verified':'false'                 | FORBIDDEN
            'email_verified':null                    | FORBIDDEN
            'email':''                               | FORBIDDEN
            'email':null                             | FORBIDDEN
            'email':'serviceaccount:shop/api'        | user:serviceaccount:shop/api
            """)
    void theClaimsOfAPerson(String changes, String expected) throws JoseException {
        assertThat(outcome(sign(ofPerson(changes), providerKey))).isEqualTo(expected);
    }

    /** The shapes of the providers in docs/operations/security.md. A person without a role is told the last column. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            Entra ID            | email | 'xms_edov':true,'groups':['1f','2e']  | user:ana@example.com | 2 groups in its claim 'groups'
            Entra ID by oid     | oid   | 'oid':'7c','groups':['1f']            | user:7c              | 1 group in its claim 'groups'
            Entra ID, overage   | oid   | 'oid':'7c','_claim_names':{'groups':'src1'} | user:7c        | '_claim_names' in place of
            Entra ID, no scope  | oid   | ``                                    | FORBIDDEN            | no usable claim 'oid'
            Entra ID, guest     | email | 'xms_edov':false                      | FORBIDDEN            | 'xms_edov' is not true
            contradiction       | email | 'xms_edov':true,'email_verified':false | FORBIDDEN           | 'email_verified' is not true
            Okta                | sub   | 'sub':'00u1','groups':['Everyone']    | user:00u1            | such as 'Everyone'
            Okta, thin token    | email | ``                                    | FORBIDDEN            | no claim 'email_verified'
            Google              | email | 'email_verified':true,'azp':'cli'     | user:ana@example.com | no claim 'groups'
            Keycloak            | email | 'email_verified':true,'azp':'cli','typ':'ID','groups':['/team-a'] | user:ana@example.com | such as '/team-a'
            Keycloak, no groups | email | 'email_verified':true,'groups':[]     | user:ana@example.com | 0 groups
            """)
    void theTokensOfProviders(String shape, String userClaim, String changes, String expected, String told)
            throws JoseException {
        stop();
        start(userClaim);
        String token =
                sign(claims("{'iss':'https://provider','aud':'cli','email':'ana@example.com'}", changes), providerKey);

        switch (verify(token)) {
            case Identity identity -> {
                assertThat(identity.name()).as(shape).isEqualTo(expected);
                assertThat(identity.hint()).contains(told);
            }
            case Refusal refusal -> {
                assertThat(refusal.reason().name()).as(shape).isEqualTo(expected);
                assertThat(refusal.message()).contains(told);
            }
        }
    }

    @Test
    void onlyTheIssuersKeyAndTheTwoAlgorithmsMakeAValidSignature() throws JoseException {
        String claims = ofPod("");
        String valid = sign(claims, clusterKey);
        String[] parts = valid.split("\\.", -1);
        Key publicAsSecret = new HmacKey(clusterKey.getPublicKey().getEncoded());
        List<String> forged = new ArrayList<>(List.of(
                sign(claims, providerKey),
                sign(claims, nextKey, jws -> jws.setKeyIdHeaderValue("cluster")),
                sign(claims, nextKey, jws -> jws.getHeaders().setJwkHeaderValue("jwk", nextKey)),
                sign(ofPerson(""), nextKey, jws -> jws.setKeyIdHeaderValue("provider")),
                sign(claims, clusterKey, jws -> jws.setAlgorithmHeaderValue("PS256")),
                sign(claims, clusterKey, jws -> jws.setCriticalHeaderNames("unknown")),
                sign(claims, clusterKey, jws -> {
                    jws.setAlgorithmHeaderValue("HS256");
                    jws.setKey(publicAsSecret);
                }),
                parts[0] + "." + base64(ofPod("'sub':'system:serviceaccount:ops:root'")) + "." + parts[2],
                parts[0] + "." + parts[1] + ".",
                base64("{\"alg\":\"ES256\"}") + "." + base64(ofPerson("")) + "." + "A".repeat(86),
                valid + "=",
                valid + "." + parts[2],
                "e.e.e",
                parts[0] + "." + base64("[".repeat(2_500) + "]".repeat(2_500)) + "." + parts[2],
                base64("{\"alg\":\"RS256\",\"kid\":7}") + "." + parts[1] + "." + parts[2]));
        for (String algorithm : List.of("\"none\"", "\"None\"", "7", "null")) {
            forged.add(base64("{\"alg\":" + algorithm + "}") + "." + parts[1] + ".");
        }

        assertThat(outcome(valid)).isEqualTo("serviceaccount:shop/api");
        assertThat(forged).allSatisfy(token -> {
            nowMs.addAndGet(SigningKeys.RETRY_MS);
            assertThat(outcome(token)).isEqualTo("INVALID");
        });
    }

    @Test
    void aTokenWithoutAKeyIdIsTriedWithEachKeyAndUnknownKeyTypesAreSkipped() throws JoseException {
        provider = () -> keySet(providerKey, nextKey).replace("[", "[{\"kty\":\"AKP\",\"pub\":\"AA\"},");
        await().until(() -> !providerKeys.all().isEmpty());

        assertThat(outcome(sign(ofPerson(""), nextKey, jws -> jws.setKeyIdHeaderValue(null))))
                .isEqualTo("user:ana@example.com");
    }

    @Test
    void aNewKeyWorksAtOnceAndTheTokensOfARemovedKeyEnd() throws JoseException {
        Identity before = (Identity) verify(sign(ofPerson(""), providerKey));
        assertThat(before.isStillValid().test(0)).isTrue();
        nowMs.addAndGet(SigningKeys.RETRY_MS);

        provider = () -> keySet(nextKey);

        assertThat(outcome(sign(ofPerson(""), nextKey))).isEqualTo("user:ana@example.com");
        await().until(() -> {
            nowMs.addAndGet(SigningKeys.RETRY_MS / 2);
            return !before.isStillValid().test(0);
        });
        assertThat(outcome(sign(ofPerson(""), nextKey, jws -> jws.setKeyIdHeaderValue("other"))))
                .as("a token that uses up the fetch on demand")
                .isEqualTo("INVALID");
        assertThat(outcome(sign(ofPerson(""), providerKey))).isEqualTo("INVALID");
    }

    @Test
    void oneIncompleteKeySetEndsNoToken() throws JoseException {
        String token = sign(ofPerson(""), providerKey);
        Identity identity = (Identity) verify(token);
        providerKeys.refresh("other").join();

        for (int round = 0; round < 2; round++) {
            fetch(nextKey);
            assertThat(identity.isStillValid().test(0)).isTrue();
            assertThat(outcome(token)).startsWith("user:");
            fetch(providerKey, nextKey);
        }

        assertThat(identity.isStillValid().test(0)).isTrue();
    }

    /** Lets the provider publish these keys, and waits for their fetch. */
    private void fetch(PublicJsonWebKey... keys) {
        provider = () -> keySet(keys);
        nowMs.addAndGet(SigningKeys.RETRY_MS);
        providerKeys.refresh("other").join();
    }

    @Test
    void unknownKeysCauseAtMostOneFetchInTenSecondsAndAreInvalidOnlyAfterOne() throws JoseException {
        assertThat(outcome(sign(ofPerson(""), providerKey))).startsWith("user:");
        AtomicInteger ids = new AtomicInteger();
        await().until(() -> outcome(
                        sign(ofPerson(""), nextKey, jws -> jws.setKeyIdHeaderValue("key-" + ids.incrementAndGet())))
                .equals("UNAVAILABLE"));
        int before = fetches.get();

        for (int i = 0; i < 10; i++) {
            assertThat(outcome(sign(ofPerson(""), nextKey))).isEqualTo("UNAVAILABLE");
        }
        nowMs.addAndGet(SigningKeys.RETRY_MS);

        for (int i = 0; i < 10; i++) {
            assertThat(outcome(sign(ofPerson(""), nextKey))).isEqualTo("INVALID");
        }
        assertThat(fetches).hasValue(before + 1);
        provider = () -> keySet(providerKey, nextKey);
        nowMs.addAndGet(SigningKeys.RETRY_MS);
        assertThat(outcome(sign(ofPerson(""), nextKey)))
                .as("the key is published late")
                .startsWith("user:");
    }

    @Test
    void anExpiredTokenWhoseKeyIsGoneIsExpiredAndNoFailedLogin() throws JoseException {
        assertThat(outcome(sign(ofPerson("'exp':1999999999"), nextKey))).isEqualTo("EXPIRED");
    }

    @Test
    void onlyARefusalAfterTheCheckOfASignatureIsCostly() throws JoseException {
        for (String mistake : List.of("'aud':'other'", "'exp':1", "'iss':'https://other'", "'nbf':2100000000")) {
            assertThat(((Refusal) verify(sign(ofPod(mistake), clusterKey))).wasCostly())
                    .as(mistake)
                    .isFalse();
        }
        String forged = sign(ofPerson(""), nextKey, jws -> jws.setKeyIdHeaderValue("provider"));

        assertThat(((Refusal) verify(forged)).wasCostly()).isTrue();
    }

    @Test
    void knownKeysSurviveAnOutageAndARestartAndTheFetchRecoversByItself() throws JoseException {
        String known = sign(ofPerson(""), providerKey);
        assertThat(outcome(known)).startsWith("user:");
        providerKeys.refresh("other").join();
        provider = () -> {
            throw new IOException("connection refused");
        };

        stop();
        start();

        assertThat(outcome(known)).startsWith("user:");
        assertThat(outcome(sign(ofPerson(""), nextKey))).isEqualTo(Reason.UNAVAILABLE.name());
        assertThat(verifier.warnings()).singleElement().asString().startsWith("login_keys_outdated: ");
        provider = () -> keySet(providerKey, nextKey);
        nowMs.addAndGet(SigningKeys.RETRY_MS);
        await().until(() -> verifier.warnings().isEmpty());
        assertThat(outcome(sign(ofPerson(""), nextKey))).startsWith("user:");
    }

    @ParameterizedTest
    @CsvSource({"<html>Bad gateway</html>", "{\"keys\":[]}", "{\"keys\":7}"})
    void aBadResponseDoesNotReplaceTheKeys(String response) throws JoseException {
        String known = sign(ofPerson(""), providerKey);
        assertThat(outcome(known)).startsWith("user:");
        providerKeys.refresh("other").join();
        provider = () -> response;
        nowMs.addAndGet(SigningKeys.RETRY_MS);

        providerKeys.refresh("other").join();

        assertThat(verifier.warnings()).hasSize(1);
        assertThat(outcome(known)).startsWith("user:");
    }

    @Test
    void aProviderThatHangsDoesNotDelayPods() throws JoseException {
        await().until(() -> !providerKeys.all().isEmpty());
        CountDownLatch never = new CountDownLatch(1);
        provider = () -> {
            never.await();
            return "";
        };
        var waiting = verifier.verify(sign(ofPerson(""), nextKey));

        assertThat(outcome(sign(ofPod(""), clusterKey))).isEqualTo("serviceaccount:shop/api");
        assertThat(outcome(sign(ofPerson(""), providerKey))).startsWith("user:");
        assertThat(waiting.isDone() && waiting.join() instanceof Identity).isFalse();
    }
}
