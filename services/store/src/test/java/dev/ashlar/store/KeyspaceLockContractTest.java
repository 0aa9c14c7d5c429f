package dev.ashlar.store;

import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.fasterxml.jackson.databind.JsonNode;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.store.kv.row.LockKeys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The {@link LockContract} in a named keyspace, and what only a keyspace's locks have: a queue, keys and leases. */
@QuarkusTest
@QuarkusTestResource(OneStoreCluster.class)
@Tag("slow")
class KeyspaceLockContractTest extends LockContract {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String HOUR = ",\"ttl\":\"1h\"";
    private static final String FENCING = "Ashlar-Fencing";
    private static final String LEASE = "Ashlar-Lease";

    KeyspaceLockContractTest() {
        super("/v1/keyspaces/locks");
    }

    @BeforeEach
    void createKeyspace() throws Exception {
        assertThat(send("PUT", root, "").statusCode()).isEqualTo(200);
    }

    @Test
    void waitersAreServedInTheOrderOfTheirArrival() throws Exception {
        long token = token(acquire("order", "first", HOUR));
        List<String> owners = List.of("e", "b", "d", "a", "c");
        List<CompletableFuture<HttpResponse<String>>> waiting = new ArrayList<>();
        for (String owner : owners) {
            waiting.add(enqueue("order", owner));
        }

        String holder = "first";
        for (int i = 0; i < owners.size(); i++) {
            assertThat(release("order", holder).statusCode()).isEqualTo(204);
            assertProblem(acquire("order", "late", ""), 409, "locked");
            long next = token(waiting.get(i).get());

            assertThat(next).isGreaterThan(token);
            assertThat(waiting.subList(i + 1, owners.size())).noneMatch(CompletableFuture::isDone);
            token = next;
            holder = owners.get(i);
        }
    }

    @Test
    void aWaiterKeepsItsPlaceBetweenRequestsOnlyIfItAsks() throws Exception {
        token(acquire("slices", "holder", HOUR));
        assertProblem(acquire("slices", "forgetful", ",\"wait\":\"100ms\""), 409, "locked");
        assertThat(waits("slices", "forgetful")).isFalse();
        CompletableFuture<HttpResponse<String>> first = enqueue("slices", "patient");
        CompletableFuture<HttpResponse<String>> second = enqueue("slices", "later");

        // The first request keeps the lease alive, so that a slow machine cannot lose the place.
        assertProblem(
                post(root + "/locks/slices", "{\"owner\":\"patient\",\"wait\":\"100ms\"}", "Ashlar-Keep-Place", "true"),
                409,
                "locked");
        release("slices", "holder");

        token(first.get());
        assertThat(second).isNotDone();
        release("slices", "patient");
        token(second.get());
    }

    @Test
    void aPlaceThatWasKeptEndsWithAReleaseOrItsLease() throws Exception {
        token(acquire("kept", "holder", HOUR));
        for (String owner : List.of("leaves", "vanishes")) {
            await().atMost(PATIENCE).until(() -> {
                post(root + "/locks/kept", "{\"owner\":\"" + owner + "\"}", "Ashlar-Keep-Place", "true");
                return waits("kept", owner);
            });
        }

        assertProblem(release("kept", "leaves"), 409, "locked");
        assertThat(waits("kept", "leaves")).isFalse();
        release("kept", "holder");

        assertProblem(send("GET", root + "/locks/kept", null), 404, "not_found");
        assertThat(json(send("GET", root + "/locks?prefix=kept", null)).path("items"))
                .isEmpty();
        token(acquire("kept", "next", ",\"wait\":\"60s\""));
        assertThat(waits("kept", "vanishes")).isFalse();
    }

    @Test
    void aWaiterThatDisconnectsLeavesTheQueueAndLetsNobodyOvertakeTheHolder() throws Exception {
        token(acquire("gone", "holder", HOUR));
        String body = "{\"owner\":\"ghost\",\"ttl\":\"1h\",\"wait\":\"2m\"}";
        CompletableFuture<HttpResponse<String>> next;
        try (Socket ghost = new Socket(base.getHost(), base.getPort())) {
            ghost.getOutputStream()
                    .write(("POST " + root + "/locks/gone HTTP/1.1\r\nHost: x\r\nContent-Length: " + body.length()
                                    + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.US_ASCII));
            await().atMost(PATIENCE).until(() -> waits("gone", "ghost"));
            next = enqueue("gone", "next");
        }

        await().atMost(PATIENCE).until(() -> !waits("gone", "ghost"));

        assertThat(next).isNotDone();
        assertThat(release("gone", "holder").statusCode()).isEqualTo(204);
        token(next.get());
    }

    @Test
    void aWaiterWhoseLeaseEndsGetsNoLockWithoutAnEntry() throws Exception {
        token(acquire("revoked", "holder", HOUR));
        CompletableFuture<HttpResponse<String>> first = enqueue("revoked", "first");
        CompletableFuture<HttpResponse<String>> second = enqueue("revoked", "second");

        String lease = Long.toHexString(LockKeys.waitingLease("revoked", "first"));
        assertThat(send("DELETE", root + "/leases/" + lease, null).statusCode()).isEqualTo(204);
        release("revoked", "holder");

        token(second.get());
        assertThat(first).isNotDone();
        release("revoked", "second");
        token(first.get());
    }

    @Test
    void otherKeysAndLocksBelowTheNameBlockNobody() throws Exception {
        String lease =
                json(post(root + "/leases", "{\"ttl\":\"1h\"}")).path("id").asText();
        assertThat(send("PUT", root + "/kv/nest/1", "data").statusCode()).isEqualTo(201);
        assertThat(send("PUT", root + "/kv/nest/abc?lease=" + lease, "member").statusCode())
                .isEqualTo(201);
        token(acquire("nest/1", "inner", HOUR));

        token(acquire("nest", "outer", HOUR));

        token(acquire("nest/2", "inner", HOUR));
        assertThat(json(send("GET", root + "/locks?prefix=nest", null)).findValuesAsText("name"))
                .containsExactly("nest", "nest/1", "nest/2");
        release("nest", "outer");
        assertThat(send("GET", root + "/kv/nest/1", null).body()).isEqualTo("data");
        assertProblem(acquire("nest/1", "other", ""), 409, "locked");
    }

    @Test
    void aNameMayLookLikeAPath() throws Exception {
        HttpResponse<String> held = acquire("a//b/../c;d", "me", "");

        assertThat(json(held).path("name").asText()).isEqualTo("a//b/../c;d");
        assertProblem(acquire("../txn", "me", ""), 400, "invalid_argument");
        token(acquire("n".repeat(LockKeys.NAME_BYTES_MAX), "me", ""));
        assertProblem(acquire("n".repeat(LockKeys.NAME_BYTES_MAX + 1), "me", ""), 414, "key_too_long");
    }

    @Test
    void theResponseNamesTheKeyOfTheLock() throws Exception {
        JsonNode held = json(acquire("named", "me", ",\"ttl\":\"60001ms\""));

        HttpResponse<String> key = send("GET", root + "/kv/" + held.path("key").asText(), null);
        assertThat(key.body())
                .isEqualTo(held.path("text").asText())
                .matches("\\{\"owner\":\"me\",\"id\":\"[0-9a-f-]{36}\"}");
        assertThat(header(key, "ETag")).isEqualTo("\"" + held.path("fencing_token") + "\"");
        assertThat(header(key, LEASE)).isEqualTo(held.path("lease").asText());
        assertThat(held.path("ttl_ms").asLong()).isEqualTo(61_000);
    }

    @Test
    void aKeyThatIsNoLockIsNeitherTakenNorAFence() throws Exception {
        long revision = json(send("PUT", root + "/kv/yarn.lock", "{\"owner\":\"me\"}"))
                .path("revision")
                .asLong();

        assertProblem(acquire("yarn", "me", ""), 409, "conflict");
        assertProblem(release("yarn", "me"), 409, "conflict");
        assertProblem(send("PUT", root + "/kv/x", "", FENCING, "yarn=" + revision), 412, "fenced");
        assertProblem(post(root + "/locks/yarn", "{\"owner\":\"me\"}", FENCING, "yarn=" + revision), 412, "fenced");
        assertProblem(send("DELETE", root + "/locks/yarn?owner=me", null, FENCING, "yarn=" + revision), 412, "fenced");
    }

    @Test
    void aLongerTtlMovesBothKeysAndKeepsTheToken() throws Exception {
        JsonNode first = json(acquire("longer", "me", ",\"ttl\":\"5m\""));
        String fence = "longer=" + first.path("fencing_token");
        CompletableFuture<HttpResponse<String>> waiting = enqueue("longer", "next");

        JsonNode longer = json(post(root + "/locks/longer", "{\"owner\":\"me\"" + HOUR + "}", FENCING, fence));

        assertThat(longer.path("fencing_token")).isEqualTo(first.path("fencing_token"));
        assertThat(longer.path("text")).isEqualTo(first.path("text"));
        assertThat(longer.path("ttl_ms").asLong()).isEqualTo(3_600_000);
        assertThat(json(send("GET", root + "/leases/" + longer.path("lease").asText() + "?keys", null))
                        .path("keys"))
                .hasSize(2);
        assertProblem(send("GET", root + "/leases/" + first.path("lease").asText(), null), 404, "lease_not_found");
        assertThat(send("PUT", root + "/kv/longer-state", "", FENCING, fence).statusCode())
                .isEqualTo(201);
        assertThat(json(acquire("longer", "me", ",\"ttl\":\"5s\""))
                        .path("ttl_ms")
                        .asLong())
                .isEqualTo(3_600_000);
        assertThat(waiting).isNotDone();
        release("longer", "me");
        token(waiting.get());
    }

    @Test
    void aPutWithALeaseIsFencedToo() throws Exception {
        String put = root + "/kv/leased?lease="
                + json(post(root + "/leases", "{\"ttl\":\"1h\"}")).path("id").asText();
        JsonNode held = json(acquire("of-leased", "me", HOUR));
        String fence = "of-leased=" + held.path("fencing_token");

        assertThat(send(
                                "PUT",
                                put,
                                "1",
                                FENCING,
                                fence,
                                LEASE,
                                held.path("lease").asText())
                        .statusCode())
                .isEqualTo(201);
        assertProblem(send("PUT", put, "2", FENCING, fence, "If-None-Match", "*"), 412, "exists");
        assertProblem(send("PUT", put, "3", FENCING, fence, LEASE, "1"), 412, "fenced");
        release("of-leased", "me");
        assertProblem(send("PUT", put, "4", FENCING, fence), 412, "fenced");

        assertThat(send("GET", root + "/kv/leased", null).body()).isEqualTo("1");
    }

    /** Regression: the put succeeded, and its key had no lease. */
    @Test
    void aLeaseWithoutAFenceIsRefused() throws Exception {
        String lease =
                json(post(root + "/leases", "{\"ttl\":\"1h\"}")).path("id").asText();

        assertProblem(send("PUT", root + "/kv/unfenced", "1", LEASE, lease), 400, "invalid_argument");
        assertProblem(send("DELETE", root + "/kv?prefix=unfenced", null, LEASE, lease), 400, "invalid_argument");

        assertProblem(send("GET", root + "/kv/unfenced", null), 404, "not_found");
    }

    @Test
    void theLeaseTellsTheEqualTokensOfARecreatedKeyspaceApart() throws Exception {
        String keyspace = "/v1/keyspaces/recreated";
        String owner = "{\"owner\":\"me\"" + HOUR + "}";
        send("PUT", keyspace, "");
        JsonNode old = json(post(keyspace + "/locks/l", owner));
        assertThat(send("DELETE", keyspace, null).statusCode()).isEqualTo(204);
        await().atMost(PATIENCE).until(() -> send("PUT", keyspace, "").statusCode() == 200);
        JsonNode now = json(post(keyspace + "/locks/l", owner));
        assertThat(now.path("fencing_token")).isEqualTo(old.path("fencing_token"));
        String[] stale = {
            FENCING, "l=" + old.path("fencing_token"), LEASE, old.path("lease").asText()
        };

        assertProblem(send("PUT", keyspace + "/kv/k", "", stale), 412, "fenced");
        assertProblem(post(keyspace + "/locks/l", owner, stale), 412, "fenced");
        assertProblem(send("DELETE", keyspace + "/locks/l?owner=me", null, stale), 412, "fenced");

        assertThat(send(
                                "PUT",
                                keyspace + "/kv/k",
                                "",
                                FENCING,
                                stale[1],
                                LEASE,
                                now.path("lease").asText())
                        .statusCode())
                .isEqualTo(201);
        assertProblem(send("PUT", keyspace + "/kv/k", "", FENCING, stale[1], LEASE, "0"), 400, "invalid_argument");
    }

    @Test
    void aFullKeyspaceRenewsAndReleasesButGrantsNoLock() throws Exception {
        String keyspace = "/v1/keyspaces/full-of-locks";
        String owner = "{\"owner\":\"me\"" + HOUR + "}";
        send("PUT", keyspace, "");
        long token = token(post(keyspace + "/locks/held", owner));
        send("PUT", keyspace + "/kv/ballast", "x".repeat(1 << 20));
        assertThat(send("PUT", keyspace + "?quota_bytes=" + (1 << 20), "").statusCode())
                .isEqualTo(200);

        assertProblem(post(keyspace + "/locks/other", owner), 507, "keyspace_full");
        assertThat(token(post(keyspace + "/locks/held", owner, FENCING, "held=" + token)))
                .isEqualTo(token);
        assertThat(send("DELETE", keyspace + "/locks/held?owner=me", null).statusCode())
                .isEqualTo(204);
    }

    @Test
    void aFencedRenewalIsExemptFromTheRateLimit() throws Exception {
        String keyspace = "/v1/keyspaces/slow-locks";
        String owner = "{\"owner\":\"me\"" + HOUR + "}";
        send("PUT", keyspace, "");
        long token = token(post(keyspace + "/locks/held", owner));
        send("PUT", keyspace + "?requests_per_s=1", "");
        await().atMost(PATIENCE)
                .until(() -> send("GET", keyspace + "/locks/held", null).statusCode() == 429);

        for (int i = 0; i < 10; i++) {
            token(post(keyspace + "/locks/held", owner, FENCING, "held=" + token));
        }
    }

    /** Begins to wait for a lock, and returns once the owner has its entry. */
    private CompletableFuture<HttpResponse<String>> enqueue(String name, String owner) {
        CompletableFuture<HttpResponse<String>> waiting = CLIENT.sendAsync(
                HttpRequest.newBuilder(base.resolve(root + "/locks/" + name))
                        .POST(BodyPublishers.ofString("{\"owner\":\"" + owner + "\",\"wait\":\"2m\"" + HOUR + "}"))
                        .build(),
                BodyHandlers.ofString());
        await().atMost(PATIENCE).until(() -> waits(name, owner));
        return waiting;
    }

    private boolean waits(String name, String owner) throws Exception {
        String entry = LockKeys.entryOf(name, LockKeys.waitingLease(name, owner));
        return send("GET", root + "/kv/" + entry, null).statusCode() == 200;
    }
}
