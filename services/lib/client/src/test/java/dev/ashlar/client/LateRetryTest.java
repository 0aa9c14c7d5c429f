package dev.ashlar.client;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.client.error.PreconditionFailedException;
import dev.ashlar.client.error.UnknownOutcomeException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.IdempotencyKeys;
import dev.ashlar.client.http.RetryAge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** S4 from the client's side: a retry that is later than the stores' promise never writes. */
class LateRetryTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Call DELETE =
            new Call("DELETE", "/v1/kv/k", Map.of("Idempotency-Key", "id"), Optional.empty());

    private final ScriptedStore store = new ScriptedStore();
    private final ApiClient api = ApiClient.patient(
            new Connection(List.of(URI.create(store.url())), Optional.empty(), Optional.empty(), LONG));
    private final AshlarClient client = AshlarClient.builder()
            .endpoints(store.url())
            .timeout(LONG)
            .toLeaders(false)
            .build();
    private long wallMs = 1_000_000;
    private long nanos;
    private final RetryAge age = new RetryAge(() -> wallMs, () -> nanos);

    @AfterEach
    void close() {
        client.close();
        api.close();
        store.close();
    }

    private static WriteOptions keyOf(long agoMs) {
        return WriteOptions.NONE.idempotencyKey(IdempotencyKeys.at(System.currentTimeMillis() - agoMs));
    }

    @ParameterizedTest
    @CsvSource({
        "29999, 29999, /v1/kv/k",
        "30000, 0, /v1/kv/k?replay=true",
        "0, 30000, /v1/kv/k?replay=true",
        "-1, 0, /v1/kv/k?replay=true"
    })
    void eitherClockMakesARetryLate(long byWallMs, long byMonotonicMs, String retry) throws InterruptedException {
        store.breaks().answers(204, "", "Ashlar-Revision", "3");
        api.onFailedAttempt(() -> {
            wallMs += byWallMs;
            nanos += byMonotonicMs * 1_000_000;
        });

        assertThat(api.send(DELETE, age).status()).isEqualTo(204);

        assertThat(store.asked).extracting(ScriptedStore.Asked::uri).containsExactly("/v1/kv/k", retry);
    }

    @Test
    void theAgeCountsFromTheFirstAttemptWhoseOutcomeIsUnknown() throws InterruptedException {
        store.refuses(503, "no_leader").refuses(429, "too_many_requests").refuses(504, "timeout");
        store.breaks().refuses(503, "no_leader").answers(204, "", "Ashlar-Revision", "3");
        api.onFailedAttempt(() -> wallMs += 20_000);

        api.send(DELETE, age);

        assertThat(store.asked)
                .extracting(asked -> asked.uri().endsWith("replay=true"))
                .containsExactly(false, false, false, false, true, true);
    }

    @Test
    void aBatchWhoseItemsHaveTheKeysStops() {
        store.breaks();
        api.onFailedAttempt(() -> wallMs += RetryAge.LATE_MS);
        Call batch = new Call("POST", "/v1/batch", Map.of(), Optional.of(new byte[] {'{', '}'}));

        assertThatExceptionOfType(UnknownOutcomeException.class).isThrownBy(() -> api.send(batch, age));

        assertThat(store.asked).hasSize(1);
    }

    @Test
    void aGeneratedKeyCarriesItsAgeIntoALaterCall() {
        store.written(1).written(2).written(3).answers(200, "{\"succeeded\":true,\"results\":[],\"revision\":4}");

        client.put("k", new byte[0], keyOf(RetryAge.LATE_MS).ttl(Duration.ofSeconds(5)));
        client.put("k", new byte[0], keyOf(-3_600_000));
        client.put("k", new byte[0], WriteOptions.NONE.idempotencyKey("mine"));
        client.txn(new Txn().put("k", "ü"), keyOf(RetryAge.LATE_MS));

        assertThat(store.asked)
                .extracting(ScriptedStore.Asked::uri)
                .containsExactly("/v1/kv/k?ttl=5000ms&replay=true", "/v1/kv/k?replay=true", "/v1/kv/k", "/v1/txn");
        assertThat(store.asked.getLast().body()).startsWith("{\"replay\":true,\"");
        assertThat(store.asked)
                .allMatch(asked -> asked.header("Ashlar-repeated").isEmpty());
    }

    /** The store has no response; is of release 0.7.0; is not finalized. */
    @ParameterizedTest
    @CsvSource({"504, timeout", "400, invalid_argument", "409, conflict"})
    void withoutAStoredResponseTheOutcomeIsUnknown(int status, String code) {
        store.refuses(status, code).written(1);

        assertThatExceptionOfType(UnknownOutcomeException.class)
                .isThrownBy(() -> client.put("k", new byte[0], keyOf(RetryAge.LATE_MS)))
                .withMessageContaining("could be applied twice");

        assertThat(store.asked).hasSize(1);
    }

    @Test
    void aStoredRefusalIsTheOutcome() {
        store.refuses(412, "exists");

        assertThatExceptionOfType(PreconditionFailedException.class)
                .isThrownBy(() ->
                        client.put("k", new byte[0], keyOf(RetryAge.LATE_MS).ifAbsent()));
    }
}
