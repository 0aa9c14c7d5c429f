package dev.ashlar.store.replica;

import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.quarkus.runtime.StartupEvent;
import org.jboss.logging.Logger;

import dev.ashlar.common.cluster.ReplicaCheck;
import dev.ashlar.raft.state.StateChecksum;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.kv.command.VerifyCommand;
import dev.ashlar.store.kv.row.KeyCounts;

/**
 * Integrity checks of the local replicas (S3), on two threads of their own.
 *
 * <ol>
 *   <li>The leader of a shard puts a {@link VerifyCommand} into the log ({@link VerifySchedule}). Every replica that applies the
 *       command keeps a view of its state at that entry.
 *   <li>One view at a time is read, at a limited rate, and the heartbeat reports its checksum. A replica that cannot
 *       keep up skips verifications.
 *   <li>Damage is logged once for each replica. The engine transfers the leadership of a damaged replica.
 * </ol>
 */
@Singleton
public class IntegrityLoop {
    private static final Logger LOG = Logger.getLogger(IntegrityLoop.class);
    private static final long INTERVAL_MS = 1_000;

    private final Replicas replicas;
    private final StoreConfig config;
    private final VerifySchedule schedule;
    private final Map<Integer, Long> reportedDamage = new HashMap<>();
    private final Map<Integer, KeyCounts> keyCounts = new ConcurrentHashMap<>();
    private final ScheduledExecutorService checkTimer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("integrity").factory());
    private final ScheduledExecutorService verifyTimer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("verify").factory());

    @Inject
    IntegrityLoop(Replicas replicas, StoreConfig config) {
        this.replicas = replicas;
        this.config = config;
        this.schedule = new VerifySchedule(TimeUnit.MILLISECONDS.toNanos(config.verifyEveryMs()));
    }

    void start(@Observes StartupEvent started) {
        var unused =
                checkTimer.scheduleWithFixedDelay(this::checkReplicas, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
        var views =
                verifyTimer.scheduleWithFixedDelay(this::verifyViews, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    @PreDestroy
    void stop() {
        checkTimer.shutdownNow();
        verifyTimer.shutdownNow();
    }

    /** The keys of a shard at the last verification of its replica here; empty before the first one. */
    public Optional<KeyCounts> keyCounts(int shard) {
        return Optional.ofNullable(keyCounts.get(shard));
    }

    private void checkReplicas() {
        for (Replica replica : replicas.all()) {
            try {
                proposeVerification(replica);
                logDamage(replica);
            } catch (RuntimeException bug) {
                LOG.errorf(bug, "shard %d: the integrity check failed", replica.shard());
            }
        }
    }

    private void proposeVerification(Replica replica) {
        if (config.verifyEveryMs() == 0 || !replica.leads()) {
            schedule.forget(replica.shard());
        } else if (schedule.takeDue(replica.shard(), System.nanoTime())) {
            replica.group().submit(new VerifyCommand());
        }
    }

    private void logDamage(Replica replica) {
        String damage = replica.damage();
        if (damage.isEmpty()) {
            return;
        }
        long number = replica.local().replicaId();
        if (!Long.valueOf(number).equals(reportedDamage.put(replica.shard(), number))) {
            LOG.errorf(
                    "shard %d: the replica on this store is damaged and must be rebuilt: %s",
                    (Integer) replica.shard(), damage);
        }
    }

    private void verifyViews() {
        for (Replica replica : replicas.all()) {
            Optional<KvView> due = replica.kv().takeVerification();
            if (due.isPresent()) {
                verify(replica, due.get());
            }
        }
    }

    private void verify(Replica replica, KvView view) {
        schedule.began(replica.shard(), System.nanoTime());
        try (view) {
            KeyCounts keys = new KeyCounts();
            StateChecksum sum = view.checksum(new Pace(config.verifyBytesPerSecond()), keys);
            keyCounts.put(replica.shard(), keys);
            replicas.verified(new ReplicaCheck(
                    replica.shard(),
                    replica.local().replicaId(),
                    view.index(),
                    view.revision(),
                    HexFormat.of().toHexDigits(sum.checksum()),
                    ""));
            LOG.debugf(
                    "shard %d at index %d, revision %d: %d rows verified, checksum %x",
                    replica.shard(), view.index(), view.revision(), sum.entries(), sum.checksum());
        } catch (IOException unreadable) {
            // The state itself remembers the damage, and a replica that was closed in the meantime needs no checksum.
            LOG.warnf("shard %d could not be verified: %s", (Integer) replica.shard(), unreadable.getMessage());
        } catch (RuntimeException bug) {
            LOG.errorf(bug, "shard %d could not be verified", replica.shard());
        } finally {
            schedule.ended(replica.shard(), System.nanoTime());
        }
    }
}
