package dev.ashlar.store.etcd.local;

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
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.kv.row.KeyTableStatus;
import dev.ashlar.store.legacy.KeyDifferences;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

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
public class KeysJoin {
    private static final Logger LOG = Logger.getLogger(KeysJoin.class);
    private static final long LOOK_EVERY_MS = 200;

    private static final int KEYS_PER_LINE = 100_000;

    private final Vertx vertx;
    private final ClusterMap map;
    private final Replicas replicas;
    private final LocalAdministration administration;
    private final Path dataDir;
    private final long freeBytesMin;
    /** The reason of the last warning, which is not repeated. */
    private String toldReason = "";

    private volatile boolean isDefaultNeeded;

    @Inject
    KeysJoin(Vertx vertx, ClusterMap map, Replicas replicas, LocalAdministration administration, StoreConfig config) {
        this.vertx = vertx;
        this.map = map;
        this.replicas = replicas;
        this.administration = administration;
        this.isDefaultNeeded = config.etcdPort() != 0;
        this.dataDir = Path.of(config.dataDir());
        this.freeBytesMin = config.minFreeBytes();
    }

    public void start() {
        // The join of a large shard takes longer than Vert.x permits its own workers.
        look(vertx.createSharedWorkerExecutor("keys-join", 1, 1, TimeUnit.DAYS));
    }

    /** Whether requests for the keyspace {@code default} must wait for the join. */
    boolean isPending(Replica replica) {
        return apart(replica).isPresent();
    }

    /** Records that a request waits for the join. */
    void request() {
        isDefaultNeeded = true;
    }

    /**
     * Whether this store, as leader at data format 3, has to do the join. Each write costs more after that, so it waits
     * until the keyspace is needed: this store serves it, another one has sent a request, or a backup has filled it.
     */
    private boolean isDue(Replica replica) {
        return apart(replica)
                .filter(keyspace -> replicas.format() < KeyTableStatus.FORMAT
                        && !replica.kv().keyTable().exists())
                .filter(keyspace -> isDefaultNeeded || keyspace.revision() > Keyspace.FIRST_REVISION)
                .isPresent();
    }

    /** The keyspace {@code default}, while it should have the keys of {@code /v1/kv} and does not. */
    private Optional<Seen> apart(Replica replica) {
        return map.shards() == 1 && replicas.format() >= KeyspaceSubmission.FORMAT
                ? replica.kv().keyspaces().get(Keyspaces.DEFAULT).filter(Seen::canBeJoined)
                : Optional.empty();
    }

    private void look(WorkerExecutor thread) {
        vertx.setTimer(LOOK_EVERY_MS, timer -> {
            Optional<Replica> due = Optional.ofNullable(replicas.of(Replicas.KEYSPACES))
                    .filter(Replica::leads)
                    .filter(this::isDue);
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
        administration
                .apply(replica, command)
                .toCompletionStage()
                .toCompletableFuture()
                .get(2 * Limits.WRITE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }
}
