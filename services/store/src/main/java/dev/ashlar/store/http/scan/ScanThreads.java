package dev.ashlar.store.http.scan;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.keyspace.FairExecutor;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;
import dev.ashlar.store.membership.MigrationGate;
import dev.ashlar.store.replica.LoginGate;
import dev.ashlar.store.replica.Replica;

/**
 * Thread pool with a bounded queue for each keyspace that runs key range scans on local replicas, and encodes and decodes their results.
 * It uses platform threads, since RocksDB's native calls would pin virtual threads.
 */
@Singleton
public class ScanThreads {
    private static final int THREADS = Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 4);

    private final FairExecutor threads;
    private final LoginGate logins;
    private final MigrationGate gate;

    @Inject
    ScanThreads(Vertx vertx, LoginGate logins, MigrationGate gate) {
        this.gate = gate;
        this.threads = new FairExecutor(vertx, "scan-", THREADS);
        this.logins = logins;
    }

    /**
     * Reads one page of a key listing from a local replica, linearizably. The page exceeds {@code bytesMax} bytes only
     * if it holds a single key-value pair. Fails with {@link ApiException}. May be called from any thread.
     */
    public CompletableFuture<ScanPage> page(Replica replica, KeyspaceRef keyspace, ScanRequest request, int bytesMax) {
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        replica.readBarrier(
                keyspace.tenant(),
                Limits.WRITE_TIMEOUT_MS,
                () -> ready.complete(true),
                failure -> ready.completeExceptionally(new ApiException(
                        ErrorCode.NO_LEADER, "shard " + replica.shard() + " has no leader here", 1_000)));
        return ready.thenCompose(now -> read(replica, keyspace, request, bytesMax));
    }

    private CompletableFuture<ScanPage> read(Replica replica, KeyspaceRef keyspace, ScanRequest request, int bytesMax) {
        return run(keyspace, () -> {
            try {
                gate.check(replica, request.isOfRestore());
                logins.check(replica, keyspace);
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
     * if the keyspace's queue is full. May be called from any thread.
     */
    <T> CompletableFuture<T> run(KeyspaceRef keyspace, Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        boolean isQueued = threads.tryExecute(keyspace.tenant(), () -> {
            try {
                result.complete(work.get());
            } catch (RuntimeException failed) {
                result.completeExceptionally(failed);
            }
        });
        if (!isQueued) {
            result.completeExceptionally(
                    new ApiException(ErrorCode.TOO_MANY_REQUESTS, "too many scans run at the moment", 1_000));
        }
        return result;
    }
}
