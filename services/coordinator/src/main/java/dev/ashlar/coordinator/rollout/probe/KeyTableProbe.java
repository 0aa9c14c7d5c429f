package dev.ashlar.coordinator.rollout.probe;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.http.HttpMethod;

/** The probe of {@code /v1/kv}, which has users' keys and is only read: a key that an old store lists must be found. */
record KeyTableProbe(StoreCalls calls, ObjectMapper json, ProbeTarget reference) {
    private record Version(String key, long revision) {}

    void check(ProbeTarget store) throws IOException, InterruptedException {
        boolean listsKeys = firstKey(store).isPresent();
        Optional<Version> expected = firstKeyOfReference();
        if (expected.isEmpty()) {
            return;
        }
        boolean found = (listsKeys || firstKey(store).isPresent()) && gets(store, expected.get());
        // Clients may have deleted the key meanwhile. The message omits it, since it goes to Kubernetes.
        if (!found && expected.equals(firstKeyOfReference())) {
            throw new IOException("a list or a get did not return a key that exists");
        }
    }

    private boolean gets(ProbeTarget store, Version version) throws InterruptedException {
        try {
            get(
                    store,
                    "/"
                            + URLEncoder.encode(version.key(), StandardCharsets.UTF_8)
                                    .replace("+", "%20"));
            return true;
        } catch (IOException failed) {
            return false;
        }
    }

    /** A failure of the reference shows in its own round, and is no fault of the probed store. */
    private Optional<Version> firstKeyOfReference() throws InterruptedException {
        try {
            return firstKey(reference);
        } catch (IOException failed) {
            return Optional.empty();
        }
    }

    private Optional<Version> firstKey(ProbeTarget store) throws IOException, InterruptedException {
        return json.readTree(get(store, "?keys_only=true&limit=1"))
                .path("items")
                .valueStream()
                .map(item -> new Version(
                        item.path("key").asText(), item.path("revision").asLong()))
                .findFirst();
    }

    private String get(ProbeTarget store, String rest) throws IOException, InterruptedException {
        return calls.send(StoreCalls.request(HttpMethod.GET, store.host(), store.httpPort(), "/v1/kv" + rest), "");
    }
}
