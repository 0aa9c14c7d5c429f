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
import dev.ashlar.client.Fence;
import dev.ashlar.client.HeldLock;
import dev.ashlar.client.Registration;
import dev.ashlar.client.WriteOptions;
import dev.ashlar.launch.Programs;

import static dev.ashlar.acceptance.release.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/** An application may get the new Java client before its cluster is upgraded, unless it names a keyspace. */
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
            checkRenewalsByPuts(cluster, url);
            checkAdviceInAKeyspace(cluster, url);
            checkExpiredHandles(cluster, url);
        }
    }

    private static void checkRenewalsByPuts(LocalCluster cluster, String url) {
        try (AshlarClient client = AshlarClient.builder().endpoints(url).build()) {
            Registration registration = client.register("renewed", "a:80", Duration.ofSeconds(3));

            cluster.await("two renewals", () -> client.history("renewed", 3).size() == 3);
            cluster.await("the registration", registration::isRegistered);
        }
    }

    private static void checkAdviceInAKeyspace(LocalCluster cluster, String url) {
        try (AshlarClient team =
                AshlarClient.builder().endpoints(url).keyspace("team").build()) {
            Registration registration = team.register("member", "", Duration.ofHours(1));
            cluster.await("the refusal", () -> registration.failure().isPresent());

            assertThat(List.of(
                            registration.failure().orElseThrow(),
                            catchThrowable(() -> lock(team, Duration.ofHours(1))),
                            catchThrowable(() -> team.put("a", "1", WriteOptions.NONE.holding(new Fence("job", 1)))),
                            catchThrowable(() -> team.history("a", 1))))
                    .allSatisfy(refusal ->
                            assertThat(refusal).hasMessageContainingAll("upgrade the stores", "ashlar finalize"));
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
