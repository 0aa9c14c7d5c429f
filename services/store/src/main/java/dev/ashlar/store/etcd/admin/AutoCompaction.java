package dev.ashlar.store.etcd.admin;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.store.etcd.local.DeclaredRetention;
import dev.ashlar.store.etcd.local.Freshness;
import dev.ashlar.store.etcd.local.LocalKeyspaces;
import dev.ashlar.store.etcd.local.LocalWrites;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;
import dev.ashlar.store.replica.Replica;

/**
 * Compacts the keyspaces that have a {@linkplain DeclaredRetention retention}, by the same command as a client's compaction.
 * Every replica samples revisions, so that a new leader continues the schedule. One round runs at a time.
 */
@Singleton
public class AutoCompaction {
    private static final Logger LOG = Logger.getLogger(AutoCompaction.class);
    private static final long ROUND_EVERY_MS = 5_000;

    private final Vertx vertx;
    private final DeclaredRetention retention;
    private final LocalKeyspaces local;
    private final Freshness freshness;
    private final LocalWrites writes;
    private Map<Integer, CompactionSchedule> schedules = Map.of();

    @Inject
    AutoCompaction(
            Vertx vertx, DeclaredRetention retention, LocalKeyspaces local, Freshness freshness, LocalWrites writes) {

        this.vertx = vertx;
        this.retention = retention;
        this.local = local;
        this.freshness = freshness;
        this.writes = writes;
    }

    public void start() {
        retention.reload();
        scheduleRound();
    }

    private void scheduleRound() {
        vertx.setTimer(ROUND_EVERY_MS, _ -> vertx.executeBlocking(Executors.callable(retention::reload), false)
                .compose(_ -> local.replica().map(this::round).orElseGet(Future::succeededFuture))
                .onFailure(failed -> LOG.warnf("automatic compaction failed, will retry: %s", failed))
                .onComplete(_ -> scheduleRound()));
    }

    private Future<Void> round(Replica replica) {
        VisibleKeyspaces keyspaces = replica.kv().keyspaces();
        Map<Integer, CompactionSchedule> kept = new HashMap<>();
        List<Future<Void>> compactions = new ArrayList<>();
        for (KeyspaceEntry entry : keyspaces.byName().values()) {
            int number = entry.getNumber();
            // The key table compacts itself. A restore replaces all revisions, so its schedule starts afresh.
            Optional<Seen> seen =
                    keyspaces.get(number).filter(keyspace -> !keyspace.isJoined() && !keyspace.isBeingRestored());
            if (seen.isEmpty()) {
                continue;
            }
            CompactionSchedule schedule = Objects.requireNonNullElseGet(schedules.get(number), CompactionSchedule::new);
            kept.put(number, schedule);
            OptionalLong due = schedule.due(
                    retention.of(entry), seen.get().revision(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
            // A compaction restarts the cleaning at the first key, so frequent ones would never reach the last keys.
            if (due.isPresent() && replica.leads() && !seen.get().isCleaning()) {
                compactions.add(
                        compact(replica, number, due.getAsLong()).onSuccess(_ -> schedule.compacted(due.getAsLong())));
            }
        }
        schedules = kept;
        return Future.join(compactions).mapEmpty();
    }

    /** Also succeeds when a client or an earlier leader has compacted further. */
    private Future<Void> compact(Replica replica, int number, long revision) {
        KeyspaceCommand.Builder command = KeyspaceCommand.newBuilder()
                .setKeyspace(number)
                .setCompaction(CompactionRequest.newBuilder().setRevision(revision));
        return freshness
                .confirmed(replica)
                .compose(_ -> writes.submit(replica, command))
                .<Void>mapEmpty()
                .recover(failed -> failed instanceof EtcdException refused && refused.error() == EtcdError.COMPACTED
                        ? Future.succeededFuture()
                        : Future.failedFuture(failed));
    }
}
