package dev.ashlar.store.etcd;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.Joining;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.state.Keyspaces;
import dev.ashlar.store.kv.KeyDifferences;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.replica.Replica;

/**
 * Step that makes the keys of {@code /v1/kv} and the keyspace {@code default} one key space (ADR 014), once in a cluster.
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

    private final Vertx vertx;
    private final LeaderWork work;

    @Inject
    KeysJoin(Vertx vertx, LeaderWork work) {
        this.vertx = vertx;
        this.work = work;
    }

    void start() {
        vertx.setTimer(LOOK_EVERY_MS, timer -> {
            Optional<Replica> due = work.leading().filter(work::isJoinDue);
            due.ifPresentOrElse(
                    replica -> vertx.executeBlocking(() -> join(replica)).onComplete(done -> {
                        if (done.failed()) {
                            LOG.warnf(
                                    "the keys of /v1/kv are not in etcd's API yet, will retry: %s",
                                    done.cause().getMessage());
                        }
                        start();
                    }),
                    this::start);
        });
    }

    private long join(Replica replica) throws IOException, InterruptedException, ExecutionException, TimeoutException {
        apply(replica, Joining.newBuilder());
        long differences = 0;
        try (KvView view = replica.kv().view()) {
            KeyDifferences search = new KeyDifferences(view);
            for (List<ByteString> keys = search.next(); !keys.isEmpty(); keys = search.next()) {
                apply(replica, Joining.newBuilder().addAllKeys(keys));
                differences += keys.size();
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
