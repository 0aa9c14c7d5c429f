package dev.ashlar.quarkus.runtime;

import java.util.Set;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;

import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.smallrye.config.SmallRyeConfig;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;

import dev.ashlar.quarkus.SettingsChanged;

/** The sender of {@link SettingsChanged}, from the end of the application's start to the beginning of its shutdown. */
@Singleton
public class SettingsEvents {
    private final Config config;
    private final Event<SettingsChanged> events;

    SettingsEvents(Config config, Event<SettingsChanged> events) {
        this.config = config;
        this.events = events;
    }

    void start(@Observes @Priority(Interceptor.Priority.PLATFORM_AFTER) StartupEvent started) {
        AshlarConfigSource.in(config).ifPresent(source -> source.startAnnouncing(this::fire));
    }

    void stop(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) ShutdownEvent stopping) {
        AshlarConfigSource.in(config).ifPresent(AshlarConfigSource::stopAnnouncing);
    }

    private void fire(Set<String> names) {
        // SmallRye finds the elements of lists and maps in a cache of all names, which only this call renews.
        var unused = config.unwrap(SmallRyeConfig.class).getLatestPropertyNames();
        SettingsChanged event = new SettingsChanged(names);
        events.fireAsync(event);
        try {
            events.fire(event);
        } catch (RuntimeException failed) {
            Logger.getLogger(SettingsEvents.class)
                    .warn("An observer of " + event + " has failed. The new values are in effect.", failed);
        }
    }
}
