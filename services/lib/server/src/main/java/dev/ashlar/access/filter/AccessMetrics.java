package dev.ashlar.access.filter;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import dev.ashlar.access.login.Logins;

/** The metrics of an {@link AccessFilter} and its logins, which are the same in stores and coordinators. */
public final class AccessMetrics {
    private AccessMetrics() {}

    /** Registers the metrics. Micrometer refers weakly to the filter, so the caller must keep it. */
    public static void register(AccessFilter filter, MeterRegistry registry) {
        countRefusals("unauthenticated", AccessFilter::unauthenticated, filter, registry);
        countRefusals("forbidden", AccessFilter::forbidden, filter, registry);
        countRefusals("slowed", AccessFilter::slowed, filter, registry);
        filter.logins().ifPresent(logins -> register(logins, registry));
    }

    private static void countRefusals(
            String reason, ToDoubleFunction<AccessFilter> count, AccessFilter filter, MeterRegistry registry) {
        FunctionCounter.builder("ashlar_access_refused", filter, count)
                .description("Requests refused by the access filter, by reason")
                .tag("reason", reason)
                .register(registry);
    }

    private static void register(Logins logins, MeterRegistry registry) {
        logins.counters((result, count) -> FunctionCounter.builder("ashlar_logins", count, LongAdder::sum)
                .description("Requests whose token had to be verified, by result")
                .tag("result", result)
                .register(registry));
        Gauge.builder("ashlar_access_problems", () -> logins.warnings().size())
                .description("Warnings about invalid lines of the file access and unreachable issuers")
                .register(registry);
    }
}
