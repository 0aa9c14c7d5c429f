package dev.ashlar.coordinator.health;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;

import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

import dev.ashlar.coordinator.boot.CaughtUp;
import dev.ashlar.coordinator.boot.CoordinatorNode;
import dev.ashlar.node.kubernetes.KubernetesApi;

/**
 * Readiness: this coordinator follows a leader, has caught up with it, and votes. On Kubernetes, the cluster must not be
 * waiting for its data either, so that no GitOps tool shows it as healthy. Stores find the coordinators regardless.
 */
@Readiness
@ApplicationScoped
public class ReadyCheck implements HealthCheck {
    private final CoordinatorNode node;

    @Inject
    ReadyCheck(CoordinatorNode node) {
        this.node = node;
    }

    @Override
    public HealthCheckResponse call() {
        boolean awaitsData = KubernetesApi.isConfigured(System.getenv())
                && node.running().filter(r -> r.control().awaitsData()).isPresent();
        return HealthCheckResponse.named("follows-a-leader")
                .status(node.running()
                                .filter(CaughtUp::isCaughtUp)
                                .filter(CaughtUp::votes)
                                .isPresent()
                        && !awaitsData)
                .withData("awaits_data", awaitsData)
                .withData("votes", node.running().filter(CaughtUp::votes).isPresent())
                .withData(
                        "leader",
                        node.running().flatMap(r -> r.group().leader()).orElse(""))
                .build();
    }
}
