package dev.ashlar.coordinator.rollout.probe;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.UUID;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

import dev.ashlar.coordinator.rollout.verdict.ProbeResult;

/**
 * One round of probes at one store, which ends at its first failure. Each round has a key of its own, so a delayed
 * write of an earlier round cannot look like a wrong result.
 */
final class ProbeRound {
    private static final class WrongResult extends IOException {
        private static final long serialVersionUID = 1;

        WrongResult(String message) {
            super(message);
        }
    }

    private final StoreCalls calls;
    private final ObjectMapper json;
    private final ProbeTarget store;
    private final String keyspace;
    private final String key = UUID.randomUUID().toString();
    private String probe = "";

    ProbeRound(StoreCalls calls, ObjectMapper json, ProbeTarget store, String keyspace) {
        this.calls = calls;
        this.json = json;
        this.store = store;
        this.keyspace = keyspace;
    }

    ProbeResult run(ProbeTarget reference) throws InterruptedException {
        try {
            httpKeys();
            probe = "of /v1/kv";
            new KeyTableProbe(calls, json, reference).check(store);
            if (store.etcdPort() != 0) {
                etcdKeys();
                etcdLeaseAndLock();
            }
            return ProbeResult.PASSED;
        } catch (WrongResult wrong) {
            return new ProbeResult(ProbeResult.Outcome.WRONG, probe + ": " + wrong.getMessage());
        } catch (IOException failed) {
            return new ProbeResult(ProbeResult.Outcome.FAILED, probe + ": " + failed.getMessage());
        }
    }

    private void httpKeys() throws IOException, InterruptedException {
        String base = "/v1/keyspaces/" + keyspace;
        try (StoreCalls.Lines watch = calls.stream(http("watch", HttpMethod.GET, base + "/watch?key=" + key), "")) {
            watch.await("open");
            calls.send(http("put", HttpMethod.PUT, base + "/kv/" + key), "first");
            probe = "http watch";
            expect(watch.await(key).replaceFirst("^data:", ""), "/value", base64("first"));
        }
        expectEqual("the value", calls.send(http("get", HttpMethod.GET, base + "/kv/" + key), ""), "first");

        String swap = """
                {"if": [{"key": "%1$s", "text": "first"}], "then": [{"op": "put", "key": "%1$s", "text": "second"}]}
                """.formatted(key);
        expect(calls.send(http("txn", HttpMethod.POST, base + "/txn"), swap), "/succeeded", "true");
        expect(calls.send(http("txn", HttpMethod.POST, base + "/txn"), swap), "/succeeded", "false");

        String list = calls.send(http("list", HttpMethod.GET, base + "/kv?prefix=" + key), "");
        expect(list, "/items/0/value", base64("second"));
        expect(list, "/items/1/key", "");
    }

    private void etcdKeys() throws IOException, InterruptedException {
        String ofKey = "\"key\": \"" + base64(key) + "\"";
        // This read comes first: it proves that the host selects the probes' keyspace, before anything is written.
        expect(etcd("kv/range", ofKey), "/kvs/0/value", base64("second"));

        try (StoreCalls.Lines watch = calls.stream(etcdRequest("watch"), "{\"create_request\": {" + ofKey + "}}")) {
            watch.await("\"created\"");
            etcd("kv/put", ofKey + ", \"value\": \"" + base64("third") + "\"");
            probe = "etcd watch";
            expect(watch.await("\"events\""), "/result/events/0/kv/value", base64("third"));
        }

        String swap = """
                "compare": [{%1$s, "target": "VALUE", "value": "%2$s"}],
                "success": [{"request_put": {%1$s, "value": "%3$s"}}], "failure": [{"request_range": {%1$s}}]
                """.formatted(ofKey, base64("third"), base64("fourth"));
        expect(etcd("kv/txn", swap), "/succeeded", "true");
        expect(etcd("kv/txn", swap), "/responses/0/response_range/kvs/0/value", base64("fourth"));
    }

    private void etcdLeaseAndLock() throws IOException, InterruptedException {
        String all = "\"key\": \"" + base64(key) + "\", \"range_end\": \"" + base64(key + "~") + "\"";
        long lease =
                json.readTree(etcd("lease/grant", "\"TTL\": 60")).path("ID").asLong();
        String ofLease = "\"ID\": \"" + lease + "\"";
        expect(etcd("lease/keepalive", ofLease), "/result/TTL", "60");

        String lock = etcd("lock/lock", "\"name\": \"" + base64(key) + "\", \"lease\": \"" + lease + "\"");
        expect(lock, "/key", base64(key + "/" + Long.toHexString(lease)));
        expect(etcd("kv/range", all), "/kvs/1/lease", Long.toString(lease));

        etcd("lease/revoke", ofLease);
        expect(etcd("kv/range", all), "/count", "1");
    }

    private RequestOptions http(String name, HttpMethod method, String uri) {
        probe = "http " + name;
        return StoreCalls.request(method, store.host(), store.httpPort(), uri);
    }

    private String etcd(String call, String fields) throws IOException, InterruptedException {
        return calls.send(etcdRequest(call), "{" + fields + "}");
    }

    private RequestOptions etcdRequest(String call) {
        probe = "etcd " + call;
        return StoreCalls.request(HttpMethod.POST, store.host(), store.etcdPort(), "/v3/" + call)
                .putHeader("Host", keyspace + ":" + store.etcdPort());
    }

    private void expect(String response, String pointer, String expected) throws IOException {
        JsonNode body = json.readTree(response);
        // A stream of etcd's gateway reports an error after the status 200.
        if (body.has("error")) {
            throw new IOException(StoreCalls.excerpt(response));
        }
        expectEqual(pointer, body.at(pointer).asText(), expected);
    }

    /** The message omits what was returned, since a faulty store may have returned a user's data. */
    private static void expectEqual(String what, String actual, String expected) throws WrongResult {
        if (!actual.equals(expected)) {
            throw new WrongResult(what + (actual.isEmpty() ? " is missing" : " is not '" + expected + "'"));
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
