package dev.ashlar.acceptance.release;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.client.Application;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.HeldLock;
import dev.ashlar.launch.Programs;

import static dev.ashlar.acceptance.release.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/** An application may get the new Java client before its cluster is upgraded. */
class RecipesOnLastReleaseTest {
    @Test
    @Tag("release")
    void theRecipesWork() {
        Settings released = new Settings() {
            @Override
            public void apply(String name, Map<String, String> environment) {}

            @Override
            public Programs build() {
                return Release.LAST.services();
            }
        };
        try (LocalCluster cluster = LocalCluster.start("recipes-release", new ClusterSize(1, 1, 1), released)) {
            String url = cluster.stores().getFirst().ports().url();
            eventually("the keyspace", () -> new Http(url, "")
                    .send("PUT", "/v1/keyspaces/team", "")
                    .is(200));

            try (Application kv = new Application("kv", AshlarClient.builder().endpoints(url))) {
                kv.configure("first");
            }
            for (String keyspace : List.of("default", "team")) {
                try (Application application = new Application(
                        keyspace, AshlarClient.builder().endpoints(url).keyspace(keyspace))) {
                    application.configure("first");
                }
            }
            checkExpiredHandles(cluster, url);
        }
    }

    private static void checkExpiredHandles(LocalCluster cluster, String url) {
        try (AshlarClient client = AshlarClient.builder().endpoints(url).build()) {
            HeldLock renewed = lock(client, Duration.ofSeconds(1));
            HeldLock released = lock(client, Duration.ofSeconds(1));
            cluster.await("the lock to expire", () -> client.lockHolder("job").isEmpty());
            HeldLock next = lock(client, Duration.ofHours(1));

            assertThat(renewed.renew()).isFalse();
            assertThat(released.release()).isFalse();

            assertThat(client.lockHolder("job").orElseThrow().fencingToken()).isEqualTo(next.fencingToken());
        }
    }

    private static HeldLock lock(AshlarClient client, Duration ttl) {
        return client.lock("job", "pod-1", ttl, Duration.ZERO).orElseThrow();
    }
}
