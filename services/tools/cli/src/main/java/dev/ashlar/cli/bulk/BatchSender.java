package dev.ashlar.cli.bulk;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.error.UnknownOutcomeException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Problem;
import dev.ashlar.client.http.RetryAge;
import dev.ashlar.common.Limits;

/**
 * Sends puts and deletes with {@code POST /v1/batch}, under idempotency keys, so that each is applied only once even if
 * it is retried after a leader election or a broken connection.
 *
 * <p>A batch has one key, so that an import does not fill the idempotency window. Its items have keys of their own
 * until a response has shown that the cluster has data format 5, and if the input gives any. Not thread-safe.
 */
public final class BatchSender {
    /** Maximum number of puts and deletes in one batch request. */
    public static final int ITEMS_MAX = Limits.KEYED_BATCH_ITEMS_MAX;

    /** Maximum size of the keys and values in one request. A single larger item is sent alone. */
    public static final int BYTES_MAX = 512 << 10;

    private static final long PAUSE_MS = 250;
    private static final Pattern ITEM = Pattern.compile("\\bitems\\[(\\d{1,6})]");

    /** Statuses with which a store refuses a batch before its first item: for the token, or a missing keyspace. */
    private static final Set<Integer> REFUSALS = Set.of(401, 403, 409);

    /** A put or delete of a batch that failed, with the API's error code and message. */
    public record Refused(BulkItem item, String code, String detail) {}

    private record Request(List<BulkItem> items, Call call) {}

    /** Response header by which a store says that a batch may have an {@code Idempotency-Key}. */
    private static final String TAKES_KEY = "Ashlar-Keyed-Items-Max";

    private static final String ITEM_KEY = "idempotency_key";

    /** Random prefix of the idempotency keys, unique to this sender. */
    private final String run = UUID.randomUUID().toString();

    private final ApiClient stores;
    private final long timeoutMs;
    private final Supplier<RetryAge> ages;
    private long numberedKeys;
    private boolean takesBatchKeys;
    private boolean mayHaveApplied;

    /** Creates a sender that retries writes after temporary errors, for up to {@code timeoutMs} per batch. */
    public BatchSender(ApiClient stores, long timeoutMs) {
        this(stores, timeoutMs, RetryAge::new);
    }

    /** Creates a sender whose retries follow other clocks than those of the machine. */
    public BatchSender(ApiClient stores, long timeoutMs, Supplier<RetryAge> ages) {
        this.stores = stores;
        this.timeoutMs = timeoutMs;
        this.ages = ages;
    }

    /**
     * Sends one batch of puts and deletes, and returns those that the store refused, for example as invalid or
     * forbidden. The keys must be distinct, since retries can reorder the writes.
     */
    public List<Refused> send(List<BulkItem> items) throws InterruptedException {
        List<Refused> refused = new ArrayList<>();
        long endNanos = System.nanoTime() + timeoutMs * 1_000_000;
        RetryAge age = ages.get();
        boolean hasOneKey = takesBatchKeys
                && items.stream().noneMatch(item -> item.options().containsKey(ITEM_KEY));
        List<BulkItem> left =
                hasOneKey ? items : items.stream().map(this::withIdempotencyKey).toList();
        Request request = request(left, hasOneKey);
        mayHaveApplied = false;
        while (!left.isEmpty()) {
            List<Refused> later = new ArrayList<>();
            boolean isLast = age.isLate();
            boolean isValid = sendOnce(request, left, age, refused, later);
            // After an unknown outcome, only the same batch under the same key is safe.
            boolean isFixed = hasOneKey && age.isCounting();
            if (later.isEmpty() || isLast || (isFixed && !isValid) || System.nanoTime() - endNanos > 0) {
                later.forEach(one -> refused.add(age.isCounting() ? unknown(one) : one));
                return refused;
            }
            left = later.stream().map(Refused::item).toList();
            if (!isFixed) {
                request = request(left, hasOneKey);
            }
            Thread.sleep(PAUSE_MS);
        }
        return refused;
    }

    /** Whether a store may have applied some items of the last batch, even if {@link #send} threw. */
    public boolean mayHaveApplied() {
        return mayHaveApplied;
    }

    /** A later refusal says nothing about an earlier attempt. */
    private static Refused unknown(Refused last) {
        return new Refused(last.item(), "timeout", "the outcome is unknown: the write may have been applied or not.");
    }

    private String nextKey() {
        return run + "/" + ++numberedKeys;
    }

    /** Gives an item its idempotency key, unless the input has one. The key is a number, as items can share a line. */
    private BulkItem withIdempotencyKey(BulkItem item) {
        return item.options().containsKey(ITEM_KEY) ? item : item.with(ITEM_KEY, nextKey());
    }

    /**
     * Returns false if the store has refused the whole request for an invalid item.
     *
     * @param left the items of the request that have no final result yet
     */
    private boolean sendOnce(
            Request request, List<BulkItem> left, RetryAge age, List<Refused> refused, List<Refused> later)
            throws InterruptedException {
        List<BulkItem> items = request.items();
        boolean isRetry = mayHaveApplied;
        mayHaveApplied = true;
        Answer response;
        try {
            response = stores.send(request.call(), age);
        } catch (UnknownOutcomeException unknown) {
            // No command takes the key of a batch.
            throw new UnknownOutcomeException(unknown.detail(), Optional.empty());
        }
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
            return false;
        }
        takesBatchKeys = response.header(TAKES_KEY).matches("\\d{1,9}")
                && Integer.parseInt(response.header(TAKES_KEY)) >= ITEMS_MAX;
        JsonValue results = JsonValue.of(response).path("items");
        if (results.size() != items.size()) {
            throw new AshlarException(
                    "not_understood",
                    200,
                    "the store returned results for " + results.size() + " of " + items.size() + " items of a batch.");
        }
        int at = 0;
        for (JsonValue result : results) {
            BulkItem item = items.get(at++);
            int status = result.path("status").asInt();
            if (status == 504) {
                age.outcomeIsUnknown();
            }
            // Deleting a missing key (404) counts as success.
            if (status >= 300
                    && status != 404
                    && left.stream().anyMatch(open -> open.key().equals(item.key()))) {
                Refused one = new Refused(
                        item,
                        result.path("code").asText(),
                        result.path("detail").asText());
                (status == 429 || status == 503 || status == 504 ? later : refused).add(one);
            }
        }
        return true;
    }

    private Request request(List<BulkItem> items, boolean hasOneKey) {
        List<Map<String, Object>> fields = items.stream().map(BulkItem::fields).toList();
        Map<String, String> headers = hasOneKey
                ? Map.of("Content-Type", "application/json", "Idempotency-Key", nextKey())
                : Map.of("Content-Type", "application/json");
        byte[] body = JsonValue.line(Map.of("items", fields)).getBytes(StandardCharsets.UTF_8);
        return new Request(items, new Call("POST", "/v1/batch", headers, Optional.of(body)));
    }
}
