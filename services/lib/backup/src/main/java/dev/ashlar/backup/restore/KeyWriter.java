package dev.ashlar.backup.restore;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import dev.ashlar.backup.file.Progress;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.BackupItem;

/**
 * Creates the keys of {@code /v1/kv}, in batches of which a few are in flight. It never overwrites a key, so a batch may
 * be sent twice without idempotency keys. A key that exists is compared with the backup's. One thread adds the keys.
 */
final class KeyWriter implements AutoCloseable {
    private static final int BATCH_ITEMS = 256;
    /** Size of the keys and values of a batch. With every byte of a key escaped, the request is still within limits. */
    private static final int BATCH_BYTES = 256 << 10;

    private static final int IN_FLIGHT_MAX = 8;
    private static final long RETRY_MS = 250;

    private final ApiClient stores;
    private final Duration timeout;
    private final Progress progress;
    private final InFlight requests = new InFlight(IN_FLIGHT_MAX);
    private final AtomicLong created = new AtomicLong();
    private final AtomicLong equal = new AtomicLong();
    private final AtomicLong different = new AtomicLong();
    private final AtomicReference<String> firstDifferent = new AtomicReference<>();
    private List<BackupItem> batch = new ArrayList<>();
    private long batchBytes;

    /** @param timeout how long a key is retried while its shard is unavailable */
    KeyWriter(ApiClient stores, Duration timeout, Progress progress) {
        this.stores = stores;
        this.timeout = timeout;
        this.progress = progress;
    }

    /** Creates a key, at the latest in {@link #finish}. Throws the failure of an earlier batch. */
    void add(BackupItem item) throws InterruptedException {
        if (batch.size() == BATCH_ITEMS || batchBytes + item.payloadBytes() > BATCH_BYTES) {
            submit();
        }
        batch.add(item);
        batchBytes += item.payloadBytes();
    }

    /** Waits for all batches, and throws the first failure. */
    void finish() throws InterruptedException {
        submit();
        requests.await();
    }

    long created() {
        return created.get();
    }

    /** Keys that existed with the value of the backup. */
    long equal() {
        return equal.get();
    }

    /** Says which keys exist with another value; empty if there are none. */
    Optional<String> conflicts() {
        long more = different.get() - 1;
        return Optional.ofNullable(firstDifferent.get())
                .map(key -> "the key " + key + " already exists with another value"
                        + (more == 0 ? "" : ", and so do " + more + " more"));
    }

    @Override
    public void close() {
        requests.close();
    }

    private void submit() throws InterruptedException {
        if (batch.isEmpty()) {
            return;
        }
        List<BackupItem> items = batch;
        long bytes = batchBytes;
        batch = new ArrayList<>();
        batchBytes = 0;
        requests.submit(() -> {
            create(items);
            progress.add(items.size(), bytes);
        });
    }

    private void create(List<BackupItem> items) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        for (List<BackupItem> left = send(items, deadlineNanos); !left.isEmpty(); left = send(left, deadlineNanos)) {
            Thread.sleep(RETRY_MS);
        }
    }

    /** Sends one request, and returns the items to retry. */
    private List<BackupItem> send(List<BackupItem> items, long deadlineNanos) throws InterruptedException {
        JsonValue results = JsonValue.of(stores.ask(request(items))).path("items");
        if (results.size() != items.size()) {
            throw new AshlarException(
                    "not_understood", 200, "a batch of " + items.size() + " keys got " + results.size() + " results.");
        }
        List<BackupItem> retry = new ArrayList<>();
        int index = 0;
        for (JsonValue result : results) {
            BackupItem item = items.get(index++);
            int status = result.path("status").asInt();
            if (status == 200 || status == 201) {
                created.incrementAndGet();
            } else if (status == 412) {
                compare(item);
            } else if ((status == 429 || status == 503 || status == 504) && System.nanoTime() - deadlineNanos < 0) {
                retry.add(item);
            } else {
                throw new AshlarException(
                        result.path("code").asText(),
                        status,
                        "the key " + item.key() + " was not restored: "
                                + result.path("detail").asText() + ".");
            }
        }
        return retry;
    }

    /** The values bypass the JSON writer, which would look at every character although base64 needs no quoting. */
    private static Call request(List<BackupItem> items) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        String before = "{\"items\":[";
        for (BackupItem item : items) {
            Map<String, Object> put = JsonValue.object("op", "put", "key", item.key(), "absent", true);
            put.put("content_type", item.contentType());
            if (item.ttlMs() > 0) {
                put.put("ttl", Math.max(item.ttlMs(), Limits.TTL_MS_MIN) + "ms");
            }
            body.writeBytes((before + "{\"value\":\"").getBytes(StandardCharsets.UTF_8));
            body.writeBytes(Base64.getEncoder().encode(item.value()));
            body.writeBytes(("\"," + JsonValue.line(put).substring(1)).getBytes(StandardCharsets.UTF_8));
            before = ",";
        }
        body.writeBytes("]}".getBytes(StandardCharsets.UTF_8));
        return new Call(
                "POST",
                "/v1/batch" + KeyGate.PASS,
                Map.of("Content-Type", "application/json"),
                Optional.of(body.toByteArray()));
    }

    private void compare(BackupItem item) throws InterruptedException {
        Answer there = KeyGate.read(stores, Paths.key(item.key()));
        if (!there.ok() && there.status() != 404) {
            throw Problem.of(there);
        }
        boolean isEqual = there.ok()
                && Arrays.equals(there.body(), item.value())
                && there.header("Content-Type").equals(item.contentType())
                && (item.ttlMs() > 0 || there.header("Ashlar-Expires-In-Ms").isEmpty());
        // A key with a ttl has expired since, or a client that came early has renewed it: its value is the newer one.
        boolean isRenewed = item.ttlMs() > 0
                && (!there.ok() || !there.header("Ashlar-Expires-In-Ms").isEmpty());
        if (isEqual || isRenewed) {
            equal.incrementAndGet();
        } else {
            firstDifferent.compareAndSet(null, item.key());
            different.incrementAndGet();
        }
    }
}
