package dev.ashlar.store.http.scan;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.http.KeyScope;
import dev.ashlar.store.http.KeyScopes;
import dev.ashlar.store.http.LeaderReads;
import dev.ashlar.store.kv.KeyHistory;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.row.Keys;

/**
 * {@code GET /v1/history}: the latest changes of a key, or of the keys in one shard that begin with a prefix.
 * Changes that a watch can no longer reach are not listed.
 */
@Singleton
public class KeyHistoryRoute {
    private static final int CHANGES_DEFAULT = 20;
    private static final long VALUE_BYTES_MAX = 2 << 20;
    private static final int READS_MAX = 8;

    private final KeyScopes scopes;
    private final LeaderReads reads;
    private final ScanThreads threads;

    /** The requests in flight, by keyspace. Each occupies a thread of the pool that also serves key listings. */
    private final Map<Integer, Integer> reading = new ConcurrentHashMap<>();

    @Inject
    KeyHistoryRoute(KeyScopes scopes, LeaderReads reads, ScanThreads threads) {
        this.scopes = scopes;
        this.reads = reads;
        this.threads = threads;
    }

    void register(@Observes Router router) {
        scopes.on(router, HttpCall.HISTORY, (routing, scope) -> handle(routing.request(), scope));
    }

    private void handle(HttpServerRequest request, KeyScope scope) {
        QueryString query = QueryString.parse(
                request.query(), Set.of("key", "prefix", "deleted", "shard", "limit", "to", "after", "previous"));
        boolean one = !query.has("prefix");
        if (query.has("key") == query.has("prefix") || (one && (query.has("deleted") || query.has("shard")))) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT, "give a key, or a prefix; 'deleted' and 'shard' belong to a prefix");
        }
        String name = query.text(one ? "key" : "prefix");
        if (one || !name.isEmpty()) {
            Keys.check(name);
        }
        if (query.has("after") && !query.has("to")) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT, "'after' continues within a revision; give that revision as 'to'");
        }
        KeyHistory.Query wanted = new KeyHistory.Query(
                name,
                !one,
                query.flag("deleted"),
                query.number("to", 0, Long.MAX_VALUE, Long.MAX_VALUE),
                query.has("after") ? query.text("after") : "",
                query.flag("previous"),
                query.number("limit", 1, Limits.KEY_CHANGES_MAX, CHANGES_DEFAULT),
                VALUE_BYTES_MAX);
        int shards = scope.shards();
        int shard = one ? ShardHash.shardOf(name, shards) : query.number("shard", 0, shards - 1, 0);
        reads.read(
                request,
                scope.keyspace(),
                name,
                shard,
                replica -> run(scope.keyspace(), () -> {
                    try {
                        KeyHistory history = replica.kv().keys(scope.keyspace()).changes(wanted);
                        return one
                                ? ScanJson.history(name, history, shard)
                                : ScanJson.changes(name, history, shard, shards);
                    } catch (IOException unreadable) {
                        throw new ApiException(
                                ErrorCode.NO_LEADER,
                                "the history cannot be read here: " + unreadable.getMessage(),
                                1_000);
                    }
                }));
    }

    private CompletableFuture<String> run(KeyspaceRef keyspace, Supplier<String> read) {
        CompletableFuture<String> result = reading.merge(keyspace.tenant(), 1, Integer::sum) <= READS_MAX
                ? threads.run(keyspace, read)
                : CompletableFuture.failedFuture(new ApiException(
                        ErrorCode.TOO_MANY_REQUESTS,
                        "this store already reads " + READS_MAX + " histories of this keyspace; retry",
                        1_000));
        return result.whenComplete(
                (_, _) -> reading.computeIfPresent(keyspace.tenant(), (_, count) -> count == 1 ? null : count - 1));
    }
}
