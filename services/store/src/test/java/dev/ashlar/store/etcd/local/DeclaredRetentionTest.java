package dev.ashlar.store.etcd.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.store.config.HistoryRetention;

import static org.assertj.core.api.Assertions.assertThat;

class DeclaredRetentionTest {
    @TempDir
    private Path directory;

    private static DeclaredRetention load(Path files) {
        DeclaredRetention retention = new DeclaredRetention("1h", Optional.of(files));
        retention.reload();
        return retention;
    }

    @Test
    void aFileOverridesTheStoreWideSetting() throws IOException {
        Files.writeString(directory.resolve("a"), "500rev\n");
        Files.writeString(directory.resolve("b"), "0");

        DeclaredRetention retention = load(directory);

        assertThat(retention.of(keyspace("a", "")).revisions()).isEqualTo(500);
        assertThat(retention.of(keyspace("b", ""))).isEqualTo(HistoryRetention.ALL);
        assertThat(retention.of(keyspace("c", "")).ageMs()).isEqualTo(3_600_000);
        assertThat(retention.problems()).isEmpty();
    }

    @Test
    void aStoredRetentionOverridesTheSettingButNoFile() throws IOException {
        Files.writeString(directory.resolve("a"), "500rev");

        DeclaredRetention retention = load(directory);

        assertThat(retention.of(keyspace("a", "72h")).text()).isEqualTo("500rev");
        assertThat(retention.of(keyspace("b", "72h")).text()).isEqualTo("72h");
        assertThat(retention.of(keyspace("b", "0"))).isEqualTo(HistoryRetention.ALL);
        assertThat(load(directory.resolve("missing")).of(keyspace("b", "72h"))).isEqualTo(HistoryRetention.ALL);
    }

    @Test
    void anAgeMayBeInDays() throws IOException {
        Files.writeString(directory.resolve("a"), "7d");

        DeclaredRetention retention = load(directory);

        assertThat(retention.of(keyspace("a", "")).ageMs()).isEqualTo(7 * 86_400_000L);
        assertThat(retention.of(keyspace("b", "999999999d")).ageMs()).isEqualTo(999_999_999 * 86_400_000L);
    }

    private static KeyspaceEntry keyspace(String name, String stored) {
        return KeyspaceEntry.newBuilder().setName(name).setRetention(stored).build();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "0h", "-1h", "1w", "1h 5rev", "99999999999999999999h"})
    void anInvalidFileKeepsAllHistory(String text) throws IOException {
        Files.writeString(directory.resolve("a"), text);

        DeclaredRetention retention = load(directory);

        assertThat(retention.of(keyspace("a", ""))).isEqualTo(HistoryRetention.ALL);
        assertThat(retention.problems()).containsOnlyKeys("a");
    }

    @Test
    void aMissingDirectoryKeepsAllHistory() {
        DeclaredRetention retention = load(directory.resolve("missing"));

        assertThat(retention.of(keyspace("a", ""))).isEqualTo(HistoryRetention.ALL);
        assertThat(retention.problems()).containsOnlyKeys("");
    }
}
