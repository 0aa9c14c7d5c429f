package dev.ashlar.backup.restore;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import dev.ashlar.backup.file.EtcdRow;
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
 * Creates keys through the HTTP API, in batches of which a few are in flight. It never overwrites a key, so a batch may
 * be sent twice without idempotency keys. One thread adds the keys.
 */
final class KeyWriter implements AutoCloseable {
    private static final int BATCH_ITEMS = 256;
    /** Size of the keys and values of a batch. With every byte of a key escaped, the request is still within limits. */
    private static final int BATCH_BYTES = 256 << 10;

    private static final int IN_FLIGHT_MAX = 8;
    private static final long RETRY_MS = 250;
    private static final int PACED_BATCHES_PER_S = 10;

    private final ApiClient stores;
    private final String path;
    private final boolean compares;
    private final int keysPerS;
    private final int batchItems;
    private final Duration timeout;
    private final Progress progress;
    private final InFlight requests = new InFlight(IN_FLIGHT_MAX);
    private final AtomicLong created = new AtomicLong();
    private final AtomicLong present = new AtomicLong();
    private final AtomicLong absent = new AtomicLong();
    private final AtomicLong different = new AtomicLong();
    private final AtomicReference<String> firstDifferent = new AtomicReference<>();
    private List<BackupItem> batch = new ArrayList<>();
    private long batchBytes;
    private long nextBatchNanos = System.nanoTime();
    private Set<String> leased = Set.of();

    private KeyWriter(
            ApiClient stores, String path, boolean compares, int keysPerS, Duration timeout, Progress progress) {
        this.stores = stores;
        this.path = path;
        this.compares = compares;
        this.keysPerS = keysPerS;
        this.batchItems = keysPerS == 0 ? BATCH_ITEMS : Math.clamp(keysPerS / PACED_BATCHES_PER_S, 1, BATCH_ITEMS);
        this.timeout = timeout;
        this.progress = progress;
    }

    /**
     * A writer of {@code /v1/kv}, closed or not. It compares a key that exists with the backup's.
     *
     * @param timeout how long a key is retried while its shard is unavailable
     */
    static KeyWriter ofCluster(ApiClient stores, Duration timeout, Progress progress) {
        return new KeyWriter(stores, "/v1/batch" + KeyGate.PASS, true, 0, timeout, progress);
    }

    /** A writer of a keyspace that is in use, where a key may have any value. {@code keysPerS} is 0 for no limit. */
    static KeyWriter besideClients(ApiClient stores, String scope, int keysPerS, Duration timeout, Progress progress) {
        return new KeyWriter(stores, scope + "/batch", false, keysPerS, timeout, progress);
    }

    /** Names the keys to which an earlier attempt may have given their leases. Must precede {@link #add}. */
    void allowLeases(Set<String> keys) {
        leased = keys;
    }

    /** Counts a key of {@code /v1/kv} as present or absent, and writes nothing. */
    void lookUp(BackupItem item) throws InterruptedException {
        requests.submit(() -> {
            (read(item).ok() ? present : absent).incrementAndGet();
            progress.add(1, item.payloadBytes());
        });
    }

    /** Adds the key of a row. etcd's API may have given it a value that the HTTP API cannot write. */
    void add(EtcdRow row, long ttlMs, Tally tally) throws IOException, InterruptedException {
        byte[] value = row.value();
        if (value.length > Limits.VALUE_BYTES_MAX) {
            tally.lose(row, "it is too large for the HTTP API");
        } else {
            add(new BackupItem(row.name().orElseThrow(), value, row.contentType(), 1, 1, ttlMs));
        }
    }

    /** Creates a key, at the latest in {@link #finish}. Throws the failure of an earlier batch. */
    void add(BackupItem item) throws InterruptedException {
        if (batch.size() == batchItems || batchBytes + item.payloadBytes() > BATCH_BYTES) {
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

    /** Keys that existed, and are not {@link #different}. */
    long present() {
        return present.get();
    }

    long absent() {
        return absent.get();
    }

    long different() {
        return different.get();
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
        if (keysPerS > 0) {
            TimeUnit.NANOSECONDS.sleep(nextBatchNanos - System.nanoTime());
            nextBatchNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(batch.size()) / keysPerS;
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
            } else if (status == 412 && compares) {
                compare(item);
            } else if (status == 412) {
                present.incrementAndGet();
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

    /**
     * The values bypass the JSON writer, which would look at every character although base64 needs no quoting. The first bytes
     * of the body must not change: by them, a store exempts the batch from its limit on values.
     */
    private Call request(List<BackupItem> items) {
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
        return new Call("POST", path, Map.of("Content-Type", "application/json"), Optional.of(body.toByteArray()));
    }

    private Answer read(BackupItem item) throws InterruptedException {
        Answer there = KeyGate.read(stores, Paths.key(item.key()));
        if (!there.ok() && there.status() != 404) {
            throw Problem.of(there);
        }
        return there;
    }

    private void compare(BackupItem item) throws InterruptedException {
        Answer there = read(item);
        boolean isEqual = there.ok()
                && Arrays.equals(there.body(), item.value())
                && there.header("Content-Type").equals(item.contentType())
                && (item.ttlMs() > 0
                        || leased.contains(item.key())
                        || there.header("Ashlar-Expires-In-Ms").isEmpty());
        // A key with a ttl has expired since, or a client that came early has renewed it: its value is the newer one.
        boolean isRenewed = item.ttlMs() > 0
                && (!there.ok() || !there.header("Ashlar-Expires-In-Ms").isEmpty());
        if (isEqual || isRenewed) {
            present.incrementAndGet();
        } else {
            firstDifferent.compareAndSet(null, item.key());
            different.incrementAndGet();
        }
    }
}
