package dev.ashlar.quarkus.runtime;

import java.util.Locale;
import java.util.function.Consumer;

import io.quarkus.arc.Arc;
import io.quarkus.runtime.ShutdownContext;
import io.quarkus.runtime.annotations.Recorder;
import io.quarkus.runtime.metrics.MetricsFactory;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

import dev.ashlar.client.Election;
import dev.ashlar.client.PrefixCache;

/** The calls that the build steps add to the application's start. */
@Recorder
public class AshlarRecorder {
    /**
     * Closes the client at the very end of a shutdown, a reload or a failed start. Shutdown tasks run in reverse order,
     * so a task from static initialization runs after the worker pool has ended: a leader keeps its lock until its last
     * job has returned. The task also exists before the configuration, whose failure would otherwise leak the watch.
     */
    public void closeClientLast(ShutdownContext shutdown) {
        shutdown.addLastShutdownTask(SharedClient::close);
    }

    /** Returns the registration of the metrics, which Quarkus calls only if the application has Micrometer. */
    public Consumer<MetricsFactory> metrics() {
        return metrics -> {
            Config config = ConfigProvider.getConfig();
            AshlarConfigSource.in(config).ifPresent(source -> addState(metrics, source));
            config.getOptionalValue("quarkus.ashlar.election.name", String.class)
                    .ifPresent(name -> addLeadership(metrics, name));
        };
    }

    private static void addState(MetricsFactory metrics, AshlarConfigSource source) {
        for (PrefixCache.State state : PrefixCache.State.values()) {
            metrics.builder("ashlar.client.config.state")
                    .description("1 for the state of the configuration's cache")
                    .tag("state", state.name().toLowerCase(Locale.ROOT))
                    .buildGauge(() -> source.state() == state ? 1 : 0);
        }
    }

    private static void addLeadership(MetricsFactory metrics, String name) {
        metrics.builder("ashlar.client.leader")
                .description("1 while this process leads the election")
                .tag("election", name)
                .buildGauge(() -> election().isLeader() ? 1 : 0);
        // Micrometer refers weakly to the object of a counter, so a lambda in that place would be collected.
        metrics.builder("ashlar.client.failed.renewals")
                .description("Renewals of this process's leadership that have failed")
                .tag("election", name)
                .buildCounter(Election.class, type -> election().failedRenewals());
    }

    /** Looked up at each scrape, so that the registration of the metrics does not start the campaign. */
    private static Election election() {
        return Arc.container().instance(Election.class).get();
    }
}
