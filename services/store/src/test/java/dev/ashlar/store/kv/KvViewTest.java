package dev.ashlar.store.kv;

import java.io.OutputStream;

import org.junit.jupiter.api.Test;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;

import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.store.backup.ShardExport;

import static org.assertj.core.api.Assertions.assertThat;

class KvViewTest {
    private static final int KEYS = 2_000;

    @Test
    void aBackupPutsNoValuesIntoTheBlockCache() throws Exception {
        try (KvFixture kv = new KvFixture();
                RocksDB any = RocksDB.open(kv.root.resolve("counters").toString())) {
            for (int i = 0; i < KEYS; i++) {
                kv.one(KvFixture.put("key-" + i, "v".repeat(2_048)));
            }
            kv.reopen();
            any.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext ofThisThread = any.getPerfContext();

            try (KvView view = kv.shard.reader().view()) {
                ShardExport.write(
                        view,
                        0,
                        new ShardExport.Form(true, true, ExcludedKeyspaces.NONE),
                        OutputStream.nullOutputStream());
            }
            ofThisThread.reset();
            for (int i = 0; i < KEYS; i++) {
                assertThat(kv.shard.reader().get("key-" + i)).isPresent();
            }

            assertThat(ofThisThread.getBlockReadCount())
                    .as("blocks of four values that were not in the cache, which has room for all")
                    .isGreaterThan(KEYS / 5);
        }
    }
}
