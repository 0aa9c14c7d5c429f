package dev.ashlar.store.replica;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import jakarta.inject.Singleton;

import org.jboss.logging.Logger;

import dev.ashlar.common.Limits;
import dev.ashlar.common.cluster.ReplicaCheck;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.Pulse;
import dev.ashlar.raft.RaftHost;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.state.StateDamagedException;
import dev.ashlar.raft.state.StateDiskFullException;
import dev.ashlar.raft.state.StateIoException;
import dev.ashlar.store.kv.row.KeyTableStatus;

/**
 * Replicas of this process. {@link #of} may be called from any thread. Every method that starts, stops or deletes a
 * replica blocks, is serialized here, and belongs on the membership threads. Replicas whose opening is retried have a
 * thread of their own.
 *
 * <ol>
 *   <li>A replica lives in its {@link ReplicaDirectory}. The log says which replicas exist: a directory that the log
 *       does not know was left behind by an interrupted creation or deletion. It stays until a coordinator orders to
 *       create or to destroy that very replica: no start deletes data.
 *   <li>Creating a replica that runs, and destroying one that does not exist, succeeds at once.
 *   <li>A replica that cannot be opened does not stop the others. It is reported as a problem, and as damage when its
 *       files are not what was written. A damaged replica still votes and stores entries, as a witness. After a
 *       transient error, such as a full disk, opening is retried.
 * </ol>
 */
@Singleton
public class Replicas {
    /** Shard whose group has the keyspaces. */
    public static final int KEYSPACES = 0;

    private static final Logger LOG = Logger.getLogger(Replicas.class);
    private static final long STOP_TIMEOUT_MS = 30_000;
    private static final long OPEN_RETRY_MS = 1_000;

    private final Map<Integer, Unopened> unopened = new ConcurrentHashMap<>();
    private final Map<Integer, ReplicaCheck> verified = new ConcurrentHashMap<>();
    private final Set<ReplicaDirectory> leftovers = ConcurrentHashMap.newKeySet();
    private volatile Optional<Thread> reopener = Optional.empty();
    private volatile Replica[] byShard = {};
    private volatile RaftHost host;
    private volatile IntConsumer leaderListener = shard -> {};
    private volatile String nodeId = "";
    /** Why the migration of a shard waits, as this store has found; absent before the first check. */
    private final Map<Integer, String> heldMigrations = new ConcurrentHashMap<>();

    private volatile int format = DataDirectory.FORMAT_AT_FIRST;
    private volatile boolean mayMigrate;
    private volatile boolean isDiskVerified = true;
    private volatile Optional<Seed> seed = Optional.empty();
    private ReplicaStorage storage;
    private Path dataDirectory;

    /** Returns the local replica of a shard, or null. Every request calls this. */
    public Replica of(int shard) {
        Replica[] all = byShard;
        return shard < all.length ? all[shard] : null;
    }

    /** All replicas that run. */
    public List<Replica> all() {
        return Arrays.stream(byShard).filter(Objects::nonNull).toList();
    }

    /** The seed on this disk; empty before {@link #start}. */
    public Optional<Seed> seed() {
        return seed;
    }

    /** See {@link Seed#state}. */
    public SeedState seedState() {
        return seed.map(Seed::state).orElse(SeedState.NONE);
    }

    /** Whether the Raft host runs. */
    public boolean open() {
        return host != null;
    }

    /** Id of this node, {@code name.diskid}; empty before {@link #start}. */
    public String nodeId() {
        return nodeId;
    }

    /** Data format whose rules new writes follow: that of the cluster, and at least 4. */
    public int format() {
        return format;
    }

    /** Raises {@link #format} to that of the disk. */
    public void raiseFormat(int dataFormat) {
        format = Math.max(format, dataFormat);
    }

    /** Takes the cluster's data format from the coordinators. Versions that cannot read it refuse the disk by then. */
    public void finalizedAt(int dataFormat) {
        raiseFormat(dataFormat);
        mayMigrate |= dataFormat >= KeyTableStatus.FORMAT;
    }

    /**
     * Whether the coordinators have permitted the migration of old data. The format of the disk does not tell, since a
     * new disk has format 4 in an old cluster too.
     */
    public boolean mayMigrate() {
        return mayMigrate;
    }

    /** The data format of a replica's rows, and the progress of its migration. */
    public ShardFormat formatOf(Replica replica) {
        return replica.kv().keyTable().format(mayMigrate, Optional.ofNullable(heldMigrations.get(replica.shard())));
    }

    /** Records why the migration of a shard waits; empty when it does not. Returns whether the reason is new. */
    public boolean holdMigration(int shard, String reason) {
        return !reason.equals(heldMigrations.put(shard, reason));
    }

    /** Whether writes are refused, or replicas cannot start, because the disk is full. */
    public boolean diskFull() {
        RaftHost running = host;
        return running != null && (running.diskFull() || !waitingForDiskSpace().isEmpty());
    }

    /** See {@link RaftHost#checkDiskSpace}. */
    public void checkDiskSpace() {
        RaftHost running = host;
        if (running != null) {
            running.checkDiskSpace();
        }
    }

    /** Shows peers the incarnation that a coordinator has assigned to this process after its start (S5). */
    public void raiseIncarnation(long incarnation) {
        RaftHost running = host;
        if (running != null) {
            running.raiseIncarnation(incarnation);
        }
    }

    /** See {@link RaftHost#diskVerified}. May be called before {@link #start}. */
    public synchronized void diskVerified(boolean isVerified) {
        isDiskVerified = isVerified;
        if (host != null) {
            host.diskVerified(isVerified);
        }
    }

    public boolean isDiskVerified() {
        return isDiskVerified;
    }

    /** Health of the engine; empty while there is no engine. */
    public Optional<Pulse> pulse() {
        return Optional.ofNullable(host).map(RaftHost::pulse);
    }

    /** See {@link RaftHost#onNewLeader}. May be called before {@link #start}. */
    public void onNewLeader(IntConsumer listener) {
        leaderListener = listener;
    }

    /** See {@link RaftHost#onSync}. To be called after {@link #start}. */
    public void onSync(LongConsumer listener) {
        Optional.ofNullable(host).ifPresent(running -> running.onSync(listener));
    }

    /** Reason why the engine stopped; empty when it did not. */
    public String fault() {
        RaftHost running = host;
        return running == null ? "" : running.fault();
    }

    /** Replicas that could not be started, by shard, with the reason. */
    public Map<Integer, String> problems() {
        return unopened(why -> why != Why.NO_DISK_SPACE);
    }

    /** Replicas that start as soon as there is disk space, by shard, with the error of the last attempt. */
    public Map<Integer, String> waitingForDiskSpace() {
        return unopened(why -> why == Why.NO_DISK_SPACE);
    }

    private Map<Integer, String> unopened(Predicate<Why> which) {
        return unopened.entrySet().stream()
                .filter(entry -> which.test(entry.getValue().why()))
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, entry -> entry.getValue().text()));
    }

    /** Records the result of a verification. */
    public void verified(ReplicaCheck check) {
        verified.put(check.shard(), check);
    }

    /**
     * Number of replicas on the disk that the log does not know. They stay until a coordinator says that they were
     * removed.
     */
    public int leftovers() {
        return leftovers.size();
    }

    /**
     * Integrity of every replica on this disk, including leftovers and replicas that could not be opened. A coordinator
     * has those destroyed that their shards have removed.
     */
    public List<ReplicaCheck> checks() {
        List<ReplicaCheck> checks = new ArrayList<>();
        for (Replica replica : all()) {
            checks.add(lastCheck(replica));
        }
        RaftHost running = host;
        if (running != null) {
            unopened.forEach((shard, closed) -> checks.add(
                    unverified(shard, running.storedReplica(shard), closed.why().isDamage() ? closed.text() : "")));
        }
        leftovers.stream()
                .limit(Math.max(0, Limits.SHARDS_MAX - checks.size()))
                .forEach(left -> checks.add(unverified(left.shard(), left.replica(), "")));
        return checks;
    }

    /** The last verification of a replica that runs, and its damage. */
    public ReplicaCheck lastCheck(Replica replica) {
        ReplicaCheck last = verified.get(replica.shard());
        long number = replica.local().replicaId();
        return last != null && last.replica() == number
                ? new ReplicaCheck(
                        replica.shard(), number, last.index(), last.revision(), last.checksum(), replica.damage())
                : unverified(replica.shard(), number, replica.damage());
    }

    private static ReplicaCheck unverified(int shard, long replica, String damage) {
        return new ReplicaCheck(shard, replica, 0, 0, "", damage);
    }

    /** Shards whose replica on this store is damaged, with the reason. */
    public Map<Integer, String> damaged() {
        Map<Integer, String> damaged = new TreeMap<>();
        for (ReplicaCheck check : checks()) {
            if (!check.damage().isEmpty()) {
                damaged.put(check.shard(), check.damage());
            }
        }
        return damaged;
    }

    /**
     * As {@link #start(ReplicaStorage, HostOptions, long, Map)}, when it is unknown how far the log of this disk was.
     */
    public void start(ReplicaStorage storageToUse, HostOptions options) throws IOException {
        start(storageToUse, options, 0, Map.of());
    }

    /**
     * Opens the Raft host and starts every replica in the log, except the {@link OutdatedReplicas}.
     *
     * @param logPosition how far the log of this disk was, as the coordinators know; 0 when they do not know
     * @param soleVoters replicas on this disk that are the only voters of their shards, by shard, as far as the
     *     coordinators know
     */
    public synchronized void start(
            ReplicaStorage storageToUse, HostOptions options, long logPosition, Map<Integer, Long> soleVoters)
            throws IOException {
        storage = storageToUse;
        nodeId = options.nodeId();
        dataDirectory = options.dataDir();
        seed = Optional.of(new Seed(dataDirectory));
        List<ReplicaDirectory> found = ReplicaDirectory.list(dataDirectory);
        try (StateOpenings states = new StateOpenings(
                storage, found.stream().map(ReplicaDirectory::path).toList())) {
            RaftHost opened = storage.openHost(options);
            host = opened;
            opened.diskVerified(isDiskVerified);
            opened.onNewLeader(shard -> leaderListener.accept(shard));
            Set<Integer> outdated = outdated(opened, logPosition, soleVoters);
            for (int shard : opened.storedGroups()) {
                if (outdated.contains(shard)) {
                    unopened.put(shard, new Unopened(Why.OUTDATED, OutdatedReplicas.REASON));
                } else {
                    startStored(opened, shard, states::take);
                }
            }
        }
        for (ReplicaDirectory each : found) {
            if (running().storedReplica(each.shard()) != each.replica()) {
                leftovers.add(each);
                LOG.warnf(
                        "%s is kept, although the log does not know this replica: it is deleted when the coordinators confirm"
                                + " that shard %d has removed it",
                        each.path(), each.shard());
            }
        }
        if (!unopened(Why::isTransient).isEmpty()) {
            reopener = Optional.of(Thread.ofPlatform().daemon().name("reopen").start(this::retryWaiting));
        }
    }

    private Set<Integer> outdated(RaftHost opened, long logPosition, Map<Integer, Long> soleVoters) throws IOException {
        Map<Integer, Long> stored = new TreeMap<>();
        opened.storedGroups().forEach(shard -> stored.put(shard, opened.storedReplica(shard)));
        boolean older = logPosition > 0 && opened.foundLogPosition() < logPosition;
        Set<Integer> outdated = new OutdatedReplicas(dataDirectory).findIn(stored, older, soleVoters);
        if (!outdated.isEmpty()) {
            LOG.errorf("%d of %d replicas do not start: %s", outdated.size(), stored.size(), OutdatedReplicas.REASON);
        }
        return outdated;
    }

    /**
     * Whether one of the {@link OutdatedReplicas} runs. A process that started without a coordinator learns that only
     * later. None of them starts again. The parameters are those of
     * {@link #start(ReplicaStorage, HostOptions, long, Map)}.
     */
    public synchronized boolean runsOutdated(long logPosition, Map<Integer, Long> soleVoters) throws IOException {
        RaftHost running = host;
        return running != null
                && outdated(running, logPosition, soleVoters).stream()
                        .map(unopened::get)
                        .anyMatch(closed -> closed == null || closed.why() != Why.OUTDATED);
    }

    /**
     * Position up to which the log is durable; 0 while the log is not open. Also 0 while this disk has only outdated
     * replicas, so that the coordinators keep the mark of the original, and accept that disk if it comes back.
     */
    public long logPosition() {
        RaftHost running = host;
        boolean isUnusedCopy =
                all().isEmpty() && !unopened(why -> why == Why.OUTDATED).isEmpty();
        return running == null || isUnusedCopy ? 0 : running.logPosition();
    }

    /** The {@link #logPosition} at the start of this process. */
    public long foundLogPosition() throws IOException {
        return running().foundLogPosition();
    }

    private void retryWaiting() {
        try {
            while (!unopened(Why::isTransient).isEmpty()) {
                Thread.sleep(OPEN_RETRY_MS);
                unopened(Why::isTransient).keySet().forEach(this::retryStart);
            }
        } catch (InterruptedException stopping) {
            LOG.debug("the store stops before all replicas could be opened");
        }
    }

    private synchronized void retryStart(int shard) {
        RaftHost running = host;
        if (running == null || !unopened(Why::isTransient).containsKey(shard)) {
            return;
        }
        if (running.storedReplica(shard) == 0) {
            unopened.remove(shard); // The replica was to be destroyed, and only its files are left.
            return;
        }
        try {
            startStored(running, shard, storage::openState);
        } catch (RuntimeException bug) {
            unopened.put(shard, new Unopened(Why.OTHER, bug.toString()));
            LOG.errorf(bug, "shard %d: the replica cannot be started", shard);
        }
    }

    /** Reason why a replica that is stored here does not run. */
    private enum Why {
        NO_DISK_SPACE,
        IO_ERROR,
        DAMAGED,
        OUTDATED,
        OTHER;

        boolean isTransient() {
            return this == NO_DISK_SPACE || this == IO_ERROR;
        }

        boolean isDamage() {
            return this == DAMAGED || this == OUTDATED;
        }
    }

    private record Unopened(Why why, String text) {}

    private interface StateSource {
        ReplicaStorage.State open(Path directory) throws IOException;
    }

    private void startStored(RaftHost opened, int shard, StateSource states) {
        long replica = opened.storedReplica(shard);
        try {
            startReplica(opened, shard, replica, List.of(), List.of(), states.open(path(shard, replica)));
            if (unopened.remove(shard) != null) {
                LOG.infof("shard %d: the replica is running again", shard);
            }
        } catch (StateDiskFullException full) {
            if (unopened.put(shard, new Unopened(Why.NO_DISK_SPACE, full.getMessage())) == null) {
                LOG.errorf("shard %d: the replica starts when there is disk space: %s", shard, full.getMessage());
            }
        } catch (StateDamagedException damaged) {
            unopened.put(shard, new Unopened(Why.DAMAGED, damaged.getMessage()));
            startWitness(opened, shard, damaged.getMessage());
        } catch (IOException unusable) {
            Why why = StateIoException.isTransient(unusable) ? Why.IO_ERROR : Why.OTHER;
            Unopened before = unopened.put(shard, new Unopened(why, String.valueOf(unusable.getMessage())));
            if (before == null || before.why() != why) {
                LOG.errorf("shard %d: the replica cannot be started: %s", shard, unusable.getMessage());
            }
        }
    }

    private static void startWitness(RaftHost opened, int shard, String damage) {
        LOG.errorf("shard %d: the replica cannot be started: %s", shard, damage);
        try {
            opened.startWitness(shard, damage);
        } catch (IOException unusable) {
            LOG.errorf("shard %d: the damaged replica cannot vote either: %s", shard, unusable.getMessage());
        }
    }

    /** Creates a replica with this initial membership, and starts it. */
    public synchronized void create(int shard, Member local, List<Member> voters, List<Member> learners)
            throws IOException {
        RaftHost running = running();
        Replica there = of(shard);
        if (there != null && there.local().equals(local)) {
            return;
        }
        long stored = running.storedReplica(shard);
        Unopened closed = unopened.get(shard);
        if (closed != null && closed.why() != Why.OTHER && stored < local.replicaId()) {
            // The map gives this store a newer replica number, so the replica that was not opened is no longer a
            // member.
            discard(running, shard, stored);
            stored = 0;
        }
        if (there != null || (stored != 0 && stored != local.replicaId())) {
            throw new IOException("replica " + stored + " of shard " + shard + " is still on this store");
        }
        // Files of an interrupted creation are reused. A state that has applied any entry is refused: its log was lost.
        startReplica(
                running, shard, local.replicaId(), voters, learners, storage.openState(path(shard, local.replicaId())));
        unopened.remove(shard);
        leftovers.remove(ReplicaDirectory.of(dataDirectory, shard, local.replicaId()));
    }

    /** Starts the first replica of a shard from the {@link Seed}, as the only voter. Never creates an empty one. */
    public synchronized void createFromSeed(int shard, Member local)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        RaftHost running = running();
        if (running.storedReplica(shard) == 0) {
            Path path = path(shard, local.replicaId());
            seed.orElseThrow().moveTo(shard, path);
            long index;
            try (StateMachine state = storage.openState(path).machine()) {
                index = state.appliedIndex();
            }
            running.seed(shard, local, index).get(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
        create(shard, local, List.of(local), List.of());
    }

    /** Stops a replica and deletes all its data. */
    public synchronized void destroy(int shard, long replica) throws IOException {
        RaftHost running = running();
        if (running.storedReplica(shard) != replica) {
            ReplicaDirectory left = ReplicaDirectory.of(dataDirectory, shard, replica);
            if (leftovers.contains(left)) {
                storage.deleteState(left.path());
                leftovers.remove(left);
            }
            return;
        }
        put(shard, null);
        discard(running, shard, replica);
    }

    private void discard(RaftHost on, int shard, long replica) throws IOException {
        try {
            on.destroy(shard).get(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new IOException("the store is stopping", stopping);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("replica " + replica + " of shard " + shard + " does not stop: " + e, e);
        }
        ReplicaDirectory left = ReplicaDirectory.of(dataDirectory, shard, replica);
        leftovers.add(left);
        storage.deleteState(left.path());
        leftovers.remove(left);
        unopened.remove(shard);
    }

    /** Stops all replicas, flushes their states and closes them. */
    public void close() throws IOException {
        reopener.ifPresent(Thread::interrupt);
        closeAll();
    }

    private synchronized void closeAll() throws IOException {
        RaftHost running = host;
        if (running == null) {
            return;
        }
        byShard = new Replica[0];
        host = null;
        try {
            running.close();
        } finally {
            storage.close();
        }
    }

    private RaftHost running() throws IOException {
        if (host == null) {
            throw new IOException("the store is stopping");
        }
        return host;
    }

    private void startReplica(
            RaftHost on,
            int shard,
            long replica,
            List<Member> voters,
            List<Member> learners,
            ReplicaStorage.State state)
            throws IOException {
        Member local = new Member(nodeId, replica);
        ReplicatedGroup group;
        try {
            group = on.start(shard, local, voters, learners, state.machine());
        } catch (IOException | RuntimeException failed) {
            state.machine().close();
            throw failed;
        }
        put(shard, new Replica(shard, local, group, state.reader()));
    }

    private void put(int shard, Replica replica) {
        Replica[] copy = Arrays.copyOf(byShard, Math.max(byShard.length, shard + 1));
        copy[shard] = replica;
        byShard = copy;
    }

    private Path path(int shard, long replica) {
        return ReplicaDirectory.of(dataDirectory, shard, replica).path();
    }
}
