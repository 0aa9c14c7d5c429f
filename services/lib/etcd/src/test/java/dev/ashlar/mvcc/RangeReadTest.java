package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeRequest.SortOrder;
import dev.ashlar.etcd.proto.RangeRequest.SortTarget;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Sorted and filtered ranges over keys whose names alone exceed the budget of a command. */
class RangeReadTest {
    private static final int KEYS = 10_000;
    private static final String PREFIX = "k".repeat(800);

    private final Table.Changing table = MemoryTable.empty();
    private MvccKeyspace keyspace;

    @BeforeEach
    void fill() throws IOException {
        keyspace = MvccKeyspace.open(table, 0);
        Random random = new Random(1);
        for (int i = 0; i < KEYS + 2_000; i++) {
            String value = random.nextInt(500) + "v".repeat(i % 3 == 0 ? 2_000 : 5);
            var unused = apply(KeyspaceCommand.newBuilder()
                    .setPut(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(PREFIX + (i < KEYS ? i : random.nextInt(KEYS))))
                            .setValue(ByteString.copyFromUtf8(value))));
        }
    }

    private Applied apply(KeyspaceCommand.Builder command) throws IOException {
        keyspace.beginEntry();
        return keyspace.apply(command.build(), 0);
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setRangeEnd(ByteString.copyFromUtf8("l"));
    }

    private static TxnRequest txn(int copies, RangeRequest.Builder range) {
        return TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(
                        copies, RequestOp.newBuilder().setRequestRange(range).build()))
                .build();
    }

    private static RangeResponse list(Keyspace view, RangeRequest.Builder request) throws IOException {
        Applied list = view.list(request.build());
        return RangeResponse.parseFrom(list.encodedKvs().concat(list.answer().toByteString()));
    }

    private static Comparator<KeyValue> by(SortTarget target) {
        return switch (target) {
            case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
            case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
            case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
            case VALUE -> Comparator.comparing(KeyValue::getValue, KeyRange::compare);
            case KEY, UNRECOGNIZED -> Comparator.comparing(KeyValue::getKey, KeyRange::compare);
        };
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "UNRECOGNIZED")
    @Tag("slow")
    void aReadKeepsOnlyTheKeysOfItsLimit(SortTarget target) throws IOException {
        for (long revision : List.of(0, KEYS + 500)) {
            List<KeyValue> keys =
                    list(Keyspace.view(table, 0), all().setRevision(revision)).getKvsList();
            for (SortOrder order : List.of(SortOrder.ASCEND, SortOrder.DESCEND)) {
                Reservation memory =
                        new Budget(Budget.Sizes.ofHeap(256 << 20)).account(1).empty(Resource.RESPONSE_BYTES);

                RangeResponse response = list(
                        Keyspace.view(table, 0).within(memory),
                        all().setRevision(revision)
                                .setSortTarget(target)
                                .setSortOrder(order)
                                .setMinModRevision(100)
                                .setLimit(20));

                assertThat(response)
                        .isEqualTo(RangeResponse.newBuilder()
                                .addAllKvs(keys.stream()
                                        .filter(kv -> kv.getModRevision() >= 100)
                                        .sorted(
                                                order == SortOrder.ASCEND
                                                        ? by(target)
                                                        : by(target).reversed())
                                        .limit(20)
                                        .toList())
                                .setCount(KEYS)
                                .setMore(true)
                                .build());
                assertThat(memory.amount()).isLessThan(1 << 20);
            }
        }
    }

    /** Release 0.7.0 applies the same entries. */
    @Test
    void aCommandThatSortsOrFiltersPaysForEveryKey() throws IOException {
        for (RangeRequest.Builder range :
                List.of(all().setSortOrder(SortOrder.DESCEND), all().setMinModRevision(KEYS))) {
            assertThatThrownBy(() -> apply(KeyspaceCommand.newBuilder().setTxn(txn(1, range.setLimit(1)))))
                    .hasMessage(EtcdError.ANSWER_TOO_LARGE.text());
        }
        TxnResponse plain = (TxnResponse) apply(KeyspaceCommand.newBuilder().setTxn(txn(1, all().setLimit(1))))
                .answer();
        assertThat(plain.getResponses(0).getResponseRange().getCount()).isEqualTo(KEYS);
    }

    @Test
    void aReadingTransactionBeginsNoRangeBeyondItsRows() throws IOException {
        int ranges = (int) (ReadBudget.TXN_ROWS_MAX / KEYS) + 1;
        Compare exist = Compare.newBuilder()
                .setKey(all().getKey())
                .setRangeEnd(all().getRangeEnd())
                .setResult(Compare.CompareResult.GREATER)
                .build();

        TxnResponse counts = (TxnResponse)
                view(() -> 0).read(txn(ranges, all().setCountOnly(true))).answer();

        assertThat(counts.getResponses(ranges - 1).getResponseRange().getCount())
                .isEqualTo(KEYS);
        for (TxnRequest txn : List.of(
                txn(ranges + 1, all().setCountOnly(true)),
                txn(ranges / 2, all().setSortTarget(SortTarget.VALUE).setLimit(1)),
                TxnRequest.newBuilder()
                        .addAllCompare(Collections.nCopies(ranges + 1, exist))
                        .build())) {
            assertThatThrownBy(() -> view(() -> 0).read(txn)).hasMessage(EtcdError.TXN_READS_TOO_MUCH.text());
        }
    }

    /** A range of deleted keys takes time, and has no rows. */
    @Test
    void aReadingTransactionBeginsNoRangeBeyondItsTime() throws IOException {
        AtomicLong nanos = new AtomicLong();
        Keyspace slow = view(() -> nanos.addAndGet(ReadBudget.TXN_NANOS_MAX / 10));
        TxnRequest ofNoKeys = txn(20, all().setKey(ByteString.copyFromUtf8("x")));

        assertThatThrownBy(() -> slow.read(ofNoKeys)).hasMessage(EtcdError.TXN_READS_TOO_MUCH.text());
    }

    private Keyspace view(LongSupplier clockNanos) throws IOException {
        return new Keyspace(table, 0, ReadBudget.ofReads(clockNanos));
    }
}
