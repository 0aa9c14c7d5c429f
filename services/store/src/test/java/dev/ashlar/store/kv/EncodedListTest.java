package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.Random;

import com.google.protobuf.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.mvcc.Applied;

import static org.assertj.core.api.Assertions.assertThat;

/** Lists that are copied from RocksDB into the response have the same bytes as lists that are built as messages. */
class EncodedListTest {
    private static final int KEYS = 150;
    private static final long LEASE = -7;
    private static final int[] VALUE_BYTES = {0, 100, 1_023, 1_025, 2_048, 2_048, 16_360, 70_000};
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(1).build();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomListsOfRandomHistoriesAreEqual(long seed) throws Exception {
        Random random = new Random(seed);
        try (KvFixture kv = new KvFixture()) {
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
