package dev.ashlar.store.etcd.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import org.jboss.logging.Logger;

import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.config.ConfigMapFiles;
import dev.ashlar.store.config.HistoryRetention;
import dev.ashlar.store.config.StoreConfig;

/**
 * The retention of each keyspace: its file in a directory, or else the one that it stores, or else the store-wide setting.
 * A compaction cannot be undone, so a keyspace keeps all history while its retention is unknown or invalid. Thread-safe.
 */
@Singleton
public class DeclaredRetention {
    private static final Logger LOG = Logger.getLogger(DeclaredRetention.class);

    /** @param areFilesKnown false until the directory has been read, and while it cannot be read */
    private record Loaded(boolean areFilesKnown, Map<String, HistoryRetention> byName, Map<String, String> problems) {}

    private final String storeWide;
    private final Optional<Path> directory;
    private volatile Loaded loaded = new Loaded(false, Map.of(), Map.of());

    @Inject
    DeclaredRetention(StoreConfig config) {
        this(config.keyspaceRetention(), config.retentionDir().map(Path::of));
    }

    DeclaredRetention(String storeWide, Optional<Path> directory) {
        this.storeWide = storeWide;
        this.directory = directory;
    }

    public HistoryRetention of(KeyspaceEntry keyspace) {
        Loaded now = loaded;
        if (!now.areFilesKnown()) {
            return HistoryRetention.ALL;
        }
        String otherwise = keyspace.getRetention().isEmpty() ? storeWide : keyspace.getRetention();
        return now.byName()
                .getOrDefault(keyspace.getName(), HistoryRetention.of(otherwise).orElse(HistoryRetention.ALL));
    }

    /** Whether the store-wide setting compacts the keyspaces that have no retention of their own. */
    boolean isStoreWide() {
        return !storeWide.equals(HistoryRetention.ALL.text());
    }

    /** Declarations that are invalid, with the reason, by keyspace name. The directory itself has the empty name. */
    public Map<String, String> problems() {
        return loaded.problems();
    }

    /** Reads the directory again, and logs new problems. Blocks. */
    public void reload() {
        Loaded next;
        try {
            next = parse(directory.isEmpty() ? Map.of() : read(directory.get()));
        } catch (IOException | UncheckedIOException unreadable) {
            next = new Loaded(
                    false,
                    Map.of(),
                    Map.of(
                            "",
                            "ASHLAR_RETENTION_DIR cannot be read, so automatic compaction is paused: " + unreadable));
        }
        next.problems().values().stream()
                .filter(problem -> !problems().containsValue(problem))
                .forEach(LOG::warn);
        loaded = next;
    }

    private static Map<String, String> read(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new NotDirectoryException(directory.toString());
        }
        return ConfigMapFiles.read(directory);
    }

    private static Loaded parse(Map<String, String> files) {
        Map<String, HistoryRetention> byName = new HashMap<>();
        Map<String, String> problems = new TreeMap<>();
        files.forEach((name, text) -> {
            Optional<HistoryRetention> retention = HistoryRetention.of(text);
            byName.put(name, retention.orElse(HistoryRetention.ALL));
            if (!Keyspaces.isName(name)) {
                problems.put(
                        name,
                        "a retention is declared for " + EtcdException.quoted(name)
                                + ", which is not a valid keyspace name");
            } else if (retention.isEmpty()) {
                problems.put(
                        name,
                        "the retention of the keyspace " + name + " must be " + HistoryRetention.FORMS + ", not "
                                + EtcdException.quoted(text) + "; the keyspace keeps all history until then");
            }
        });
        return new Loaded(true, byName, problems);
    }
}
