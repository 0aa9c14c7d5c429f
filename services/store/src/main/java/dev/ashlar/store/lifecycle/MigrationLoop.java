package dev.ashlar.store.lifecycle;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.quarkus.runtime.StartupEvent;
import org.jboss.logging.Logger;

import dev.ashlar.common.Limits;
import dev.ashlar.common.disk.FreeSpace;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.Migration;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.kv.MigrationSpace;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.MigrationGate;
import dev.ashlar.store.replica.ExpiryLoop;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;
import dev.ashlar.store.replica.RoundResults;

/**
 * Driver of the migration to data format 4, in the shards that this store leads. It begins once the cluster is finalized, and
 * proposes one bounded step at a time. The progress is a row of the shard, so the next leader continues where this one stopped.
 * A new shard has no keys, and needs one step.
 *
 * <p>Until the cluster is finalized, every replica reports whether it lacks the disk space, and the coordinators
 * then wait. The leader checks its own space again before the first step.
 */
@Singleton
class MigrationLoop {
    private static final Logger LOG = Logger.getLogger(MigrationLoop.class);
    private static final long INTERVAL_MS = 100;
    private static final long SPACE_INTERVAL_MS = 1_000;

    private final Replicas replicas;
    private final ClusterMap map;
    private final MigrationGate gate;
    private final Path dataDir;
    private final long freeBytesMin;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("migration").factory());

    @Inject
    MigrationLoop(Replicas replicas, ClusterMap map, StoreConfig config, MigrationGate gate) {
        this.gate = gate;
        this.replicas = replicas;
        this.map = map;
        this.dataDir = Path.of(config.dataDir());
        this.freeBytesMin = config.minFreeBytes();
    }

    void start(@Observes StartupEvent started) {
        var unused = timer.scheduleWithFixedDelay(this::run, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
        var unusedToo = timer.scheduleWithFixedDelay(this::reportSpace, 0, SPACE_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    @PreDestroy
    void stop() {
        timer.shutdownNow();
    }

    /** One shard after the other, so that only one of them needs free space at a time. */
    private void run() {
        for (Replica replica : replicas.all()) {
            try {
                boolean goesOn = true;
                while (goesOn && isDue(replica)) {
                    goesOn = step(replica);
                }
            } catch (IOException | RuntimeException failed) {
                hold(replica, String.valueOf(failed.getMessage()));
            }
        }
    }

    private void reportSpace() {
        if (replicas.mayMigrate() || map.shards() == 0) {
            return;
        }
        for (Replica replica : replicas.all()) {
            try {
                shortage(replica)
                        .ifPresentOrElse(why -> hold(replica, why), () -> replicas.holdMigration(replica.shard(), ""));
            } catch (IOException | RuntimeException failed) {
                LOG.debugf(failed, "shard %d: the free space was not checked", replica.shard());
            }
        }
    }

    private boolean isDue(Replica replica) {
        return (replicas.mayMigrate() || replica.kv().keyTable().exists())
                && map.shards() > 0
                && !replica.isMigrated()
                && ExpiryLoop.knowsItsTime(replica);
    }

    /** Proposes a step, and waits for it. Returns whether it was applied. */
    private boolean step(Replica replica) throws IOException {
        Migration.Builder step = Migration.newBuilder().setShared(map.shards() == 1);
        if (!replica.kv().keyTable().exists()) {
            Optional<String> obstacle = obstacle(replica);
            if (obstacle.isPresent()) {
                hold(replica, obstacle.get());
                return false;
            }
            try (KvView view = replica.kv().view()) {
                step.setKeys(view.countKeys());
            }
            if (step.getKeys() > 0) {
                LOG.infof("shard %d: migrating %d keys to data format 4", replica.shard(), step.getKeys());
            }
        }
        replicas.holdMigration(replica.shard(), "");
        RoundResults result = new RoundResults(1);
        KeyspaceCommand command = KeyspaceCommand.newBuilder()
                .setMigration(step)
                .setStampMs(replica.nowMs())
                .build();
        replica.group().submit(new KeyspaceSubmission(command, result));
        boolean isApplied = result.allApplied(Limits.WRITE_TIMEOUT_MS);
        if (replica.isMigrated()) {
            LOG.infof("shard %d has data format 4", replica.shard());
        }
        return isApplied;
    }

    /** Why a migration, which cannot be undone, does not begin now. */
    private Optional<String> obstacle(Replica replica) throws IOException {
        if (gate.awaitsRestore(replica)) {
            return Optional.of(
                    "a backup is being restored; if that was interrupted, run `ashlar restore FILE --resume`");
        }
        return shortage(replica);
    }

    private Optional<String> shortage(Replica replica) throws IOException {
        return MigrationSpace.shortage(replica.kv(), map.shards() == 1, FreeSpace.of(dataDir) - freeBytesMin);
    }

    private void hold(Replica replica, String reason) {
        if (replicas.holdMigration(replica.shard(), reason)) {
            LOG.warnf("shard %d: the migration to data format 4 waits: %s", (Integer) replica.shard(), reason);
        }
    }
}
