package dev.ashlar.quarkus.runtime;

import jakarta.inject.Singleton;

import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

import dev.ashlar.client.PrefixCache;

/**
 * The readiness check, with the state of the configuration. The check sends no request, and by default stays up through
 * an outage of Ashlar, which would otherwise take all pods of the application out of service.
 */
@Readiness
@Singleton
public class AshlarHealthCheck implements HealthCheck {
    private final Config config;
    private final boolean readyWhenStale;

    AshlarHealthCheck(Config config, AshlarConfig settings) {
        this.config = config;
        this.readyWhenStale = settings.config().readyWhenStale();
    }

    @Override
    public HealthCheckResponse call() {
        HealthCheckResponseBuilder response =
                HealthCheckResponse.named("Ashlar").up();
        AshlarConfigSource.in(config).map(AshlarConfigSource::state).ifPresent(state -> response.withData(
                        "configuration", state.name())
                .status(readyWhenStale || state == PrefixCache.State.CURRENT));
        return response.build();
    }
}
