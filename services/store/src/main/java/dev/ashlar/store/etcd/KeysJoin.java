package dev.ashlar.store.etcd;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import org.jboss.logging.Logger;

import dev.ashlar.common.Limits;
import dev.ashlar.common.disk.FreeSpace;
import dev.ashlar.etcd.proto.Joining;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.state.Keyspaces;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.legacy.KeyDifferences;
import dev.ashlar.store.replica.Replica;

/**
 * Step that makes the keys of {@code /v1/kv} and the keyspace {@code default} one key space, in a cluster at data format 3.
 *
 * <ol>
 *   <li>A cluster with several shards has {@code /v1/kv} in several groups, so the two stay apart there.
 *   <li>The leader first has every change of either change both. Then it compares the keys, and has the log even out the
 *       differences. A later leader that finds this unfinished compares again.
 *   <li>Requests for the keyspace wait until this is done, so that no client sees the two apart.
 * </ol>
 */
@Singleton
class KeysJoin {
    private static final Logger LOG = Logger.getLogger(KeysJoin.class);
    private static final long LOOK_EVERY_MS = 200;

    private static final int KEYS_PER_LINE = 100_000;

    private final Vertx vertx;
    private final LocalExecutor work;
    private final Path dataDir;
    private final long freeBytesMin;
    /** The reason of the last warning, which is not repeated. */
    private String toldReason = "";

    @Inject
    KeysJoin(Vertx vertx, LocalExecutor work, StoreConfig config) {
        this.vertx = vertx;
        this.work = work;
        this.dataDir = Path.of(config.dataDir());
        this.freeBytesMin = config.minFreeBytes();
    }

    void start() {
        // The join of a large shard takes longer than Vert.x permits its own workers.
        look(vertx.createSharedWorkerExecutor("keys-join", 1, 1, TimeUnit.DAYS));
    }

    private void look(WorkerExecutor thread) {
        vertx.setTimer(LOOK_EVERY_MS, timer -> {
            Optional<Replica> due = work.leading().filter(work::isJoinDue);
            due.ifPresentOrElse(
                    replica -> thread.executeBlocking(() -> join(replica))
                            .onFailure(this::warn)
                            .onComplete(done -> look(thread)),
                    () -> look(thread));
        });
    }

    private void warn(Throwable failure) {
        String reason = String.valueOf(failure.getMessage());
        if (!reason.equals(toldReason)) {
            toldReason = reason;
            LOG.warnf("the keys of /v1/kv are not in etcd's API yet, will retry: %s", reason);
        }
    }

    /** A join stores every value again and cannot be undone, so it does not begin on a disk that it would fill. */
    private void requireSpace(Replica replica) throws IOException {
        boolean hasCopies =
                replica.kv().readKeyspace(Keyspaces.DEFAULT, keyspace -> keyspace.isJoined() || keyspace.bytes() > 0);
        // The copies have each key twice, and compactions need space too.
        if (!hasCopies && FreeSpace.of(dataDir) < 2 * replica.kv().fileBytes() + freeBytesMin) {
            throw new IOException("the keys would be stored again, which needs twice their size as free disk space."
                    + " Nothing was changed. Grow the volumes of all stores");
        }
    }

    private long join(Replica replica) throws IOException, InterruptedException, ExecutionException, TimeoutException {
        requireSpace(replica);
        apply(replica, Joining.newBuilder());
        LOG.info("comparing the keys of /v1/kv with those of etcd's API");
        long differences = 0;
        try (KvView view = replica.kv().view()) {
            KeyDifferences search = new KeyDifferences(view);
            for (List<ByteString> keys = search.next(); !keys.isEmpty(); keys = search.next()) {
                apply(replica, Joining.newBuilder().addAllKeys(keys));
                differences += keys.size();
                if (differences % KEYS_PER_LINE < keys.size()) {
                    LOG.infof("%d keys of /v1/kv were copied into etcd's API so far", differences);
                }
            }
        }
        apply(replica, Joining.newBuilder().setComplete(true));
        LOG.infof("etcd's API has the keys of /v1/kv from now on; %d were copied", differences);
        return differences;
    }

    private void apply(Replica replica, Joining.Builder part)
            throws InterruptedException, ExecutionException, TimeoutException {
        KeyspaceCommand command = KeyspaceCommand.newBuilder()
                .setKeyspace(Keyspaces.DEFAULT)
                .setJoining(part)
                .build();
        work.apply(replica, command)
                .toCompletionStage()
                .toCompletableFuture()
                .get(2 * Limits.WRITE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }
}
