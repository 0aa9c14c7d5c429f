package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.Random;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;

import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedKey;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.store.keyspace.ValueCache;

import static org.assertj.core.api.Assertions.assertThat;

/** Lists that are copied from RocksDB into the response have the same bytes as lists that are built as messages. */
class EncodedListTest {
    private static final int KEYS = 150;
    private static final long LEASE = -7;
    private static final int[] VALUE_BYTES = {0, 100, 1_023, 1_025, 2_048, 2_048, 16_360, 70_000};
    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(KEYS)).build();
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(1).build();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomListsOfRandomHistoriesAreEqual(long seed) throws Exception {
        Random random = new Random(seed);
        try (KvFixture kv = cached(KvFixture.Rules.SHARED_TABLE)) {
            kv.etcd(KeyspaceCommand.newBuilder()
                    .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(600)));
            long compacted = 1;
            int listed = 0;
            for (int round = 0; round < 8; round++) {
                write(kv, random);
                if (round == 4) {
                    compacted = kv.etcdRevision() - 20;
                    kv.etcd(KeyspaceCommand.newBuilder()
                            .setCompaction(CompactionRequest.newBuilder().setRevision(compacted)));
                    kv.etcd(KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance()));
                    kv.shard.reader().defragment(0).get();
                }
                for (int i = 0; i < 25; i++) {
                    listed += compare(kv, request(random, random.nextLong(compacted, kv.etcdRevision())));
                }
            }
            assertThat(listed).isGreaterThan(1_000);
        }
    }

    @Test
    void aRestoreThatReusesAPositionIsNotListedFromTheCache() throws IOException {
        try (KvFixture kv = cached(KvFixture.Rules.OWN_TABLE)) {
            put(kv, "a");
            warm(kv);

            restore(kv, "b");

            warm(kv);
        }
    }

    @Test
    void aReaderFromBeforeARestoreDoesNotFillTheCacheForLaterOnes() throws IOException {
        try (KvFixture kv = cached(KvFixture.Rules.OWN_TABLE)) {
            put(kv, "a");

            kv.shard.reader().readKeyspace(0, before -> {
                restore(kv, "b");
                assertThat(before.list(ALL)).isEqualTo(before.list(ALL));
                warm(kv);
                assertThat(before.list(ALL).encodedKvs().toStringUtf8()).endsWith("aaa");
                return true;
            });
        }
    }

    @Test
    void anInstalledSnapshotIsNotListedFromTheCache() throws IOException {
        try (KvFixture kv = cached(KvFixture.Rules.SHARED_TABLE);
                KvFixture other = new KvFixture()) {
            put(kv, "a");
            put(other, "b");
            warm(kv);

            try (SnapshotFiles files = other.shard.snapshot()) {
                kv.shard.install(files.directory());
            }

            warm(kv);
        }
    }

    @Test
    void theCountsOfPagesEndWithTheirDatabase() throws IOException {
        try (KvFixture kv = cached(KvFixture.Rules.SHARED_TABLE);
                KvFixture other = new KvFixture()) {
            for (int i = 0; i < 4; i++) {
                kv.one(KvFixture.put(key(i).toStringUtf8(), "x"));
                other.one(KvFixture.put(key(Math.min(i, 2)).toStringUtf8(), "x"));
            }
            assertThat(other.etcdRevision()).isEqualTo(kv.etcdRevision());
            assertThat(compare(kv, ALL.toBuilder().setLimit(1).build())).isOne();

            try (SnapshotFiles files = other.shard.snapshot()) {
                kv.shard.install(files.directory());
            }

            assertThat(compare(kv, ALL.toBuilder().setKey(key(1)).setLimit(1).build()))
                    .isOne();
        }
    }

    @Test
    void ordinaryWritesLeaveCachedValuesWithoutLookups() throws Exception {
        try (KvFixture kv = cached(KvFixture.Rules.SHARED_TABLE);
                RocksDB probe = RocksDB.open(kv.root.resolve("probe").toString())) {
            put(kv, "a");
            assertThat(bytesLookedUp(kv, probe)).isGreaterThan(2_048);
            warm(kv);

            kv.one(KvFixture.put("other", "x"));

            assertThat(bytesLookedUp(kv, probe)).isLessThan(2_048);
        }
    }

    /** RocksDB's counters belong to the thread, so any database shows them. */
    private static long bytesLookedUp(KvFixture kv, RocksDB probe) throws IOException {
        probe.getPerfContext().reset();
        kv.shard.reader().readKeyspace(0, keyspace -> keyspace.list(ALL));
        return probe.getPerfContext().getReadBytes();
    }

    private static KvFixture cached(KvFixture.Rules rules) throws IOException {
        KvFixture kv = new KvFixture(rules);
        kv.shard.reader().cacheValuesIn(new ValueCache(1 << 20));
        return kv;
    }

    /** Checks the list of the only key until it comes from the cache. */
    private static void warm(KvFixture kv) throws IOException {
        for (int i = 0; i < 3; i++) {
            assertThat(compare(kv, ALL)).isOne();
        }
    }

    private static void put(KvFixture kv, String letter) throws IOException {
        kv.etcd(KeyspaceCommand.newBuilder()
                .setPut(PutRequest.newBuilder()
                        .setKey(key(0))
                        .setValue(ByteString.copyFromUtf8(letter.repeat(2_048)))));
    }

    /**
     * Replaces the only key by one that differs in nothing but the bytes of its value. It gets the same position unless the
     * history of {@code /v1/kv} holds the old row.
     */
    private static void restore(KvFixture kv, String letter) throws IOException {
        Applied before = kv.shard.reader().readKeyspace(0, keyspace -> keyspace.range(ALL));
        KeyValue.Builder saved = ((RangeResponse) before.answer())
                .getKvs(0).toBuilder().setValue(ByteString.copyFromUtf8(letter.repeat(2_048)));
        kv.etcd(KeyspaceCommand.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(key(0))));
        kv.etcd(KeyspaceCommand.newBuilder()
                .setRestoration(Restoration.newBuilder()
                        .setBackup(letter)
                        .addRows(SavedRow.newBuilder()
                                .setKey(SavedKey.newBuilder().setKv(saved)))
                        .addRows(SavedRow.newBuilder().setRevision(10))));
    }

    /** Returns the number of listed keys. */
    private static int compare(KvFixture kv, RangeRequest request) throws IOException {
        Applied built = kv.shard.reader().readKeyspace(0, keyspace -> keyspace.range(request));
        Applied copied = kv.shard.reader().readKeyspace(0, keyspace -> keyspace.list(request));

        assertThat((Object) Answers.encode(HEADER, copied)).as("%s", request).isEqualTo(Answers.encode(HEADER, built));
        assertThat(copied.revision()).isEqualTo(built.revision());
        if (!request.getKeysOnly()) {
            assertThat(((RangeResponse) copied.answer()).getKvsCount())
                    .as("keys that missed the fast path")
                    .isZero();
        }
        return ((RangeResponse) built.answer()).getKvsCount();
    }

    /** Writes a run of adjacent large values, and then keys of all sizes by both APIs. */
    private static void write(KvFixture kv, Random random) throws IOException {
        for (int i = 0; i < 80; i++) {
            ByteString key = key(random.nextInt(KEYS));
            byte[] value = new byte[(i < 40 ? 2_048 : VALUE_BYTES[random.nextInt(VALUE_BYTES.length)]) + i % 3];
            random.nextBytes(value);
            switch (random.nextInt(12)) {
                case 0 ->
                    kv.etcd(KeyspaceCommand.newBuilder()
                            .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)));
                case 1 -> kv.one(KvFixture.put(key.toStringUtf8(), "h".repeat(value.length)));
                default ->
                    kv.etcd(KeyspaceCommand.newBuilder()
                            .setPut(PutRequest.newBuilder()
                                    .setKey(key)
                                    .setValue(ByteString.copyFrom(value))
                                    .setLease(random.nextBoolean() ? LEASE : 0)));
            }
        }
    }

    private static RangeRequest request(Random random, long revision) {
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(key(random.nextInt(KEYS / 4)))
                .setRangeEnd(random.nextInt(10) == 0 ? ByteString.EMPTY : key(random.nextInt(2 * KEYS)))
                .setLimit(random.nextBoolean() ? 0 : random.nextInt(KEYS))
                .setRevision(random.nextInt(3) == 0 ? revision : 0)
                .setMinModRevision(random.nextInt(8) == 0 ? revision / 2 : 0)
                .setKeysOnly(random.nextInt(10) == 0)
                .setCountOnly(random.nextInt(20) == 0);
        if (random.nextInt(4) == 0) {
            request.setSortTargetValue(random.nextInt(5)).setSortOrderValue(random.nextInt(3));
        }
        return request.build();
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key" + (1_000 + number));
    }
}
