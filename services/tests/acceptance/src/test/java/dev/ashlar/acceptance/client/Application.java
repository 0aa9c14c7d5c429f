package dev.ashlar.acceptance.client;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.AshlarClientBuilder;
import dev.ashlar.client.Election;
import dev.ashlar.client.Entry;
import dev.ashlar.client.HeldLock;
import dev.ashlar.client.PrefixCache;
import dev.ashlar.client.Registration;
import dev.ashlar.client.WriteOptions;
import dev.ashlar.client.error.AshlarException;

import static org.assertj.core.api.Assertions.assertThat;

/** An application with an election, a registration and a cache. All its keys begin with its name as a {@code {tag}}. */
public final class Application implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(3);

    private final String name;
    private final AshlarClient client;
    private final Election election;
    private final Registration registration;
    private final PrefixCache cache;

    public Application(String name, AshlarClientBuilder builder) {
        this.name = name;
        this.client = builder.build();
        this.election = client.election(key("leader"), name, TTL);
        this.registration = client.register(key("member"), name, TTL);
        this.cache = client.cache(key("config/"));
    }

    private String key(String rest) {
        return "{" + name + "}" + rest;
    }

    /** Writes one setting as the leader, and one under a lock. Then waits until the recipes work, and the cache has both. */
    public void configure(String value) {
        eventually("fenced writes", () -> {
            Optional<HeldLock> term = election.leadership();
            assertThat(term).isPresent();
            client.put(key("config/a"), value, WriteOptions.NONE.holding(term.get()));
            try (HeldLock lock =
                    client.lock(key("lock"), TTL, LocalCluster.WAIT_MAX).orElseThrow()) {
                client.put(key("config/b"), value, WriteOptions.NONE.holding(lock));
            }
        });
        awaitConfigured(value);
    }

    /** Waits until the recipes work, and the cache has what {@link #configure} wrote. Writes no key. */
    void awaitConfigured(String value) {
        awaitWorking(Map.of(key("config/a"), value, key("config/b"), value));
    }

    /** Waits until the recipes work, and the cache is empty. Writes no key. */
    void awaitEmpty() {
        awaitWorking(Map.of());
    }

    private void awaitWorking(Map<String, String> settings) {
        eventually("the recipes to work", () -> {
            assertThat(failures()).isEmpty();
            assertThat(cache.state()).isEqualTo(PrefixCache.State.CURRENT);
            assertThat(texts(cache.view().values())).isEqualTo(settings);
            assertThat(election.isLeader()).isTrue();
            assertThat(election.leader()).contains(name);
            assertThat(registration.isRegistered()).isTrue();
            assertThat(client.get(key("member")).map(Entry::text)).contains(name);
        });
    }

    /** Waits until every recipe reports a refused token, which stores also throttle. The cache must keep its view. */
    void awaitRefusal() {
        eventually("the recipes to report a refused token", () -> {
            assertThat(failures()).hasSize(3).allMatch(Application::isRefusal);
            assertThat(election.isLeader()).isFalse();
            assertThat(registration.isRegistered()).isFalse();
        });
        assertThat(cache.state()).isEqualTo(PrefixCache.State.STALE);
        assertThat(cache.view()).isNotEmpty();
    }

    private static boolean isRefusal(RuntimeException failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains("unauthenticated") || message.contains("too many invalid tokens");
    }

    private List<RuntimeException> failures() {
        return List.of(election.failure(), registration.failure(), cache.failure()).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private static Map<String, String> texts(Collection<Entry> entries) {
        Map<String, String> texts = new TreeMap<>();
        entries.forEach(entry -> texts.put(entry.key(), entry.text()));
        return texts;
    }

    private void eventually(String what, ThrowingRunnable check) {
        Awaitility.await(what + " in " + name)
                .atMost(LocalCluster.WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(AshlarException.class)
                .untilAsserted(check);
    }

    @Override
    public void close() {
        client.close();
    }
}
