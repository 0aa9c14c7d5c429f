package dev.ashlar.client.http;

import java.net.URI;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class KeyWriteTest {
    private static final byte[] VALUE = "v".getBytes(StandardCharsets.UTF_8);

    private static Call put(String path, byte[] value, String... headers) {
        Map<String, String> all = new HashMap<>(Map.of("Idempotency-Key", "i"));
        for (int i = 0; i < headers.length; i += 2) {
            all.put(headers[i], headers[i + 1]);
        }
        return new Call("PUT", path, all, Optional.of(value));
    }

    private static JsonValue item(Call call) throws Exception {
        return JsonValue.parse(KeyWrite.of(call).orElseThrow().item().getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void anItemSaysAllThatTheRequestSays() throws Exception {
        String key = "a b/ü+%\"\\\n?ttl=\ud83d\ude00";

        JsonValue put =
                item(put(Paths.key(key) + "?ttl=30000ms", VALUE, "Content-Type", "text/x", "If-Match", "\"12\""));
        JsonValue created = item(put("/v1/kv/k", new byte[0], "If-None-Match", "*"));
        JsonValue deleted = item(new Call("DELETE", "/v1/kv/k", Map.of("Idempotency-Key", "i"), Optional.empty()));

        assertThat(put.path("key").asText()).isEqualTo(key);
        assertThat(put.toString())
                .startsWith("{\"op\":\"put\",")
                .endsWith(
                        ",\"idempotency_key\":\"i\",\"value\":\"dg==\",\"content_type\":\"text/x\",\"ttl\":\"30000ms\","
                                + "\"revision\":12}");
        assertThat(created)
                .hasToString("{\"op\":\"put\",\"key\":\"k\",\"idempotency_key\":\"i\",\"value\":\"\",\"absent\":true}");
        assertThat(deleted).hasToString("{\"op\":\"delete\",\"key\":\"k\",\"idempotency_key\":\"i\"}");
    }

    @Test
    void whatAnItemCannotSayGoesAlone() {
        String key = "/v1/kv/k";
        assertThat(List.of(
                        Call.get(key),
                        new Call("DELETE", "/v1/kv?prefix=a", Map.of("Idempotency-Key", "i"), Optional.empty()),
                        new Call("PUT", key, Map.of(), Optional.of(VALUE)),
                        put(key, VALUE, "Ashlar-Fencing", "l=4"),
                        put(key, VALUE, "If-Match", "*"),
                        put(key, VALUE, "Content-Type", " text/x"),
                        put(key, new byte[KeyWrite.VALUE_BYTES_MAX + 1])))
                .allSatisfy(call -> assertThat(KeyWrite.of(call)).isEmpty());
        assertThat(KeyWrite.of(put(key, new byte[KeyWrite.VALUE_BYTES_MAX]))).isPresent();
    }

    @Test
    void theAnswerOfAnItemIsThatOfItsRequestAlone() throws Exception {
        Answer batch = new Answer(
                URI.create("http://s"),
                207,
                HttpHeaders.of(Map.of("Ashlar-Served-By", List.of("store-1")), (name, value) -> true),
                new byte[0]);
        JsonValue refused = JsonValue.parse(
                "{\"status\":412,\"key\":\"k\",\"revision\":7,\"code\":\"revision_mismatch\"}".getBytes());

        Answer changed = KeyWrite.of(put("/v1/kv/k", VALUE, "If-Match", "\"5\""))
                .orElseThrow()
                .answer(batch, refused);
        Answer exists = KeyWrite.of(put("/v1/kv/k", VALUE, "If-None-Match", "*"))
                .orElseThrow()
                .answer(batch, refused);

        assertThat(changed.status()).isEqualTo(412);
        assertThat(changed.revision()).isEqualTo(7);
        assertThat(changed.header("Ashlar-Revision")).isEqualTo("7");
        assertThat(changed.header("Ashlar-Served-By")).isEqualTo("store-1");
        assertThat(Problem.parse(changed).code()).isEqualTo("revision_mismatch");
        assertThat(Problem.parse(exists).code()).isEqualTo("exists");
    }
}
