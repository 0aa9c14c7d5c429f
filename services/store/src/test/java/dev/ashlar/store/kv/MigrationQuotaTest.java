package dev.ashlar.store.kv;

import java.io.IOException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;

import static org.assertj.core.api.Assertions.assertThat;

class MigrationQuotaTest {
    @ParameterizedTest
    @CsvSource({
        // joined, quota, reached. Only a joined keyspace has kept the replaced values.
        "true, 10000, true",
        "true, 12500, true",
        "true, 20000, false",
        "true, 0, false",
        "false, 10000, false",
        "false, 3000, true"
    })
    void theQuotaCountsWhatTheKeyTableWillHold(boolean isJoined, long quotaBytes, boolean isReached)
            throws IOException {
        try (KvFixture kv = new KvFixture(KvFixture.Rules.FORMAT_3)) {
            kv.etcd(KeyspaceCommand.newBuilder()
                    .setCreation(
                            KeyspaceCreation.newBuilder().setName("default").setQuotaBytes(quotaBytes)));
            if (isJoined) {
                kv.join();
            }
            for (int i = 0; i < 4; i++) {
                kv.one(KvFixture.put("key", "v".repeat(3_000) + i));
            }

            assertThat(new MigrationQuota().isReached(kv.shard.reader())).isEqualTo(isReached);
        }
    }
}
