package dev.ashlar.store.config;

import java.util.Locale;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.StartupEvent;

import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.ConnectionHeap;
import dev.ashlar.common.memory.Resource;

/** Metrics of the store's {@link Budget}, for connections and for each resource. */
@Singleton
class BudgetMetrics {
    void register(@Observes StartupEvent started, StoreMemory memory, MeterRegistry registry) {
        register(memory.budget(), registry);
    }

    /** The metric for streams counts all of them, although those of keep-alives have a pool of their own. */
    private static long reserved(Budget budget, Resource resource) {
        return budget.reserved(resource)
                + (resource == Resource.STREAMS ? budget.reserved(Resource.KEEP_ALIVE_STREAMS) : 0);
    }

    static void register(Budget budget, MeterRegistry registry) {
        Gauge.builder("ashlar_connection_memory_bytes", budget.connections(), ConnectionHeap::usedBytes)
                .description("Heap that connections and their open streams hold")
                .register(registry);
        Gauge.builder("ashlar_connection_memory_limit_bytes", budget.connections(), ConnectionHeap::maxBytes)
                .description("Most heap that connections may hold")
                .register(registry);
        FunctionCounter.builder("ashlar_connection_memory_shortages", budget.connections(), ConnectionHeap::refused)
                .description("Connections, streams and requests that found no room")
                .register(registry);
        for (Resource resource : Resource.values()) {
            String name = resource.name().toLowerCase(Locale.ROOT);
            Gauge.builder("ashlar_budget_capacity", budget, all -> all.capacity(resource))
                    .description("Amount of a resource that all clients together may use")
                    .tag("resource", name)
                    .register(registry);
            Gauge.builder("ashlar_budget_reserved", budget, all -> reserved(all, resource))
                    .description("Amount of a resource that clients use now")
                    .tag("resource", name)
                    .register(registry);
            Gauge.builder("ashlar_budget_waiting", budget, all -> all.waiting(resource))
                    .description("Requests that wait for a resource")
                    .tag("resource", name)
                    .register(registry);
            FunctionCounter.builder("ashlar_budget_evicted", budget, all -> all.evicted(resource))
                    .description("Stalled clients that lost their request because others needed the resource")
                    .tag("resource", name)
                    .register(registry);
        }
    }
}
