package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.Optional;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.ShardFormat;

import static org.assertj.core.api.Assertions.assertThat;

class MigrationSpaceTest {
    @AutoClose
    private final KvFixture kv = new KvFixture(KvFixture.Rules.FORMAT_3);

    MigrationSpaceTest() throws IOException {}

    @BeforeEach
    void fill() throws IOException {
        kv.one(KvFixture.put("a", "1"));
        kv.shard.snapshot().close();
    }

    @Test
    void aShardNeedsTwiceItsSizeUntilItsMigrationHasBegun() throws IOException {
        long twice = 2 * kv.shard.fileBytes();

        assertThat(MigrationSpace.shortage(kv.shard.reader(), true, twice - 1)).isPresent();
        assertThat(MigrationSpace.shortage(kv.shard.reader(), true, twice)).isEmpty();

        kv.etcd(KvFixture.migration(true));

        assertThat(MigrationSpace.shortage(kv.shard.reader(), true, 0)).isEmpty();
    }

    @Test
    void theValuesOfAMirrorNeedNoSpace() throws IOException {
        kv.join();

        assertThat(MigrationSpace.shortage(kv.shard.reader(), true, -1)).isEmpty();
    }

    /** The coordinators refuse to finalize while a replica reports anything here. */
    @Test
    void beforeFinalizeOnlyAnObstacleIsReported() {
        assertThat(kv.shard.reader().keyTable().format(false, Optional.of(""))).isEqualTo(new ShardFormat(3, ""));
        assertThat(kv.shard.reader().keyTable().format(false, Optional.empty())).isEqualTo(ShardFormat.UNKNOWN);
        assertThat(kv.shard.reader().keyTable().format(false, Optional.of("no space")))
                .isEqualTo(new ShardFormat(3, "waits: no space"));
    }
}
