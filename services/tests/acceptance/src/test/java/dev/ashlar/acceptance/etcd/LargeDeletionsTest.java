package dev.ashlar.acceptance.etcd;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** S8. Regression: each of these permitted requests ended the store with {@code OutOfMemoryError}, again at each restart. */
@Tag("faults")
class LargeDeletionsTest {
    private static final int LEASES = 64;
    private static final int KEYS_PER_LEASE = 5;
    private static final String RANGE =
            "\"key\":\"%s\",\"range_end\":\"%s\"".formatted(EtcdCluster.base64("long/"), EtcdCluster.base64("long0"));

    @Test
    void aRangeOfLongKeysIsRefusedAndTheirLeasesEndTogether() throws Exception {
        try (EtcdCluster etcd = EtcdCluster.start("large-deletions", 1).finalized();
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            ServerProcess store = etcd.cluster().stores().getFirst();
            List<Callable<JsonNode>> revocations = new ArrayList<>();
            for (int lease = 1; lease <= LEASES; lease++) {
                etcd.call(store, "lease/grant", "{\"ID\":%d,\"TTL\":3600}".formatted(lease));
                for (int i = 0; i < KEYS_PER_LEASE; i++) {
                    String key = EtcdCluster.base64("long/" + lease + "/" + i + "k".repeat(100_000));
                    etcd.call(store, "kv/put", "{\"key\":\"%s\",\"lease\":%d}".formatted(key, lease));
                }
                String body = "{\"ID\":%d}".formatted(lease);
                revocations.add(() -> etcd.call(store, "lease/revoke", body));
            }

            JsonNode refusal = etcd.call(store, "kv/deleterange", "{" + RANGE + "}");

            assertThat(refusal.path("message").asText()).contains("nothing was changed. Use smaller ranges");
            assertThat(count(etcd, store)).isEqualTo(LEASES * KEYS_PER_LEASE);

            var responses = clients.invokeAll(revocations);

            assertThat(responses)
                    .extracting(response -> response.resultNow().toString())
                    .allMatch(response -> response.contains("header"));
            assertThat(count(etcd, store)).isZero();
        }
    }

    private static int count(EtcdCluster etcd, ServerProcess store) {
        JsonNode response = etcd.call(store, "kv/range", "{" + RANGE + ",\"count_only\":true}");
        assertThat(response.has("header")).as("%s", response).isTrue();
        return response.path("count").asInt();
    }
}
