package dev.ashlar.cli.backup;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.bulk.BatchSender;
import dev.ashlar.cli.bulk.BulkItem;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.BackupItem;

/**
 * Puts items into a cluster.
 *
 * <ol>
 *   <li>Each is created, never replaced, with its content type and what is left of its time to live. The cluster
 *       decides on the shard, so it may have another number of them.
 *   <li>They go in batches, a few at the same time. What broke off is sent again.
 *   <li>A key that is there already is equal (an earlier attempt or run put it there), or ends the restore: it overwrites
 *       nothing.
 *   <li>The first failure ends it; what was put stays, and a run that goes on finishes the rest.
 * </ol>
 */
public final class Restore implements AutoCloseable {
    private static final int IN_FLIGHT_MAX = 8;
    private static final int NOT_FOUND = 404;

    private final ApiClient stores;
    private final BatchSender sender;
    private final ExecutorService threads =
            Executors.newFixedThreadPool(IN_FLIGHT_MAX, Thread.ofVirtual().factory());
    private final Semaphore room = new Semaphore(IN_FLIGHT_MAX);
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
    private final AtomicLong created = new AtomicLong();
    private final AtomicLong equal = new AtomicLong();
    private final boolean goOn;
    private final Progress progress;
    private List<BackupItem> batch = new ArrayList<>();
    private long batchBytes;
    private long number;

    /** @param goOn whether keys that are there already may be what an earlier run put */
    public Restore(ApiClient stores, long timeoutMs, boolean goOn, Progress progress) {
        this.stores = stores;
        this.sender = BatchSender.ofCreations(stores, timeoutMs);
        this.goOn = goOn;
        this.progress = progress;
    }

    /** Puts an item, as soon as there is room for its batch. Throws what an earlier one failed with. */
    public void put(BackupItem item, String where) throws InterruptedException {
        boolean full =
                batch.size() == BatchSender.ITEMS_MAX || batchBytes + item.payloadBytes() > BatchSender.BYTES_MAX;
        if (full && !batch.isEmpty()) {
            send(where);
        }
        batch.add(item);
        batchBytes += item.payloadBytes();
    }

    private void send(String where) throws InterruptedException {
        room.acquire();
        throwFailure();
        List<BackupItem> items = batch;
        long first = number;
        long bytes = batchBytes;
        number += items.size();
        batch = new ArrayList<>();
        batchBytes = 0;
        threads.execute(() -> {
            try {
                create(items, first);
                progress.add(items.size(), bytes, where);
            } catch (RuntimeException failed) {
                failure.compareAndSet(null, failed);
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            } finally {
                room.release();
            }
        });
    }

    /** Waits for what is under way; throws what failed. */
    public void finish() throws InterruptedException {
        if (!batch.isEmpty()) {
            send("end");
        }
        room.acquire(IN_FLIGHT_MAX);
        room.release(IN_FLIGHT_MAX);
        throwFailure();
    }

    /** Keys that were created. */
    public long created() {
        return created.get();
    }

    /** Keys that were there already, equal. */
    public long equal() {
        return equal.get();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        stores.close();
    }

    private void throwFailure() {
        RuntimeException failed = failure.get();
        if (failed != null) {
            room.release();
            throw failed;
        }
    }

    private void create(List<BackupItem> items, long first) throws InterruptedException {
        List<BulkItem> writes = new ArrayList<>();
        for (BackupItem item : items) {
            writes.add(new BulkItem(
                    "item " + (first + writes.size()),
                    item.key(),
                    JsonValue.object(
                            "op",
                            "put",
                            "key",
                            item.key(),
                            "value",
                            Base64.getEncoder().encodeToString(item.value()),
                            "content_type",
                            item.contentType(),
                            "ttl",
                            item.ttlMs() == 0 ? null : Math.max(item.ttlMs(), Limits.TTL_MS_MIN) + "ms",
                            "absent",
                            true)));
        }
        List<BatchSender.Refused> refused = sender.send(writes);
        created.addAndGet(items.size() - refused.size());
        for (BatchSender.Refused one : refused) {
            if (!one.code().equals("revision_mismatch") && !one.code().equals("exists")) {
                throw new CliException(
                        ExitCode.REFUSED,
                        "the key " + one.item().key() + " was not restored: " + one.code() + ": " + one.detail()
                                + ". What was restored stays; go on with --resume.");
            }
            requireEqual(items.get(writes.indexOf(one.item())));
            (goOn ? equal : created).incrementAndGet();
        }
    }

    private void requireEqual(BackupItem item) throws InterruptedException {
        Answer there = stores.send(Call.get(Paths.key(item.key())));
        if (!there.ok() && there.status() != NOT_FOUND) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the key " + item.key() + " cannot be compared: "
                            + Problem.of(there).getMessage() + " What was restored stays; go on with --resume.");
        }
        boolean hasExpired = there.status() == NOT_FOUND && item.ttlMs() > 0;
        boolean isEqual = there.ok()
                && Arrays.equals(there.body(), item.value())
                && there.header("Content-Type").equals(item.contentType());
        if (!hasExpired && !isEqual) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the key " + item.key() + " is there already with another value. Nothing is overwritten;"
                            + " restore into an empty cluster that nobody else writes to.");
        }
    }
}
