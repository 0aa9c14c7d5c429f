package dev.ashlar.acceptance.api;

import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.awaitility.Awaitility;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * All calls of the API as a table, which has the same results on every cluster and every store. All keys have one tag
 * and therefore one shard, so that a store leads either all of them or none.
 */
final class ApiRows {
    private static final Pattern TOKEN = Pattern.compile("\"fencing_token\":(\\d+)");
    private static final String NDJSON = "application/x-ndjson";
    private static final String SLASHES = "/".repeat(1_000);

    /**
     * One call. {@code T} stands for the tag in braces. In headers, {@code $etag} and {@code $token} stand for the last
     * values that earlier answers returned.
     *
     * @param expected the status, followed by the error code of a problem
     * @param text text that the answer must contain
     */
    record Step(String method, String path, String body, List<String> headers, String expected, String text) {}

    static final List<Step> STORE = List.of(
            // PUT
            step("PUT", "/v1/kv/T/a", "1", "201", "\"revision\":"),
            step("PUT", "/v1/kv/T/a", "x", "412 exists", "", "If-None-Match", "*"),
            step("PUT", "/v1/kv/T/new", "x", "201", "", "If-None-Match", "*"),
            step("PUT", "/v1/kv/T/a", "2", "200", "\"shard\":"),
            step("PUT", "/v1/kv/T/a", "3", "200", "", "If-Match", "$etag", "Content-Type", "text/plain"),
            step("PUT", "/v1/kv/T/a", "x", "412 revision_mismatch", "", "If-Match", "\"999999999\""),
            step("PUT", "/v1/kv/T/ttl?ttl=1h", "x", "201", ""),
            step("POST", "/v1/ttl/T/ttl?ttl=2h", "", "200", "\"revision\":", "If-Match", "$etag"),
            step("POST", "/v1/ttl/T/a?ttl=2h", "", "412 revision_mismatch", "no ttl"),
            step("PUT", "/v1/kv/T/ttl?ttl=1", "x", "400 invalid_argument", "ttl"),
            step("PUT", "/v1/kv/T/once", "x", "201", "", "Idempotency-Key", "T-1"),
            step("PUT", "/v1/kv/T/once", "x", "201", "", "Idempotency-Key", "T-1"),
            step("PUT", "/v1/kv/T/big", "b".repeat((1 << 20) + 1), "413 value_too_large", ""),
            step("PUT", "/v1/kv/T" + "k".repeat(1024), "x", "414 key_too_long", ""),
            // GET and HEAD
            step("GET", "/v1/kv/T/a", "", "200", "3"),
            step("GET", "/v1/kv/T/a", "", "304", "", "If-None-Match", "$etag"),
            step("GET", "/v1/kv/T/a?wait=1s", "", "304", "", "If-None-Match", "$etag"),
            step("GET", "/v1/kv/T/a?wait=30s", "", "200", "3"),
            step("GET", "/v1/kv/T/none", "", "404 not_found", ""),
            step("GET", "/v1/kv/T/none?wait=1s", "", "404 not_found", ""),
            step("GET", "/v1/kv/T/a?consistency=linearizable", "", "200", "3"),
            step("GET", "/v1/kv/T/a?consistency=maybe", "", "400 invalid_argument", "consistency"),
            step("HEAD", "/v1/kv/T/a", "", "200", ""),
            step("HEAD", "/v1/kv/T/none", "", "404", ""),
            // Lists
            step("GET", "/v1/kv?prefix=T/", "", "200", "\"value\":\"Mw==\""),
            step("GET", "/v1/kv?prefix=T/&limit=1&keys_only=true&reverse=true", "", "200", "\"cursor\":\""),
            step("GET", "/v1/kv?from=T/a&to=T/b", "", "200", "/a\""),
            step("GET", "/v1/kv?prefix=T/", "", "200", "}\n", "Accept", NDJSON),
            // The bounds have 1,010 bytes, which become longer by escaping when the request is forwarded to another
            // store.
            step("GET", "/v1/kv?prefix=T" + SLASHES + "&from=T" + SLASHES + "&to=T" + SLASHES + "0", "", "200", "[]"),
            step("GET", "/v1/kv?limit=0", "", "400 invalid_argument", "limit"),
            // Deletions
            step("DELETE", "/v1/kv/T/a", "", "412 revision_mismatch", "", "If-Match", "\"999999999\""),
            step("DELETE", "/v1/kv/T/a", "", "204", ""),
            step("DELETE", "/v1/kv/T/a", "", "404 not_found", ""),
            step(
                    "GET",
                    "/v1/history?key=T/a&limit=1&previous",
                    "",
                    "200",
                    "\"value\":\"Mw==\",\"content_type\":\"text/plain\"}}]"),
            step("DELETE", "/v1/kv?prefix=T/", "", "200", "\"deleted\":3"),
            step("DELETE", "/v1/kv?prefix=", "", "400 invalid_argument", "all"),
            step("DELETE", "/v1/kv?all=", "", "400 invalid_argument", "all"),
            // Batches
            step("POST", "/v1/batch", "{\"items\":[" + put("T/b1") + "," + put("T/b2") + "]}", "200", "\"status\":20"),
            step("POST", "/v1/batch", "{\"items\":[{\"op\":\"delete\",\"key\":\"T/none\"}]}", "207", "not_found"),
            step(
                    "POST",
                    "/v1/batch",
                    put("T/b1") + "\n" + put("T/b3") + "\n",
                    "200",
                    "\"status\":20",
                    "Content-Type",
                    NDJSON),
            // Transactions
            step(
                    "POST",
                    "/v1/txn",
                    "{\"if\":[{\"key\":\"T/x\",\"absent\":true}],\"then\":[" + put("T/x") + "]}",
                    "200",
                    "\"succeeded\":true"),
            step(
                    "POST",
                    "/v1/txn",
                    "{\"if\":[{\"key\":\"T/x\",\"text\":\"y\"}],\"else\":[{\"op\":\"get\",\"key\":\"T/x\"}]}",
                    "200",
                    "\"succeeded\":false"),
            step(
                    "POST",
                    "/v1/txn",
                    "{\"then\":["
                            + Stream.of("one two three four five six seven eight".split(" "))
                                    .map(ApiRows::put)
                                    .collect(Collectors.joining(","))
                            + "]}",
                    "409 cross_shard",
                    ""),
            step("POST", "/v1/txn", "{}x", "400 invalid_argument", ""),
            // Watches
            step("HEAD", "/v1/watch?prefix=T/", "", "200", ""),
            step("STREAM", "/v1/watch?prefix=T/", "", "200", "event: open"),
            step("GET", "/v1/watch?from=AQAAAAAAAAAAAAA", "", "410 compacted", ""),
            step("GET", "/v1/watch?from=x", "", "400 invalid_argument", "cursor"),
            // Locks and fences
            step("POST", "/v1/locks/T/l", "{\"owner\":\"a\",\"ttl\":\"1h\"}", "200", "\"fencing_token\":"),
            step("POST", "/v1/locks/T/l", "{\"owner\":\"b\"}", "409 locked", "\"a\""),
            step("POST", "/v1/locks/T/l", "{\"owner\":\"b\",\"wait\":\"1s\"}", "409 locked", ""),
            step("GET", "/v1/locks/T/l", "", "200", "\"owner\":\"a\""),
            step("GET", "/v1/locks?prefix=T/", "", "200", "\"owner\":\"a\""),
            step("GET", "/v1/locks?limit=0", "", "400 invalid_argument", "limit"),
            step("PUT", "/v1/kv/T/f", "x", "201", "", "Ashlar-Fencing", "T/l=$token"),
            step("GET", "/v1/history?key=T/f", "", "200", "\"event\":\"put\",\"value\":\"eA==\""),
            step("GET", "/v1/history", "", "400 invalid_argument", "key"),
            step("DELETE", "/v1/locks/T/l", "{\"owner\":\"b\"}", "409 locked", ""),
            step("DELETE", "/v1/locks/T/l", "{\"owner\":\"a\"}", "204", ""),
            step("PUT", "/v1/kv/T/f", "x", "412 fenced", "", "Ashlar-Fencing", "T/l=$token"),
            step("POST", "/v1/locks/T/l", "{\"owner\":\"a\"}", "412 fenced", "", "Ashlar-Fencing", "T/l=$token"),
            step("DELETE", "/v1/locks/T/l", "{\"owner\":\"a\"}", "412 fenced", "", "Ashlar-Fencing", "T/l=$token"),
            step("DELETE", "/v1/locks/T/l", "{\"owner\":\"a\"}", "404 not_found", ""),
            step("GET", "/v1/locks/T/l", "", "404 not_found", ""),
            // The cluster
            step("GET", "/v1/cluster", "", "200", "\"shards\":"),
            step("GET", "/v1/backup", "", "200", ""),
            step("PUT", "/v1/archive", "", "400 invalid_argument", "cluster"),
            step("GET", "/v1/archive/marks/0?cluster=c", "", "409 conflict", "ASHLAR_LOG_RESERVE"),
            step("GET", "/v1/archive/entries/0?cluster=c&no=1", "", "400 invalid_argument", "no"),
            step("GET", "/v1/archive/checkpoints/0?cluster=c", "", "409 conflict", "ASHLAR_LOG_RESERVE"),
            step("POST", "/v1/revision", "", "400 invalid_argument", "revision"),
            step("PUT", "/v1/restore?no=1", "", "400 invalid_argument", "no"),
            step("POST", "/v1/restore?no=1", "", "400 invalid_argument", "no"),
            step("GET", "/v1/seed?no=1", "", "400 invalid_argument", "no"),
            step("PUT", "/v1/seed", "", "409 conflict", "Nothing was changed"),
            step("DELETE", "/v1/seed", "", "409 conflict", "Nothing was changed"),
            step("GET", "/v1/keyspaces?no=1", "", "400 invalid_argument", "no"),
            step("PUT", "/v1/keyspaces/Team", "", "400 invalid_argument", "a-z"),
            step("PUT", "/v1/keyspaces/store", "", "400 invalid_argument", "another name"),
            step("PUT", "/v1/keyspaces/team?requests_per_s=-1", "", "400 invalid_argument", "from 0 to"),
            step("PUT", "/v1/keyspaces/team?retention=5", "", "400 invalid_argument", "such as 30m"),
            step("DELETE", "/v1/keyspaces/team?no=1", "", "400 invalid_argument", "no"),
            step("POST", "/v1/keyspaces/default/rows", "", "400 invalid_argument", "backup"),
            step("POST", "/v1/keyspaces/default/rows?backup=b", "xxxxx", "400 invalid_argument", "no rows"),
            step(
                    "POST",
                    "/v1/keyspaces/default/rows?backup=b",
                    "\0\0\0\0".repeat(200_001),
                    "413 value_too_large",
                    "fields"),
            step("POST", "/v1/keyspaces/default/copy", "\"\0".repeat(200_001), "413 value_too_large", "fields"),
            step("POST", "/v1/keyspaces/default/copy", "xxxxx", "400 invalid_argument", "no step"),
            step("DELETE", "/v1/keyspaces/none", "", "404 not_found", "no such keyspace"),
            step("DELETE", "/v1/keyspaces/none;x", "", "400 invalid_argument", ";"),
            step("GET", "/v1/keyspaces/team/nothing", "", "404 not_found", "nothing at this address"),
            step("GET", "/", "", "404 not_found", "the coordinators serve the dashboard"),
            step(
                    "GET",
                    "/v1/keyspaces",
                    "",
                    "200",
                    "\"quota_bytes\":0,\"requests_per_s\":0,\"full\":false,\"state\":\"ready\",\"retention\":\"0\",",
                    "Accept",
                    "text/html"),
            step("GET", "/v1/keyspaces", "", "200", "}],\"problems\":[]}\n"),
            // Keys of a keyspace. With several shards, default has other keys than /v1/kv.
            step("PUT", "/v1/keyspaces/default/kv/T/own", "1", "201", "\"shard\":0"),
            step("GET", "/v1/kv/T/own", "", "404 not_found", ""),
            step("GET", "/v1/keyspaces/default/kv/T/own", "", "200", "1"),
            step("GET", "/v1/keyspaces/default/kv/T/own?wait=1s", "", "304", "", "If-None-Match", "$etag"),
            step("HEAD", "/v1/keyspaces/default/kv/T/own", "", "200", ""),
            step("GET", "/v1/keyspaces/default/kv?prefix=T/", "", "200", "\"value\":\"MQ==\""),
            step("POST", "/v1/keyspaces/default/batch", "{\"items\":[" + put("T/b") + "]}", "200", "201"),
            step(
                    "POST",
                    "/v1/keyspaces/default/txn",
                    "{\"then\":[" + put("one") + "," + put("two") + "," + put("three") + "]}",
                    "200",
                    "\"succeeded\":true"),
            step("STREAM", "/v1/keyspaces/default/watch?prefix=T/", "", "200", "event: open"),
            step("DELETE", "/v1/keyspaces/default/kv/T/own", "", "204", ""),
            step("DELETE", "/v1/keyspaces/default/kv?prefix=T/", "", "200", "\"deleted\":1"),
            step("PUT", "/v1/keyspaces/default/kv/T/ttl?ttl=1h", "1", "201", ""),
            step("POST", "/v1/keyspaces/default/ttl/T/ttl?ttl=2h", "", "200", "", "If-Match", "$etag"),
            step("DELETE", "/v1/keyspaces/default/kv/T/ttl", "", "204", ""),
            step("POST", "/v1/keyspaces/default/locks/T/l", "{\"owner\":\"a\",\"ttl\":\"1h\"}", "200", "\"lease\":"),
            step("POST", "/v1/keyspaces/default/locks/T/l", "{\"owner\":\"b\",\"wait\":\"1s\"}", "409 locked", ""),
            step("GET", "/v1/keyspaces/default/locks/T/l", "", "200", "\"owner\":\"a\""),
            step("GET", "/v1/keyspaces/default/locks?prefix=T/", "", "200", "\"owner\":\"a\""),
            step("DELETE", "/v1/keyspaces/default/kv/T/own", "", "404 not_found", "", "Ashlar-Fencing", "T/l=$token"),
            step("DELETE", "/v1/keyspaces/default/locks/T/l?owner=a", "", "204", ""),
            step("PUT", "/v1/keyspaces/default/kv/T/own", "1", "412 fenced", "", "Ashlar-Fencing", "T/l=$token"),
            step("POST", "/v1/keyspaces/default/leases", "{\"ttl\":\"1s\"}", "201", "\"ttl_ms\":2000"),
            step("POST", "/v1/keyspaces/default/leases", "{\"ttl\":\"2001ms\"}", "201", "\"ttl_ms\":3000"),
            step("POST", "/v1/keyspaces/default/leases", "{\"ttl\":5}", "400 invalid_argument", "ttl"),
            step("POST", "/v1/keyspaces/default/leases/f00/renew", "{}", "404 lease_not_found", ""),
            step("GET", "/v1/keyspaces/default/leases/ffffffffffffffff", "", "404 lease_not_found", ""),
            step("DELETE", "/v1/keyspaces/default/leases/f00", "", "404 lease_not_found", ""),
            step("PUT", "/v1/keyspaces/default/kv/T/own?lease=f00", "1", "404 lease_not_found", ""),
            step("PUT", "/v1/keyspaces/default/kv/T/own?lease=0", "1", "404 lease_not_found", ""),
            step("PUT", "/v1/keyspaces/default/kv/T/own?lease=", "1", "400 invalid_argument", "hexadecimal"),
            step("PUT", "/v1/kv/T/own?lease=f00", "1", "400 invalid_argument", "ttl and /v1/locks"),
            step("POST", "/v1/leases", "{}", "400 invalid_argument", "ttl and /v1/locks"),
            step("GET", "/v1/keyspaces/default/history?key=T/own", "", "200", "\"event\":\"put\""),
            step("POST", "/v1/keyspaces/default/compact", "", "200", "\"revision\":"),
            step("POST", "/v1/keyspaces/default/compact", "", "200", "\"revision\":"),
            step("POST", "/v1/keyspaces/none/compact", "", "404 not_found", "no such keyspace"),
            step("PUT", "/v1/keyspaces/none/kv/T/own", "1", "409 conflict", "no keyspace 'none'"),
            step("PUT", "/v1/keyspaces/Team/kv/T/own", "1", "400 invalid_argument", "a-z"),
            step("GET", "/v1/nothing", "", "404 not_found", ""),
            step("POST", "/v1/kv/T/a", "x", "405 method_not_allowed", ""));

    /** Administrative commands that change nothing: their subject does not exist, or has the wanted state already. */
    static final List<Step> COORDINATOR = List.of(
            step("GET", "/", "", "200", "<html"),
            step("GET", "/v1/cluster", "", "200", "\"authoritative\":true"),
            step("GET", "/v1/events?after=0&limit=5", "", "200", "\"at_ms\":"),
            step("GET", "/v1/events?limit=0", "", "400 invalid_argument", "limit"),
            step("STREAM", "/v1/events/stream?after=0", "", "200", "id:"),
            step("GET", "/v1/gate?statefulset=store&ordinal=0", "", "200", "\"verdict\":"),
            step("GET", "/v1/gate?statefulset=store", "", "400 invalid_argument", "ordinal"),
            step("GET", "/v1/backup", "", "200", ""),
            step("HEAD", "/v1/backup", "", "200", ""),
            step("HEAD", "/v1/events/stream", "", "200", ""),
            step("POST", "/v1/stores/store-9/drain", "", "404 not_found", "store-9"),
            step("POST", "/v1/stores/store-0/undrain", "", "200", "\"changed\":false"),
            step("POST", "/v1/stores/store-0/decommission", "", "409 conflict", ""),
            step("POST", "/v1/shards/99/transfer", "{\"to\":\"store-0\"}", "404 not_found", "99"),
            step("POST", "/v1/shards/0/transfer", "{\"to\":\"store-9\"}", "404 not_found", "store-9"),
            step("POST", "/v1/stores/store-0/drain?dry_run=true", "", "400 invalid_argument", "dry_run"),
            step("POST", "/v1/stores/store-0/drain", "{\"dry_run\":true}", "400 invalid_argument", "dry_run"),
            step("POST", "/v1/stores/store-0/undrain", "{}", "200", "\"changed\":false"),
            step("POST", "/v1/shards/0/transfer", "{\"to\":\"store-0\",\"x\":1}", "400 invalid_argument", "'x'"),
            step("POST", "/v1/finalize?check=true", "", "400 invalid_argument", "check"),
            step("GET", "/v1/cluster?live=true", "", "200", "\"shards\":"),
            step("GET", "/v1/finalize", "", "200", "data format"),
            step("POST", "/v1/finalize", "", "200", ""),
            step("GET", "/v1/nothing", "", "404 not_found", ""),
            step("DELETE", "/v1/finalize", "", "405 method_not_allowed", ""));

    private ApiRows() {}

    /** Method and path of each row. */
    static List<String> calls(List<Step> rows) {
        return rows.stream()
                .map(row -> row.method().replace("STREAM", "GET") + " " + row.path())
                .toList();
    }

    private static Step step(String method, String path, String body, String expected, String text, String... headers) {
        return new Step(method, path, body, List.of(headers), expected, text);
    }

    private static String put(String key) {
        return "{\"op\":\"put\",\"key\":\"" + key + "\",\"text\":\"x\"}";
    }

    /**
     * Repeats a request after a 503, which means that nothing was changed: on a busy machine the leader may change.
     */
    private static Answer answer(
            Api api, ServerProcess store, String method, String path, String body, String... headers) {
        return Awaitility.await(method + " " + path)
                .atMost(LocalCluster.WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .until(
                        () -> api.send(store, method, path, BodyPublishers.ofString(body), headers),
                        answer -> answer.status() != 503);
    }

    /** Runs all calls against a process; {@code tag} must not have been used before. */
    static void check(String tag, List<Step> rows, Api api, ServerProcess store) {
        String key = "{" + tag + "}";
        String etag = "";
        String token = "";
        List<String> wrong = new ArrayList<>();
        for (Step step : rows) {
            List<String> headers = new ArrayList<>();
            for (String header : step.headers()) {
                headers.add(header.replace("$etag", etag)
                        .replace("$token", token)
                        .replaceFirst("^T(?=[-/])", Matcher.quoteReplacement(key)));
            }
            String path = step.path().replaceAll("(?<=[/=])T(?=[/k])", "%7B" + tag + "%7D");
            String name = step.method() + " " + (path.length() > 100 ? path.substring(0, 100) : path);
            if (step.method().equals("STREAM")) {
                String begun = api.beginning(store, path, step.text());
                if (!begun.contains(step.text())) {
                    wrong.add(name + ": " + begun);
                }
                continue;
            }
            String body = step.body().replace("\"T/", "\"" + key + "/");
            Answer answer = answer(api, store, step.method(), path, body, headers.toArray(String[]::new));
            String seen = step.expected().length() > 3 ? answer.problem() : Integer.toString(answer.status());
            if (!seen.equals(step.expected()) || !answer.text().contains(step.text())) {
                wrong.add(name + " " + headers + ": " + answer.status() + " " + answer.text() + ", expected "
                        + step.expected() + " " + step.text());
            }
            etag = answer.etag().isEmpty() ? etag : answer.etag();
            Matcher found = TOKEN.matcher(answer.text());
            token = answer.status() == 200 && found.find() ? found.group(1) : token;
        }
        assertThat(wrong).as("rows through %s", store.name()).isEmpty();
    }
}
