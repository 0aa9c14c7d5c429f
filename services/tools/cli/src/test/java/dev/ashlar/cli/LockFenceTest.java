package dev.ashlar.cli;

import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The writing commands in the environment that {@code ashlar lock} gives to its command. */
class LockFenceTest {
    private static final String FENCE = "UTF-8''j%C3%B6b=7";
    private static final String LEASE = "694d77aa9e38260f";

    private final FakeStore store = new FakeStore().refuses(412, "fenced", "the lock is lost");

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"put a 1", "del a", "txn --put a=1", "txn -", "import -"})
    void aWriteIsFencedUnlessTheUserSaysOtherwise(String command) {
        Ran fenced = underLock("", command);
        underLock("", command + " --no-fence");

        assertThat(fenced.exit()).as(fenced.err()).isEqualTo(3);
        assertThat(store.asked)
                .extracting(asked -> asked.header("Ashlar-fencing"))
                .containsExactly(FENCE, null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"get a", "txn --get a", "lock inner --owner me"})
    void readsAndNestedLocksAreNotFenced(String command) {
        underLock("", command);

        assertThat(store.asked.getFirst().header("Ashlar-fencing")).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"put a 1", "del a", "txn --put a=1", "txn -", "import -", "put a 1 --lease ff"})
    void aWriteInTheKeyspaceOfTheLockIsFenced(String command) {
        Ran fenced = underLock("team", command + " -k team");

        assertThat(fenced.exit()).as(fenced.err()).isEqualTo(3);
        assertThat(store.asked.getFirst().uri()).startsWith("/v1/keyspaces/team/");
        assertThat(store.asked.getFirst().header("Ashlar-fencing")).isEqualTo(FENCE);
        assertThat(store.asked.getFirst().header("Ashlar-lease")).isEqualTo(LEASE);
    }

    @ParameterizedTest
    @CsvSource({"'', del a --prefix", "'', put a 1 -k team", "team, put a 1", "team, put a 1 -k other"})
    void aWriteThatCannotBeFencedNeedsTheOption(String keyspace, String command) {
        Ran refused = underLock(keyspace, command);

        assertThat(refused.exit()).isEqualTo(2);
        assertThat(refused.err()).contains("cannot fence", "--no-fence");
        assertThat(store.asked).isEmpty();
        underLock(keyspace, command + " --no-fence");
        assertThat(store.asked).hasSize(1);
    }

    @Test
    void aTransactionInAKeyspaceTellsALostLockFromAFailedCondition() {
        try (FakeStore team = new FakeStore().answers(200, "{\"succeeded\":false,\"revision\":9}")) {
            String txn = "txn --if-absent a --put a=1 -k team";

            assertThat(underLock(team, "team", txn).exit()).isEqualTo(1);
            assertThat(underLock("team", txn).exit()).isEqualTo(3);
        }
    }

    @Test
    void theRestoreOfAPrefixNeedsTheOption() {
        assertThat(underLock("", "restore saved --only-keyspace team --prefix a")
                        .err())
                .contains("cannot fence");
    }

    @Test
    void aRefusedFenceNamesTheOption() {
        assertThat(underLock("", "put a 1").err()).contains("the lock is lost", "--no-fence");
    }

    @Test
    void anInvalidFenceIsNotIgnored() {
        Ran ran = Ran.ashlar(Map.of("ASHLAR_FENCING", "job="), "", "put", "a", "1", "-e", store.url());

        assertThat(ran.err()).contains("ASHLAR_FENCING is not valid");
        assertThat(store.asked).isEmpty();
    }

    private Ran underLock(String keyspace, String command) {
        return underLock(store, keyspace, command);
    }

    private static Ran underLock(FakeStore at, String keyspace, String command) {
        return Ran.ashlar(
                Map.of(
                        "EDITOR",
                        "false",
                        "ASHLAR_ENDPOINT",
                        at.url(),
                        "ASHLAR_FENCING",
                        FENCE,
                        "ASHLAR_LOCK_KEYSPACE",
                        keyspace,
                        "ASHLAR_LOCK_LEASE",
                        keyspace.isEmpty() ? "" : LEASE),
                "{\"key\":\"a\",\"text\":\"1\"}",
                command.split(" "));
    }
}
