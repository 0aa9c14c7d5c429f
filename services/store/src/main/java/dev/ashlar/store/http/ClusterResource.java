package dev.ashlar.store.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;

import io.smallrye.common.annotation.NonBlocking;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

import dev.ashlar.access.Access;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.ClusterSummary;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.common.cluster.Timeline;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.Pulse;
import dev.ashlar.store.api.Resources;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.LiveView;
import dev.ashlar.store.membership.MapState;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.membership.Registration;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * {@code GET /v1/cluster}: the cluster as this store sees it. The shard map is the last one from the coordinators. For
 * a shard with a local replica, the leader, term and revision come from that replica, which is more current. Clients
 * route by this view, so it never waits for a coordinator. With the query parameter {@code live} or {@code timeline},
 * the response is the leading coordinator's view, if that coordinator can be reached.
 */
@Path("/v1/cluster")
public class ClusterResource {
    private static final String NO_LEADER = " has no leader";

    private final ClusterMap map;
    private final Membership membership;
    private final Replicas replicas;
    private final Access access;
    private final LiveView leading;

    @Inject
    public ClusterResource(ClusterMap map, Membership membership, Replicas replicas, Access access, LiveView leading) {
        this.leading = leading;
        this.map = map;
        this.membership = membership;
        this.replicas = replicas;
        this.access = access;
    }

    static void register(@Observes Router router, Resources resources) {
        resources.allow(router, HttpCall.CLUSTER);
    }

    @GET
    @Operation(operationId = "cluster", summary = "The cluster as this store sees it")
    @Tag(name = "cluster")
    @NonBlocking
    @Produces(MediaType.APPLICATION_JSON)
    public CompletionStage<ClusterView> cluster(
            @Parameter(
                            description =
                                    "The view of the leading coordinator, with load and lag, if it can be reached",
                            schema = @Schema(ref = "Flag"))
                    @QueryParam("live")
                    String live,
            @Parameter(
                            description = "As live, with the timeline of the last 15 minutes",
                            schema = @Schema(ref = "Flag"))
                    @QueryParam("timeline")
                    String timeline,
            @Context HttpServerRequest request) {
        // Parse the raw query instead of using the injected parameters: Quarkus silently takes the first of repeated
        // parameters, and its boolean conversion never rejects invalid text.
        QueryString query = QueryString.parse(request.query(), Set.of("live", "timeline"));
        boolean withTimeline = query.flag("timeline");
        boolean isLive = query.flag("live");
        return withTimeline || isLive
                ? leading.ask(withTimeline)
                        .map(found -> found.orElseGet(this::ownView))
                        .toCompletionStage()
                : CompletableFuture.completedFuture(ownView());
    }

    private ClusterView ownView() {
        MapState state = map.state();
        Registration registration = membership.registration();
        boolean current = map.confirmed() && registration.problem().isEmpty();
        List<String> problems = new ArrayList<>();
        if (!current) {
            problems.add("coordinator: "
                    + (registration.problem().isEmpty()
                            ? "this store has just started and has no current map yet"
                            : registration.problem()));
        }
        if (replicas.diskFull()) {
            problems.add("disk_full: " + membership.name() + " refuses writes until there is space");
        }
        if (replicas.pulse().filter(Pulse::diskSlow).isPresent()) {
            problems.add("disk_slow: the disk of " + membership.name()
                    + " takes seconds for a sync; other stores lead its shards where they can");
        }
        replicas.waitingForDiskSpace()
                .forEach((shard, problem) -> problems.add(
                        "shard " + shard + ": the replica on this store starts when there is disk space: " + problem));
        replicas.problems().forEach((shard, problem) -> problems.add("shard " + shard + ": " + problem));
        replicas.damaged()
                .forEach(
                        (shard, damage) -> problems.add("shard " + shard + ": the replica here is damaged: " + damage));
        if (current && map.problems().isPresent()) {
            // Add the problems that the coordinators report to this store's list, except "shard N has no leader". That
            // is recomputed below, since a local replica learns of an election before the coordinators do.
            map.problems().orElse(List.of()).stream()
                    .filter(problem -> !problem.endsWith(NO_LEADER))
                    .forEach(problems::add);
        } else {
            problems.addAll(elsewhere(membership.name(), state.stores()));
            map.coordinators().stream()
                    .filter(CoordinatorInfo::silent)
                    .forEach(coordinator -> problems.add(coordinator.name() + " (coordinator) does not respond"));
        }
        List<ShardInfo> shards = state.map().stream().map(this::seenHere).toList();
        boolean leaderless = false;
        for (ShardInfo shard : shards) {
            if (shard.leaderReplica() == 0) {
                leaderless = true;
                problems.add("shard " + shard.shard() + NO_LEADER);
            }
        }
        if (leaderless && !current && !replicas.isDiskVerified()) {
            problems.add(membership.name() + " started without coordinators, so its disk may be an older copy, and it"
                    + " votes only while all other voters run. Start the coordinators or the missing store");
        }
        boolean stalled = problems.stream()
                .anyMatch(problem ->
                        problem.contains(ClusterView.CANNOT_COMMIT) || problem.startsWith(ClusterView.MIGRATING));
        return new ClusterView(
                state.clusterId(),
                membership.name(),
                false,
                state.epoch(),
                shards,
                state.stores().stream().map(store -> store.secondHand(current)).toList(),
                map.coordinators().isEmpty()
                        ? coordinators(registration)
                        : map.coordinators().stream()
                                .map(each -> current ? each : each.outdated())
                                .toList(),
                leaderless || stalled || shards.isEmpty() ? "unavailable" : problems.isEmpty() ? "ok" : "degraded",
                problems,
                access.isOn(),
                Timeline.NONE,
                ClusterSummary.NONE,
                ArchiveStatus.NONE,
                map.warnings().filter(_ -> current).orElseGet(access::warnings));
    }

    /**
     * Builds health messages from the cached shard map: which stores are down or lost their disk, and the alarms of
     * other stores. This is the fallback for when this store has no current health report from the coordinators.
     */
    static List<String> elsewhere(String self, List<StoreInfo> stores) {
        List<String> problems = new ArrayList<>();
        for (StoreInfo store : stores) {
            if (StoreState.of(store.state()) == StoreState.LOST) {
                problems.add(store.name() + " lost its disk " + store.diskId());
            } else if (StoreState.of(store.state()) == StoreState.DOWN) {
                problems.add(store.name() + " is down");
            } else if (!store.name().equals(self) && store.alarms() != null) {
                store.alarms().forEach(alarm -> problems.add(store.name() + ": " + alarm));
            }
        }
        return problems;
    }

    private ShardInfo seenHere(ShardInfo info) {
        Replica replica = replicas.of(info.shard());
        if (replica == null) {
            return info;
        }
        GroupStatus status = replica.group().status();
        return new ShardInfo(
                info.shard(),
                info.epoch(),
                info.replicas(),
                info.preferredLeader(),
                status.leader().map(Member::replicaId).orElse(0L),
                status.term(),
                replica.kv().revision(),
                replicas.formatOf(replica));
    }

    private static List<CoordinatorInfo> coordinators(Registration registration) {
        String address = registration.coordinator().replaceFirst("^https?://", "");
        return address.isEmpty() ? List.of() : List.of(new CoordinatorInfo("", address, true));
    }
}
