package dev.ashlar.node.login;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

import io.vertx.core.Vertx;

import dev.ashlar.access.Access;
import dev.ashlar.access.login.AccessFile;
import dev.ashlar.access.login.AccessList.Kind;
import dev.ashlar.access.login.Logins;
import dev.ashlar.common.disk.StartRefusedException;
import dev.ashlar.node.kubernetes.KubernetesApi;

/**
 * Builds the {@link Logins} of a store or coordinator. Only a wrong setting refuses the start. A problem with the file
 * {@code access} or an issuer becomes a warning, since the tokens of {@code ashlar-auth} must keep working.
 */
public final class LoginSetup {
    private LoginSetup() {}

    /** Returns the access settings with the configured logins, if any. {@link Access#check} reports a wrong setting. */
    public static Access addTo(Access access, LoginSettings settings, Vertx vertx) {
        return addTo(access, settings, vertx, System.getenv(), System::currentTimeMillis);
    }

    static Access addTo(
            Access access, LoginSettings settings, Vertx vertx, Map<String, String> environment, LongSupplier clockMs) {
        if (settings.authAccessFile().isEmpty()
                && settings.oidcIssuer().isEmpty()
                && settings.oidcAudience().isEmpty()) {
            return access;
        }
        return access.withLogins(() -> {
            check(access, settings);
            return open(access.certificates().isPresent(), settings, vertx, environment, clockMs);
        });
    }

    private static void check(Access access, LoginSettings settings) {
        require(
                settings.authAccessFile().isPresent(),
                "ASHLAR_OIDC_* needs ASHLAR_AUTH_ACCESS_FILE, which gives people their roles");
        require(
                access.isOn(),
                "ASHLAR_AUTH_ACCESS_FILE is set, but this process requires no tokens, so the file would restrict nobody;"
                        + " turn tokens on, or unset it");
        require(
                settings.oidcIssuer().isPresent() == settings.oidcAudience().isPresent(),
                "ASHLAR_OIDC_ISSUER and ASHLAR_OIDC_AUDIENCE must be set together");
        settings.oidcIssuer()
                .ifPresent(issuer -> require(
                        OidcDiscovery.secureUrl(issuer)
                                .filter(url -> url.getQuery() == null && url.getFragment() == null)
                                .isPresent(),
                        "ASHLAR_OIDC_ISSUER must be an https URL without a user, query or fragment"));
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new StartRefusedException(problem);
        }
    }

    private static Logins open(
            boolean hasTls,
            LoginSettings settings,
            Vertx vertx,
            Map<String, String> environment,
            LongSupplier clockMs) {
        SavedState saved = SavedState.in(settings.authCacheDir());
        Map<Kind, String> unsupported = new EnumMap<>(Kind.class);
        List<Issuer> issuers = new ArrayList<>();

        Optional<KubernetesIssuer> kubernetes = Optional.empty();
        Path account = KubernetesApi.account(environment);
        try {
            KubernetesIssuer cluster = new KubernetesIssuer(vertx, environment, account);
            String audience = settings.authAudience().isPresent()
                    ? settings.authAudience().get()
                    : Files.readString(account.resolve("namespace")).strip();
            SigningKeys keys = new SigningKeys("Kubernetes", cluster, saved, clockMs);
            issuers.add(new Issuer(cluster::url, List.of(audience), keys, Issuer.serviceAccounts()));
            kubernetes = Optional.of(cluster);
        } catch (IOException outside) {
            String why = "Ashlar needs its own service account token to verify those of others: " + outside;
            unsupported.put(Kind.SERVICE_ACCOUNT, why);
            unsupported.put(Kind.SERVICE_ACCOUNT_SECRET, why);
        }
        if (!hasTls) {
            unsupported.put(
                    Kind.SERVICE_ACCOUNT_SECRET, "a Secret's token also works at the API server, so it needs TLS here");
            unsupported.put(Kind.CERTIFICATE, "client certificates need TLS");
        }

        if (settings.oidcIssuer().isPresent()) {
            String url = settings.oidcIssuer().get();
            issuers.add(new Issuer(
                    settings::oidcIssuer,
                    settings.oidcAudience().orElseThrow().stream()
                            .map(String::strip)
                            .toList(),
                    new SigningKeys(url, new OidcDiscovery(vertx, url, settings.oidcCaFile()), saved, clockMs),
                    Issuer.people(settings.oidcUserClaim(), settings.oidcGroupsClaim())));
        } else {
            unsupported.put(Kind.USER, "people need ASHLAR_OIDC_ISSUER");
            unsupported.put(Kind.GROUP, "people need ASHLAR_OIDC_ISSUER");
        }

        AccessFile file = new AccessFile(Path.of(settings.authAccessFile().orElseThrow()), unsupported);
        Optional<SecretTokens> secrets =
                kubernetes.map(cluster -> new SecretTokens(cluster, file::has, saved, clockMs));
        return new Logins(file, new JwtVerifier(issuers, secrets, clockMs), clockMs);
    }
}
