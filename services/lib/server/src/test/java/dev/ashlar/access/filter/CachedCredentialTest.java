package dev.ashlar.access.filter;

import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.access.token.Grant;
import dev.ashlar.access.token.Role;
import dev.ashlar.access.token.Token;

import static org.assertj.core.api.Assertions.assertThat;

class CachedCredentialTest {
    private static final Token TOKEN = new Token("app", List.of(new Grant("app/", Role.WRITE)));

    private final Object edition = new Object();
    private final CachedCredential shown = new CachedCredential(edition, "Bearer abc", TOKEN);

    /** Regression: each request with a token hashed it anew, which took 7 to 9 % of the CPU of a get. */
    @Test
    void sameTextIsKnownAgain() {
        assertThat(shown.matches(edition, "Bearer abc")).isTrue();
        assertThat(shown.token()).isSameAs(TOKEN);
    }

    @Test
    void anyOtherTextIsNot() {
        for (String other : List.of("Bearer abd", "Bearer ab", "Bearer abcd", "bearer abc", "")) {
            assertThat(shown.matches(edition, other)).as(other).isFalse();
        }
    }

    @Test
    void nothingIsKnownOnceTheTokensWereReadAgain() {
        assertThat(shown.matches(new Object(), "Bearer abc")).isFalse();
    }
}
