package dev.ashlar.store.replica;

import java.io.IOException;
import java.util.List;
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

import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.row.KeyTableStatus;

/**
 * Timer that proposes the expiry of keys and locks, twice a second, in each shard that this store leads. A round
 * proposes a bounded number of commands, and the next round follows as soon as those are applied, so a shard falls
 * behind only if its log does. The time is that of the shard ({@link dev.ashlar.store.replica.LeaderClock}): a new
 * leader never expires anything early. A repeated or late proposal does nothing, since the command names the revision
 * that it is meant for. {@link ExpiryProposals} chooses the commands, and says why one may come before its time. The leases of
 * the keyspaces have their turn behind the shards.
 */
@Singleton
public class ExpiryLoop {
    private static final Logger LOG = Logger.getLogger(ExpiryLoop.class);
    private static final long INTERVAL_MS = 500;
    private static final int PROPOSALS_MAX = 256;

    private final Replicas replicas;
    private final KeyspaceRound keyspaces;
    private final CleaningPace pace = new CleaningPace();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("expiry").factory());
    private boolean isExtraRoundDue;

    @Inject
    ExpiryLoop(Replicas replicas) {
        this.replicas = replicas;
        this.keyspaces = new KeyspaceRound(replicas, pace);
    }

    void start(@Observes StartupEvent started) {
        var unused = timer.scheduleWithFixedDelay(this::round, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    @PreDestroy
    void stop() {
        timer.shutdownNow();
    }

    void round() {
        boolean more = true;
        while (more) {
            more = false;
            // Every shard gets a turn in each round, so a shard with very many due keys does not delay the others.
            for (Replica replica : replicas.all()) {
                more |= proposeDue(replica);
                more |= proposeCleaning(replica);
            }
            more |= keyspaces.proposeDue();
        }
        if (pace.takeDeferred() && !isExtraRoundDue && !timer.isShutdown()) {
            isExtraRoundDue = true;
            var unused = timer.schedule(this::extraRound, CleaningPace.INTERVAL_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void extraRound() {
        isExtraRoundDue = false;
        round();
    }

    /**
     * Proposes what is due in a shard, and waits for the result. Returns whether more may be due and the shard accepts
     * it.
     */
    private boolean proposeDue(Replica replica) {
        if (!knowsItsTime(replica) || !replica.isMigrated()) {
            return false;
        }
        try {
            long nowMs = replica.nowMs();
            List<KvCommand> due = ExpiryProposals.of(replica.kv(), nowMs, PROPOSALS_MAX);
            RoundResults results = new RoundResults(due.size());
            for (KvCommand command : due) {
                replica.group()
                        .submit(KvSubmission.of(
                                command,
                                replicas.format(),
                                nowMs,
                                Optional.empty(),
                                Optional.empty(),
                                KeyspaceRef.KEY_TABLE,
                                results));
            }
            return results.allApplied() && due.size() == PROPOSALS_MAX;
        } catch (IOException | RuntimeException unreadable) {
            LOG.warnf("shard %d: cannot read what expires, will retry: %s", replica.shard(), unreadable.getMessage());
            return false;
        }
    }

    /** Has a key table compact and clean while no write does it. Returns whether it took a step. */
    private boolean proposeCleaning(Replica replica) {
        if (!knowsItsTime(replica)) {
            return false;
        }
        KeyTableStatus table = replica.kv().keyTable();
        long nowMs = replica.nowMs();
        if (table.nextCleaningMs() > nowMs) {
            return false;
        }
        int number = table.row().orElseThrow().getKeyspace();
        if (!pace.admits(number, replica.kv().keyspaces().get(number), System.nanoTime())) {
            return false;
        }
        RoundResults result = new RoundResults(1);
        KeyspaceCommand cleaning = KeyspaceSubmission.stamped(KeyspaceRound.cleaning(number), nowMs, replicas.format());
        replica.group().submit(new KeyspaceSubmission(cleaning, result));
        return result.allApplied();
    }

    /**
     * Whether a replica leads and knows the shard's time. A leader that was just elected may not have replayed its log, and
     * then does not. It needs no read barrier, since a leader that was replaced commits nothing.
     */
    public static boolean knowsItsTime(Replica replica) {
        return replica.leads() && replica.group().stalenessMs() != Long.MAX_VALUE;
    }
}
