package dev.ashlar.store.config;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Resource;

import static org.assertj.core.api.Assertions.assertThat;

class BudgetMetricsTest {
    private final Budget budget = Budget.ofHeap();
    private final MeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void streamsIncludeThoseOfKeepAlives() {
        BudgetMetrics.register(budget, registry);

        assertThat(budget.defaultAccount().tryReserve(Resource.STREAMS, 1)).isPresent();
        assertThat(budget.defaultAccount().tryReserve(Resource.KEEP_ALIVE_STREAMS, 2))
                .isPresent();

        assertThat(reserved("streams")).isEqualTo(3);
        assertThat(reserved("keep_alive_streams")).isEqualTo(2);
    }

    private double reserved(String resource) {
        return registry.get("ashlar_budget_reserved")
                .tag("resource", resource)
                .gauge()
                .value();
    }
}
