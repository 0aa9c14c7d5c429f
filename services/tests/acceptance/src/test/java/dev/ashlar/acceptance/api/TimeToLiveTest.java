package dev.ashlar.acceptance.api;

import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.SharedCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** The same requests for ttls get the same responses from {@code /v1/kv} and from keyspaces. */
class TimeToLiveTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_STORE;

    private static final long HOUR_MS = 3_600_000;

    private final Http http =
            new Http(SHARED.cluster().stores().getFirst().ports().url(), "");

    private static String base(String kind) {
        return kind.equals("/v1") ? kind : "/v1/keyspaces/" + (kind.equals("named") ? SHARED.keyspace() : kind);
    }

    private JsonNode item(String base, String key) {
        return http.get(base + "/kv?prefix=" + key).at("/items/0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1", "default", "named"})
    void readsAndListsShowTheTtlOfPutsTransactionsAndBatches(String kind) {
        String base = base(kind);
        String put = "{\"op\":\"put\",\"key\":\"%s\",\"text\":\"v\",\"ttl\":\"1h\"}";

        http.send("PUT", base + "/kv/shown/put?ttl=1h", "v").is(201);
        http.post(base + "/txn", "{\"then\":[" + put.formatted("shown/txn") + "]}");
        http.post(base + "/batch", "{\"items\":[" + put.formatted("shown/batch") + "]}");

        for (String key : List.of("shown/put", "shown/txn", "shown/batch")) {
            assertThat(item(base, key).path("expires_in_ms").asLong()).isBetween(HOUR_MS / 2, HOUR_MS);
            assertThat(http.bytes(base + "/kv/" + key)
                            .headers()
                            .firstValueAsLong("Ashlar-Expires-In-Ms")
                            .orElseThrow())
                    .isBetween(HOUR_MS / 2, HOUR_MS);
        }
        http.send("PUT", base + "/kv/shown/put", "v").is(200);
        assertThat(item(base, "shown/put").has("expires_in_ms")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1", "default", "named"})
    void aRenewalKeepsTheKeyAsItIsAndAWatchSeesOnlyItsEnd(String kind) {
        String base = base(kind);
        String cursor;
        try (Stream<String> lines = http.lines(base + "/watch?prefix=renewed")) {
            cursor = lines.filter(line -> line.startsWith("id: "))
                    .findFirst()
                    .orElseThrow()
                    .substring("id: ".length());
        }
        JsonNode written = http.send("PUT", base + "/kv/renewed//;x?ttl=1h", "v", "Content-Type", "text/x-own")
                .is(201)
                .json();
        String etag = "\"" + written.get("revision") + "\"";

        assertThat(http.post(base + "/ttl/renewed//;x?ttl=3h", "", "If-Match", etag))
                .isEqualTo(written);

        JsonNode item = item(base, "renewed");
        assertThat(item.path("expires_in_ms").asLong()).isBetween(2 * HOUR_MS, 3 * HOUR_MS);
        assertThat(item.path("revision")).isEqualTo(written.get("revision"));
        assertThat(item.path("value").asText() + item.path("content_type").asText())
                .isEqualTo("dg==text/x-own");

        http.post(base + "/ttl/renewed//;x?ttl=1s", "");
        SHARED.cluster().await("the key to expire", () -> item(base, "renewed").isMissingNode());

        try (Stream<String> lines = http.lines(base + "/watch?prefix=renewed", "Last-Event-ID", cursor)) {
            assertThat(lines.filter(line -> line.startsWith("event: ")).limit(3))
                    .containsExactly("event: open", "event: put", "event: delete");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1", "default", "named"})
    void aRenewalThatCannotApplyChangesNothing(String kind) {
        String base = base(kind);
        http.send("PUT", base + "/kv/refused/lasting", "v").is(201);
        http.send("PUT", base + "/kv/refused/brief?ttl=1h", "v").is(201);

        Stream.of(
                        http.send("POST", base + "/ttl/refused/lasting?ttl=9h", ""),
                        http.send("POST", base + "/ttl/refused/missing?ttl=9h", ""),
                        http.send("POST", base + "/ttl/refused/brief?ttl=9h", "", "If-Match", "\"999999999\""))
                .forEach(refusal ->
                        assertThat(refusal.is(412).json().path("code").asText()).isEqualTo("revision_mismatch"));
        for (String query : List.of("", "?ttl=0s", "?ttl=9", "?ttl=366d", "?ttl=9h&lease=1")) {
            http.send("POST", base + "/ttl/refused/brief" + query, "").is(400);
        }
        http.send("PUT", base + "/ttl/refused/brief?ttl=9h", "").is(405);
        http.send("PUT", base + "/kv/refused/brief?ttl=9h&lease=1", "v").is(400);

        assertThat(http.get(base + "/kv?prefix=refused/").findValues("expires_in_ms"))
                .singleElement()
                .matches(left -> left.asLong() <= HOUR_MS);
    }

    @Test
    void aRenewalPassesAFullQuotaAndTheRateLimit() {
        String base = base("named");
        http.send("PUT", base + "/kv/member?ttl=1h", "v").is(201);
        http.send("PUT", base + "?quota_bytes=1", "").is(200);
        http.send("PUT", base + "/kv/member?ttl=1h", "v").is(507);
        http.send("PUT", base + "?requests_per_s=1", "").is(200);
        SHARED.cluster()
                .await(
                        "the rate limit",
                        () -> http.send("GET", base + "/kv/member", "").status() == 429);

        for (int i = 0; i < 20; i++) {
            http.post(base + "/ttl/member?ttl=1h", "");
        }
    }
}
