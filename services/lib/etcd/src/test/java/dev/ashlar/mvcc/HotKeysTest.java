package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Reads at a revision of keys that have many versions. */
class HotKeysTest {
    private static final List<String> KEYS = List.of("a", "a\0", "a\0\1", "b");

    private final Table.Changing table = MemoryTable.empty();
    private MvccKeyspace keyspace;
    private int visitedRows;

    @BeforeEach
    void open() throws IOException {
        keyspace = MvccKeyspace.open(table, 0);
    }

    @Test
    void aReadFindsTheKeysOfEveryRevisionInAFewRows() throws IOException {
        Random random = new Random(1);
        Map<Long, Message> expected = new TreeMap<>();
        for (int i = 0; i < 2_000; i++) {
            ByteString key = ByteString.copyFromUtf8(KEYS.get(random.nextInt(KEYS.size())));
            apply(
                    random.nextInt(5) == 0
                            ? KeyspaceCommand.newBuilder()
                                    .setDeleteRange(
                                            DeleteRangeRequest.newBuilder().setKey(key))
                            : KeyspaceCommand.newBuilder()
                                    .setPut(PutRequest.newBuilder().setKey(key)));
            expected.put(keyspace.revision(), read(0));
        }

        for (Map.Entry<Long, Message> then : expected.entrySet()) {
            assertThat(read(then.getKey())).isEqualTo(then.getValue());
            assertThat(visitedRows).isLessThan(20 * KEYS.size());
        }
    }

    /** The refusal is a result of the log, so it must stay as it is. */
    @Test
    void aWriteStillCountsEveryVersion() throws IOException {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
        for (int i = 0; i < 50_002; i++) {
            apply(KeyspaceCommand.newBuilder().setPut(put));
        }
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(at(100)))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put));

        assertThatThrownBy(() -> apply(KeyspaceCommand.newBuilder().setTxn(txn)))
                .hasMessage(EtcdError.TOO_MANY_KEYS.text());
    }

    private static RangeRequest at(long revision) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8("c"))
                .setRevision(revision)
                .build();
    }

    private Message read(long revision) throws IOException {
        visitedRows = 0;
        return Keyspace.view(new Counting(), 0).range(at(revision)).answer();
    }

    private void apply(KeyspaceCommand.Builder command) throws IOException {
        keyspace.beginEntry();
        keyspace.apply(command.build(), 1_000);
    }

    private final class Counting implements Table {
        @Override
        public Optional<byte[]> get(byte[] key) throws IOException {
            return table.get(key);
        }

        @Override
        public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
            table.scan(low, high, counted(visitor));
        }

        @Override
        public void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException {
            table.scanBackward(low, high, counted(visitor));
        }

        private Visitor counted(Visitor visitor) {
            return (row, value) -> {
                visitedRows++;
                return visitor.visit(row, value);
            };
        }
    }
}
