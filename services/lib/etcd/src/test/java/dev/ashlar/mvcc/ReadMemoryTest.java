package dev.ashlar.mvcc;

import java.io.IOException;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;

import static dev.ashlar.common.memory.Resource.RESPONSE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** The memory that reads reserve, and that commands are expected to need. */
class ReadMemoryTest {
    private static final int KEYS = 20;
    private static final int VALUE_BYTES = 100_000;
    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(text("k")).setRangeEnd(text("l")).build();

    private final Table.Changing table = MemoryTable.empty();
    private final Account account = new Budget(Budget.Sizes.ofHeap(256 << 20)).account(1);
    private MvccKeyspace keyspace;

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static PutRequest.Builder put(String key, int bytes) {
        return PutRequest.newBuilder().setKey(text(key)).setValue(ByteString.copyFrom(new byte[bytes]));
    }

    @BeforeEach
    void fill() throws IOException {
        keyspace = MvccKeyspace.open(table, 0);
        for (int i = 0; i < KEYS; i++) {
            apply(KeyspaceCommand.newBuilder().setPut(put("k" + i, VALUE_BYTES)));
        }
    }

    private void apply(KeyspaceCommand.Builder command) throws IOException {
        keyspace.beginEntry();
        var unused = keyspace.apply(command.build(), 0);
    }

    private Keyspace within(Reservation memory) throws IOException {
        return Keyspace.view(table, 0).within(memory);
    }

    @Test
    void aReadReservesWhatItsResponseNeeds() throws IOException {
        Reservation memory = account.empty(RESPONSE_BYTES);

        long bytes = within(memory).range(ALL).answer().getSerializedSize();

        assertThat(memory.amount()).isBetween(2 * bytes, 3 * bytes);
    }

    @Test
    void aReadWithoutRoomSucceedsWithTheAmountThatItAsksFor() throws IOException {
        Reservation others = account.tryReserve(RESPONSE_BYTES, 50 << 20).orElseThrow();
        Reservation first = account.empty(RESPONSE_BYTES);
        NoRoomException noRoom =
                catchThrowableOfType(NoRoomException.class, () -> within(first).range(ALL));
        assertThat(within(first).range(ALL.toBuilder().setKeysOnly(true).build()))
                .as("a small read of the same keyspace")
                .isNotNull();

        Reservation second = account.empty(RESPONSE_BYTES);
        second.resize(noRoom.retryBytes());

        assertThat(within(second).range(ALL).answer().getSerializedSize()).isGreaterThan(KEYS * VALUE_BYTES);
        others.close();
    }

    @Test
    void anEncodedListReservesItsBytesAndIsRefusedWithoutRoom() throws IOException {
        try (Reservation memory = account.empty(RESPONSE_BYTES)) {
            long bytes = within(memory).list(ALL).encodedKvs().size();

            assertThat(bytes).isGreaterThan(KEYS * VALUE_BYTES);
            assertThat(memory.amount()).isBetween(2 * bytes, 3 * bytes);
        }
        try (Reservation _ = account.tryReserve(RESPONSE_BYTES, 50 << 20).orElseThrow()) {
            assertThatThrownBy(() -> within(account.empty(RESPONSE_BYTES)).list(ALL))
                    .isInstanceOf(NoRoomException.class);
        }
    }

    @Test
    void leasesAreCountedUpToALimitAndTheirListIsReserved() throws IOException {
        for (int id = 1; id <= 100; id++) {
            apply(KeyspaceCommand.newBuilder()
                    .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(60)));
        }
        Reservation memory = account.empty(RESPONSE_BYTES);

        long bytes = within(memory).leases().answer().getSerializedSize();

        assertThat(memory.amount()).isGreaterThan(2 * bytes);
        assertThat(keyspace.leaseCount(1_000)).isEqualTo(100);
        assertThat(keyspace.leaseCount(10)).isEqualTo(10);
    }

    @Test
    void theEstimateOfACommandFollowsTheKeysThatItReturns() throws IOException {
        RequestOp.Builder getNew =
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(text("new")));
        RequestOp.Builder putNew = RequestOp.newBuilder().setRequestPut(put("new", VALUE_BYTES));
        DeleteRangeRequest.Builder deleteAll =
                DeleteRangeRequest.newBuilder().setKey(text("k")).setRangeEnd(text("l"));

        assertThat(estimate(KeyspaceCommand.newBuilder().setPut(put("k0", 1)))).isZero();
        assertThat(estimate(KeyspaceCommand.newBuilder().setPut(put("k0", 1).setPrevKv(true))))
                .isBetween((long) VALUE_BYTES, VALUE_BYTES + 100L);
        assertThat(estimate(KeyspaceCommand.newBuilder()
                        .setTxn(TxnRequest.newBuilder().addSuccess(putNew).addFailure(getNew))))
                .as("a creation by Kubernetes")
                .isZero();
        assertThat(estimate(KeyspaceCommand.newBuilder()
                        .setTxn(TxnRequest.newBuilder()
                                .addSuccess(putNew)
                                .addSuccess(getNew)
                                .addSuccess(getNew))))
                .isGreaterThan(2L * VALUE_BYTES);
        assertThat(estimate(KeyspaceCommand.newBuilder().setDeleteRange(deleteAll)))
                .isZero();
        assertThat(estimate(KeyspaceCommand.newBuilder().setDeleteRange(deleteAll.setPrevKv(true))))
                .isGreaterThan((long) KEYS * VALUE_BYTES);
    }

    @Test
    void aShortRangeInATransactionCountsAsItIs() throws IOException {
        RangeRequest.Builder queue = RangeRequest.newBuilder()
                .setKey(text("lock/"))
                .setRangeEnd(text("lock0"))
                .setLimit(1);
        TxnRequest.Builder lock = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("lock/1", 0)))
                .addSuccess(RequestOp.newBuilder().setRequestRange(queue));
        assertThat(estimate(KeyspaceCommand.newBuilder().setTxn(lock))).isLessThan(100);

        lock.addSuccess(RequestOp.newBuilder().setRequestRange(ALL));

        assertThat(estimate(KeyspaceCommand.newBuilder().setTxn(lock)))
                .isBetween((long) KEYS * VALUE_BYTES, (KEYS + 1L) * VALUE_BYTES);
    }

    private long estimate(KeyspaceCommand.Builder command) throws IOException {
        return ResponseSize.of(table, command.build());
    }
}
