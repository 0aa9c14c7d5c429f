package dev.ashlar.store.restore;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.backup.BackupException;
import dev.ashlar.store.backup.OfflineStates;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.replica.Seed;
import dev.ashlar.store.replica.Seeds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class SeedStagingTest {
    @TempDir
    Path directory;

    @Test
    void anEmptySeedNeverHasANewerFormatThanItsCluster() throws IOException {
        assertThat(formatOfSeed("", 4)).isEqualTo(4);
        assertThat(formatOfSeed("1h", 5)).isEqualTo(5);
        assertThatThrownBy(() -> formatOfSeed("1h", 4))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("data format 5");
    }

    private int formatOfSeed(String retention, int clusterFormat) throws IOException {
        Seed seed = Seeds.in(directory);
        String json = """
                {"keyspaces":[{"name":"team","backup":"b","quota_bytes":0,"requests_per_s":0,"retention":"%s"}]}
                """.formatted(retention);
        new SeedStaging(seed, 1, 0)
                .empty(
                        new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)),
                        Optional.empty(),
                        format -> format > clusterFormat);
        try (OfflineStates states = new OfflineStates();
                KvStateMachine state = states.open(seed.shard(0))) {
            return state.reader().keyTable().dataFormat();
        }
    }
}
