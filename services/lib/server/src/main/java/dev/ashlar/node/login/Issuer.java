package dev.ashlar.node.login;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jose4j.jwt.JwtClaims;

import dev.ashlar.access.login.AccessList.Kind;
import dev.ashlar.access.login.Verdict;
import dev.ashlar.access.login.Verdict.Identity;
import dev.ashlar.access.login.Verdict.Reason;
import dev.ashlar.common.Limits;

/**
 * An issuer of signed tokens whom this process trusts.
 *
 * @param url supplies the value that the claim {@code iss} must have; empty while it is unknown
 * @param audiences a token must have one of these in its claim {@code aud}
 */
record Issuer(Supplier<Optional<String>> url, List<String> audiences, SigningKeys keys, Subjects subjects) {
    private static final Pattern ACCOUNT =
            Pattern.compile("system:serviceaccount:([a-z0-9][-a-z0-9]{0,62}):([a-z0-9][-a-z0-9.]{0,252})");

    /** Finds the subject in the claims of a token whose signature is valid. */
    interface Subjects {
        Verdict of(JwtClaims claims, long expiresAtMs, LongPredicate isStillValid);
    }

    /** Converts Kubernetes' user name for a service account to {@code NAMESPACE/NAME}; empty for anything else. */
    static Optional<String> account(Object userName) {
        return Optional.ofNullable(userName instanceof String text ? ACCOUNT.matcher(text) : null)
                .filter(Matcher::matches)
                .map(parts -> parts.group(1) + "/" + parts.group(2));
    }

    /** The subjects of Kubernetes' projected tokens. */
    static Subjects serviceAccounts() {
        return (claims, expiresAtMs, isStillValid) -> account(claims.getClaimValue("sub"))
                .<Verdict>map(name -> new Identity(Kind.SERVICE_ACCOUNT.of(name), List.of(), expiresAtMs, isStillValid))
                .orElseGet(() -> Reason.INVALID.because("the token names no service account"));
    }

    /** The subjects of a provider's ID tokens. */
    static Subjects people(String userClaim, String groupsClaim) {
        return (claims, expiresAtMs, isStillValid) -> {
            if (!(claims.getClaimValue(userClaim) instanceof String name)
                    || name.isEmpty()
                    || name.length() > Limits.IDENTITY_CHARS_MAX) {
                return Reason.FORBIDDEN.because("the token has no usable claim '" + userClaim
                        + "'; request the scope that includes it, or set ASHLAR_OIDC_USER_CLAIM");
            }
            // Some providers send the boolean as a string.
            if (userClaim.equals("email")
                    && !String.valueOf(claims.getClaimValue("email_verified")).equals("true")) {
                return Reason.FORBIDDEN.because("the provider has not verified the token's email address. If it never"
                        + " sends email_verified, set ASHLAR_OIDC_USER_CLAIM to a claim that users cannot change");
            }
            // Some providers send a single group as a string.
            Object claimed = claims.getClaimValue(groupsClaim);
            List<String> groups = new ArrayList<>();
            for (Object group : claimed instanceof List<?> list
                    ? list
                    : Optional.ofNullable(claimed).stream().toList()) {
                if (group instanceof String text) {
                    groups.add(Kind.GROUP.of(text));
                }
            }
            return new Identity(Kind.USER.of(name), List.copyOf(groups), expiresAtMs, isStillValid);
        };
    }
}
