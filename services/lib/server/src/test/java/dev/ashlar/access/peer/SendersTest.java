package dev.ashlar.access.peer;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.access.peer.Senders.Kind;
import dev.ashlar.common.Limits;

import static org.assertj.core.api.Assertions.assertThat;

class SendersTest {
    private long nanos;
    private String known = "original:8080";
    private final Senders senders = new Senders(() -> nanos);

    @BeforeEach
    void identify() {
        senders.identify(
                Kind.STORE,
                "store-1",
                "[::1]:8080",
                (kind, name) -> kind == Kind.STORE && name.equals("store-0") ? known : "");
    }

    /** Other releases read the statement, so its form is fixed. */
    @Test
    void aProcessStatesItsServiceNameAndAddress() {
        assertThat(senders.own()).isEqualTo("store/store-1@[::1]:8080");
    }

    @ParameterizedTest
    @CsvSource({
        "the known address,     store/store-0@original:8080,   true",
        "another host,          store/store-0@copy:8080,       false",
        "another port,          store/store-0@original:8180,   false",
        "an unknown name,       store/store-7@copy:8080,       true",
        "the other service,     coordinator/store-0@copy:8080, true",
        "an older release,      '',                            true",
        "an unknown form,       store/store-0,                 true",
        "an unknown service,    archiver/store-0@copy:8080,    true",
    })
    void onlyANameThatIsKnownAtAnotherAddressIsRefused(String scenario, String statement, boolean isAdmitted) {
        assertThat(senders.admits(statement)).isEqualTo(isAdmitted);
        assertThat(senders.warnings()).hasSize(isAdmitted ? 0 : 1);
    }

    @Test
    void theRefusalAndItsWarningEndWhenTheMapChanges() {
        assertThat(senders.admits("store/store-0@moved:8080")).isFalse();
        assertThat(senders.warnings())
                .singleElement()
                .asString()
                .startsWith("peer_refused: ")
                .contains("moved:8080", "store-0", "original:8080");

        known = "moved:8080";

        assertThat(senders.admits("store/store-0@moved:8080")).isTrue();
        assertThat(senders.warnings()).isEmpty();
    }

    @Test
    void aWarningEndsFiveMinutesAfterTheLastRefusal() {
        senders.admits("store/store-0@copy:8080");
        nanos += TimeUnit.MINUTES.toNanos(4);
        senders.admits("store/store-0@copy:8080");

        nanos += TimeUnit.MINUTES.toNanos(4);
        assertThat(senders.warnings()).hasSize(1);

        nanos += TimeUnit.MINUTES.toNanos(2);
        assertThat(senders.warnings()).isEmpty();
    }

    @Test
    void warningsAreLimitedButRefusalsAreNot() {
        for (int i = 0; i < 2 * Limits.WARNINGS_MAX; i++) {
            assertThat(senders.admits("store/store-0@" + i + "\n".repeat(9_000)))
                    .isFalse();
        }

        assertThat(senders.warnings())
                .hasSize(Limits.WARNINGS_MAX)
                .allMatch(line -> line.length() <= Limits.EVENT_REASON_CHARS_MAX && !line.contains("\n"));
    }
}
