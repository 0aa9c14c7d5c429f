package dev.ashlar.store.http;

import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class AuthorizationTableTest {
    private static final String JWT = "Bearer e." + "s".repeat(1_000);

    private final AuthorizationTable table = new AuthorizationTable();

    @Test
    void anyNumberOfTokensSharesTheSlots() {
        List<String> tokens = new Random(1)
                .longs(20_000)
                .mapToObj(signature -> JWT + Long.toUnsignedString(signature, Character.MAX_RADIX))
                .toList();

        List<Integer> slots = tokens.stream().map(table::add).toList();

        assertThat(slots.stream().distinct()).hasSize(AuthorizationTable.SLOTS);
        assertThat(table.get(slots.getLast()).value()).isEqualTo(tokens.getLast());
    }

    @Test
    void staticTokensAndOversizedHeadersAreNotStored() {
        String padded = JWT.replace(" ", " ".repeat(AuthorizationTable.CHARS_MAX));

        for (String header : List.of("", "Bearer static", "Bearer " + "s".repeat(1_000), padded)) {
            assertThat(table.get(table.add(header))).isSameAs(KnownAuthorization.NONE);
        }
    }
}
