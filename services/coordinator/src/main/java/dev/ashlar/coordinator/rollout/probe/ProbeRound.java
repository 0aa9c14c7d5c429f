package dev.ashlar.coordinator.rollout.probe;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.UUID;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.ashlar.coordinator.rollout.probe.StoreCalls.ErrorResponse;
import dev.ashlar.coordinator.rollout.probe.StoreCalls.Request;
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
    private boolean foundKeyspace;

    ProbeRound(StoreCalls calls, ObjectMapper json, ProbeTarget store, String keyspace) {
        this.calls = calls;
        this.json = json;
        this.store = store;
        this.keyspace = keyspace;
    }

    ProbeResult run(ProbeTarget reference) throws InterruptedException {
        KeyTableProbe keyTable = new KeyTableProbe(calls, json, reference);
        try {
            httpKeys();
            probe = "of /v1/kv";
            keyTable.check(store);
            if (store.etcdPort() != 0) {
                etcdKeys();
                etcdLeaseAndLock();
                probe = "of the keyspace default";
                keyTable.checkEtcd(store);
            }
            return ProbeResult.PASSED;
        } catch (WrongResult wrong) {
            return new ProbeResult(ProbeResult.Outcome.WRONG, probe + ": " + wrong.getMessage());
        } catch (IOException failed) {
            boolean isMissing = !foundKeyspace && failed instanceof ErrorResponse response && response.status() == 409;
            return new ProbeResult(
                    isMissing ? ProbeResult.Outcome.NO_KEYSPACE : ProbeResult.Outcome.FAILED,
                    probe + ": " + failed.getMessage());
        }
    }

    private void httpKeys() throws IOException, InterruptedException {
        String base = "/v1/keyspaces/" + keyspace;
        try (StoreCalls.Lines watch = calls.stream(http(Call.HTTP_WATCH, base + "/watch?key=" + key), "")) {
            foundKeyspace = true;
            watch.await("open");
            calls.send(http(Call.HTTP_PUT, base + "/kv/" + key), "first");
            probe = Call.HTTP_WATCH.title();
            expect(watch.await(key).replaceFirst("^data:", ""), "/value", base64("first"));
        }
        expectEqual("the value", calls.send(http(Call.HTTP_GET, base + "/kv/" + key), ""), "first");

        String swap = """
                {"if": [{"key": "%1$s", "text": "first"}], "then": [{"op": "put", "key": "%1$s", "text": "second"}]}
                """.formatted(key);
        expect(calls.send(http(Call.HTTP_TXN, base + "/txn"), swap), "/succeeded", "true");
        expect(calls.send(http(Call.HTTP_TXN, base + "/txn"), swap), "/succeeded", "false");

        String list = calls.send(http(Call.HTTP_LIST, base + "/kv?prefix=" + key), "");
        expect(list, "/items/0/value", base64("second"));
        expect(list, "/items/1/key", "");
    }

    private void etcdKeys() throws IOException, InterruptedException {
        String ofKey = "\"key\": \"" + base64(key) + "\"";
        // This read comes first: it proves that the host selects the probes' keyspace, before anything is written.
        expect(etcd(Call.ETCD_RANGE, ofKey), "/kvs/0/value", base64("second"));

        try (StoreCalls.Lines watch =
                calls.stream(etcdRequest(Call.ETCD_WATCH), "{\"create_request\": {" + ofKey + "}}")) {
            watch.await("\"created\"");
            etcd(Call.ETCD_PUT, ofKey + ", \"value\": \"" + base64("third") + "\"");
            probe = Call.ETCD_WATCH.title();
            expect(watch.await("\"events\""), "/result/events/0/kv/value", base64("third"));
        }

        String swap = """
                "compare": [{%1$s, "target": "VALUE", "value": "%2$s"}],
                "success": [{"request_put": {%1$s, "value": "%3$s"}}], "failure": [{"request_range": {%1$s}}]
                """.formatted(ofKey, base64("third"), base64("fourth"));
        expect(etcd(Call.ETCD_TXN, swap), "/succeeded", "true");
        expect(etcd(Call.ETCD_TXN, swap), "/responses/0/response_range/kvs/0/value", base64("fourth"));
    }

    private void etcdLeaseAndLock() throws IOException, InterruptedException {
        String all = "\"key\": \"" + base64(key) + "\", \"range_end\": \"" + base64(key + "~") + "\"";
        long lease =
                json.readTree(etcd(Call.ETCD_GRANT, "\"TTL\": 60")).path("ID").asLong();
        String ofLease = "\"ID\": \"" + lease + "\"";
        expect(etcd(Call.ETCD_KEEP_ALIVE, ofLease), "/result/TTL", "60");

        String lock = etcd(Call.ETCD_LOCK, "\"name\": \"" + base64(key) + "\", \"lease\": \"" + lease + "\"");
        expect(lock, "/key", base64(key + "/" + Long.toHexString(lease)));
        expect(etcd(Call.ETCD_RANGE, all), "/kvs/1/lease", Long.toString(lease));

        etcd(Call.ETCD_REVOKE, ofLease);
        expect(etcd(Call.ETCD_RANGE, all), "/count", "1");
    }

    private Request http(Call call, String uri) {
        probe = call.title();
        return Request.http(store, call, uri);
    }

    private String etcd(Call call, String fields) throws IOException, InterruptedException {
        return calls.send(etcdRequest(call), "{" + fields + "}");
    }

    private Request etcdRequest(Call call) {
        probe = call.title();
        return Request.etcd(store, call, keyspace);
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
