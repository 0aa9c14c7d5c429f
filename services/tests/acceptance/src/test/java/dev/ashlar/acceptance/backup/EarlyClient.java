package dev.ashlar.acceptance.backup;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import com.fasterxml.jackson.databind.JsonNode;
import org.awaitility.Awaitility;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.etcd.HostClient;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * An application that polls a cluster throughout its restore. It records every response that a cluster with the saved
 * data would not give: a missing key, an empty list, or a fencing token that the saved cluster has used.
 */
final class EarlyClient implements AutoCloseable {
    private static final long POLL_MS = 100;
    private static final int UNAVAILABLE = 14;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final List<String> wrong = new CopyOnWriteArrayList<>();
    private final AtomicInteger refusedRounds = new AtomicInteger();
    private final AtomicInteger servedRounds = new AtomicInteger();
    private final BothApis store;
    private final long savedToken;

    /** Returns after its first refusal. The saved data must be that of {@link #save}. */
    EarlyClient(BothApis store, long savedToken) {
        this.store = store;
        this.savedToken = savedToken;
        var unused = thread.scheduleWithFixedDelay(this::poll, 0, POLL_MS, TimeUnit.MILLISECONDS);
        await("a refusal", refusedRounds);
    }

    /** Writes the keys that the client reads, and returns a fencing token. */
    static long save(BothApis store) {
        store.http().send("PUT", "/v1/keyspaces/app?quota_bytes=9000000", "").is(200);
        store.put("/v1/kv/config/mode", "production");
        List.of("default", "app").forEach(keyspace -> store.etcdPut(keyspace, "config/etcd", "production", 0));
        return store.lock("saved");
    }

    private void poll() {
        try {
            boolean isServed = isServed("GET", "/v1/kv/config/mode", "", "production");
            isServed &= isServed("GET", "/v1/kv?prefix=config/", "", "config/mode");
            isServed &= isServed("GET", "/v1/keyspaces/app/kv/config/etcd", "", "production");
            isServed &= isServed("POST", "/v1/locks/leader", "{\"owner\":\"early\",\"ttl\":\"1h\"}", "fencing_token");
            isServed &= isServedByEtcd("default");
            isServed &= isServedByEtcd("app");
            (isServed ? servedRounds : refusedRounds).incrementAndGet();
        } catch (UncheckedIOException | NoSuchElementException storeWasKilled) {
            refusedRounds.incrementAndGet();
        } catch (RuntimeException | AssertionError unexpected) {
            // The executor would end the polling in silence.
            wrong.add(unexpected.toString());
        }
    }

    private boolean isServed(String method, String path, String body, String expected) {
        Http.Response response = store.http().send(method, path, body);
        if (response.status() == 503 || response.status() == 504) {
            return false;
        }
        if (response.status() != 200
                || !response.body().contains(expected)
                || (path.contains("/locks/") && response.json().path(expected).asLong() <= savedToken)) {
            wrong.add(method + " " + path + ": " + response.status() + " " + response.body());
        }
        return true;
    }

    private boolean isServedByEtcd(String keyspace) {
        JsonNode response =
                store.tryEtcd(new HostClient(keyspace), "kv/range", Map.of("key", BothApis.base64("config/etcd")));
        if (response.path("code").asInt() == UNAVAILABLE) {
            return false;
        }
        if (response.path("kvs").isEmpty()) {
            wrong.add("a range in " + keyspace + ": " + response);
        }
        return true;
    }

    /** Waits until all its requests are served, and checks every response so far. */
    void checkServed() {
        assertThat(wrong).isEmpty();
        await("the restored keys", servedRounds);
        assertThat(wrong).isEmpty();
    }

    private static void await(String what, AtomicInteger rounds) {
        Awaitility.await(what)
                .atMost(LocalCluster.WAIT_MAX)
                .pollInterval(Duration.ofMillis(POLL_MS))
                .until(() -> rounds.get() > 0);
    }

    @Override
    public void close() {
        thread.close();
    }
}
