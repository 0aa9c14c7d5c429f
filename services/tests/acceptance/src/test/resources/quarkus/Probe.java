package shop;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.quarkus.runtime.Startup;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.inject.ConfigProperty;

import dev.ashlar.quarkus.SettingsChanged;

/** A bean that tests add to an application. It prints a setting that it reads once, and every event. */
@Singleton
public class Probe {
    final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);

    @Inject Config config;
    @ConfigProperty(name = "shop.greeting") String once;

    @Startup
    void start() {
        out.println("version 0 starts with " + once);
    }

    void changed(@Observes SettingsChanged event) {
        out.println("version 0 sees " + new TreeSet<>(event.names()) + ": "
                + config.getValue("shop.greeting", String.class) + " "
                + config.getOptionalValues("shop.hosts", String.class).orElse(List.of()));
        if (event.names().contains("shop.fail")) {
            throw new IllegalStateException("a failure of the observer");
        }
    }

    void changedAsync(@ObservesAsync SettingsChanged event) {
        out.println("asynchronously " + new TreeSet<>(event.names()));
    }
}
