package dev.ashlar.store.replica;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import org.jboss.logging.Logger;

import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.KeyExpiry;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.LeaseExpiry;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;

/**
 * Proposals of the store that leads the keyspaces: the end of expired leases and keys, and the cleaning after a compaction
 * or the deletion of a keyspace. The log decides, so a late or repeated proposal does nothing. One thread.
 */
final class KeyspaceRound {
    private static final Logger LOG = Logger.getLogger(KeyspaceRound.class);
    /** Limit for the leases, and for the keys, of one keyspace in one round. */
    private static final int EXPIRIES_MAX = 256;
    /** Silence of the log after which the time is recorded: in every second round. Clients see what is left of a lease in seconds. */
    private static final long STAMP_MS = 750;

    /** Rows of expired leases stay as deleted rows for a while. A search passes over them only now and then. */
    private static final long WHOLE_SEARCH_MS = 60_000;

    /**
     * A keyspace at the last look, and when the next one is due if it does not change.
     *
     * @param keysFromMs a time before which no key expires. A search begins there, behind the rows of expired keys
     */
    private record Look(Seen seen, long nextMs, long keysFromMs) {}

    private record Due(List<KeyspaceCommand.Builder> commands, long nextMs, long keysFromMs) {}

    private final Replicas replicas;
    private final CleaningPace pace;
    private final Map<Integer, Look> looks = new HashMap<>();

    /** The proposals of each keyspace that have no result yet. No keyspace waits for those of another. */
    private final Map<Integer, RoundResults> pending = new HashMap<>();

    private final Semaphore completions = new Semaphore(0);

    private long wholeSearchMs;

    KeyspaceRound(Replicas replicas, CleaningPace pace) {
        this.pace = pace;
        this.replicas = replicas;
    }

    /** Proposes what is due, and waits until one keyspace has its results. Returns whether more may be due. */
    boolean proposeDue() {
        Replica replica = replicas.of(Replicas.KEYSPACES);
        if (replica == null || !replica.kv().keyTable().exists() || !ExpiryLoop.knowsItsTime(replica)) {
            pending.clear();
            return false;
        }
        try {
            completions.drainPermits();
            pending.values().removeIf(RoundResults::isComplete);
            (replica.isMigrated() ? due(replica) : dueWhileMigrating(replica))
                    .stream()
                            .filter(command -> !pending.containsKey(command.getKeyspace()))
                            .filter(command -> !command.hasCleaning() || admits(replica, command.getKeyspace()))
                            .collect(Collectors.groupingBy(KeyspaceCommand.Builder::getKeyspace))
                            .forEach((number, commands) -> propose(replica, number, commands));
            return !pending.isEmpty() && completions.tryAcquire(RoundResults.WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        } catch (IOException | RuntimeException unreadable) {
            LOG.warnf("keyspace maintenance failed, will retry: %s", unreadable.getMessage());
            return false;
        }
    }

    private boolean admits(Replica replica, int number) {
        return pace.admits(number, replica.kv().keyspaces().get(number), System.nanoTime());
    }

    private void propose(Replica replica, int number, List<KeyspaceCommand.Builder> commands) {
        RoundResults results = new RoundResults(commands.size(), completions::release);
        pending.put(number, results);
        for (KeyspaceCommand.Builder command : commands) {
            replica.group()
                    .submit(new KeyspaceSubmission(
                            KeyspaceSubmission.stamped(command, replica.nowMs(), replicas.format()), results));
        }
    }

    /** No lease expires during the migration, but a revocation that has begun must end: the migration waits for it. */
    private static List<KeyspaceCommand.Builder> dueWhileMigrating(Replica replica) {
        return replica.kv()
                        .keyspaces()
                        .get(Keyspaces.DEFAULT)
                        .filter(Seen::isCleaning)
                        .isPresent()
                ? List.of(cleaning(Keyspaces.DEFAULT))
                : List.of();
    }

    private List<KeyspaceCommand.Builder> due(Replica replica) throws IOException {
        long nowMs = replica.nowMs();
        boolean whole = nowMs - wholeSearchMs >= WHOLE_SEARCH_MS;
        wholeSearchMs = whole ? nowMs : wholeSearchMs;
        long fromMs = whole ? 0 : wholeSearchMs - WHOLE_SEARCH_MS;
        List<KeyspaceCommand.Builder> due = new ArrayList<>();
        VisibleKeyspaces keyspaces = replica.kv().keyspaces();
        looks.keySet().removeIf(number -> keyspaces.get(number).isEmpty());
        for (KeyspaceEntry entry : keyspaces.list().getKeyspacesList()) {
            int number = entry.getNumber();
            Optional<Seen> seen = keyspaces.get(number);
            if (seen.isEmpty()) {
                due.add(cleaning(number));
            } else if (whole || needsLook(number, seen.get(), nowMs)) {
                Due found = due(replica, number, seen.get(), fromMs, nowMs);
                due.addAll(found.commands);
                looks.put(number, new Look(seen.get(), found.nextMs, found.keysFromMs));
            }
        }
        return due.isEmpty() && nowMs - replica.kv().timeMs() >= STAMP_MS ? stamp() : due;
    }

    /**
     * A command that changes nothing but records the leader's time, if any keyspace has a lease or a ttl. The next leader
     * continues from that time, so a lease that nobody renews also ends while leaders come and go.
     */
    private List<KeyspaceCommand.Builder> stamp() {
        return looks.entrySet().stream()
                .filter(look -> look.getValue().nextMs != Long.MAX_VALUE)
                .limit(1)
                .map(look -> cleaning(look.getKey()))
                .toList();
    }

    /** Nothing is due in a keyspace that has not changed until its next lease or key ends. */
    private boolean needsLook(int number, Seen seen, long nowMs) {
        Look last = looks.get(number);
        return last == null || last.seen != seen || nowMs >= last.nextMs;
    }

    private Due due(Replica replica, int number, Seen seen, long fromMs, long nowMs) throws IOException {
        Optional<Look> last = Optional.ofNullable(looks.get(number));
        long keysFromMs = last.map(Look::keysFromMs).orElse(0L);
        // Each replaced ttl leaves a deleted row in the future. So a search goes beyond now only once the writes pause.
        boolean looksAhead = last.isEmpty()
                || last.get().seen == seen
                || nowMs - replica.kv().timeMs() >= STAMP_MS;
        // Whatever is applied after this moment expires after it.
        long appliedMs = replica.kv().timeMs();
        return replica.kv().readKeyspace(number, keyspace -> {
            if (keyspace.isRevoking()) {
                return new Due(List.of(cleaning(number)), nowMs, keysFromMs);
            }
            if (keyspace.isBeingRestored()) {
                return new Due(List.of(), Long.MAX_VALUE, 0);
            }
            List<KeyspaceCommand.Builder> due = new ArrayList<>();
            for (LeaseExpiry lease : keyspace.dueLeases(fromMs, nowMs, EXPIRIES_MAX)) {
                due.add(KeyspaceCommand.newBuilder().setKeyspace(number).setLeaseExpiry(lease));
            }
            List<KeyExpiry> keys = keyspace.expiringKeys(keysFromMs, nowMs, EXPIRIES_MAX);
            keys.forEach(key ->
                    due.add(KeyspaceCommand.newBuilder().setKeyspace(number).setKeyExpiry(key)));
            if (keyspace.needsCleaning()) {
                due.add(cleaning(number));
            }
            long nextMs = due.isEmpty() && looksAhead
                    ? Math.min(keyspace.nextExpiryMs(nowMs), firstMs(keyspace.expiringKeys(nowMs, Long.MAX_VALUE, 1)))
                    : nowMs;
            return new Due(due, nextMs, Math.min(firstMs(keys), Math.min(appliedMs, nowMs)));
        });
    }

    private static long firstMs(List<KeyExpiry> keys) {
        return keys.isEmpty() ? Long.MAX_VALUE : keys.getFirst().getExpiresAtMs();
    }

    static KeyspaceCommand.Builder cleaning(int number) {
        return KeyspaceCommand.newBuilder().setKeyspace(number).setCleaning(Cleaning.getDefaultInstance());
    }
}
