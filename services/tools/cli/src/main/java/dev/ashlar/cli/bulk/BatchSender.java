package dev.ashlar.cli.bulk;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Problem;

/**
 * Sends puts and deletes with {@code POST /v1/batch}. Each carries an idempotency key, so it is applied only once even
 * if it is retried after a leader election or a broken connection. Not thread-safe.
 */
public final class BatchSender {
    /** Maximum number of puts and deletes in one batch request. */
    public static final int ITEMS_MAX = 256;

    /** Maximum size of the keys and values in one request. A single larger item is sent alone. */
    public static final int BYTES_MAX = 512 << 10;

    private static final long PAUSE_MS = 250;
    private static final Pattern ITEM = Pattern.compile("\\bitems\\[(\\d{1,6})]");

    /** Statuses with which a store refuses a batch before its first item: for the token, or a missing keyspace. */
    private static final Set<Integer> REFUSALS = Set.of(401, 403, 409);

    /** A put or delete of a batch that failed, with the API's error code and message. */
    public record Refused(BulkItem item, String code, String detail) {}

    /** Random prefix of the idempotency keys, unique to this sender. */
    private final String run = UUID.randomUUID().toString();

    private final ApiClient stores;
    private final long timeoutMs;
    private long numberedItems;
    private boolean mayHaveApplied;

    /** Creates a sender that retries writes after temporary errors, for up to {@code timeoutMs} per batch. */
    public BatchSender(ApiClient stores, long timeoutMs) {
        this.stores = stores;
        this.timeoutMs = timeoutMs;
    }

    /**
     * Sends one batch of puts and deletes, and returns those that the store refused, for example as invalid or
     * forbidden. The keys must be distinct, since retries can reorder the writes.
     */
    public List<Refused> send(List<BulkItem> items) throws InterruptedException {
        List<Refused> refused = new ArrayList<>();
        long endNanos = System.nanoTime() + timeoutMs * 1_000_000;
        List<BulkItem> left = items.stream().map(this::withIdempotencyKey).toList();
        mayHaveApplied = false;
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

    /** Whether a store may have applied some items of the last batch, even if {@link #send} threw. */
    public boolean mayHaveApplied() {
        return mayHaveApplied;
    }

    /** Gives an item its idempotency key, unless the input has one. The key is a number, as items can share a line. */
    private BulkItem withIdempotencyKey(BulkItem item) {
        Map<String, Object> fields = new LinkedHashMap<>(item.fields());
        fields.putIfAbsent("idempotency_key", run + "/" + ++numberedItems);
        return new BulkItem(item.place(), item.key(), fields);
    }

    private void sendOnce(List<BulkItem> items, List<Refused> refused, List<Refused> later)
            throws InterruptedException {
        boolean isRetry = mayHaveApplied;
        mayHaveApplied = true;
        Answer response = stores.send(call(items));
        if (!response.ok()) {
            mayHaveApplied = isRetry || response.perhapsDone() || !REFUSALS.contains(response.status());
            AshlarException wrong = Problem.of(response);
            Matcher item = ITEM.matcher(wrong.detail());
            if (wrong.status() != 400 || !item.find()) {
                throw wrong;
            }
            // The server rejects the whole batch if one item is invalid. Report that item, and resend the others.
            int number = Integer.parseInt(item.group(1));
            for (int i = 0; i < items.size(); i++) {
                (i == number ? refused : later).add(new Refused(items.get(i), wrong.code(), wrong.detail()));
            }
            return;
        }
        int at = 0;
        for (JsonValue result : JsonValue.of(response).path("items")) {
            int status = result.path("status").asInt();
            // Deleting a missing key (404) counts as success.
            if (status >= 300 && status != 404) {
                Refused one = new Refused(
                        items.get(at),
                        result.path("code").asText(),
                        result.path("detail").asText());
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

    private static Call call(List<BulkItem> items) {
        List<Map<String, Object>> body = items.stream().map(BulkItem::fields).toList();
        return new Call(
                "POST",
                "/v1/batch",
                Map.of("Content-Type", "application/json"),
                Optional.of(JsonValue.line(Map.of("items", body)).getBytes(StandardCharsets.UTF_8)));
    }
}
