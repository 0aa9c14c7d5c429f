package dev.ashlar.store.http.scan;

import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import jakarta.inject.Singleton;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;
import dev.ashlar.store.replica.Replica;

/**
 * Thread pool with a bounded queue that runs key range scans on local replicas, and encodes and decodes their results.
 * It uses platform threads, since RocksDB's native calls would pin virtual threads.
 */
@Singleton
public class ScanThreads {
    private static final int THREADS = Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 4);
    private static final int QUEUE_MAX = 1_024;

    private final Executor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.MILLISECONDS,
            new ArrayBlockingQueue<>(QUEUE_MAX),
            Thread.ofPlatform().daemon().name("scan-", 0).factory());

    /**
     * Reads one page of a key listing from a local replica, linearizably. The page exceeds {@code bytesMax} bytes only
     * if it holds a single key-value pair. Fails with {@link ApiException}. May be called from any thread.
     */
    public CompletableFuture<ScanPage> page(Replica replica, KeyspaceRef keyspace, ScanRequest request, int bytesMax) {
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        if (replica.group().leaseValid(keyspace.tenant())) {
            ready.complete(true);
        } else {
            replica.readBarrier(
                    keyspace.tenant(),
                    Limits.WRITE_TIMEOUT_MS,
                    () -> ready.complete(true),
                    failure -> ready.completeExceptionally(new ApiException(
                            ErrorCode.NO_LEADER, "shard " + replica.shard() + " has no leader here", 1_000)));
        }
        return ready.thenCompose(now -> read(replica, keyspace, request, bytesMax));
    }

    private CompletableFuture<ScanPage> read(Replica replica, KeyspaceRef keyspace, ScanRequest request, int bytesMax) {
        return run(() -> {
            try {
                return replica.kv().keys(keyspace).scan(request, bytesMax);
            } catch (IOException unreadable) {
                throw new ApiException(
                        ErrorCode.NO_LEADER,
                        "this replica of shard " + replica.shard()
                                + " cannot be read; another one will take over soon: " + unreadable.getMessage(),
                        1_000);
            } catch (ApiException closed) {
                throw closed;
            } catch (RuntimeException bug) {
                throw new ApiException(
                        ErrorCode.INTERNAL, "shard " + replica.shard() + " cannot be read: " + bug.getMessage());
            }
        });
    }

    /**
     * Runs work that is too slow for an event loop. Fails with the work's exception, or with {@code too_many_requests}
     * if the queue is full. May be called from any thread.
     */
    <T> CompletableFuture<T> run(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                try {
                    result.complete(work.get());
                } catch (RuntimeException failed) {
                    result.completeExceptionally(failed);
                }
            });
        } catch (RejectedExecutionException full) {
            result.completeExceptionally(
                    new ApiException(ErrorCode.TOO_MANY_REQUESTS, "too many scans run at the moment", 1_000));
        }
        return result;
    }
}
