package dev.ashlar.cli;

import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.cli.bulk.BatchSender;
import dev.ashlar.cli.bulk.BulkItem;
import dev.ashlar.client.error.UnknownOutcomeException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.RetryAge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class BatchSenderTest {
    private static final String KEY = "Idempotency-key";
    private static final List<BulkItem> TWO = List.of(item("a"), item("b"));

    private final FakeStore store = new FakeStore();
    private final ApiClient api = ApiClient.impatient(new Connection(
            List.of(URI.create(store.url())), Optional.empty(), Optional.empty(), Duration.ofMinutes(2)));

    /** The time that each request takes. */
    private long requestMs;

    private final BatchSender sender =
            new BatchSender(api, 120_000, () -> new RetryAge(() -> store.asked.size() * requestMs, () -> 0));

    @AfterEach
    void close() {
        api.close();
        store.close();
    }

    private static BulkItem item(String key) {
        return BulkItem.deletion("line 1", key);
    }

    private static String results(int... statuses) {
        return Arrays.stream(statuses)
                .mapToObj(status -> "{\"status\":" + status + ",\"code\":\"c" + status + "\"}")
                .collect(Collectors.joining(",", "{\"items\":[", "]}"));
    }

    /** Sends a first batch to a store of data format 5, which then gives these results. */
    private void finalized(String... results) throws InterruptedException {
        store.answers(200, results(204, 204), "Ashlar-Keyed-Items-Max", "256");
        for (String one : results) {
            store.answers(207, one, "Ashlar-Keyed-Items-Max", "256");
        }
        sender.send(TWO);
        store.asked.clear();
    }

    @Test
    void itemsHaveKeysUntilAStoreSaysThatABatchMayHaveOne() throws InterruptedException {
        store.answers(200, results(204, 204)).answers(200, results(204, 204), "Ashlar-Keyed-Items-Max", "256");

        for (int i = 0; i < 3; i++) {
            sender.send(TWO);
        }
        sender.send(List.of(item("a"), item("b").with("idempotency_key", "mine")));

        assertThat(store.asked)
                .extracting(asked -> asked.header(KEY) != null)
                .containsExactly(false, false, true, false);
        assertThat(store.asked)
                .extracting(asked -> asked.body().contains("idempotency_key"))
                .containsExactly(true, true, false, true);
    }

    @Test
    void itemsThatWereCertainlyNotAppliedGoIntoANewBatch() throws InterruptedException {
        finalized(results(204, 429), results(204));
        requestMs = RetryAge.LATE_MS;

        assertThat(sender.send(TWO)).isEmpty();

        assertThat(store.asked.getLast().body()).doesNotContain("\"a\"", "replay");
        assertThat(store.asked.getLast().header(KEY))
                .isNotEqualTo(store.asked.getFirst().header(KEY));
    }

    @Test
    void afterAnUnknownOutcomeTheWholeBatchIsRepeatedUnderItsKey() throws InterruptedException {
        finalized(results(204, 504), results(503, 429), results(503, 204));

        assertThat(sender.send(TWO)).isEmpty();

        assertThat(store.asked).hasSize(3).allSatisfy(asked -> {
            assertThat(asked.body()).isEqualTo(store.asked.getFirst().body());
            assertThat(asked.header(KEY)).isEqualTo(store.asked.getFirst().header(KEY));
        });
    }

    @Test
    void aBatchThatBecomesInvalidAfterAnUnknownOutcomeIsNotSentUnderANewKey() throws InterruptedException {
        finalized(results(504, 504));
        store.answers(400, "{\"code\":\"invalid_argument\",\"detail\":\"items[0] is too large\"}");

        List<BatchSender.Refused> refused = sender.send(TWO);

        assertThat(refused).extracting(BatchSender.Refused::code).containsExactly("invalid_argument", "timeout");
        assertThat(store.asked).hasSize(2);
    }

    @Test
    void aLateRetryOnlyAsksForTheStoredResponse() throws InterruptedException {
        finalized(results(204, 504), results(504, 504));
        requestMs = RetryAge.LATE_MS;

        List<BatchSender.Refused> refused = sender.send(TWO);

        assertThat(refused)
                .extracting(one -> one.item().key() + " " + one.code())
                .containsExactly("b timeout");
        assertThat(store.asked).hasSize(2);
        assertThat(store.asked.getLast().body()).startsWith("{\"replay\":true,");
    }

    @Test
    void beforeTheFinalizationALateRetryIsNotSent() {
        store.answers(207, results(204, 504));
        requestMs = RetryAge.LATE_MS;

        assertThatExceptionOfType(UnknownOutcomeException.class).isThrownBy(() -> sender.send(TWO));

        assertThat(store.asked).hasSize(1);
        assertThat(sender.mayHaveApplied()).isTrue();
    }
}
