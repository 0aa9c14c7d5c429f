package dev.ashlar.store;

import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import jakarta.inject.Inject;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** What caches, proxies, browsers and monitoring expect of any HTTP server. */
@QuarkusTest
@QuarkusTestResource(OneStoreCluster.class)
class HttpConventionsTest extends Contract {
    private static final String LINES = "application/x-ndjson";

    @Inject
    MeterRegistry metrics;

    @ParameterizedTest
    @CsvSource({
        "GET, /v1/kv/fresh, 200",
        "HEAD, /v1/kv/fresh, 200",
        "GET, /v1/kv/fresh/none, 404",
        "GET, /v1/kv/fresh?bad=1, 400",
        "GET, /v1/kv?prefix=fresh, 200",
        "GET, /v1/locks/fresh, 404",
        "GET, /v1/cluster, 200",
        "GET, /nowhere, 404",
        "POST, /v1/cluster, 405",
    })
    void noCacheMayAnswerForTheCluster(String method, String path, int status) throws Exception {
        send("PUT", "/v1/kv/fresh", "v");
        HttpResponse<String> answer = send(method, path, null);
        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(header(answer, "Cache-Control")).isEqualTo("no-store");
        ZonedDateTime date = ZonedDateTime.parse(header(answer, "Date"), DateTimeFormatter.RFC_1123_DATE_TIME);
        assertThat(Duration.between(date, ZonedDateTime.now()).abs()).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void aListIsInTheFormThatTheClientPrefers() throws Exception {
        for (int i = 0; i < 3; i++) {
            send("PUT", "/v1/kv/form/" + i, "v");
        }
        String list = "/v1/kv?prefix=form/";
        HttpResponse<String> lines = send("GET", list + "&limit=2", null, "Accept", "Application/X-NDJSON");
        assertThat(header(lines, "Content-Type")).isEqualTo(LINES);
        assertThat(header(lines, "Vary")).isEqualToIgnoringCase("Accept");
        assertThat(lines.body().lines())
                .as("a stream has no cursor, so no limit ends it")
                .hasSize(3);
        for (String document : new String[] {
            "*/*", "text/html", "application/json, " + LINES + ";q=0", LINES + ";q=0.5, application/json"
        }) {
            HttpResponse<String> answer = send("GET", list, null, "Accept", document);
            assertThat(header(answer, "Content-Type")).as(document).isEqualTo("application/json");
            assertThat(header(answer, "Vary")).isEqualToIgnoringCase("Accept");
        }
        assertThat(send("HEAD", list, null).statusCode()).isEqualTo(200);
        assertThat(send("HEAD", list, null, "Accept", LINES).statusCode()).isEqualTo(200);
    }

    /** Regression: generated Java clients got lines, and took the first one for a page without items. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            application/json, application/x-ndjson, application/problem+json | application/json
            application/json;q=0.5,application/x-ndjson;q=0.5                | application/json
            application/json, application/x-ndjson;charset=utf-8             | application/json
            application/x-ndjson, application/json                           | application/x-ndjson
            application/x-ndjson, application/json;charset=utf-8             | application/x-ndjson
            application/json;q=0.9, application/x-ndjson                     | application/x-ndjson
            """)
    void theFirstOfEquallyWeightedTypesWins(String accept, String type) throws Exception {
        assertThat(header(send("GET", "/v1/kv?prefix=tie/", null, "Accept", accept), "Content-Type"))
                .isEqualTo(type);
    }

    @Test
    void theClusterIsJsonForThoseWhoPreferAnotherForm() throws Exception {
        HttpResponse<String> cluster = send("GET", "/v1/cluster", null, "Accept", "text/html");
        assertThat(cluster.statusCode()).isEqualTo(200);
        assertThat(json(cluster).path("stores").path(0).path("last_seen_ms_ago").asInt())
                .as("the map says nothing of now")
                .isEqualTo(-1);
    }

    /** With GET each of these goes on for long, or costs much. */
    @ParameterizedTest
    @CsvSource({
        "/v1/watch?prefix=head, 200, text/event-stream",
        "/v1/watch?bad=1, 400, application/problem+json",
        "/v1/backup, 200, application/vnd.ashlar.backup",
        "/v1/locks/head, 404, application/problem+json",
    })
    void headAnswersAsGetWouldAndEnds(String path, int status, String type) throws Exception {
        HttpResponse<String> head = send("HEAD", path, null);
        assertThat(head.statusCode()).isEqualTo(status);
        assertThat(header(head, "Content-Type")).isEqualTo(type);
        assertThat(head.body()).isEmpty();
    }

    @Test
    void aKeyWithATimeToLiveSaysWhatIsLeftOfIt() throws Exception {
        send("PUT", "/v1/kv/left/a?ttl=1h", "v");
        send("PUT", "/v1/kv/left/b", "v");
        for (String method : new String[] {"GET", "HEAD"}) {
            assertThat(Long.parseLong(header(send(method, "/v1/kv/left/a", null), "Ashlar-Expires-In-Ms")))
                    .isBetween(3_000_000L, 3_600_000L);
            assertThat(header(send(method, "/v1/kv/left/b", null), "Ashlar-Expires-In-Ms"))
                    .isEmpty();
        }
        var items = json(send("GET", "/v1/kv?prefix=left/", null)).path("items");
        assertThat(items.path(0).path("expires_in_ms").asLong()).isBetween(3_000_000L, 3_600_000L);
        assertThat(items.path(1).has("expires_in_ms")).isFalse();
    }

    /** Its scripts would have the origin of the API. */
    @ParameterizedTest
    @CsvSource({"text/html, true", "image/svg+xml, true", "a/b, true", "text/plain, false", "application/json, false"})
    void aBrowserDoesNotRunWhatSomebodyStored(String type, boolean mayRun) throws Exception {
        send("PUT", "/v1/kv/page", "<script>alert(1)</script>", "Content-Type", type);
        HttpResponse<String> value = send("GET", "/v1/kv/page", null);
        assertThat(header(value, "Content-Security-Policy")).isEqualTo(mayRun ? "default-src 'none'; sandbox" : "");
        assertThat(header(value, "X-Content-Type-Options")).isEqualTo(mayRun ? "nosniff" : "");
    }

    @Test
    void aPartOfAValueDoesNotReplaceTheWhole() throws Exception {
        send("PUT", "/v1/kv/part", "0123456789");
        HttpResponse<String> part = send("PUT", "/v1/kv/part", "56789", "Content-Range", "bytes 5-9/10");
        assertProblem(part, 400, "invalid_argument");
        assertThat(part.body()).contains("Content-Range");
        assertThat(send("GET", "/v1/kv/part", null).body()).isEqualTo("0123456789");
    }

    @Test
    void aCharsetAsContentEncodingAndARangeOfTheWholeValueAreTaken() throws Exception {
        send("PUT", "/v1/kv/whole", "x", "Content-Encoding", "UTF-8", "Content-Range", "bytes 0-0/1");
        assertThat(send("GET", "/v1/kv/whole", null).body()).isEqualTo("x");
    }

    @ParameterizedTest
    @CsvSource({"PUT, /v1/kv/packed", "POST, /v1/txn", "POST, /v1/batch", "POST, /v1/locks/packed"})
    void anEncodedBodyIsRefusedByItsName(String method, String path) throws Exception {
        for (String type : new String[] {"application/json", LINES}) {
            HttpResponse<String> packed = send(method, path, "x", "Content-Encoding", "gzip", "Content-Type", type);
            assertProblem(packed, 415, "unsupported_media_type");
            assertThat(header(packed, "Accept-Encoding")).isEqualTo("identity");
        }
        assertThat(send("GET", "/v1/kv/packed", null).statusCode()).isEqualTo(404);
        assertThat(send("PUT", "/v1/kv/plain", "x", "Content-Encoding", "identity")
                        .statusCode())
                .isIn(200, 201);
    }

    @Test
    void conditionsOfWritesAreEvaluated() throws Exception {
        String path = "/v1/kv/conditions";
        String first = header(send("PUT", path, "1"), "ETag");
        assertProblem(send("PUT", path, "x", "If-Match", "W/" + first), 412, "revision_mismatch");
        assertProblem(send("PUT", path, "x", "If-Match", "\"abc\""), 412, "revision_mismatch");
        assertProblem(send("PUT", path, "x", "If-None-Match", first), 412, "exists");

        HttpResponse<String> second = send("PUT", path, "2", "If-Match", first + ", \"99999\"");
        assertThat(second.statusCode()).as(second.body()).isEqualTo(200);
        HttpResponse<String> third = send("PUT", path, "3", "If-None-Match", first, "If-Match", "*");
        assertThat(third.statusCode()).as(third.body()).isEqualTo(200);
        assertProblem(
                send("PUT", path, "x", "If-Match", first + ", \"99999\"", "Idempotency-Key", "conditions"),
                400,
                "invalid_argument");
        assertThat(send("DELETE", path, null, "If-None-Match", header(third, "ETag"))
                        .statusCode())
                .isEqualTo(412);
        assertThat(send("GET", path, null).body()).isEqualTo("3");
        assertThat(send("DELETE", path, null, "If-None-Match", first).statusCode())
                .isEqualTo(204);
    }

    @Test
    void conditionsOfReadsAreEvaluated() throws Exception {
        String path = "/v1/kv/conditions/read";
        String etag = header(send("PUT", path, "1"), "ETag");
        assertThat(send("GET", path, null, "If-None-Match", etag.replace("\"", "") + "-gzip")
                        .statusCode())
                .isEqualTo(400);
        assertThat(send("GET", path, null, "If-None-Match", "\"1-gzip\"").statusCode())
                .isEqualTo(200);
        assertThat(send("GET", path, null, "If-None-Match", "\"x\"", "If-None-Match", "W/" + etag)
                        .statusCode())
                .as("two lines are one list")
                .isEqualTo(304);
        assertThat(send("GET", path, null, "If-Match", etag).statusCode()).isEqualTo(200);
        assertProblem(send("GET", path, null, "If-Match", "\"99999\""), 412, "revision_mismatch");
    }

    @Test
    void aWebPageOfAnotherOriginChangesNothingWithoutTokens() throws Exception {
        String path = "/v1/kv/page";
        assertProblem(send("PUT", path, "x", "Origin", "http://evil.test"), 403, "forbidden");
        assertProblem(post("/v1/txn", "{}", "Origin", "null"), 403, "forbidden");
        assertProblem(post("/v1/batch", "{}", "Sec-Fetch-Site", "cross-site"), 403, "forbidden");
        assertProblem(send("DELETE", "/v1/kv?all=true", null, "Sec-Fetch-Site", "same-site"), 403, "forbidden");
        assertThat(send("GET", path, null, "Origin", "http://evil.test").statusCode())
                .isEqualTo(404);

        String own = "http://" + base.getAuthority();
        assertThat(send("PUT", path, "x", "Origin", own).statusCode()).isEqualTo(201);
        // Behind a proxy the address is another one, and the browser says so itself.
        assertThat(send("PUT", path, "x", "Origin", "https://proxy.test", "Sec-Fetch-Site", "same-origin")
                        .statusCode())
                .isEqualTo(200);
    }

    /** The page of such a name has the origin of the API, as the browser sees it. */
    @Test
    void aNameThatWasLedToThisMachineChangesNothing() throws Exception {
        String put = "PUT /v1/kv/led HTTP/1.1\r\nContent-Length: 1\r\nConnection: close\r\n";
        for (String name : new String[] {"evil.test", "127.evil.test", "127.0.0.1.evil.test"}) {
            assertThat(raw(put + "Host: " + name + "\r\nOrigin: http://" + name + "\r\n\r\nx"))
                    .startsWith("HTTP/1.1 403")
                    .contains("Nothing was changed");
        }
        assertThat(raw(put + "Host: localhost:8080\r\nOrigin: http://localhost:8080\r\n\r\nx"))
                .startsWith("HTTP/1.1 201");
        assertThat(raw(put + "Host: any.test\r\n\r\nx")).as("no browser").startsWith("HTTP/1.1 200");
    }

    @Test
    void aPermittedOriginIsServedByCors() throws Exception {
        HttpResponse<String> preflight = send(
                "OPTIONS",
                "/v1/kv/cors",
                null,
                "Origin",
                "http://app.test",
                "Access-Control-Request-Method",
                "PUT",
                "Access-Control-Request-Headers",
                "authorization,if-match");
        assertThat(preflight.statusCode()).isBetween(200, 299);
        assertThat(header(preflight, "Access-Control-Allow-Origin")).isEqualTo("http://app.test");
        assertThat(header(preflight, "Access-Control-Allow-Methods")).contains("PUT");
        HttpResponse<String> put = send("PUT", "/v1/kv/cors", "x", "Origin", "http://app.test");
        assertThat(put.statusCode()).isEqualTo(201);
        assertThat(header(put, "Access-Control-Allow-Origin")).isEqualTo("http://app.test");
        assertThat(header(put, "Access-Control-Expose-Headers")).containsIgnoringCase("ETag");
        assertThat(header(
                        send("GET", "/v1/kv/cors", null, "Origin", "http://evil.test"), "Access-Control-Allow-Origin"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "get          | ok        | GET    | /v1/kv/counted/none?consistency=stale | 404",
                "put          | ok        | PUT    | /v1/kv/counted                        | 200",
                "scan         | ok        | GET    | /v1/kv?prefix=counted                 | 200",
                "delete_range | ok        | DELETE | /v1/kv?prefix=counted/none            | 200",
                "txn          | refused   | POST   | /v1/txn                               | 400",
                "batch        | refused   | POST   | /v1/batch                             | 400",
                "lock         | not_found | GET    | /v1/locks/counted                     | 404",
                "watch        | refused   | GET    | /v1/watch?bad=1                       | 400",
                "other        | ok        | GET    | /v1/cluster                           | 200",
            })
    void everyRequestIsCountedOnce(String kind, String outcome, String method, String path, int status)
            throws Exception {
        send("PUT", "/v1/kv/counted", "v");
        double before = counted(kind);
        assertThat(send(method, path, method.equals("PUT") ? "v" : null).statusCode())
                .isEqualTo(status);
        assertThat(counted(kind) - before).isEqualTo(1);
        String found = status == 404 ? "not_found" : outcome;
        assertThat(metrics.get("ashlar_requests")
                        .tag("kind", kind)
                        .tag("outcome", found)
                        .counter()
                        .count())
                .isPositive();
    }

    private double counted(String kind) {
        return metrics.get("ashlar_requests").tag("kind", kind).counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/kv/50%", "/v1/kv/a%zz", "/v1/locks/50%"})
    void aPercentSignThatIsNoEscapeIsExplained(String path) throws Exception {
        String answer = raw("GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
        assertThat(answer).startsWith("HTTP/1.1 400").contains("application/problem+json", "%25", "invalid_argument");
    }

    /** What the framework refuses by itself has a problem like every other error. */
    @ParameterizedTest
    @CsvSource({
        "OPTIONS * HTTP/1.1~Host: x, 404, not_found",
        "GET /v1/kv/a HTTP/1.1, 400, invalid_argument",
        "GET /v1/kv/a HTTP/1.1~Host: x~Host: y, 400, invalid_argument",
    })
    void aRequestThatIsServedNowhereGetsAProblem(String request, int status, String code) throws Exception {
        String answer = raw(request.replace("~", "\r\n") + "\r\nConnection: close\r\n\r\n");
        assertThat(answer).startsWith("HTTP/1.1 " + status).contains("application/problem+json", code);
    }

    @Test
    void aRefusedReadCostsNoConnection() throws Exception {
        String answer = raw("GET /v1/kv/a?bad=1 HTTP/1.1\r\nHost: x\r\n\r\n"
                + "GET /v1/txn HTTP/1.1\r\nHost: x\r\n\r\n"
                + "GET /v1/kv/a HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
        assertThat(answer.split("HTTP/1.1 ", -1)).hasSize(4);
        assertThat(answer.toLowerCase(java.util.Locale.ROOT).split("connection: close", -1))
                .as("only the last one closes")
                .hasSizeLessThanOrEqualTo(2);
    }

    /** Sends bytes as they are and reads until the server closes. */
    private String raw(String request) throws Exception {
        try (Socket socket = new Socket(base.getHost(), base.getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }
}
