package dev.ashlar.quarkus;

import java.util.Set;

/**
 * The CDI event for changed keys below {@code quarkus.ashlar.config.prefix}. The configuration already has the new
 * values. No further change takes effect until the synchronous observers have returned, so use {@code @ObservesAsync}
 * for slow work.
 *
 * @param names the properties that were added, changed or deleted: their keys without the prefix
 * @since 0.7.0
 */
public record SettingsChanged(Set<String> names) {
    public SettingsChanged {
        names = Set.copyOf(names);
    }
}
