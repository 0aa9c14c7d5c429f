package dev.ashlar.store;

import java.io.InputStream;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code POST /v1/batch} and {@code DELETE /v1/kv?prefix=} of one store. */
@QuarkusTest
@QuarkusTestResource(OneStoreCluster.class)
class BatchContractTest extends Contract {
    private static final String NDJSON = "application/x-ndjson";

    @Test
    void everyItemHasItsAnswerAndOneFailureIsToldByTheStatus() throws Exception {
        HttpResponse<String> all = post("/v1/batch", """
                {"items":[{"op":"put","key":"b/1","text":"x","content_type":"text/plain"},
                          {"op":"put","key":"b/2","value":"eQ=="},{"op":"put","key":"b/1","text":"z"}]}""");
        assertThat(all.statusCode()).as(all.body()).isEqualTo(200);
        JsonNode items = json(all).path("items");
        assertThat(items).hasSize(3);
        assertThat(items.path(0).path("status").asInt()).isEqualTo(201);
        assertThat(items.path(2).path("status").asInt()).isEqualTo(200);
        assertThat(send("GET", "/v1/kv/b/1", null).body()).isEqualTo("z");

        HttpResponse<String> some =
                post("/v1/batch", """
                {"items":[{"op":"put","key":"b/1","text":"x","absent":true},{"op":"delete","key":"b/2"},
                          {"op":"delete","key":"b/none"},{"op":"put","key":"b/1","text":"w","revision":%d}]}""".formatted(items.path(2).path("revision").asLong()));
        assertThat(some.statusCode()).isEqualTo(207);
        assertThat(json(some).path("failed").asInt()).isEqualTo(2);
        assertThat(json(some).path("items").findValuesAsText("status")).containsExactly("412", "204", "404", "200");
        JsonNode refused = json(some).path("items").path(0);
        assertThat(refused.path("code").asText()).isEqualTo("revision_mismatch");
        assertThat(refused.path("revision"))
                .as("of the key that exists")
                .isEqualTo(items.path(2).path("revision"));
    }

    /** Regression: a batch without {@code items} was answered 200, as if it had written something. */
    @Test
    void aDocumentThatIsNotValidChangesNothing() throws Exception {
        assertProblem(
                post(
                        "/v1/batch",
                        "{\"items\":[{\"op\":\"put\",\"key\":\"b/bad\",\"text\":\"x\"},{\"op\":\"x\",\"key\":\"y\"}]}"),
                400,
                "invalid_argument");
        assertThat(send("GET", "/v1/kv/b/bad", null).statusCode()).isEqualTo(404);
        assertProblem(post("/v1/batch", "", "Idempotency-Key", "x", "Content-Type", NDJSON), 400, "invalid_argument");
        assertProblem(post("/v1/batch", "{}"), 400, "invalid_argument");
        assertThat(json(post("/v1/batch", "{\"items\":[]}")).path("failed").asInt())
                .isZero();
    }

    private static String puts(String prefix, int count, String more) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{\"op\":\"put\",\"key\":\"" + prefix + i + "\",\"text\":\"old\"" + more + "}")
                .collect(Collectors.joining(",", "{\"items\":[", "]}"));
    }

    private static String replay(String document) {
        return "{\"replay\":true," + document.substring(1);
    }

    @Test
    void aBatchWithOneKeyIsAppliedOnceInEveryShard() throws Exception {
        String batch = puts("once/", Limits.KEYED_BATCH_ITEMS_MAX, "");
        HttpResponse<String> unknown = post("/v1/batch", replay(batch), "Idempotency-Key", "batch-1");
        assertThat(json(unknown).path("items").findValuesAsText("status")).containsOnly("504");
        assertThat(send("GET", "/v1/kv/once/7", null).statusCode()).isEqualTo(404);

        HttpResponse<String> first = post("/v1/batch", batch, "Idempotency-Key", "batch-1");
        send("PUT", "/v1/kv/once/7", "new");

        assertThat(first.statusCode()).as(first.body()).isEqualTo(200);
        assertThat(first.headers().firstValue("Ashlar-Keyed-Items-Max")).contains("256");
        assertThat(post("/v1/batch", batch, "Idempotency-Key", "batch-1").body())
                .isEqualTo(first.body());
        assertThat(post("/v1/batch", replay(batch), "Idempotency-Key", "batch-1")
                        .body())
                .isEqualTo(first.body());
        assertThat(send("GET", "/v1/kv/once/7", null).body()).isEqualTo("new");
    }

    @Test
    void aBatchWithOneKeyIsBoundedAndHasNoOtherKeys() throws Exception {
        for (String batch : List.of(
                puts("refused/", Limits.KEYED_BATCH_ITEMS_MAX + 1, ""),
                puts("refused/", 1, ",\"idempotency_key\":\"item\""))) {
            assertProblem(post("/v1/batch", batch, "Idempotency-Key", "batch-2"), 400, "invalid_argument");
        }
        String large = puts("refused/", 2, "").replace("old", "v".repeat(600_000));
        assertProblem(post("/v1/batch", large, "Idempotency-Key", "batch-2"), 413, "value_too_large");
        assertThat(send("GET", "/v1/kv/refused/0", null).statusCode()).isEqualTo(404);
    }

    @Test
    void noReplayWrites() throws Exception {
        String txn = "{\"then\":[{\"op\":\"delete\",\"key\":\"replay/a\"}]}";
        String batch = puts("replay/", 1, "");
        HttpResponse<String> first = send("PUT", "/v1/kv/replay/a", "v", "Idempotency-Key", "replay-1");

        assertThat(send("PUT", "/v1/kv/replay/a?replay=true", "v", "Idempotency-Key", "replay-1")
                        .body())
                .isEqualTo(first.body());
        for (HttpResponse<String> unknown : List.of(
                send("PUT", "/v1/kv/replay/a?replay=true", "w", "Idempotency-Key", "replay-2"),
                send("DELETE", "/v1/kv/replay/a?replay=true", null, "Idempotency-Key", "replay-2"),
                send("DELETE", "/v1/kv?prefix=replay/&replay=true", null, "Idempotency-Key", "replay-2"),
                post("/v1/txn", replay(txn), "Idempotency-Key", "replay-2"))) {
            assertProblem(unknown, 504, "timeout");
            assertThat(unknown.body()).contains("no response is stored").doesNotContain("deletes the rest");
        }
        for (HttpResponse<String> wrong : List.of(
                send("PUT", "/v1/kv/replay/a?replay=true", "w"),
                post("/v1/batch", replay(batch)),
                post("/v1/batch?replay=true", batch, "Idempotency-Key", "replay-2"),
                post("/v1/txn?replay=true", txn, "Idempotency-Key", "replay-2"))) {
            assertProblem(wrong, 400, "invalid_argument");
        }
        assertThat(json(send("GET", "/v1/kv?prefix=replay/", null)).path("items"))
                .hasSize(1);
        assertThat(send("GET", "/v1/kv/replay/a", null).body()).isEqualTo("v");
    }

    @Test
    void aStreamIsAnsweredLineByLineInItsOrder() throws Exception {
        StringBuilder lines = new StringBuilder();
        int count = 5_000;
        for (int i = 0; i < count; i++) {
            lines.append("{\"op\":\"put\",\"key\":\"stream/%04d\",\"text\":\"%d\"}\n".formatted(i % 1000, i));
        }
        lines.append("not json\n\r\n{\"op\":\"delete\",\"key\":\"stream/0000\"}");
        HttpResponse<String> answer = post("/v1/batch", lines.toString(), "Content-Type", NDJSON);
        assertThat(answer.statusCode()).isEqualTo(200);
        List<String> answers = answer.body().lines().toList();
        assertThat(answers).hasSize(count + 2);
        ObjectMapper json = new ObjectMapper();
        for (int i = 0; i < count; i++) {
            assertThat(json.readTree(answers.get(i)).path("key").asText()).isEqualTo("stream/%04d".formatted(i % 1000));
        }
        assertThat(json.readTree(answers.get(count)).path("status").asInt()).isEqualTo(400);
        assertThat(json.readTree(answers.get(count + 1)).path("status").asInt()).isEqualTo(204);
        // Writes of one key are applied in their order.
        assertThat(send("GET", "/v1/kv/stream/0999", null).body()).isEqualTo("4999");
    }

    @Test
    void aProblemNamesTheLineAndTheKey() throws Exception {
        String lines = """
                {"op":"put","key":"named/1","text":"x"}

                {"op":"put","key":"named/2","text":5}
                {"text":{"a":[1]},"key":"named/3","op":"put"
                {"op":"put","key":"named/4","text":"gr\u00fc\u00dfe"}
                {"op":"put","key":"named/5","text":"\\ud800"}
                """;
        HttpResponse<String> answer = CLIENT.send(
                HttpRequest.newBuilder(base.resolve("/v1/batch"))
                        .header("Content-Type", NDJSON)
                        .POST(BodyPublishers.ofString(lines, StandardCharsets.ISO_8859_1))
                        .build(),
                BodyHandlers.ofString());
        List<String> answers = answer.body().lines().toList();
        assertThat(answers).hasSize(5);
        assertThat(answers.get(0)).contains("\"status\":201").doesNotContain("line");
        assertThat(answers.get(1)).contains("\"status\":400", "\"line\":3", "\"key\":\"named/2\"");
        assertThat(answers.get(2)).contains("\"status\":400", "\"line\":4", "\"key\":\"named/3\"");
        assertThat(answers.get(3)).contains("\"line\":5", "\"key\":\"named/4\"", "not UTF-8: byte 39");
        assertThat(answers.get(4)).contains("\"line\":6", "surrogate");

        HttpResponse<String> document = post(
                "/v1/batch",
                "{\"items\":[{\"op\":\"delete\",\"key\":\"a\"},{\"op\":\"put\",\"key\":\"named/6\",\"text\":5}]}");
        assertProblem(document, 400, "invalid_argument");
        assertThat(document.body()).contains("items[1]", "named/6", "nothing was written");
    }

    @Test
    void aLineThatIsTooLongNamesItsKeyAndIsTheLastAnswer() throws Exception {
        String lines =
                "{\"op\":\"put\",\"key\":\"long/1\",\"text\":\"x\"}\n{\"op\":\"put\",\"key\":\"long/2\",\"text\":\""
                        + "v".repeat(2 * Limits.VALUE_BYTES_MAX) + "\"}\n";
        List<String> answers =
                post("/v1/batch", lines, "Content-Type", NDJSON).body().lines().toList();
        assertThat(answers).hasSize(2);
        assertThat(answers.get(1)).contains("\"status\":413", "\"line\":2", "\"key\":\"long/2\"");
    }

    @Test
    void aStreamTakesAKeyWithTheReplacementCharacterAsPutDoes() throws Exception {
        String lines = "{\"op\":\"put\",\"key\":\"lost/\ufffda\",\"text\":\"one\"}\n"
                + "{\"op\":\"delete\",\"key\":\"lost/\ufffda\"}\n";
        List<String> answers =
                post("/v1/batch", lines, "Content-Type", NDJSON).body().lines().toList();
        assertThat(answers.get(0)).contains("\"status\":201");
        assertThat(answers.get(1)).contains("\"status\":204");
        assertThat(send("PUT", "/v1/kv/lost/%EF%BF%BDa", "meant").statusCode()).isEqualTo(201);
    }

    @Test
    void linesInUtf16AreRefusedBeforeAnythingIsWritten() throws Exception {
        String lines = "{\"op\":\"put\",\"key\":\"wide/1\",\"text\":\"v\"}\r\n".repeat(3);
        for (Charset wide : List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            HttpResponse<String> answer = CLIENT.send(
                    HttpRequest.newBuilder(base.resolve("/v1/batch"))
                            .header("Content-Type", "application/jsonl; charset=utf-16")
                            .POST(BodyPublishers.ofString(lines, wide))
                            .build(),
                    BodyHandlers.ofString());
            assertProblem(answer, 400, "invalid_argument");
            assertThat(answer.body()).contains("UTF-16");
        }
        assertThat(send("GET", "/v1/kv/wide/1", null).statusCode()).isEqualTo(404);
    }

    @Test
    void aStreamWhoseClientWaitsFor100IsLetGoOn() throws Exception {
        try (Socket socket = new Socket(base.getHost(), base.getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("POST /v1/batch HTTP/1.1\r\nHost: x\r\nContent-Type: " + NDJSON
                                    + "\r\nExpect: 100-continue\r\nContent-Length: 40\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            byte[] head = socket.getInputStream().readNBytes("HTTP/1.1 100".length());
            assertThat(new String(head, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 100");
        }
    }

    @Test
    void aBadIdempotencyKeyIsAnsweredInItsPlaceAndTheStreamGoesOn() throws Exception {
        String lines = "{\"op\":\"put\",\"key\":\"idem/1\",\"text\":\"x\",\"idempotency_key\":\"%s\"}\n"
                        .formatted("i".repeat(129))
                + "{\"op\":\"put\",\"key\":\"idem/1\",\"text\":\"y\",\"idempotency_key\":\"%s\"}\n"
                        .formatted("i".repeat(128))
                + "{\"op\":\"put\",\"key\":\"idem/1\",\"text\":\"z\"}\n";
        List<String> answers =
                post("/v1/batch", lines, "Content-Type", NDJSON).body().lines().toList();
        assertThat(answers).hasSize(3);
        assertThat(answers.get(0)).contains("\"status\":400", "\"code\":\"invalid_argument\"");
        assertThat(answers.get(1)).contains("\"status\":201");
        assertThat(answers.get(2)).contains("\"status\":200");
        assertProblem(
                post(
                        "/v1/batch",
                        "{\"items\":[{\"op\":\"delete\",\"key\":\"idem/1\"},{\"op\":\"delete\",\"key\":\"idem/2\",\"idempotency_key\":\"\"}]}"),
                400,
                "invalid_argument");
        assertThat(send("GET", "/v1/kv/idem/1", null).body()).isEqualTo("z");
    }

    @Test
    void answersComeWhileItemsStillDo() throws Exception {
        try (Socket socket = new Socket(base.getHost(), base.getPort())) {
            socket.setSoTimeout(30_000);
            String line = "{\"op\":\"put\",\"key\":\"live/1\",\"text\":\"x\"}\n";
            socket.getOutputStream()
                    .write(("POST /v1/batch HTTP/1.1\r\nHost: x\r\nContent-Type: " + NDJSON
                                    + "\r\nTransfer-Encoding: chunked\r\n\r\n"
                                    + Integer.toHexString(line.length()) + "\r\n" + line + "\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            StringBuilder seen = new StringBuilder();
            InputStream in = socket.getInputStream();
            while (seen.indexOf("\"status\":201") < 0) {
                int b = in.read();
                assertThat(b).as("the connection ended after " + seen).isNotNegative();
                seen.append((char) b);
            }
        }
    }

    @Test
    void aRangeIsDeletedOverAllShards() throws Exception {
        for (int i = 0; i < 30; i++) {
            send("PUT", "/v1/kv/range/" + i, "v");
        }
        send("PUT", "/v1/kv/range", "stays");
        HttpResponse<String> deleted = send("DELETE", "/v1/kv?prefix=range/", null, "Idempotency-Key", "range-1");
        assertThat(deleted.body()).isEqualTo("{\"deleted\":30,\"atomic\":true}\n");
        assertThat(send("DELETE", "/v1/kv?prefix=range/", null, "Idempotency-Key", "range-1")
                        .body())
                .isEqualTo(deleted.body());
        assertThat(send("DELETE", "/v1/kv?prefix=range/", null).body()).contains("\"deleted\":0");
        assertThat(json(send("GET", "/v1/kv?prefix=range", null)).path("items")).hasSize(1);
        assertProblem(send("DELETE", "/v1/kv", null), 400, "invalid_argument");
        assertProblem(send("DELETE", "/v1/kv?prefix=", null), 400, "invalid_argument");
        assertProblem(send("DELETE", "/v1/kv?prefix=range&limit=1", null), 400, "invalid_argument");
        assertProblem(send("DELETE", "/v1/kv?prefix=range", null, "If-Match", "*"), 400, "invalid_argument");
    }

    /** Regression: a repeated range deletion counted the keys of its first part alone (S4). */
    @Test
    void aRangeOfSeveralPartsIsAnsweredOnceForAnIdempotencyKey() throws Exception {
        String value = "v".repeat(Limits.VALUE_BYTES_MAX);
        for (int i = 0; i < 9; i++) {
            assertThat(send("PUT", "/v1/kv/%7Bparts%7D/" + i, value).statusCode())
                    .isEqualTo(201);
        }
        String range = "/v1/kv?prefix=%7Bparts%7D/";
        HttpResponse<String> deleted = send("DELETE", range, null, "Idempotency-Key", "parts-1");
        assertThat(deleted.body()).isEqualTo("{\"deleted\":9,\"atomic\":false}\n");
        send("PUT", "/v1/kv/%7Bparts%7D/8", "written since");
        assertThat(send("DELETE", range, null, "Idempotency-Key", "parts-1").body())
                .isEqualTo(deleted.body());
        assertThat(send("GET", "/v1/kv/%7Bparts%7D/8", null).body()).isEqualTo("written since");
        assertThat(send("DELETE", range, null, "Idempotency-Key", "parts-2").body())
                .isEqualTo("{\"deleted\":1,\"atomic\":true}\n");
    }
}
