package dev.ashlar.acceptance.etcd;

import java.util.concurrent.atomic.AtomicReference;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** A rollout that turns etcd's port on, while only the first store has it. */
@Tag("faults")
class EtcdPortCanaryTest {
    @Test
    void theKeysOfTheHttpApiAreThereWhileAStoreWithoutThePortLeads() {
        try (EtcdCluster etcd = EtcdCluster.startCanary("etcd-canary")) {
            ServerProcess canary = etcd.cluster().stores().getLast();
            etcd.cluster().await("the first key", () -> cli(etcd, "put", "old", "value") == 0);
            etcd.lead(etcd.cluster().stores().getFirst());
            AtomicReference<JsonNode> first = new AtomicReference<>();

            etcd.cluster().await("an answer", () -> first.updateAndGet(
                            refused -> etcd.call(canary, "kv/range", "{\"key\":\"b2xk\"}"))
                    .has("header"));

            assertThat(first.get().path("count").asInt()).isEqualTo(1);
        }
    }

    private static int cli(EtcdCluster etcd, Object... arguments) {
        return AshlarCli.run(etcd.cluster(), arguments).exit();
    }
}
