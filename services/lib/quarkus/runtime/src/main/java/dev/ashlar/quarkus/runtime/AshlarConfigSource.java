package dev.ashlar.quarkus.runtime;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import io.quarkus.runtime.configuration.ConfigurationException;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.jboss.logging.Logger;

import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.Entry;
import dev.ashlar.client.PrefixCache;

/** A configuration source that follows a prefix: the key {@code PREFIX + NAME} is the property NAME. Thread-safe. */
final class AshlarConfigSource implements ConfigSource {
    /** Above the files application.properties (250 and 260), and below .env (295) and the environment (300). */
    private static final int ORDINAL = 270;

    private final String prefix;
    private final PrefixCache cache;
    private volatile Map<String, String> properties = Map.of();
    private volatile Consumer<Set<String>> observer;

    /** The properties that the application has started with, or was last told about. Guarded by this object. */
    private Map<String, String> announced = Map.of();

    private AshlarConfigSource(AshlarClient client, String prefix) {
        this.prefix = prefix;
        this.cache = client.cache(prefix, this::update);
    }

    /**
     * Starts a source, and waits for its keys.
     *
     * @throws ConfigurationException if the keys are required, and have not loaded in time
     */
    static AshlarConfigSource load(AshlarClient client, AshlarConfig.Source config) {
        AshlarConfigSource source =
                new AshlarConfigSource(client, config.prefix().orElseThrow());
        if (!source.awaitLoaded(config)) {
            String reason = source.cache
                    .failure()
                    .map(Throwable::getMessage)
                    .orElse("no store has responded within " + config.timeout().toMillis() + " ms");
            String problem = "The configuration below '" + source.prefix + "' has not loaded "
                    + (source.cache.isLoaded() ? "completely " : "") + "from Ashlar (" + reason + ").";
            if (config.required()) {
                throw new ConfigurationException(problem + " The application does not start. Check the stores and"
                        + " quarkus.ashlar.*, or permit the defaults by quarkus.ashlar.config.required=false.");
            }
            Logger.getLogger(AshlarConfigSource.class)
                    .warn(problem + " The application starts with its defaults for what is missing, and keeps trying.");
        }
        synchronized (source) {
            source.announced = source.properties;
        }
        return source;
    }

    private boolean awaitLoaded(AshlarConfig.Source config) {
        try {
            return cache.awaitLoaded(config.timeout()) && cache.isComplete();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns the source of a configuration, or empty if the application has set no prefix. */
    static Optional<AshlarConfigSource> in(Config config) {
        for (ConfigSource source : config.getConfigSources()) {
            if (source instanceof AshlarConfigSource found) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }

    private void update(Map<String, Entry> view) {
        Map<String, String> next = new HashMap<>();
        view.forEach((key, entry) -> next.put(key.substring(prefix.length()), entry.text()));
        properties = Map.copyOf(next);
        announce();
    }

    /** Passes the names of changed properties to an observer, beginning with the changes since {@link #load}. */
    void startAnnouncing(Consumer<Set<String>> changed) {
        observer = changed;
        announce();
    }

    void stopAnnouncing() {
        observer = null;
    }

    private synchronized void announce() {
        Consumer<Set<String>> told = observer;
        if (told != null) {
            Map<String, String> before = announced;
            Map<String, String> after = properties;
            announced = after;
            Set<String> names = new HashSet<>(before.keySet());
            names.addAll(after.keySet());
            names.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
            if (!names.isEmpty()) {
                told.accept(names);
            }
        }
    }

    PrefixCache.State state() {
        return cache.state();
    }

    @Override
    public String getValue(String name) {
        return properties.get(name);
    }

    @Override
    public Set<String> getPropertyNames() {
        return properties.keySet();
    }

    @Override
    public String getName() {
        return "Ashlar";
    }

    @Override
    public int getOrdinal() {
        return ORDINAL;
    }
}
