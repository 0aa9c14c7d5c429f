package dev.ashlar.cli.bulk;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;

/**
 * Writes items by {@code POST /v1/batch}. Each carries an idempotency key: what met a shard without a leader, or broke
 * off, is sent again and applies once. Threads may share it.
 */
public final class BatchSender {
    /** Items of one request. */
    public static final int ITEMS_MAX = 256;

    /** Bytes of keys and values of one request; a single larger item still goes, alone. */
    public static final int BYTES_MAX = 512 << 10;

    private static final long PAUSE_MS = 250;
    private static final Pattern ITEM = Pattern.compile("\\bitems\\[(\\d{1,6})]");

    /** An item that was not written, with the code of the API and a sentence. */
    public record Refused(BulkItem item, String code, String detail) {}

    /** Beginning of the idempotency keys. */
    private final String run = UUID.randomUUID().toString();

    private final ApiClient stores;
    private final long timeoutMs;

    /** @param timeoutMs how long an item is tried that no store can write now */
    public BatchSender(ApiClient stores, long timeoutMs) {
        this.stores = stores;
        this.timeoutMs = timeoutMs;
    }

    /**
     * Writes the items of one request, and gives those that were refused. No key may be in it twice: an item that is
     * sent again comes after those behind it.
     */
    public List<Refused> send(List<BulkItem> items) throws InterruptedException {
        List<Refused> refused = new ArrayList<>();
        long endNanos = System.nanoTime() + timeoutMs * 1_000_000;
        List<BulkItem> left = items;
        while (!left.isEmpty()) {
            List<Refused> later = new ArrayList<>();
            sendOnce(left, refused, later);
            if (later.isEmpty() || System.nanoTime() - endNanos > 0) {
                refused.addAll(later);
                return refused;
            }
            left = later.stream().map(Refused::item).toList();
            Thread.sleep(PAUSE_MS);
        }
        return refused;
    }

    private void sendOnce(List<BulkItem> items, List<Refused> refused, List<Refused> later)
            throws InterruptedException {
        JsonValue answers;
        try {
            answers = JsonValue.of(stores.ask(call(items))).path("items");
        } catch (AshlarException wrong) {
            Matcher item = ITEM.matcher(wrong.detail());
            if (wrong.status() != 400 || !item.find()) {
                throw wrong;
            }
            // One that is wrong in itself has the whole request refused.
            int number = Integer.parseInt(item.group(1));
            for (int i = 0; i < items.size(); i++) {
                (i == number ? refused : later).add(new Refused(items.get(i), wrong.code(), wrong.detail()));
            }
            return;
        }
        int at = 0;
        for (JsonValue answer : answers) {
            int status = answer.path("status").asInt();
            // A delete of what is not there has nothing left to do.
            if (status >= 300 && status != 404) {
                Refused one = new Refused(
                        items.get(at),
                        answer.path("code").asText(),
                        answer.path("detail").asText());
                (status == 429 || status == 503 || status == 504 ? later : refused).add(one);
            }
            at++;
        }
        if (at != items.size()) {
            throw new AshlarException(
                    "not_understood",
                    200,
                    "the store returned results for " + at + " of " + items.size() + " items of a batch.");
        }
    }

    private Call call(List<BulkItem> items) {
        List<Map<String, Object>> body = new ArrayList<>();
        for (BulkItem item : items) {
            Map<String, Object> fields = new LinkedHashMap<>(item.fields());
            fields.putIfAbsent("idempotency_key", run + "/" + item.place().replace(' ', '-'));
            body.add(fields);
        }
        return new Call(
                "POST",
                "/v1/batch",
                Map.of("Content-Type", "application/json"),
                Optional.of(JsonValue.line(Map.of("items", body)).getBytes(StandardCharsets.UTF_8)));
    }
}
