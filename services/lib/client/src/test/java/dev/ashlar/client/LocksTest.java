package dev.ashlar.client;

import java.time.Duration;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.ashlar.client.ScriptedStore.Asked;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Timeout(60)
class LocksTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String OF_KEY_TABLE = "{\"fencing_token\":7,\"ttl_ms\":3600000}";
    private static final String OF_KEYSPACE = """
            {"fencing_token":8,"ttl_ms":3600000,"lease":"00000000000000ff","key":"job.lock","text":"held"}""";

    private final ScriptedStore store = new ScriptedStore();
    private final AshlarClient client = AshlarClient.builder()
            .endpoints(store.url())
            .keyspace("default")
            .toLeaders(false)
            .build();

    @AfterEach
    void close() {
        client.close();
        store.close();
    }

    /** A restore can change the number of shards while the client runs. */
    @Test
    void theKeyspaceDefaultHasTheLocksOfItsPresentNumberOfShards() {
        store.answers(200, OF_KEY_TABLE).answers(200, OF_KEYSPACE).answers(200, OF_KEY_TABLE);

        assertThat(lock().key()).isEmpty();
        assertThat(lock().key()).contains("job.lock");
        assertThat(lock().key()).isEmpty();

        assertThat(store.asked).hasSize(3).extracting(Asked::uri).containsOnly("/v1/keyspaces/default/locks/job");
    }

    @Test
    void aHoldHasTheTtlAndTheTextThatTheStoreReports() {
        store.answers(200, OF_KEYSPACE);

        HeldLock lock =
                client.lock("job", Duration.ofMinutes(10), Duration.ZERO).orElseThrow();

        assertThat(lock.ttl()).isEqualTo(HOUR);
        assertThat(lock.keyText()).contains("held");
    }

    @Test
    void everyFencedRequestOfAHoldNamesItsLeaseAndABareFenceDoesNot() {
        store.on("POST", 200, OF_KEYSPACE).on("PUT", 201, "{\"revision\":9}").on("DELETE", 204, "");
        HeldLock lock = lock();
        store.asked.clear();

        lock.renew();
        client.put("k", "v", WriteOptions.NONE.holding(lock).ttl(HOUR));
        client.put("k", "v", WriteOptions.NONE.holding(lock).lease("ee"));
        lock.release();
        client.put("k", "v", WriteOptions.NONE.holding(lock).holding(new Fence("other", 3)));

        String own = "job=8 00000000000000ff";
        assertThat(store.asked)
                .extracting(asked -> asked.header("Ashlar-fencing") + " " + asked.header("Ashlar-lease"))
                .containsExactly(own, own, own, own, "other=3 ");
    }

    @Test
    void aWaiterKeepsItsPlaceUnlessItsWaitEnds() {
        store.refuses(409, "locked").answers(200, OF_KEYSPACE).refuses(409, "locked");

        assertThat(client.lock("job", HOUR, HOUR)).isPresent();
        assertThat(client.lock("job", HOUR, Duration.ofSeconds(1))).isEmpty();

        assertThat(store.asked)
                .extracting(asked -> asked.header("Ashlar-keep-place"))
                .containsExactly("true", "true", "");
    }

    @Test
    void aCandidateKeepsItsPlaceFromOneWaitToTheNext() {
        store.refuses(409, "locked");

        try (AshlarClient patient = AshlarClient.builder()
                .endpoints(store.url())
                .timeout(HOUR)
                .toLeaders(false)
                .build()) {
            var _ = patient.election("job", "a", HOUR);

            await().atMost(Duration.ofSeconds(40)).until(() -> !store.asked.isEmpty());
            assertThat(store.asked.getFirst().header("Ashlar-keep-place")).isEqualTo("true");
        }
    }

    @Test
    void theRefusalOfAnOlderStoreAdvisesTheUpgrade() {
        store.answers(400, """
                {"code":"invalid_argument",
                 "detail":"locks and fencing tokens of the HTTP API belong to no keyspace. Nothing was changed"}""");

        assertThatThrownBy(this::lock).hasMessageContainingAll("upgrade the stores", "ashlar finalize");
    }

    private HeldLock lock() {
        return client.lock("job", HOUR, Duration.ZERO).orElseThrow();
    }
}
