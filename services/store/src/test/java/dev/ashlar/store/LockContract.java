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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;

import dev.ashlar.raft.Command;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Locks and {@code Ashlar-Fencing} of one store, as they behave below every base URL. */
abstract class LockContract extends Contract {
    final String root;

    LockContract(String root) {
        this.root = root;
    }

    HttpResponse<String> acquire(String name, String owner, String more) throws Exception {
        return post(root + "/locks/" + name, "{\"owner\":\"%s\"%s}".formatted(owner, more));
    }

    HttpResponse<String> release(String name, String owner) throws Exception {
        return send("DELETE", root + "/locks/" + name, "{\"owner\":\"%s\"}".formatted(owner));
    }

    static long token(HttpResponse<String> held) throws Exception {
        assertThat(held.statusCode()).as(held.body()).isEqualTo(200);
        return json(held).path("fencing_token").asLong();
    }

    @Test
    void theHeldLocksAreListedInOrder() throws Exception {
        for (String name : new String[] {"list/b", "list/ü", "list/a", "other"}) {
            acquire(name, "me", "");
        }
        release("list/b", "me");
        JsonNode all = json(send("GET", root + "/locks?prefix=list/", null));
        assertThat(all.path("items").findValuesAsText("name")).containsExactly("list/a", "list/ü");
        assertThat(all.path("items").path(0).path("expires_in_ms").asLong()).isBetween(1L, 30_000L);
        assertThat(all.path("more").asBoolean()).isFalse();
        JsonNode first = json(send("GET", root + "/locks?prefix=list/&limit=1", null));
        assertThat(first.path("items").findValuesAsText("name")).containsExactly("list/a");
        assertThat(first.path("more").asBoolean()).isTrue();
        assertProblem(send("GET", root + "/locks?limit=1001", null), 400, "invalid_argument");
        assertProblem(post(root + "/locks", "{}"), 405, "method_not_allowed");
    }

    @Test
    void aFencedRenewalOrReleaseAppliesOnlyToItsOwnHold() throws Exception {
        String path = root + "/locks/again";
        String owner = "{\"owner\":\"a\"}";
        String old = "again=" + token(acquire("again", "a", ""));
        assertThat(send("DELETE", path, owner, "Ashlar-Fencing", old).statusCode())
                .isEqualTo(204);
        assertProblem(send("POST", path, "{\"owner\":\"a\",\"wait\":\"1m\"}", "Ashlar-Fencing", old), 412, "fenced");
        long current = token(send("POST", path, owner, "Ashlar-Fencing", "another=1"));

        assertProblem(send("POST", path, owner, "Ashlar-Fencing", old), 412, "fenced");
        assertProblem(send("DELETE", path, owner, "Ashlar-Fencing", old), 412, "fenced");
        assertProblem(send("DELETE", path + "?owner=a", "", "Ashlar-Fencing", old), 412, "fenced");

        assertThat(token(send("POST", path, owner, "Ashlar-Fencing", "again=" + current)))
                .isEqualTo(current);
    }

    @Test
    void oneOwnerHoldsALockUntilItIsReleased() throws Exception {
        HttpResponse<String> first = acquire("jobs/7", "a", ",\"ttl\":\"30s\"");
        long token = token(first);
        assertThat(json(first).path("acquired").asBoolean()).isTrue();
        assertThat(json(first).path("name").asText()).isEqualTo("jobs/7");
        HttpResponse<String> renewed = acquire("jobs%2F7", "a", "");
        assertThat(token(renewed)).isEqualTo(token);
        assertThat(json(renewed).path("acquired").asBoolean()).isFalse();

        HttpResponse<String> refused = acquire("jobs/7", "b", "");
        assertProblem(refused, 409, "locked");
        JsonNode holder = json(refused);
        assertThat(holder.path("owner").asText()).isEqualTo("a");
        assertThat(holder.path("fencing_token").asLong()).isEqualTo(token);
        assertThat(holder.path("expires_in_ms").asLong()).isBetween(1L, 30_000L);
        assertThat(Integer.parseInt(header(refused, "Retry-After"))).isBetween(1, 30);
        assertProblem(release("jobs/7", "b"), 409, "locked");
        HttpResponse<String> ofNobody = send("DELETE", root + "/locks/jobs/7", "");
        assertProblem(ofNobody, 400, "invalid_argument");
        assertThat(ofNobody.body()).contains("?owner=");

        HttpResponse<String> read = send("GET", root + "/locks/jobs/7", "");
        assertThat(read.statusCode()).as(read.body()).isEqualTo(200);
        assertThat(json(read).path("name").asText()).isEqualTo("jobs/7");
        assertThat(json(read).path("owner").asText()).isEqualTo("a");
        assertThat(json(read).path("fencing_token").asLong()).isEqualTo(token);
        assertThat(json(read).path("expires_in_ms").asLong()).isBetween(1L, 30_000L);

        assertThat(release("jobs/7", "a").statusCode()).isEqualTo(204);
        assertProblem(send("GET", root + "/locks/jobs/7", ""), 404, "not_found");
        assertProblem(release("jobs/7", "a"), 404, "not_found");
        assertThat(token(acquire("jobs/7", "b", ""))).isGreaterThan(token);
    }

    @Test
    void whoWaitsGetsItWhenItIsReleased() throws Exception {
        acquire("wait", "a", "");
        assertProblem(acquire("wait", "b", ",\"wait\":\"1s\""), 409, "locked");
        CompletableFuture<HttpResponse<String>> waiting = CLIENT.sendAsync(
                HttpRequest.newBuilder(base.resolve(root + "/locks/wait"))
                        .POST(BodyPublishers.ofString("{\"owner\":\"b\",\"wait\":\"60s\"}"))
                        .build(),
                BodyHandlers.ofString());
        release("wait", "a");
        assertThat(waiting.get().statusCode()).isEqualTo(200);
        assertProblem(acquire("wait", "a", ""), 409, "locked");
    }

    @Test
    void whoWaitsGetsItWhenItsTimeRunsOut() throws Exception {
        long token = token(acquire("ttl", "a", ",\"ttl\":\"1s\""));
        HttpResponse<String> next = acquire("ttl", "b", ",\"wait\":\"60s\"");
        assertThat(token(next)).isGreaterThan(token);
    }

    /**
     * Regression: a lock acquired for a client that had gone was released, although the same owner had come back and
     * held it.
     */
    @Test
    void aRequestThatItsClientAbandonedFreesNothingOfTheSameOwner() throws Exception {
        int locks = 20;
        String body = "{\"owner\":\"a\",\"ttl\":\"1h\"}";
        CountDownLatch go = new CountDownLatch(1);
        List<CompletableFuture<HttpResponse<String>>> retries = new ArrayList<>();
        // While this write is told its outcome, nothing of any shard is applied: the requests wait in the store.
        replicas.of(0)
                .group()
                .submit(KvSubmission.of(
                        new KvCommand.Delete("none", Precondition.NONE), 1, Optional.empty(), new KvCallback() {
                            @Override
                            public void applied(KvResult result) {
                                await().atMost(Duration.ofSeconds(30)).until(() -> go.getCount() == 0);
                            }

                            @Override
                            public void failed(Command.Failure failure) {}
                        }));
        try {
            for (int i = 0; i < locks; i++) {
                try (Socket abandoned = new Socket(base.getHost(), base.getPort())) {
                    abandoned
                            .getOutputStream()
                            .write(("POST " + root + "/locks/left-" + i + " HTTP/1.1\r\nHost: x\r\nContent-Length: "
                                            + body.length() + "\r\n\r\n" + body)
                                    .getBytes(StandardCharsets.US_ASCII));
                }
            }
            for (int i = 0; i < locks; i++) {
                retries.add(CLIENT.sendAsync(
                        HttpRequest.newBuilder(base.resolve(root + "/locks/left-" + i))
                                .POST(BodyPublishers.ofString(body))
                                .build(),
                        BodyHandlers.ofString()));
            }
            for (int i = 0; i < 3; i++) {
                send("GET", root + "/kv/none?consistency=stale", null);
            }
        } finally {
            go.countDown();
        }
        for (CompletableFuture<HttpResponse<String>> retry : retries) {
            token(retry.get());
        }
        for (int i = 0; i < locks; i++) {
            assertProblem(acquire("left-" + i, "b", ""), 409, "locked");
        }
    }

    @Test
    void aLockOfAnyNameFencesAWrite() throws Exception {
        HttpResponse<String> held = post(root + "/locks/%7Bf%7D%E9%94%81%20%3D", "{\"owner\":\"a\"}");
        long token = json(held).path("fencing_token").asLong();
        assertThat(send("PUT", root + "/kv/%7Bf%7Dany", "1", "Ashlar-Fencing", "UTF-8''%7Bf%7D%E9%94%81%20%3D=" + token)
                        .statusCode())
                .isEqualTo(201);
        assertThat(send("DELETE", root + "/locks/%7Bf%7D%E9%94%81%20%3D?owner=a", null)
                        .statusCode())
                .isEqualTo(204);
    }

    @Test
    void aFenceLetsTheHolderWriteAndNobodyElse() throws Exception {
        String lock = "%7Bf%7Dlock";
        long old = token(acquire(lock, "a", ""));
        assertThat(send("PUT", root + "/kv/%7Bf%7Dk", "1", "Ashlar-Fencing", "{f}lock=" + old)
                        .statusCode())
                .isEqualTo(201);
        release(lock, "a");
        long now = token(acquire(lock, "b", ""));
        String oldFence = "{f}lock=" + old;
        assertProblem(send("PUT", root + "/kv/%7Bf%7Dk", "2", "Ashlar-Fencing", oldFence), 412, "fenced");
        assertProblem(send("DELETE", root + "/kv/%7Bf%7Dk", null, "Ashlar-Fencing", oldFence), 412, "fenced");
        String txn = "{\"then\":[{\"op\":\"put\",\"key\":\"{f}k\",\"text\":\"3\"}]}";
        assertProblem(post(root + "/txn", txn, "Ashlar-Fencing", oldFence), 412, "fenced");
        HttpResponse<String> batch = post(
                root + "/batch",
                "{\"items\":[{\"op\":\"put\",\"key\":\"{f}k\",\"text\":\"4\"}]}",
                "Ashlar-Fencing",
                oldFence);
        assertThat(batch.statusCode()).isEqualTo(207);
        assertThat(batch.body()).contains("\"code\":\"fenced\"");
        assertThat(send("GET", root + "/kv/%7Bf%7Dk", null).body()).isEqualTo("1");
        assertThat(post(root + "/txn", txn, "Ashlar-Fencing", "{f}lock=" + now).statusCode())
                .isEqualTo(200);
        assertThat(send("GET", root + "/kv/%7Bf%7Dk", null).body()).isEqualTo("3");
    }

    @Test
    void badRequestsAreRefused() throws Exception {
        assertProblem(post(root + "/locks/x", ""), 400, "invalid_argument");
        assertProblem(post(root + "/locks/x", "{}"), 400, "invalid_argument");
        assertProblem(acquire("x", "", ""), 400, "invalid_argument");
        assertProblem(acquire("x", "o".repeat(257), ""), 400, "invalid_argument");
        assertProblem(acquire("x", "a", ",\"ttl\":\"10ms\""), 400, "invalid_argument");
        assertProblem(acquire("x", "a", ",\"ttl\":\"2h\""), 400, "invalid_argument");
        assertProblem(acquire("x", "a", ",\"wait\":\"3m\""), 400, "invalid_argument");
        assertProblem(acquire("", "a", ""), 400, "invalid_argument");
        assertProblem(acquire("k".repeat(1025), "a", ""), 414, "key_too_long");
        assertProblem(
                post(root + "/locks/x", "{\"owner\":\"a\"}", "Ashlar-Keep-Place", "yes"), 400, "invalid_argument");
        assertProblem(send("DELETE", root + "/locks/x?owner=a", null, "Ashlar-Force", "1"), 400, "invalid_argument");
        assertProblem(send("PUT", root + "/locks/x", ""), 405, "method_not_allowed");
        assertProblem(send("PUT", root + "/kv/x", "v", "Ashlar-Fencing", "x"), 400, "invalid_argument");
        assertProblem(send("PUT", root + "/kv/x", "v", "Ashlar-Fencing", "x=0"), 400, "invalid_argument");
    }
}
