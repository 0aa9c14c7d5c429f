package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.Collections;
import java.util.List;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.CommandCosts;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.kv.command.ShardCosts;

import static org.assertj.core.api.Assertions.assertThat;

class ShardCostsTest {
    private static final int KEY_BYTES = 1_000;

    /** Room for the deletion of ten keys. */
    private static final long DELETION_BYTES_MAX = 42_000;

    private KvFixture kv;
    private ShardCosts costs;

    @BeforeEach
    void writeTwentyKeys() throws IOException {
        kv = new KvFixture();
        costs = new ShardCosts(kv.shard.reader(), DELETION_BYTES_MAX);
        for (int i = 0; i < 20; i++) {
            kv.etcd(put(i, 1));
        }
    }

    @AfterEach
    void close() throws IOException {
        kv.close();
    }

    @Test
    void aDeletionBeyondTheLimitIsRefusedOnlyOnASettledKeyspace() {
        TxnRequest.Builder eleven =
                TxnRequest.newBuilder().addSuccess(deletion(0, 5)).addSuccess(deletion(10, 16));

        assertThat(measure(eleven, false)).isEmpty();
        assertThat(measure(eleven, true)).singleElement().isInstanceOf(CommandCosts.Refused.class);
    }

    @Test
    void keysOfOverlappingRangesCountOnce() {
        TxnRequest.Builder ten = TxnRequest.newBuilder()
                .addSuccess(deletion(4, 10))
                .addSuccess(deletion(0, 8))
                .addSuccess(deletion(5, 6));

        assertThat(memoryBytes(measure(ten, false))).isBetween(40L * KEY_BYTES, DELETION_BYTES_MAX);
    }

    @Test
    void aBranchThatWillNotRunIsNoReasonToRefuse() {
        TxnRequest.Builder inner =
                TxnRequest.newBuilder().addSuccess(deletion(0, 1)).addFailure(deletion(0, 20));
        TxnRequest.Builder txn =
                TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(inner));

        assertThat(measure(txn, false)).isEmpty();
        assertThat(memoryBytes(measure(txn, true))).isBetween(4L * KEY_BYTES, 5L * KEY_BYTES);
    }

    @Test
    void smallPutsOverLargeValuesPayForTheCleaningThatTheyCause() throws IOException {
        kv.etcd(put(0, Limits.STORED_VALUE_BYTES_MAX));
        Command overLarge = new KeyspaceSubmission(put(0, 1).build(), null);
        Command overSmall = new KeyspaceSubmission(put(1, 1).build(), null);
        assertThat(costs.needsMeasuring(overLarge)).isFalse();

        kv.etcd(KeyspaceCommand.newBuilder()
                .setCompaction(CompactionRequest.newBuilder().setRevision(kv.etcdRevision())));

        assertThat(costs.needsMeasuring(overLarge)).isTrue();
        assertThat(costs.measure(Collections.nCopies(100, overLarge), false).join())
                .hasSize(4);
        assertThat(costs.measure(Collections.nCopies(100, overSmall), false).join())
                .hasSize(100);
    }

    private List<CommandCosts.Cost> measure(TxnRequest.Builder txn, boolean isSettled) {
        Command command =
                new KeyspaceSubmission(KeyspaceCommand.newBuilder().setTxn(txn).build(), null);
        assertThat(costs.needsMeasuring(command)).isTrue();
        return costs.measure(List.of(command), isSettled).join();
    }

    private static long memoryBytes(List<CommandCosts.Cost> measured) {
        return ((CommandCosts.Work) measured.getFirst()).memoryBytes();
    }

    private static KeyspaceCommand.Builder put(int key, int valueBytes) {
        return KeyspaceCommand.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(key(key)).setValue(ByteString.copyFrom(new byte[valueBytes])));
    }

    private static RequestOp.Builder deletion(int first, int end) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(key(first)).setRangeEnd(key(end)));
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8(Character.toString('a' + number).repeat(KEY_BYTES));
    }
}
