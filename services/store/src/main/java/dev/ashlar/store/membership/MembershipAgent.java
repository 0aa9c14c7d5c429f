package dev.ashlar.store.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import org.jboss.logging.Logger;

import dev.ashlar.access.peer.PeerRules;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.HeartbeatResponse;
import dev.ashlar.common.cluster.OrderResult;
import dev.ashlar.common.cluster.Readiness;
import dev.ashlar.common.cluster.RegisterRequest;
import dev.ashlar.common.cluster.RegisterResponse;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreEvent;
import dev.ashlar.store.replica.OutdatedReplicas;
import dev.ashlar.store.replica.ReplicaReports;
import dev.ashlar.store.replica.Replicas;
import dev.ashlar.store.replica.Seed;

/**
 * Agent that keeps the store registered, reports to the coordinators, and receives the shard map and orders.
 *
 * <ol>
 *   <li>Registration goes on for as long as it takes, with randomized pauses that grow from 0.1 s to 5 s.
 *   <li>When no coordinator has been reachable for a while, and this disk knows its cluster and its last incarnation
 *       ({@link LastStart}), the store serves with those while registration goes on. Until then its disk is
 *       unverified, and its replicas help to elect only the newest log of all voters.
 *   <li>Registration ends the process when all coordinators belong to another cluster, whose stores would vote on this
 *       disk's data.
 *   <li>When the coordinators know that this disk is an older copy, its replicas do not run again:
 *       {@link OutdatedReplicas}. With {@code ASHLAR_TRUST_DISK} they do run, and are unverified for a limited time.
 *   <li>Each heartbeat reports every replica, and its response brings the map and orders.
 *   <li>No heartbeat waits for a disk that hangs: {@link DiskTask}.
 *   <li>The response {@code fenced} means that a newer process has this name. The agent then tells its owner, which ends
 *       this process (S5).
 *   <li>While no coordinator responds, the store goes on serving and the agent keeps trying.
 * </ol>
 *
 * <p>The agent has a platform thread of its own, since it blocks and drives the engine's native code.
 */
final class MembershipAgent implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(MembershipAgent.class);
    private static final long BACKOFF_MIN_MS = 100;
    private static final long BACKOFF_MAX_MS = 5_000;
    /** Interval between heartbeats while the store is not ready: the responses bring what the store waits for. */
    private static final long STARTING_BEAT_MS = 150;
    /**
     * How long the short interval applies after the first heartbeat. It would not speed up a longer start, and many
     * stores may be waiting.
     */
    private static final long STARTING_BEATS_FOR_NANOS = 15_000_000_000L;

    private static final long LAST_REPORT_MS = 1_000;

    /**
     * How long a trusted disk counts as unverified. Snapshots of running stores differ in age, and the stores that
     * start first must not elect a log that lacks entries which a later one has applied.
     */
    private static final Duration TRUST_AFTER = Duration.ofMinutes(1);

    /** Longest wait for the disk before a heartbeat, and after its response. Both together cause no gap in the series. */
    private static final Duration DISK_PATIENCE = Duration.ofMillis(250);

    private static final String REGISTER = "/internal/v1/stores/register";
    private static final String HEARTBEAT = "/internal/v1/stores/heartbeat";

    /** Process that the agent belongs to. Calls come on the agent's thread, unless they say otherwise. */
    interface Owner {
        /** Opens the replicas, once the store is registered or goes on with the state of its last run. Called once. */
        void registered(RegisterResponse response) throws IOException;

        /** Ends this process, which may not go on; the message says why. */
        void stop(String message);

        /** Measures the disk for {@link #stats}. Runs on another thread, and may block. */
        void measureDisk();

        /** State of the store for the next heartbeat, besides its replicas. Must not touch the disk. */
        StoreStats stats();

        /** Problems with logins and peers, for the next heartbeat. */
        List<String> warnings();

        /**
         * Receives the data format at which the cluster is finalized; 0 when the coordinator does not report one. Runs on
         * another thread, and may block.
         */
        void format(int finalized);
    }

    private final RegisterRequest identity;
    private final CoordinatorClient coordinators;
    private final PeerRules peers;
    private final ClusterMap map;
    private final Replicas replicas;
    private final OrderRunner orders;
    private final LastStart lastStart;
    private final OutdatedReplicas outdated;
    private final long aloneAfterMs;
    private final boolean trustsDisk;
    private final Owner owner;
    private final Thread thread;
    private final PendingEvents notices = new PendingEvents();
    private final DiskTask measuring = new DiskTask("membership-measure", DISK_PATIENCE);
    private final DiskTask saving = new DiskTask("membership-save", DISK_PATIENCE);
    /** A permit ends the pause before the next heartbeat. */
    private final Semaphore beatNow = new Semaphore(0);

    private volatile Registration registration = Registration.NONE;
    private volatile boolean closed;
    /** The last step of a seeding. Each step waits for a heartbeat, so the short interval applies after it too. */
    private volatile long hurriedNanos = System.nanoTime() - STARTING_BEATS_FOR_NANOS;
    /** Number of the view of the cluster that the map came with. A new leading coordinator starts a new numbering. */
    private long view;

    MembershipAgent(
            RegisterRequest identity,
            CoordinatorClient coordinators,
            PeerRules peers,
            ClusterMap map,
            Replicas replicas,
            LastStart lastStart,
            OutdatedReplicas outdated,
            long aloneAfterMs,
            boolean trustsDisk,
            Owner owner) {
        this.identity = identity;
        this.coordinators = coordinators;
        this.peers = peers;
        this.map = map;
        this.replicas = replicas;
        this.lastStart = lastStart;
        this.outdated = outdated;
        this.aloneAfterMs = aloneAfterMs;
        this.trustsDisk = trustsDisk;
        this.owner = owner;
        this.orders = new OrderRunner(replicas);
        this.thread = Thread.ofPlatform().daemon().name("membership").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    Registration registration() {
        return registration;
    }

    /** Sends a heartbeat now, and the next ones at the short interval. */
    void hurry() {
        hurriedNanos = System.nanoTime();
        beatNow.release();
    }

    /** Queues an event for the next heartbeat, or drops it when too many are waiting. */
    void report(StoreEvent event) {
        notices.add(event);
    }

    /** Sends an event with a heartbeat of its own, and waits for the response if a coordinator is reachable. */
    void reportLast(StoreEvent event) {
        if (!registration.problem().isEmpty()) {
            return;
        }
        notices.add(event);
        beatNow.release();
        try {
            notices.awaitSent(LAST_REPORT_MS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the heartbeats and accepts no more orders. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        orders.close();
        measuring.close();
        saving.close();
    }

    private void run() {
        try {
            Optional<RegisterResponse> response = awaitRegistration(lastRegistration());
            if (response.isPresent()) {
                openReplicas(response.get());
            }
            if (registration.alone()) {
                response = awaitRegistration(Optional.empty());
                if (response.isPresent() && runsOutdated(response.get())) {
                    owner.stop("this disk is an older copy, such as a restored volume snapshot, which no coordinator"
                            + " could tell at the start. Nothing was deleted. Start the store again: its replicas are"
                            + " then rebuilt from the others");
                    return;
                }
                response.ifPresent(late -> replicas.raiseIncarnation(late.incarnation()));
                if (response.isPresent() && !trustsDisk) {
                    replicas.diskVerified(true);
                }
            }
            if (response.isPresent()) {
                heartbeats(response.get());
            }
        } catch (InterruptedException stopping) {
            LOG.debug("the membership agent stops");
        } catch (IOException | RuntimeException unusable) {
            if (!closed) {
                LOG.debug("the store cannot start", unusable);
                owner.stop(unusable.getMessage() == null ? unusable.toString() : unusable.getMessage());
            }
        }
    }

    private boolean runsOutdated(RegisterResponse response) throws IOException {
        return replicas.runsOutdated(response.logPosition(), response.soleVoters());
    }

    private void openReplicas(RegisterResponse response) throws IOException {
        if (trustsDisk) {
            LOG.warn("ASHLAR_TRUST_DISK is set: this store votes even if its disk is an older copy");
            outdated.clear();
        }
        replicas.diskVerified(!trustsDisk && !registration.alone());
        owner.registered(response);
        if (trustsDisk) {
            CompletableFuture.delayedExecutor(TRUST_AFTER.toSeconds(), TimeUnit.SECONDS)
                    .execute(() -> replicas.diskVerified(true));
        }
        if (registration.alone()) {
            try {
                lastStart.startsAlone(replicas.foundLogPosition());
            } catch (IOException full) {
                LOG.warnf("cannot write the position of the log; the store continues: %s", full.getMessage());
            }
        }
    }

    /** Whether this disk is an older copy, as far as that is known without its log. */
    private boolean isOlder(RegisterResponse response) {
        return lastStart.isOlderThan(response.incarnationBefore())
                || lastStart.beganAloneBefore(response.logPosition());
    }

    /** Registration of the previous process on this disk, if the disk knows enough to go on with it. */
    private Optional<RegisterResponse> lastRegistration() {
        MapState known = map.state();
        OptionalLong incarnation = aloneAfterMs > 0 ? lastStart.incarnation() : OptionalLong.empty();
        return known.clusterId().isEmpty() || known.epoch() == 0 || incarnation.isEmpty()
                ? Optional.empty()
                : Optional.of(new RegisterResponse(
                        known.clusterId(), incarnation.getAsLong(), known.shards(), BACKOFF_MIN_MS));
    }

    /**
     * Registers the store and returns the coordinator's response. Returns {@code before} when no coordinator has been
     * reachable for {@link #aloneAfterMs}, and nothing when this agent is closed.
     */
    private Optional<RegisterResponse> awaitRegistration(Optional<RegisterResponse> before)
            throws InterruptedException, IOException {
        long sinceNanos = System.nanoTime();
        long backoffMs = BACKOFF_MIN_MS;
        String lastProblem = "";
        beginRegistration();
        while (!closed) {
            try {
                RegisterResponse received = coordinators.post(REGISTER, identity, RegisterResponse.class);
                RegisterResponse response = trustsDisk ? received.withoutMark() : received;
                checkCluster(response);
                map.registered(response);
                if (isOlder(response)) {
                    outdated.addAllExcept(response.soleVoters());
                }
                remember(response.incarnation());
                registration = new Registration(true, false, false, response.incarnation(), coordinators.last(), "");
                LOG.infof(
                        "registered with %s: cluster %s, incarnation %d, %d shards",
                        coordinators.last(), response.clusterId(), response.incarnation(), response.shards());
                return Optional.of(response);
            } catch (CoordinatorClient.UnreachableException e) {
                if (e.isOtherCluster()) {
                    throw otherCluster(e.getMessage());
                }
                if (!e.getMessage().equals(lastProblem)) {
                    lastProblem = e.getMessage();
                    LOG.infof("registration failed, retrying: %s", lastProblem);
                }
                long waitedMs = (System.nanoTime() - sinceNanos) / 1_000_000;
                boolean serveAlone = before.isPresent() && e.isUnavailable() && waitedMs >= aloneAfterMs;
                registration = new Registration(
                        false,
                        serveAlone || registration.alone(),
                        false,
                        before.map(RegisterResponse::incarnation).orElse(registration.incarnation()),
                        "",
                        e.getMessage());
                if (serveAlone) {
                    LOG.warnf(
                            "no coordinator reachable for %d ms: serving with the state of the last run, map epoch %d"
                                    + " and incarnation %d",
                            waitedMs, map.state().epoch(), before.get().incarnation());
                    return before;
                }
            }
            Thread.sleep(backoffMs / 2 + ThreadLocalRandom.current().nextLong(backoffMs));
            backoffMs = Math.min(BACKOFF_MAX_MS, backoffMs * 2);
        }
        return Optional.empty();
    }

    /**
     * Stores the incarnation. A full disk is no failure (S9): with an older number, the next process asks a coordinator
     * or is refused by its peers.
     */
    private void remember(long incarnation) {
        try {
            lastStart.remember(incarnation);
        } catch (IOException full) {
            LOG.warnf("cannot write the incarnation to the disk; the store continues: %s", full.getMessage());
        }
    }

    /**
     * Records the start of a registration. On a disk too full for that, it deletes the stored incarnation, which the
     * next process could otherwise take for the newest one.
     */
    private void beginRegistration() {
        try {
            lastStart.beginRegistration();
        } catch (IOException full) {
            forget();
        }
    }

    private void forget() {
        try {
            lastStart.forget();
        } catch (IOException failed) {
            LOG.warnf("cannot remove the incarnation from the disk: %s", failed.getMessage());
        }
    }

    private void checkCluster(RegisterResponse response) throws IOException {
        MapState known = map.state();
        if (!known.clusterId().isEmpty() && !known.clusterId().equals(response.clusterId())) {
            // The coordinator refuses such a store as well. The disk must not depend on that check alone.
            throw otherCluster(coordinators.last() + " belongs to cluster " + response.clusterId());
        }
        if (known.shards() != 0 && known.shards() != response.shards()) {
            throw new IOException("this disk belongs to a cluster of " + known.shards()
                    + " shards, but the coordinator at " + coordinators.last() + " has " + response.shards()
                    + ". Check ASHLAR_COORDINATORS");
        }
    }

    private IOException otherCluster(String found) {
        return new IOException("this disk belongs to cluster " + map.state().clusterId() + ", but " + found
                + ". Keep this data: either ASHLAR_COORDINATORS names another cluster, or the coordinators have lost"
                + " their disks and formed a new one. docs/operations/restore.md#a-lost-quorum says what to do");
    }

    /** Resolves the peers that this store may have to call after the next election. */
    private void prefetchPeers() {
        map.state().stores().forEach(store -> peers.prefetch(store.httpAddress()));
        map.coordinators().forEach(coordinator -> peers.prefetch(coordinator.httpAddress()));
        coordinators.addresses().forEach(peers::prefetch);
    }

    private void heartbeats(RegisterResponse registered) throws InterruptedException, IOException {
        long intervalMs = Math.clamp(registered.heartbeatMs(), 100, 10_000);
        long firstNanos = System.nanoTime();
        while (!closed) {
            boolean starting = false;
            try {
                starting = sendHeartbeat(registered.incarnation());
            } catch (CoordinatorClient.UnreachableException e) {
                if (registration.problem().isEmpty()) {
                    LOG.warnf(
                            "no coordinator responds, still serving with the map of epoch %d: %s",
                            map.state().epoch(), e.getMessage());
                }
                registration = new Registration(true, false, false, registered.incarnation(), "", e.getMessage());
            }
            prefetchPeers();
            boolean hurry = (starting && System.nanoTime() - firstNanos < STARTING_BEATS_FOR_NANOS)
                    || System.nanoTime() - hurriedNanos < STARTING_BEATS_FOR_NANOS;
            var unused = beatNow.tryAcquire(
                    hurry ? Math.min(intervalMs, STARTING_BEAT_MS) : intervalMs, TimeUnit.MILLISECONDS);
        }
    }

    private void settleSeed() {
        List<ShardInfo> shards = map.state().map();
        Optional<Seed> seed = replicas.seed().filter(_ -> !shards.isEmpty());
        try {
            if (seed.isPresent()) {
                seed.get()
                        .shardsPlaced(
                                shards.size(),
                                shard -> replicas.of(shard) == null
                                        && shards.get(shard).replicas().stream()
                                                .map(ReplicaInfo::store)
                                                .allMatch(replicas.nodeId()::equals));
            }
        } catch (IOException failed) {
            LOG.warnf("cannot delete an unused seed, will retry: %s", failed.getMessage());
        }
    }

    /** Sends one heartbeat. Returns whether it reported this store as not ready yet. */
    private boolean sendHeartbeat(long incarnation)
            throws CoordinatorClient.UnreachableException, InterruptedException, IOException {
        List<OrderResult> results = orders.results();
        measuring.run(owner::measureDisk);
        StoreStats stats = owner.stats();
        List<StoreEvent> reported = notices.next();
        HeartbeatRequest request = new HeartbeatRequest(
                identity.name(),
                identity.diskId(),
                incarnation,
                stats.state().word(),
                replicas.all().stream()
                        .map(replica -> ReplicaReports.of(replica, replicas.formatOf(replica)))
                        .toList(),
                results,
                stats.alarms(),
                stats.dataBytes(),
                stats.diskFreeBytes(),
                stats.readiness().word(),
                reported,
                replicas.checks(),
                view,
                replicas.logPosition(),
                stats.load(),
                notices.firstNumber(),
                stats.rollout().orElse(null),
                stats.archive().orElse(null),
                owner.warnings(),
                stats.node(),
                replicas.seedState().word());
        HeartbeatResponse response = coordinators.post(HEARTBEAT, request, HeartbeatResponse.class);
        if (response.fenced()) {
            registration = new Registration(true, false, true, incarnation, coordinators.last(), "");
            closed = true;
            forget();
            owner.stop("fenced: a newer process runs as " + identity.name() + ", this one (incarnation " + incarnation
                    + ") must stop serving");
            return false;
        }
        if (!registration.problem().isEmpty()) {
            LOG.infof("coordinator %s responds again", coordinators.last());
        }
        long epoch = map.state().epoch();
        map.update(response);
        if (map.seeding() == SeedState.RECEIVING
                || (map.seeding() == SeedState.COPYING && map.state().epoch() != epoch)) {
            hurriedNanos = System.nanoTime();
        }
        registration = new Registration(true, false, false, incarnation, coordinators.last(), "");
        orders.reported(results);
        notices.sent(reported);
        view = response.view();
        orders.take(response.orders());
        saving.run(() -> {
            map.save();
            owner.format(response.format());
            settleSeed();
        });
        return stats.readiness() == Readiness.STARTING;
    }
}
