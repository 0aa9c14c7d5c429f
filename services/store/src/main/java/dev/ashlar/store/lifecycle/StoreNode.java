package dev.ashlar.store.lifecycle;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.quarkus.runtime.Quarkus;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;

import dev.ashlar.access.Access;
import dev.ashlar.access.load.ConnectionGuard;
import dev.ashlar.access.peer.PeerRules;
import dev.ashlar.access.peer.Senders;
import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.EventKinds;
import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.cluster.RegisterRequest;
import dev.ashlar.common.cluster.RegisterResponse;
import dev.ashlar.common.cluster.StoreEvent;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.disk.FreeSpace;
import dev.ashlar.common.disk.StartRefusedException;
import dev.ashlar.node.config.ReportedVersion;
import dev.ashlar.node.stop.RunMarker;
import dev.ashlar.node.stop.SafeStop;
import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.PeerSecurity;
import dev.ashlar.raft.Pulse;
import dev.ashlar.store.api.RecentLoad;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.etcd.EtcdPort;
import dev.ashlar.store.http.ConnectionDrain;
import dev.ashlar.store.membership.ArchiveReport;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.membership.OwnStop;
import dev.ashlar.store.membership.ReadyState;
import dev.ashlar.store.membership.StoreStats;
import dev.ashlar.store.replica.ReplicaStorage;
import dev.ashlar.store.replica.Replicas;
import dev.ashlar.store.replica.SyncLatency;

/**
 * Life cycle of the store process.
 *
 * <ol>
 *   <li>Start: check the settings, open the data directory, and read the last known shard map.
 *   <li>Registration: register with a coordinator, on the membership thread, for as long as it takes. Then open the
 *       replicas with the incarnation that the coordinator assigned.
 *   <li>Stop: serve until the other stores can spare this one ({@link SafeStop}) or, when the StatefulSet no longer
 *       includes this pod, until its replicas have moved away. Then report not ready, move every leadership away,
 *       finish the requests in flight, and close the Raft host.
 *   <li>Fault or fencing: log the reason, and exit with a code of its own.
 * </ol>
 */
@Singleton
public class StoreNode {
    private static final Logger LOG = Logger.getLogger(StoreNode.class);
    private static final int EXIT_STOPPED = 3;
    private static final long CONNECTION_DRAIN_MS = 6_000;

    /** Limit for the leadership transfers within the safe stop, during which a second SIGTERM has to wait. */
    private static final long HAND_OVER_MS = 3_000;

    private final StoreConfig config;
    private final StoreMemory memory;
    private final Membership membership;
    private final ClusterMap map;
    private final Replicas replicas;
    private final ReplicaStorage storage;
    private final Drain drain;
    private final ReadyState readiness;
    private final ConnectionDrain connectionDrain;
    private final Access access;
    private final OwnStop ownStop;
    private final EtcdPort etcd;
    private final RecentLoad load;
    private final SyncLatency syncs;
    private final ArchiveReport archive;
    private volatile boolean draining;
    private volatile int exitCode;
    private volatile DataDirectory directory;
    private volatile RunMarker marker;
    private volatile long measuredDataBytes;
    private volatile long measuredFreeBytes;
    private boolean stopped;
    private Watchdog watchdog;

    @Inject
    StoreNode(
            StoreConfig config,
            StoreMemory memory,
            Membership membership,
            ClusterMap map,
            Replicas replicas,
            ReplicaStorage storage,
            Drain drain,
            ReadyState readiness,
            ConnectionDrain connectionDrain,
            Access access,
            OwnStop ownStop,
            EtcdPort etcd,
            RecentLoad load,
            SyncLatency syncs,
            ArchiveReport archive) {
        this.archive = archive;
        this.syncs = syncs;
        this.load = load;
        this.config = config;
        this.memory = memory;
        this.membership = membership;
        this.map = map;
        this.replicas = replicas;
        this.storage = storage;
        this.drain = drain;
        this.readiness = readiness;
        this.connectionDrain = connectionDrain;
        this.access = access;
        this.ownStop = ownStop;
        this.etcd = etcd;
    }

    /**
     * Starts the store. Returns when registration has begun.
     *
     * @throws StartRefusedException when the configuration or the data directory cannot be used
     */
    public void start() {
        ConfigCheck.check(config);
        access.check();
        directory = openDirectory();
        // Requests are served as soon as the shard map is loaded, and writes name the format.
        replicas.raiseFormat(directory.format());
        RegisterRequest identity = new RegisterRequest(
                config.name(),
                directory.diskId(),
                config.zone().orElse(""),
                PeerRules.address(config.advertiseHost(), httpPort()),
                PeerRules.address(config.advertiseHost(), config.peerPort()),
                version(),
                DataDirectory.newestFormat());
        LOG.infof("store %s.%s, data in %s", config.name(), directory.diskId(), directory.path());
        LOG.info(memory);
        try {
            membership.start(
                    identity,
                    directory,
                    config.coordinators(),
                    config.startAloneAfterMs(),
                    config.trustDisk(),
                    this::openReplicas,
                    this::exit,
                    this::measureDisk,
                    this::stats,
                    this::raiseFormat);
        } catch (IOException unreadable) {
            directory.close();
            directory = null;
            throw new StartRefusedException(unreadable.getMessage());
        }
        watchdog = new Watchdog(replicas, this::exit);
        watchdog.start();
        ownStop.prepare(config.name());
        etcd.open();
    }

    private DataDirectory openDirectory() {
        DataDirectory opened = DataDirectory.open(Path.of(config.dataDir()));
        try {
            DiskCheck.check(opened, config.name());
            return opened;
        } catch (StartRefusedException refused) {
            opened.close();
            throw refused;
        }
    }

    /**
     * Stops the store in the order that the class describes. After the wait for the other stores, this takes at most the drain timeout and a
     * few seconds. A second call does nothing.
     */
    @PreDestroy
    public synchronized void stop() {
        if (directory == null || stopped) {
            draining = true;
            return;
        }
        stopped = true;
        boolean permitted = awaitSafeStop();
        draining = true;
        LOG.info("stopping: moving leaderships away");
        connectionDrain.begin();
        etcd.drain(connectionDrain::arrived);
        drain.run(config.drainTimeoutMs());
        connectionDrain.await(CONNECTION_DRAIN_MS);
        etcd.close();
        if (exitCode == 0) {
            membership.reportLast(new StoreEvent(
                    EventKinds.STORE_STOPPED,
                    permitted ? "planned stop" : "planned stop, without waiting for the other stores"));
        }
        membership.stop();
        watchdog.close();
        try {
            replicas.close();
            LOG.info("stopped");
        } catch (IOException e) {
            LOG.errorf("the replicas were not closed cleanly; the next start replays the log: %s", e.getMessage());
        }
        if (marker != null && exitCode == 0) {
            marker.stopped();
        }
        directory.close();
    }

    /**
     * Waits until the other stores can spare this one. A process that ends because of a fault is of no use to them and
     * does not wait.
     *
     * @return false when the wait was cut short
     */
    private boolean awaitSafeStop() {
        if (draining) {
            return false;
        }
        try {
            SafeStop.Question question = ownStop.question(
                    config.name(),
                    config.decommissionTimeoutMs(),
                    () -> drain.run(Math.min(config.drainTimeoutMs(), HAND_OVER_MS)));
            return SafeStop.hurriedBySignal()
                    .await(() -> draining ? GateAnswer.of(List.of()) : question.ask(), config.stopTimeoutMs());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Whether the store is stopping. */
    public boolean draining() {
        return draining;
    }

    /** Exit code of the process; 0 after an ordinary stop. */
    public int exitCode() {
        return exitCode;
    }

    private void openReplicas(RegisterResponse response) throws IOException {
        marker = new RunMarker(directory.path(), version());
        if (!marker.crash().isEmpty()) {
            membership.report(new StoreEvent(EventKinds.STORE_CRASHED, marker.crash()));
        }
        Senders senders = access.peers().senders();
        replicas.start(
                storage,
                new HostOptions(
                        response.clusterId(),
                        new StoreId(config.name(), directory.diskId()).toString(),
                        response.incarnation(),
                        directory.path(),
                        config.peerHost(),
                        config.peerPort(),
                        map::peerAddress,
                        config.heartbeatMs(),
                        config.electionMs(),
                        config.walSegmentBytes(),
                        memory.logCacheBytes(),
                        config.minFreeBytes(),
                        access.certificates()
                                .map(certificates -> new PeerSecurity(certificates::client, certificates::server))
                                .orElse(PeerSecurity.NONE)
                                .withProof(access::peerProof, access::acceptsPeer)
                                .withSender(senders::own, senders::admits),
                        config.logReserve(),
                        config.fastFailover()),
                response.logPosition(),
                response.soleVoters());
        replicas.onSync(syncs::record);
        LOG.infof("%d replicas started", replicas.all().size());
    }

    /**
     * Raises the data format of the disk once the cluster is finalized. Older versions refuse the disk from then on.
     */
    private void raiseFormat(int format) {
        DataDirectory open = directory;
        if (open == null) {
            return;
        }
        try {
            if (format > open.format()) {
                open.raiseFormat(format);
                LOG.infof("the data is of format %d from now on; older versions refuse this disk", format);
            }
            replicas.finalizedAt(format);
        } catch (IOException notNow) {
            LOG.warnf("cannot raise the data format, will retry: %s", notNow.getMessage());
        }
    }

    private void exit(String message) {
        LOG.errorf("the store exits: %s", message);
        exitCode = EXIT_STOPPED;
        if (marker != null) {
            marker.failed(message);
        }
        draining = true;
        Quarkus.asyncExit(EXIT_STOPPED);
    }

    private void measureDisk() {
        replicas.checkDiskSpace();
        measuredFreeBytes = diskFreeBytes();
        measuredDataBytes = dataBytes();
    }

    private StoreStats stats() {
        List<String> alarms = new ArrayList<>();
        if (replicas.diskFull()) {
            alarms.add(Alarms.DISK_FULL);
        }
        replicas.pulse().flatMap(Pulse::speedAlarm).ifPresent(alarms::add);
        replicas.all().stream()
                .filter(replica -> replica.group().lacksDiskSpace())
                .forEach(replica -> alarms.add(Alarms.NO_ROOM_FOR_SNAPSHOT + replica.shard()));
        if (ConnectionGuard.descriptorsLow()) {
            alarms.add(Alarms.DESCRIPTORS_LOW);
        }
        if (config.trustDisk()) {
            alarms.add(Alarms.DISK_TRUSTED);
        }
        replicas.problems().forEach((shard, problem) -> alarms.add("replica_unusable:" + shard));
        replicas.damaged().keySet().forEach(shard -> alarms.add("replica_damaged:" + shard));
        return new StoreStats(
                draining ? StoreState.DRAINING : StoreState.UP,
                List.copyOf(alarms),
                measuredDataBytes,
                measuredFreeBytes,
                readiness.readiness(),
                load.now(),
                ownStop.rollout(),
                archive.status(),
                config.node().orElse(""));
    }

    /** Size of the files in the data directory, measured within the last minute. */
    long dataBytes() {
        DataDirectory open = directory;
        return open == null ? 0 : open.bytes();
    }

    /** Size of the file system with the data, in bytes; 0 when it is unknown. */
    long diskCapacityBytes() {
        DataDirectory open = directory;
        return open == null ? 0 : open.path().toFile().getTotalSpace();
    }

    /** Free space of the disk with the data, in bytes; 0 when it is unknown. */
    public long diskFreeBytes() {
        DataDirectory open = directory;
        if (open == null) {
            return 0;
        }
        try {
            return FreeSpace.of(open.path());
        } catch (IOException e) {
            return 0;
        }
    }

    private static int httpPort() {
        return ConfigProvider.getConfig().getValue("quarkus.http.port", Integer.class);
    }

    /** The version that this process reports. */
    String version() {
        return ReportedVersion.of(config.version());
    }
}
