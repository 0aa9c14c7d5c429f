package dev.ashlar.cli;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class LeaseCommandTest {
    private static final String ID = "00000000000000ff";
    private static final String LEASE = "{\"id\":\"" + ID + "\",\"ttl_ms\":600000}";

    private final FakeStore store = new FakeStore();

    @AfterEach
    void close() {
        store.close();
    }

    private Ran ashlar(String line) {
        return Ran.ashlar(("-k team -e " + store.url() + " " + line).split(" "));
    }

    @Test
    void grantPrintsOnlyTheId() {
        store.answers(201, LEASE);

        assertThat(ashlar("lease grant 10m").out()).isEqualTo(ID + "\n");
        assertThat(store.asked.getFirst().body()).contains("600000ms");
    }

    @Test
    void getListsTheKeys() {
        String state = LEASE.replace("}", ",\"expires_in_ms\":5000,\"keys\":[\"a\"],\"more\":false}");
        store.answers(200, state);

        assertThat(ashlar("lease get ff --keys").out()).isEqualTo(ID + " has 5s of 600s left\na\n");
        assertThat(ashlar("lease get ff --keys -o json").out()).isEqualTo(state + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lease renew ff", "lease keep ff", "lease get ff", "lease revoke ff", "put a 1 --lease ff"})
    void aLeaseThatHasEndedIsExitCode1(String line) {
        store.refuses(404, "lease_not_found", "no such lease");

        Ran ran = ashlar(line);

        assertThat(ran.exit()).isEqualTo(1);
        assertThat(ran.err()).contains("lease_not_found");
    }

    @Test
    void aPutWithAnUnknownOutcomeIsNotCalledSafeToRepeat() {
        store.refuses(504, "timeout", "unknown").refuses(404, "not_found", "no such key");

        assertThat(ashlar("put a 1 --lease ff").err())
                .contains("may still be applied")
                .doesNotContain("safe");
    }
}
