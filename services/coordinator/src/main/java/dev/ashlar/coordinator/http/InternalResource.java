package dev.ashlar.coordinator.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;

import io.smallrye.common.annotation.NonBlocking;

import dev.ashlar.common.cluster.AdminAnswer;
import dev.ashlar.common.cluster.BootstrapStatus;
import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.HeartbeatResponse;
import dev.ashlar.common.cluster.RegisterRequest;
import dev.ashlar.common.cluster.RegisterResponse;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.cluster.StopRequest;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.coordinator.boot.CoordinatorNode;
import dev.ashlar.coordinator.boot.StopQuestions;
import dev.ashlar.coordinator.control.AdminCommands;
import dev.ashlar.coordinator.control.Control;

/** What stores and the other coordinators call. */
@Path("/internal/v1")
@NonBlocking
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
public class InternalResource {
    private final CoordinatorNode node;
    private final StopQuestions stops;
    private final ClusterAnswer cluster;
    private final LeaderRelay leader;

    @Inject
    InternalResource(CoordinatorNode node, StopQuestions stops, ClusterAnswer cluster, LeaderRelay leader) {
        this.leader = leader;
        this.cluster = cluster;
        this.node = node;
        this.stops = stops;
    }

    /** What this coordinator says of itself. Answers on every coordinator, formed or not. */
    @GET
    @Path("/bootstrap")
    public BootstrapStatus bootstrap(@QueryParam("marks") boolean withMarks) {
        return node.status(withMarks)
                .orElseThrow(() -> new ApiException(ErrorCode.NO_LEADER, "this coordinator is starting", 1_000));
    }

    /** A store process has started. Answered when the registration is committed. */
    @POST
    @Path("/stores/register")
    public CompletionStage<RegisterResponse> register(RegisterRequest request) {
        RegisterRequest valid = Checks.valid(request);
        return leader.asLeader(() -> node.register(valid));
    }

    /** A store is alive; the answer has the map and its orders. */
    @POST
    @Path("/stores/heartbeat")
    public CompletionStage<HeartbeatResponse> heartbeat(HeartbeatRequest beat) {
        HeartbeatRequest valid = Checks.valid(beat);
        return leader.asLeader(() -> CompletableFuture.completedStage(respondTo(valid)));
    }

    private HeartbeatResponse respondTo(HeartbeatRequest valid) {
        // Before the map is read: a store must never hear that the cluster has formed, and lack its shards.
        SeedState seeding = control().seeding();
        return control()
                .heartbeat(valid)
                .with(cluster.view(), seeding, control().replicasWanted());
    }

    /**
     * A store leaves until it starts again. Answered when it is committed; 409 {@code conflict} when too few would be
     * left.
     */
    @POST
    @Path("/stores/{name}/decommission")
    public CompletionStage<AdminAnswer> decommission(@PathParam("name") String name) {
        String store = Checks.name("the store", name);
        return leader.asLeader(() -> new AdminCommands(control(), System::currentTimeMillis).scaleIn(store));
    }

    /** A store was told to stop, and asks whether the others can spare it. It stops after a yes. */
    @POST
    @Path("/stores/{name}/stop")
    public CompletionStage<GateAnswer> stopStore(@PathParam("name") String name, StopRequest process) {
        String store = Checks.name("the store", name);
        StopRequest valid = Checks.valid(process);
        return leader.asLeader(() -> CompletableFuture.completedStage(stops.store(store, valid)));
    }

    /** Another coordinator was told to stop, and asks the same. */
    @POST
    @Path("/coordinators/{name}/stop")
    @Consumes(MediaType.WILDCARD)
    public CompletionStage<GateAnswer> stopCoordinator(@PathParam("name") String name) {
        return stops.coordinator(Checks.name("the coordinator", name), true);
    }

    private Control control() {
        return node.running()
                .map(CoordinatorNode.Running::control)
                .orElseThrow(() -> new ApiException(
                        ErrorCode.NO_LEADER, "the coordinators' group is not formed yet: " + node.waitingFor(), 1_000));
    }
}
