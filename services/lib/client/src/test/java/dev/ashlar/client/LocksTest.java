package dev.ashlar.client;

import java.time.Duration;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(60)
class LocksTest {
    private static final Duration HOUR = Duration.ofHours(1);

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
        grantsWithOneShard();
        grantsWithSeveralShards();
        grantsWithOneShard();

        assertThat(lock().key()).isEmpty();
        assertThat(lock().key()).contains("job.lock");
        assertThat(lock().key()).isEmpty();

        assertThat(store.asked)
                .filteredOn(asked -> !asked.method().equals("GET"))
                .extracting(asked -> asked.uri().replaceFirst("\\?.*", ""))
                .containsExactly(
                        "/v1/locks/job",
                        "/v1/keyspaces/default/leases",
                        "/v1/keyspaces/default/kv/job.lock",
                        "/v1/locks/job");
    }

    private void grantsWithOneShard() {
        store.refuses(400, "invalid_argument").answers(200, "{\"fencing_token\":7}");
    }

    private void grantsWithSeveralShards() {
        store.refuses(404, "lease_not_found")
                .refuses(404, "not_found")
                .answers(201, "{\"id\":\"ff\",\"ttl_ms\":3600000}")
                .written(8);
    }

    private HeldLock lock() {
        return client.lock("job", HOUR, Duration.ZERO).orElseThrow();
    }
}
