package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.HashKVRequest;
import dev.ashlar.etcd.proto.HashKVResponse;
import dev.ashlar.etcd.proto.HashResponse;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class PageReadTest {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final int KEYS = 6_000;
    private static final int PAGE_KEYS = 200;

    private final Table.Changing table = MemoryTable.empty();
    private MvccKeyspace keyspace;
    private long scannedRows;

    private final Table counted = new Table() {
        @Override
        public Optional<byte[]> get(byte[] key) throws IOException {
            return table.get(key);
        }

        @Override
        public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
            table.scan(low, high, (row, value) -> ++scannedRows > 0 && visitor.visit(row, value));
        }

        @Override
        public void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException {
            table.scanBackward(low, high, (row, value) -> ++scannedRows > 0 && visitor.visit(row, value));
        }
    };

    @BeforeEach
    void open() throws IOException {
        keyspace = MvccKeyspace.open(table, 0);
    }

    /** Each store counts the range once. With a count for each page, these lists would scan 15 to 32 rows for a key. */
    @ParameterizedTest(name = "{0} stores, keys updated meanwhile: {1}")
    @CsvSource({"1, false, 2.0", "1, true, 5.0", "3, false, 5.8", "3, true, 12.3"})
    void aPagedListScansAFewRowsForEachKey(int stores, boolean isUpdated, double rowsPerKeyMax) throws IOException {
        putAll();
        long revision = keyspace.revision();
        if (isUpdated) {
            putAll();
        }
        List<RangeCounts> counts =
                Stream.generate(RangeCounts::new).limit(stores).toList();
        RangeRequest.Builder rest = all().setLimit(PAGE_KEYS).setRevision(revision);

        for (int page = 0; page < KEYS / PAGE_KEYS; page++) {
            RangeResponse response = list(counts.get(page % stores), rest.build());
            assertThat(response.getCount()).isEqualTo(KEYS - page * PAGE_KEYS);
            rest.setKey(response.getKvs(PAGE_KEYS - 1).getKey().concat(ZERO));
        }

        assertThat((double) scannedRows / KEYS).isBetween(1.0, rowsPerKeyMax);
    }

    @Test
    void aPageFarBehindTheLastOneCountsItsOwnRange() throws IOException {
        for (int i = 10_000; i < 30_000; i++) {
            put(ByteString.copyFromUtf8("key" + i), 0);
        }
        RangeCounts counts = new RangeCounts();
        assertThat(list(counts, all().setLimit(1).build()).getCount()).isEqualTo(20_000);
        scannedRows = 0;

        RangeResponse last = list(
                counts,
                all().setKey(ByteString.copyFromUtf8("key29990")).setLimit(1).build());

        assertThat(last.getCount()).isEqualTo(10);
        assertThat(scannedRows).isLessThan(10_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void pagesWithSharedCountsEqualThoseThatCountThemselves(long seed) throws IOException {
        Random random = new Random(seed);
        RangeCounts counts = new RangeCounts();
        int incomplete = 0;
        for (int round = 0; round < 30; round++) {
            for (int i = 0; i < 20; i++) {
                write(random);
            }
            long old = random.nextLong(1, keyspace.revision());
            for (int i = 0; i < 40; i++) {
                RangeRequest request = RangeRequest.newBuilder()
                        .setKey(random.nextInt(10) == 0 ? ByteString.EMPTY : anyKey(random))
                        .setRangeEnd(random.nextBoolean() ? ZERO : ByteString.copyFrom(new byte[] {3}))
                        .setLimit(random.nextInt(6))
                        .setRevision(random.nextBoolean() ? old : 0)
                        .setKeysOnly(random.nextInt(5) == 0)
                        .setCountOnly(random.nextInt(5) == 0)
                        .build();

                RangeResponse page = list(counts, request);

                assertThat(page)
                        .as("%s", request)
                        .isEqualTo(Keyspace.view(table, 0).range(request).answer());
                incomplete += page.getMore() ? 1 : 0;
            }
        }
        assertThat(incomplete).isGreaterThan(300);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCountAfterAFewWritesReadsOnlyTheirChanges(boolean isCountOnly) throws IOException {
        putAll();
        RangeCounts counts = new RangeCounts();
        RangeRequest request = all().setKey(ByteString.copyFromUtf8("key2"))
                .setRangeEnd(ByteString.copyFromUtf8("key5"))
                .setLimit(10)
                .setCountOnly(isCountOnly)
                .build();
        var unused = list(counts, request);
        Random random = new Random(1);

        for (int round = 0; round < 50; round++) {
            String key = "key" + random.nextInt(KEYS / 10);
            deletePrefix(key + random.nextInt(10));
            put(ByteString.copyFromUtf8(key + random.nextInt(20)), 2_000);
            put(ByteString.copyFromUtf8(key + random.nextInt(20)), 10);
            scannedRows = 0;

            assertThat(list(counts, request))
                    .isEqualTo(Keyspace.view(table, 0).range(request).answer());
            assertThat(scannedRows).isLessThan(150);
        }
    }

    @Test
    void aCountBeforeACompactionOrALargeDeletionIsNotCarriedOn() throws IOException {
        putAll();
        RangeCounts counts = new RangeCounts();
        RangeRequest request = all().setCountOnly(true).build();
        assertThat(list(counts, request).getCount()).isEqualTo(KEYS);

        // The cleaning deletes only one of the two changes of this revision.
        apply(KeyspaceCommand.newBuilder()
                .setTxn(TxnRequest.newBuilder().addSuccess(putStep("a")).addSuccess(putStep("b"))));
        put(ByteString.copyFromUtf8("b"), 1);
        apply(KeyspaceCommand.newBuilder()
                .setCompaction(CompactionRequest.newBuilder().setRevision(keyspace.revision())));
        apply(KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance()));
        assertThat(list(counts, request).getCount()).isEqualTo(KEYS + 2);

        deletePrefix("key");
        scannedRows = 0;
        assertThat(list(counts, request).getCount()).isEqualTo(2);
        assertThat(scannedRows).isLessThan(KEYS / 5);
    }

    @Test
    void theHashIsThatOfAllKeysWithTheirValuesOverSeveralParts() throws IOException {
        for (int i = 0; i < 3_000; i++) {
            put(ByteString.copyFromUtf8("key" + i), i % 1_500);
        }
        CRC32C expected = new CRC32C();
        expected.update(1);
        ((RangeResponse) Keyspace.view(table, 0).range(all().build()).answer())
                .getKvsList()
                .forEach(kv -> expected.update(kv.toByteArray()));

        HashResponse hash = (HashResponse) Keyspace.view(table, 0).hash().answer();

        assertThat(hash.getHash()).isEqualTo((int) expected.getValue());

        HashKVRequest then = HashKVRequest.newBuilder()
                .setRevision(Keyspace.view(table, 0).revision())
                .build();
        deletePrefix("key2");
        for (int i = 0; i < 3_000; i += 7) {
            put(ByteString.copyFromUtf8("key" + i), 3);
        }
        assertThat(((HashKVResponse) Keyspace.view(table, 0).hash(then).answer()).getHash())
                .isEqualTo(hash.getHash());
    }

    @Test
    void aHashOfLargeValuesEndsWhenItsClientHasGone() throws IOException {
        for (int i = 0; i < 30; i++) {
            put(ByteString.copyFromUtf8("key" + i), 100_000);
        }
        int[] checks = {0};
        Keyspace view = Keyspace.view(table, 0).until(() -> ++checks[0] > 1);

        assertThatThrownBy(view::hash).isInstanceOf(EtcdException.class);
    }

    private static RequestOp.Builder putStep(String key) {
        return RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)));
    }

    private void deletePrefix(String prefix) throws IOException {
        apply(KeyspaceCommand.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(prefix))
                        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))));
    }

    @Test
    void onlyTheLatestCountsOfShortBoundsAreKept() {
        RangeCounts counts = new RangeCounts();
        KeyRange range = new KeyRange(ZERO, ZERO);
        KeyRange wide = new KeyRange(ZERO, ByteString.copyFrom(new byte[RangeCounts.BOUNDS_BYTES_MAX]));

        for (int revision = 0; revision <= RangeCounts.ENTRIES_MAX; revision++) {
            counts.at(0, revision).remember(range, 5);
        }
        counts.at(0, 1).remember(wide, 5);

        assertThat(counts.at(0, 0).covering(range)).isEmpty();
        assertThat(counts.at(0, 1).covering(range)).isPresent();
        assertThat(counts.at(0, 1).covering(wide)).isEmpty();
        assertThat(counts.at(1, 1).covering(range)).as("of another keyspace").isEmpty();
    }

    @Test
    void aBusyKeyspaceDoesNotEvictTheCountOfAnother() {
        RangeCounts counts = new RangeCounts();
        KeyRange range = new KeyRange(ZERO, ZERO);
        counts.at(1, 1).remember(range, 5);

        for (int revision = 0; revision < 2 * RangeCounts.ENTRIES_MAX; revision++) {
            counts.at(2, revision).remember(range, 5);
        }

        assertThat(counts.at(1, 1).covering(range)).isPresent();
        assertThat(counts.at(2, 0).covering(range)).isEmpty();
    }

    private RangeResponse list(RangeCounts counts, RangeRequest request) throws IOException {
        Applied list = Keyspace.view(counted, 0).countedBy(counts).list(request);
        return RangeResponse.parseFrom(list.encodedKvs().concat(list.answer().toByteString()));
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO);
    }

    private void putAll() throws IOException {
        for (int i = 0; i < KEYS; i++) {
            put(ByteString.copyFromUtf8("key" + i), 10);
        }
    }

    private void write(Random random) throws IOException {
        if (random.nextInt(4) == 0) {
            apply(KeyspaceCommand.newBuilder()
                    .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(anyKey(random))));
        } else {
            put(anyKey(random), random.nextInt(2_000));
        }
    }

    /** Short keys with many zero bytes, so that pages often begin and end at the same keys. */
    private static ByteString anyKey(Random random) {
        byte[] key = new byte[1 + random.nextInt(3)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) random.nextInt(4);
        }
        return ByteString.copyFrom(key);
    }

    private void put(ByteString key, int valueBytes) throws IOException {
        apply(KeyspaceCommand.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[valueBytes]))));
    }

    private void apply(KeyspaceCommand.Builder command) throws IOException {
        var unused = keyspace.apply(command.build(), 0);
    }
}
