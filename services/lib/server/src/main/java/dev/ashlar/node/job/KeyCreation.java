package dev.ashlar.node.job;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.BackupItem;

/**
 * Creation of a backup's keys, in batches, a few at the same time. A key that exists must have the same value, because an
 * earlier attempt created it. Nothing is ever overwritten. One thread.
 */
final class KeyCreation implements AutoCloseable {
    private static final int BATCH_ITEMS = 256;

    /** Size of a batch's keys and values. With every byte of a key escaped, it still is a permitted request. */
    private static final int BATCH_BYTES = 256 << 10;

    private static final int UNDER_WAY_MAX = 8;
    private static final int OK = 200;
    private static final int CREATED = 201;
    private static final int MIXED = 207;
    private static final int NOT_FOUND = 404;
    private static final int EXISTS = 412;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final StoreRequests store;
    private final ExecutorService threads = Executors.newFixedThreadPool(UNDER_WAY_MAX);
    private final Queue<Future<?>> underWay = new ArrayDeque<>();
    private final List<BackupItem> batch = new ArrayList<>();
    private long batchBytes;

    KeyCreation(StoreRequests store) {
        this.store = store;
    }

    /** Creates a key, at the latest in {@link #finish}. Throws the failure of an earlier key. */
    void add(BackupItem item) throws IOException, InterruptedException, RefusedException {
        if (batch.size() == BATCH_ITEMS || batchBytes + item.payloadBytes() > BATCH_BYTES) {
            send();
        }
        batch.add(item);
        batchBytes += item.payloadBytes();
    }

    /** Returns when all added keys exist. */
    void finish() throws IOException, InterruptedException, RefusedException {
        send();
        awaitAllBut(0);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }

    private void send() throws IOException, InterruptedException, RefusedException {
        if (batch.isEmpty()) {
            return;
        }
        awaitAllBut(UNDER_WAY_MAX - 1);
        List<BackupItem> items = List.copyOf(batch);
        batch.clear();
        batchBytes = 0;
        underWay.add(threads.submit(() -> {
            createAll(items);
            return null;
        }));
    }

    private void awaitAllBut(int left) throws IOException, InterruptedException, RefusedException {
        try {
            while (underWay.size() > left) {
                underWay.remove().get();
            }
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RefusedException refused) {
                throw refused;
            }
            throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed.getCause());
        }
    }

    /** A key that the batch has not created is tried alone, which waits for the cluster and names the reason. */
    private void createAll(List<BackupItem> items) throws IOException, InterruptedException, RefusedException {
        HttpResponse<byte[]> response =
                store.send("POST", "/v1/batch", Map.of("Content-Type", "application/json"), request(items));
        JsonNode answers = response.statusCode() == OK || response.statusCode() == MIXED
                ? JSON.readTree(response.body()).path("items")
                : JSON.missingNode();
        for (int i = 0; i < items.size(); i++) {
            switch (answers.path(i).path("status").asInt()) {
                case CREATED -> {}
                case EXISTS -> requireEqual(items.get(i));
                default -> create(items.get(i));
            }
        }
    }

    private static byte[] request(List<BackupItem> items) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.getFactory().createGenerator(body)) {
            json.writeStartObject();
            json.writeArrayFieldStart("items");
            for (BackupItem item : items) {
                json.writeStartObject();
                json.writeStringField("op", "put");
                json.writeStringField("key", item.key());
                json.writeBinaryField("value", item.value());
                json.writeStringField("content_type", item.contentType());
                if (item.ttlMs() > 0) {
                    json.writeStringField("ttl", ttl(item));
                }
                json.writeBooleanField("absent", true);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        return body.toByteArray();
    }

    private static String ttl(BackupItem item) {
        return Math.max(item.ttlMs(), Limits.TTL_MS_MIN) + "ms";
    }

    private void create(BackupItem item) throws IOException, InterruptedException, RefusedException {
        HttpResponse<byte[]> response = store.send(
                "PUT",
                StoreRequests.key(item.key()) + (item.ttlMs() == 0 ? "" : "?ttl=" + ttl(item)),
                Map.of("If-None-Match", "*", "Content-Type", item.contentType()),
                item.value());
        if (response.statusCode() == EXISTS) {
            requireEqual(item);
        } else if (response.statusCode() != CREATED && response.statusCode() != OK) {
            throw new RefusedException("writing the key " + item.key() + " failed with status " + response.statusCode()
                    + " " + StoreRequests.text(response));
        }
    }

    private void requireEqual(BackupItem item) throws IOException, InterruptedException, RefusedException {
        HttpResponse<byte[]> there = store.get(StoreRequests.key(item.key()));
        boolean hasExpired = there.statusCode() == NOT_FOUND && item.ttlMs() > 0;
        if (!hasExpired && (there.statusCode() != OK || !Arrays.equals(there.body(), item.value()))) {
            throw new RefusedException("the key " + item.key() + " exists already with another value");
        }
    }
}
