package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDB;

import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceDeletion;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.ResponseOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;
import dev.ashlar.store.kv.command.KvCommand;

import static org.assertj.core.api.Assertions.assertThat;

/** Deleted keys leave the disk, and stop slowing scans. */
@Tag("slow")
class DeletedDataTest {
    private static final int TEAM = 1;
    private static final int MIB = 1 << 20;

    private KvFixture kv;

    /** Gives access to RocksDB's counters, which belong to the thread and not to a database. */
    private RocksDB probe;

    @BeforeEach
    void open() throws Exception {
        kv = new KvFixture();
        probe = RocksDB.open(kv.root.resolve("probe").toString());
        kv.etcd(KeyspaceCommand.newBuilder()
                .setCreation(KeyspaceCreation.newBuilder().setName("team")));
    }

    @AfterEach
    void close() throws IOException {
        probe.close();
        kv.close();
    }

    @Test
    void defragmentingFreesEvenALittleSpace() throws Exception {
        put(0, 8, MIB);
        kv.shard.reader().defragment(TEAM).get();
        delete(1, 8);
        compact();
        assertThat(kv.shard.fileBytes()).isGreaterThan(8 * MIB);

        kv.shard.reader().defragment(TEAM).get();

        assertThat(kv.shard.fileBytes()).isBetween(1L * MIB, 2L * MIB);
    }

    @Test
    void aFewLargeValuesAmongManyKeysLeaveTheDiskByThemselves() throws Exception {
        put(0, 66, MIB);
        put(100, 3_000, 1);
        kv.shard.reader().defragment(TEAM).get();

        delete(0, 66);
        compact();

        await(() -> kv.shard.fileBytes() < MIB);
        assertThat(read(count(0, 3_000))).isEqualTo(2_900);
    }

    @Test
    void aDeletedKeyspaceLeavesTheDiskByItself() throws Exception {
        put(0, 66, MIB);
        kv.apply(IntStream.range(0, 500)
                .mapToObj(i -> KvFixture.put("other" + i, "x"))
                .toArray(KvCommand[]::new));
        kv.shard.reader().defragment(TEAM).get();

        kv.etcd(team().setDeletion(KeyspaceDeletion.newBuilder().setName("team")));
        kv.etcd(team().setCleaning(Cleaning.getDefaultInstance()));

        await(() -> kv.shard.fileBytes() < MIB);
    }

    /** Regression: each tombstone counted as a row of the average size, and the whole database was rewritten. */
    @Test
    void smallDeletionsDoNotRewriteLargeValuesBesideThem() throws Exception {
        put(0, 80, MIB);
        kv.shard.reader().defragment(TEAM).get();
        Set<Path> cold = largeFiles();

        for (int from = 100; from < 600; from += 100) {
            putInOneRevision(from, from + 100);
        }
        delete(100, 600);
        put(600, 601, 1);
        compact();
        kv.shard.compactions().requestCheck().get();

        assertThat(largeFiles()).isNotEmpty().containsAll(cold);
    }

    @Test
    void garbageFromBeforeARestartLeavesTheDiskAndOtherKeyspacesStayAsTheyAre() throws Exception {
        put(TEAM, 0, 40, MIB);
        kv.shard.reader().defragment(TEAM).get();
        List<Integer> deleted = List.of(create("a"), create("b"));
        for (int keyspace : deleted) {
            put(keyspace, 0, 50, MIB);
            kv.shard.reader().defragment(keyspace).get();
        }
        Path cold = Collections.min(largeFiles());
        for (String name : List.of("a", "b")) {
            kv.etcd(KeyspaceCommand.newBuilder()
                    .setDeletion(KeyspaceDeletion.newBuilder().setName(name)));
        }
        for (int keyspace : deleted) {
            kv.etcd(KeyspaceCommand.newBuilder().setKeyspace(keyspace).setCleaning(Cleaning.getDefaultInstance()));
        }
        kv.reopen();

        kv.shard.compactions().requestCheck().get();

        assertThat(kv.shard.fileBytes()).isBetween(40L * MIB, 41L * MIB);
        assertThat(cold).exists();
    }

    @Test
    void largeValuesThatWereDeletedBetweenRestartsLeaveTheDisk() throws Exception {
        put(0, 80, MIB);
        put(100, 3_000, 1);
        kv.shard.reader().defragment(TEAM).get();
        for (int from = 0; from < 80; from += 40) {
            delete(from, from + 40);
            compact();
            kv.reopen();
        }

        kv.shard.compactions().requestCheck().get();

        assertThat(kv.shard.fileBytes()).isLessThan(MIB);
    }

    @Test
    void aRangeWhoseScanMeetsManyTombstonesIsCompacted() throws Exception {
        put(0, 11_000, 1);
        kv.shard.reader().defragment(TEAM).get();
        delete(1, 11_000);
        Callable<Long> list = () -> read(count(0, 11_000));

        assertThat(tombstonesOf(list)).isGreaterThan(10_000);

        await(() -> tombstonesOf(list) == 0);
        assertThat(list.call()).isEqualTo(1);
    }

    @Test
    void aTransactionSkipsARunOfTombstonesOnceAndFindsWhatAReadFinds() throws Exception {
        Random random = new Random(1);
        put(0, 3_000, 1);
        for (int from = 0; from < 3_000; from += 500) {
            delete(from, from + 498);
        }
        for (int round = 0; round < 10; round++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            List<Long> expected = new ArrayList<>();
            for (int step = 0; step < 50; step++) {
                int from = random.nextInt(3_000);
                RangeRequest range = count(from, from + random.nextInt(3_000));
                txn.addSuccess(RequestOp.newBuilder().setRequestRange(range));
                expected.add(read(range));
            }
            // The next round must find this key in what was a gap.
            txn.addSuccess(
                    RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key(random.nextInt(3_000)))));
            List<ResponseOp> responses = new ArrayList<>();

            long tombstones = tombstonesOf(() ->
                    responses.addAll(((TxnResponse) kv.etcd(team().setTxn(txn)).answer()).getResponsesList()));

            assertThat(responses.subList(0, 50))
                    .extracting(step -> step.getResponseRange().getCount())
                    .isEqualTo(expected);
            assertThat(tombstones).isBetween(2_000L, 10_000L);
        }
    }

    @Test
    void theEstimateOfAResponseAssumesTheWorstWhenItMeetsTooManyTombstones() throws Exception {
        put(0, 3_000, 1);
        delete(1, 3_000);

        assertThat(estimate(1, 3_000)).isBetween(1L, 1_000L);
        assertThat(estimate(100, 3_000)).isEqualTo(8 * MIB);
        assertThat(tombstonesOf(() -> estimate(100, 3_000))).isLessThan(30_000);
    }

    @Test
    void theEstimateOfAResponseStopsWithinOneLongRunOfTombstones() throws Exception {
        put(0, 30_000, 1);
        kv.shard.reader().defragment(TEAM).get();
        delete(0, 30_000);

        long tombstones = tombstonesOf(() -> assertThat(estimate(1, 30_000)).isEqualTo(8 * MIB));

        assertThat(tombstones).isLessThan(26_000);
    }

    private long estimate(int ranges, int keys) throws IOException {
        RequestOp step = RequestOp.newBuilder()
                .setRequestRange(count(0, keys).toBuilder().clearCountOnly())
                .build();
        return kv.shard
                .reader()
                .responseBytes(team().setTxn(TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(ranges, step)))
                        .build());
    }

    private long tombstonesOf(Callable<?> work) throws Exception {
        probe.getPerfContext().reset();
        var unused = work.call();
        return probe.getPerfContext().getInternalDeleteSkippedCount();
    }

    private static KeyspaceCommand.Builder team() {
        return KeyspaceCommand.newBuilder().setKeyspace(TEAM);
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("k" + (100_000 + number));
    }

    private static RangeRequest count(int from, int to) {
        return RangeRequest.newBuilder()
                .setKey(key(from))
                .setRangeEnd(key(to))
                .setCountOnly(true)
                .build();
    }

    private long read(RangeRequest range) throws IOException {
        return ((RangeResponse) kv.shard
                        .reader()
                        .readKeyspace(TEAM, keyspace -> keyspace.range(range))
                        .answer())
                .getCount();
    }

    private int create(String name) throws IOException {
        KeyspaceCreation.Builder creation = KeyspaceCreation.newBuilder().setName(name);
        return ((KeyspaceEntry) kv.etcd(KeyspaceCommand.newBuilder().setCreation(creation))
                        .answer())
                .getNumber();
    }

    /** Table files of the full size. A rewritten file has a new name, and names rise. */
    private Set<Path> largeFiles() throws IOException {
        try (Stream<Path> files = Files.list(kv.root.resolve("state"))) {
            return files.filter(file -> file.toFile().length() > 30 * MIB).collect(Collectors.toSet());
        }
    }

    private void putInOneRevision(int from, int to) throws IOException {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = from; i < to; i++) {
            txn.addSuccess(
                    RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key(i))));
        }
        kv.etcd(team().setTxn(txn));
    }

    private void put(int from, int to, int valueBytes) throws IOException {
        put(TEAM, from, to, valueBytes);
    }

    private void put(int keyspace, int from, int to, int valueBytes) throws IOException {
        byte[] value = new byte[valueBytes];
        new Random(1).nextBytes(value);
        for (int i = from; i < to; i++) {
            kv.etcd(KeyspaceCommand.newBuilder()
                    .setKeyspace(keyspace)
                    .setPut(PutRequest.newBuilder().setKey(key(i)).setValue(ByteString.copyFrom(value))));
        }
    }

    private void delete(int from, int to) throws IOException {
        kv.etcd(team().setDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(key(from)).setRangeEnd(key(to))));
    }

    private void compact() throws IOException {
        long revision = kv.shard.reader().keyspaces().get(TEAM).orElseThrow().revision();
        kv.etcd(team().setCompaction(CompactionRequest.newBuilder().setRevision(revision)));
        while (kv.shard.reader().keyspaces().get(TEAM).orElseThrow().isCleaning()) {
            kv.etcd(team().setCleaning(Cleaning.getDefaultInstance()));
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!condition.call()) {
            assertThat(deadlineNanos - System.nanoTime())
                    .as("time left for the compaction")
                    .isPositive();
            Thread.sleep(20);
        }
    }
}
