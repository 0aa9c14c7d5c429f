package dev.ashlar.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.client.ScriptedStore.Asked;
import dev.ashlar.client.error.AshlarException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

@Timeout(60)
@Tag("slow")
class RegistrationTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    private final ScriptedStore store = new ScriptedStore()
            .on("PUT", 201, "{\"revision\":1}")
            .on("POST", 200, "{\"succeeded\":true,\"results\":[]}");
    private AshlarClient client;

    @AfterEach
    void close() {
        store.outage(false);
        client.close();
        store.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyCloseDeletesTheKeyAfterAnOutageLongerThanItsTtl(boolean inKeyspace) {
        Registration registration = register(inKeyspace, SECOND);
        store.outage(true);
        await().atMost(PATIENCE).until(() -> registration.failure().isPresent());
        store.served.clear();

        store.outage(false);

        await().atMost(PATIENCE).until(registration::isRegistered);
        assertThat(store.asked).noneMatch(RegistrationTest::deletes);
        assertThat(puts()).isEmpty();
        await().atMost(PATIENCE).until(() -> registration.failedRenewals() > 0);
        registration.close();
        assertThat(store.served).anyMatch(RegistrationTest::deletes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastUpdateOfAnOutageIsWrittenAfterIt(boolean inKeyspace) {
        Registration registration = register(inKeyspace, HOUR);
        store.outage(true);
        registration.update("second");
        await().atMost(PATIENCE).until(() -> registration.failure().isPresent());
        registration.update("third");

        store.outage(false);

        await().atMost(PATIENCE).until(() -> puts().getLast().body().equals("third"));
        await().atMost(PATIENCE).until(() -> registration.failure().isEmpty());
        assertThat(store.asked).noneMatch(RegistrationTest::deletes);
    }

    @ParameterizedTest
    @CsvSource({"false, /v1", "true, /v1/keyspaces/team"})
    void aRenewalMovesOnlyTheExpiryOfTheLastWrite(boolean inKeyspace, String base) {
        Registration registration = register(inKeyspace, SECOND);
        store.on("PUT", 200, "{\"revision\":2}");

        registration.update("second");

        await().atMost(PATIENCE).until(() -> store.served.stream()
                .anyMatch(asked -> asked.uri().equals(base + "/ttl/members/a?ttl=1000ms")
                        && asked.header("If-match").equals("\"2\"")));
        assertThat(puts()).allMatch(put -> put.header("If-match").isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"404, not_found", "403, forbidden", "409, conflict"})
    void atOlderStoresRenewalsAreWritesThatHaveTheUpdatedValueAndCannotUndoALaterWrite(int status, String code) {
        store.on("POST /v1/ttl", status, "{\"code\":\"" + code + "\"}");
        Registration registration = register(false, SECOND);
        store.on("PUT", 200, "{\"revision\":2}");

        registration.update("second");

        await().atMost(PATIENCE).until(() -> puts().stream()
                .anyMatch(put ->
                        put.body().equals("second") && put.header("If-match").equals("\"2\"")));
    }

    @Test
    void aRefusedUpdateIsReportedAndLeavesTheKey() {
        Registration registration = register(true, HOUR);
        store.on("PUT", 507, "{\"code\":\"keyspace_full\"}");

        registration.update("second");

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(registration.failure())
                .hasValueSatisfying(failure -> assertThat(failure).hasMessageStartingWith("keyspace_full")));
        assertThat(registration.isRegistered()).isTrue();
        assertThat(store.asked).noneMatch(RegistrationTest::deletes);
    }

    @Test
    void closeDeletesEitherValueOfAnUpdateWithAnUnknownOutcome() {
        Registration registration = register(false, HOUR);
        store.on("PUT", 500, "{\"code\":\"internal\"}");
        registration.update("second");
        await().atMost(PATIENCE).until(() -> registration.failure().isPresent());

        registration.close();

        assertThat(store.served)
                .filteredOn(RegistrationTest::deletes)
                .extracting(Asked::body)
                .anyMatch(body -> body.contains(base64("first")))
                .anyMatch(body -> body.contains(base64("second")));
    }

    @Test
    void anUpdateThatCanNeverBeWrittenThrows() {
        Registration registration = register(false, HOUR);

        assertThatExceptionOfType(AshlarException.class)
                .isThrownBy(() -> registration.update("x".repeat((1 << 20) + 1)))
                .withMessageStartingWith("value_too_large");
        registration.close();
        assertThatIllegalStateException().isThrownBy(() -> registration.update("second"));
    }

    private Registration register(boolean inKeyspace, Duration ttl) {
        AshlarClientBuilder builder = AshlarClient.builder()
                .endpoints(store.url())
                .timeout(Duration.ofSeconds(2))
                .toLeaders(false);
        client = (inKeyspace ? builder.keyspace("team") : builder).build();
        Registration registration = client.register("members/a", "first", ttl);
        await().atMost(PATIENCE).until(registration::isRegistered);
        return registration;
    }

    private List<Asked> puts() {
        return store.served.stream()
                .filter(asked -> asked.method().equals("PUT"))
                .toList();
    }

    private static boolean deletes(Asked asked) {
        return asked.uri().endsWith("/txn");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
