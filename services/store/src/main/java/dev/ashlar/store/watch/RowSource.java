package dev.ashlar.store.watch;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.store.forward.Forwarded;
import dev.ashlar.store.forward.Forwarder;
import dev.ashlar.store.forward.Leaders;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.history.HistoryRows;
import dev.ashlar.store.kv.row.KeyTableStatus;
import dev.ashlar.store.membership.MigrationGate;
import dev.ashlar.store.replica.LoginGate;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Source of a shard's history: the local replica if it hears from a leader, otherwise another store. The rows are the
 * same everywhere, so a reader may switch between sources at any time.
 */
@Singleton
public class RowSource {
    /** Header without which a store of 0.7.0 leaves out {@link HistoryRows.Row#laterKeys}. */
    private static final String LATER_KEYS = "Ashlar-Later-Keys";

    /** Header of a response whose shard is being restored. */
    public static final String RESTORING = "Ashlar-Restoring";

    /** Staleness up to which the local replica is used, in milliseconds. */
    private static final long STALENESS_MS_MAX = 5_000;

    private final Replicas replicas;
    private final Leaders leaders;
    private final Forwarder forwarder;
    private final Vertx vertx;
    private final LoginGate logins;
    private final MigrationGate gate;
    /** The shards whose keys were closed when another store was last asked for their rows, with the reason. */
    private final Map<Integer, ApiException> closedElsewhere = new ConcurrentHashMap<>();

    private Context context;

    @Inject
    RowSource(
            Replicas replicas,
            Leaders leaders,
            Forwarder forwarder,
            Vertx vertx,
            LoginGate logins,
            MigrationGate gate) {
        this.gate = gate;
        this.logins = logins;
        this.replicas = replicas;
        this.leaders = leaders;
        this.forwarder = forwarder;
        this.vertx = vertx;
    }

    /** Returns the local replica if it is intact and fresh enough. */
    Optional<Replica> local(int shard) {
        return Optional.ofNullable(replicas.of(shard)).filter(this::isFresh);
    }

    /** Why a migration, a restore or etcd's logins have closed the keys of a shard, by the source of the last {@link #read}. */
    Optional<ApiException> refusal(int shard) {
        Optional<Replica> local = local(shard);
        if (local.isEmpty()) {
            return Optional.ofNullable(closedElsewhere.get(shard));
        }
        if (!local.get().isMigrated()) {
            return Optional.of(gate.refusal(shard));
        }
        if (local.get().kv().keyTable().isBeingRestored()) {
            return Optional.of(KeyTableStatus.closedError());
        }
        return logins.closesKeyTable(local.get()) ? Optional.of(KeyspaceRef.loginRequired()) : Optional.empty();
    }

    private boolean isFresh(Replica replica) {
        return replica.group().stalenessMs() <= STALENESS_MS_MAX
                && replica.kv().damage().isEmpty();
    }

    /**
     * Reads rows after a revision. The local replica responds at once. The read fails when no store can be asked. Must
     * be called on the feed's thread.
     */
    CompletableFuture<HistoryRows> read(int shard, long after, int bytesMax) {
        Optional<Replica> local = local(shard);
        if (local.isPresent()) {
            try {
                return CompletableFuture.completedFuture(local.get().kv().history(after, bytesMax));
            } catch (IOException unreadable) {
                return CompletableFuture.failedFuture(unreadable);
            }
        }
        String address = leaders.address(shard);
        if (address.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("shard " + shard + " has no leader"));
        }
        if (context == null) {
            context = vertx.getOrCreateContext();
        }
        CompletableFuture<HistoryRows> rows = new CompletableFuture<>();
        context.runOnContext(now -> forwarder.send(
                shard,
                address,
                HttpMethod.GET,
                path(shard) + "?after=" + after + "&bytes=" + bytesMax,
                MultiMap.caseInsensitiveMultiMap().set(LATER_KEYS, "true"),
                null,
                result -> onResponse(shard, result, rows)));
        return rows;
    }

    /** A revision from {@code after} to {@code to} up to which a filter has no events; {@code after} without a replica. */
    long skip(int shard, long after, long to, Filter filter, int bytesMax) throws IOException {
        Optional<Replica> local = local(shard);
        return local.isEmpty() ? after : local.get().kv().skipHistory(after, to, filter::matches, bytesMax);
    }

    /** Path of the endpoint at which stores read each other's history. */
    public static String path(int shard) {
        return "/internal/v1/shards/" + shard + "/history";
    }

    private void onResponse(int shard, Forwarded result, CompletableFuture<HistoryRows> rows) {
        Optional<HistoryRows> read = Optional.empty();
        if (result instanceof Forwarded.Answered answer && answer.status() == 200) {
            read = HistoryRows.decode(answer.body().getBytes());
            if (answer.headers().contains(RESTORING)) {
                closedElsewhere.put(shard, KeyTableStatus.closedError());
            } else {
                closedElsewhere.remove(shard);
            }
        } else if (result instanceof Forwarded.Answered answer && logins.isReportedBy(answer.status())) {
            closedElsewhere.put(shard, KeyspaceRef.loginRequired());
        }
        if (read.isPresent()) {
            rows.complete(read.get());
        } else {
            rows.completeExceptionally(
                    new IOException("no rows: " + result.getClass().getSimpleName()));
        }
    }
}
