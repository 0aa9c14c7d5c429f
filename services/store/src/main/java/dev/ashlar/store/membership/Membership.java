package dev.ashlar.store.membership;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.access.Access;
import dev.ashlar.access.peer.Discovery;
import dev.ashlar.access.peer.Senders;
import dev.ashlar.common.cluster.AdminAnswer;
import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.cluster.RegisterRequest;
import dev.ashlar.common.cluster.RegisterResponse;
import dev.ashlar.common.cluster.StopRequest;
import dev.ashlar.common.cluster.StoreEvent;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.store.replica.OutdatedReplicas;
import dev.ashlar.store.replica.Replicas;

/** Entry to the membership agent of this process: starts it, stops it, and reports the registration. */
@Singleton
public class Membership {
    /** Callback that runs once the store is registered. */
    public interface OnRegistered {
        void registered(RegisterResponse response) throws IOException;
    }

    private static final Logger LOG = Logger.getLogger(Membership.class);

    private final Vertx vertx;
    private final ObjectMapper json;
    private final ClusterMap map;
    private final Replicas replicas;
    private final Access access;
    private volatile MembershipAgent agent;
    private volatile RegisterRequest identity;
    private volatile Discovery coordinators;
    private CoordinatorClient stopClient;

    @Inject
    Membership(Vertx vertx, ObjectMapper json, ClusterMap map, Replicas replicas, Access access) {
        this.vertx = vertx;
        this.json = json;
        this.map = map;
        this.replicas = replicas;
        this.access = access;
    }

    /**
     * Reads the last known shard map and starts the agent. The callbacks run on the agent's thread, except for
     * {@code measureDisk} and {@code format}, which may wait for the disk.
     *
     * @param aloneAfterMs how long the agent looks for a coordinator before it starts with the state on the disk; 0
     *     means forever
     * @param trustsDisk whether the replicas run even if the disk is an older copy
     * @throws IOException when the map cannot be read
     */
    public void start(
            RegisterRequest as,
            DataDirectory disk,
            String whereCoordinatorsAre,
            long aloneAfterMs,
            boolean trustsDisk,
            OnRegistered onRegistered,
            Consumer<String> stop,
            Runnable measureDisk,
            Supplier<StoreStats> stats,
            IntConsumer format)
            throws IOException {
        map.load(new MapFile(disk, json));
        access.peers().senders().identify(Senders.Kind.STORE, as.name(), as.httpAddress(), map::advertisedAddress);
        access.peers().memberOf(() -> map.state().clusterId());
        LastStart lastStart = new LastStart(disk.path(), mark(disk));
        identity = as;
        coordinators = new Discovery(vertx, whereCoordinatorsAre, 0);
        CoordinatorClient client = client();
        agent = new MembershipAgent(
                as,
                client,
                access.peers(),
                map,
                replicas,
                lastStart,
                new OutdatedReplicas(disk.path()),
                aloneAfterMs,
                trustsDisk,
                new MembershipAgent.Owner() {
                    @Override
                    public List<String> warnings() {
                        return access.warnings();
                    }

                    @Override
                    public void registered(RegisterResponse response) throws IOException {
                        onRegistered.registered(response);
                    }

                    @Override
                    public void stop(String message) {
                        stop.accept(message);
                    }

                    @Override
                    public void measureDisk() {
                        measureDisk.run();
                    }

                    @Override
                    public StoreStats stats() {
                        return stats.get();
                    }

                    @Override
                    public void format(int finalized) {
                        format.accept(finalized);
                    }
                });
        agent.start();
    }

    private static String mark(DataDirectory disk) {
        try {
            return disk.mark();
        } catch (IOException untold) {
            LOG.infof("this store will not start without a coordinator: %s", untold.getMessage());
            return "";
        }
    }

    public void stop() {
        MembershipAgent running = agent;
        if (running != null) {
            running.close();
        }
    }

    /** Registration of this process with the coordinators. */
    public Registration registration() {
        MembershipAgent running = agent;
        return running == null ? Registration.NONE : running.registration();
    }

    /** Reports an event to the coordinators with every heartbeat until one is acknowledged. */
    public void report(StoreEvent event) {
        MembershipAgent running = agent;
        if (running != null) {
            running.report(event);
        }
    }

    /** Tells the coordinators at once that this store's seed has changed. */
    public void reportSeed() {
        MembershipAgent running = agent;
        if (running != null) {
            running.hurry();
        }
    }

    /** Reports the last event of this process at once. Waits a second at most for the coordinators to take it. */
    public void reportLast(StoreEvent event) {
        MembershipAgent running = agent;
        if (running != null) {
            running.reportLast(event);
        }
    }

    /** Result of asking the coordinators to move all replicas off this store. */
    public sealed interface DecommissionResult {
        /** The replicas move to other stores. */
        record Granted() implements DecommissionResult {}

        /** The coordinators refused, and a retry would get the same response. */
        record Refused(String reason) implements DecommissionResult {}

        /** No coordinator could respond; a retry may help. */
        record Unanswered(String reason) implements DecommissionResult {}
    }

    /** Asks the coordinators once to move every replica off this store. Blocks for a few seconds at most. */
    public DecommissionResult decommission() throws InterruptedException {
        try {
            var unused =
                    stopClient().post("/internal/v1/stores/" + name() + "/decommission", Map.of(), AdminAnswer.class);
            return new DecommissionResult.Granted();
        } catch (CoordinatorClient.UnreachableException failed) {
            return failed.isRefused()
                    ? new DecommissionResult.Refused(failed.getMessage())
                    : new DecommissionResult.Unanswered(failed.getMessage());
        }
    }

    /**
     * Asks the coordinators once whether the other stores can spare this one. A refusal by all
     * coordinators counts as a yes, since older versions do not know the request. Blocks for a few seconds at most.
     *
     * @param confirms see {@link StopRequest}
     */
    public GateAnswer mayStop(boolean confirms) throws InterruptedException {
        if (!registration().serves()) {
            return GateAnswer.of(List.of());
        }
        try {
            StopRequest process =
                    new StopRequest(identity.diskId(), registration().incarnation(), confirms);
            return stopClient().post("/internal/v1/stores/" + name() + "/stop", process, GateAnswer.class);
        } catch (CoordinatorClient.UnreachableException failed) {
            return GateAnswer.of(failed.isUnanimous() ? List.of() : List.of(failed.getMessage()));
        }
    }

    /** Client for all requests of the thread that stops the process. */
    private CoordinatorClient stopClient() {
        if (stopClient == null) {
            stopClient = client();
        }
        return stopClient;
    }

    private CoordinatorClient client() {
        return new CoordinatorClient(vertx, coordinators, json, access);
    }

    /** Name of this process; empty before {@link #start}. */
    public String name() {
        RegisterRequest known = identity;
        return known == null ? "" : known.name();
    }
}
