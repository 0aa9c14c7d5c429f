package dev.ashlar.store.lifecycle;

import java.util.ArrayList;
import java.util.List;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;

import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

import dev.ashlar.store.api.StoreStart;
import dev.ashlar.store.http.ConnectionDrain;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.CutOffShards;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.membership.ReadyState;
import dev.ashlar.store.replica.Replicas;

/**
 * Readiness check: the store is registered or has started without coordinators, is not stopping, has no fault, has
 * become ready once ({@link ReadyState}), has its declared keyspaces, and is not cut off from all leaders
 * ({@link CutOffShards}).
 */
@Readiness
@ApplicationScoped
public class ReadyCheck implements HealthCheck {
    private static final int REASONS_MAX = 8;

    private final StoreNode node;
    private final Membership membership;
    private final ClusterMap map;
    private final Replicas replicas;
    private final ReadyState readiness;
    private final StoreStart start;
    private final CutOffShards cutOff;
    private final ConnectionDrain connectionDrain;
    // Not static: a native executable would keep the value of the machine that built it.
    private final boolean onKubernetes = System.getenv("KUBERNETES_SERVICE_HOST") != null;

    @Inject
    ReadyCheck(
            StoreNode node,
            Membership membership,
            ClusterMap map,
            Replicas replicas,
            ReadyState readiness,
            StoreStart start,
            CutOffShards cutOff,
            ConnectionDrain connectionDrain) {
        this.node = node;
        this.membership = membership;
        this.map = map;
        this.replicas = replicas;
        this.readiness = readiness;
        this.start = start;
        this.cutOff = cutOff;
        this.connectionDrain = connectionDrain;
    }

    @Override
    public HealthCheckResponse call() {
        if (onKubernetes) {
            connectionDrain.probed();
        }
        List<String> reasons = reasons();
        return HealthCheckResponse.named("ready")
                .status(reasons.isEmpty())
                .withData("reasons", String.join("; ", reasons.subList(0, Math.min(REASONS_MAX, reasons.size()))))
                .withData("map_epoch", map.state().epoch())
                .withData("replicas", replicas.all().size())
                .build();
    }

    private List<String> reasons() {
        List<String> reasons = new ArrayList<>();
        if (node.draining()) {
            reasons.add("the store is stopping");
        }
        if (!membership.registration().serves()) {
            reasons.add("not registered: " + membership.registration().problem());
        }
        if (!replicas.fault().isEmpty()) {
            reasons.add(replicas.fault());
        }
        if (cutOff.containsAll()) {
            reasons.add("the store has lost contact with the leader of every shard; check its network and its disk");
        }
        if (reasons.isEmpty()) {
            reasons.addAll(readiness.waitingFor());
        }
        if (reasons.isEmpty() && start.awaitsKeyspaces() && start.hasCaughtUp()) {
            reasons.add("the declared keyspaces have not been created yet");
        }
        return reasons;
    }
}
