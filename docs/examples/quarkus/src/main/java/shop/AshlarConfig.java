package shop;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.ConfigValue;
import org.eclipse.microprofile.config.spi.ConfigSource;

import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.AshlarClientBuilder;
import dev.ashlar.client.Entry;
import dev.ashlar.client.PrefixCache;

/**
 * A configuration source that reloads: the key {@code config/NAME} is the property {@code NAME}. Configuration starts before
 * CDI, so this class also creates the application's client, from ASHLAR_ENDPOINT, ASHLAR_KEYSPACE and ASHLAR_TOKEN_FILE.
 */
public class AshlarConfig implements ConfigSourceFactory {
    private static final String PREFIX = "config/";

    /** Above application.properties (250), and below the environment (300). */
    private static final int ORDINAL = 270;

    private static AshlarClient client;
    private static PrefixCache cache;

    static synchronized AshlarClient client() {
        if (client == null) {
            throw new IllegalStateException("Set ASHLAR_ENDPOINT to the URLs of the stores, separated by commas");
        }
        return client;
    }

    static synchronized PrefixCache cache() {
        return cache;
    }

    /** Quarkus also calls this method during the build, which must run without ASHLAR_ENDPOINT. */
    @Override
    public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
        return setting(context, "ashlar.endpoint")
                .map(endpoints -> List.<ConfigSource>of(new Source(connect(endpoints, context))))
                .orElse(List.of());
    }

    private static synchronized PrefixCache connect(String endpoints, ConfigSourceContext context) {
        if (client == null) {
            AshlarClientBuilder builder = AshlarClient.builder().endpoints(endpoints);
            setting(context, "ashlar.keyspace").ifPresent(builder::keyspace);
            setting(context, "ashlar.token.file").map(Path::of).ifPresent(builder::tokenFile);
            client = builder.build();
            cache = client.cache(PREFIX);
            try {
                // After this time the application starts, but is not ready until the cache has loaded.
                cache.awaitLoaded(Duration.ofSeconds(5));
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        }
        return cache;
    }

    private static Optional<String> setting(ConfigSourceContext context, String name) {
        return Optional.ofNullable(context.getValue(name)).map(ConfigValue::getValue);
    }

    private record Source(PrefixCache cache) implements ConfigSource {
        private Map<String, Entry> view() {
            return cache.isLoaded() ? cache.view() : Map.of();
        }

        @Override
        public String getValue(String name) {
            Entry entry = view().get(PREFIX + name);
            return entry == null ? null : entry.text();
        }

        @Override
        public Set<String> getPropertyNames() {
            return view().keySet().stream()
                    .map(key -> key.substring(PREFIX.length()))
                    .collect(Collectors.toSet());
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
}
