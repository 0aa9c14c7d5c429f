package shop;

import jakarta.inject.Singleton;

import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** The pod is ready once it has its configuration. It stays ready through an outage of Ashlar, with the last values. */
@Readiness
@Singleton
public class ConfigLoaded implements HealthCheck {
    @Override
    public HealthCheckResponse call() {
        return HealthCheckResponse.named("configuration")
                .status(AshlarConfig.cache().isLoaded())
                .withData("state", AshlarConfig.cache().state().name())
                .build();
    }
}
