package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.Optional;
import java.util.Random;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;

import static org.assertj.core.api.Assertions.assertThat;

class KeyReadTest {
    private final Random random = new Random(1);
    private final Table.Changing table = MemoryTable.empty();

    @Test
    void anAnswerIsThatOfAViewWhateverChangesBetweenItsReads() throws IOException {
        MvccKeyspace keyspace = MvccKeyspace.open(table, 0);
        Table changing = new Table() {
            @Override
            public void scanBackward(byte[] low, byte[] high, Visitor visitor) {
                throw new AssertionError("no read of etcd scans backward");
            }

            @Override
            public Optional<byte[]> get(byte[] key) throws IOException {
                change(keyspace);
                return table.get(key);
            }

            @Override
            public void scan(byte[] low, byte[] high, Visitor visitor) {
                throw new AssertionError("one key needs no search");
            }
        };
        int answered = 0;

        for (int i = 0; i < 3_000; i++) {
            RangeRequest request = request();
            Applied expected = Keyspace.view(table, 0).range(request);

            Optional<Applied> answer = KeyRead.at(keyspace.revision(), changing, 0, request);

            assertThat(answer.orElse(expected)).isEqualTo(expected);
            answered += answer.isPresent() ? 1 : 0;
        }
        assertThat(answered).isGreaterThan(300);
    }

    private RangeRequest request() {
        return RangeRequest.newBuilder()
                .setKey(key())
                .setKeysOnly(random.nextInt(9) == 0)
                .setCountOnly(random.nextInt(9) == 0)
                .setMaxModRevision(random.nextInt(9) == 0 ? 1 : 0)
                .setLimit(random.nextInt(2))
                .build();
    }

    private ByteString key() {
        return ByteString.copyFromUtf8("key-" + random.nextInt(3));
    }

    private void change(MvccKeyspace keyspace) throws IOException {
        KeyspaceCommand.Builder command = KeyspaceCommand.newBuilder();
        if (random.nextInt(4) == 0) {
            command.setDeleteRange(DeleteRangeRequest.newBuilder().setKey(key()));
        } else {
            command.setPut(PutRequest.newBuilder().setKey(key()).setValue(key()));
        }
        keyspace.beginEntry();
        keyspace.apply(command.build(), 0);
        if (random.nextBoolean() && keyspace.revision() > keyspace.compacted()) {
            CompactionRequest.Builder all = CompactionRequest.newBuilder().setRevision(keyspace.revision());
            keyspace.apply(command.setCompaction(all).build(), 0);
            keyspace.apply(command.setCleaning(Cleaning.getDefaultInstance()).build(), 0);
        }
    }
}
