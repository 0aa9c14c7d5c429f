package dev.ashlar.coordinator.health;

import java.util.List;
import java.util.stream.Stream;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Vertx;

import dev.ashlar.coordinator.boot.CoordinatorNode;
import dev.ashlar.coordinator.view.QuorumRisk;
import dev.ashlar.coordinator.view.QuorumRisk.Domain;

/**
 * The metric that names the processes to move. Its label is {@code process}, since Prometheus gives {@code pod} the name
 * of the coordinator that it scrapes.
 */
@ApplicationScoped
public class QuorumRiskGauge {
    private static final long REFRESH_MS = 2_000;

    private final CoordinatorNode node;
    private volatile List<QuorumRisk> risks = List.of();

    @Inject
    QuorumRiskGauge(CoordinatorNode node) {
        this.node = node;
    }

    void register(@Observes StartupEvent started, MeterRegistry registry, Vertx vertx) {
        MultiGauge gauge = MultiGauge.builder("ashlar_quorum_at_risk")
                .description(
                        "1 on the leading coordinator for a process that must leave its node or zone, whose loss would cost a quorum")
                .register(registry);
        refresh(gauge);
        vertx.setPeriodic(REFRESH_MS, _ -> refresh(gauge));
    }

    /** This coordinator always has rows, so that the metric exists without any risk. */
    private void refresh(MultiGauge gauge) {
        risks = node.quorumRisks();
        gauge.register(Stream.concat(Stream.of(node.name()), risks.stream().flatMap(risk -> risk.move().stream()))
                .distinct()
                .<MultiGauge.Row<?>>flatMap(process -> Stream.of(Domain.values())
                        .map(domain -> MultiGauge.Row.of(
                                Tags.of("process", process, "domain", domain.word()),
                                () -> mustLeave(process, domain) ? 1 : 0)))
                .toList());
    }

    private boolean mustLeave(String process, Domain domain) {
        return risks.stream()
                .anyMatch(risk -> risk.domain() == domain && risk.move().contains(process));
    }
}
