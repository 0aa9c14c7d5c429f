package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.HashKVRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Reads of a keyspace in which many keys were overwritten, deleted and created after a revision. */
@Tag("slow")
class LongRangesTest {
    private static final int KEYS = 20_000;

    private final Table.Changing table = MemoryTable.empty();
    private MvccKeyspace keyspace;
    private long revision;
    private int scannedRows;
    private int lookups;

    @BeforeEach
    void fill() throws IOException {
        keyspace = MvccKeyspace.open(table, 0);
        for (int i = 0; i < KEYS; i++) {
            put(key(i), "first");
            if (i % 5 == 0) {
                delete(key(i));
            }
        }
        revision = keyspace.revision();
        for (int i = 0; i < KEYS; i++) {
            switch (i % 4) {
                case 0 -> delete(key(i));
                case 1 -> put(key(i) + "/new", "later");
                default -> put(key(i), "later");
            }
        }
    }

    @Test
    void aRangeAtARevisionHasEveryKeyOfThatTimeOnce() throws IOException {
        RangeResponse answer = (RangeResponse) view().range(all().build()).answer();

        List<String> found = new ArrayList<>();
        answer.getKvsList()
                .forEach(kv -> found.add(
                        kv.getKey().toStringUtf8() + "=" + kv.getValue().toStringUtf8()));
        assertThat(found)
                .isEqualTo(IntStream.range(0, KEYS)
                        .filter(i -> i % 5 != 0)
                        .mapToObj(i -> key(i) + "=first")
                        .toList());
    }

    @Test
    void theFirstKeysAtARevisionCostNoScanOfTheOthers() throws IOException {
        RangeResponse answer = part(all().setLimit(10));

        assertThat(answer.getKvsCount()).isEqualTo(10);
        assertThat(scannedRows).isLessThan(KEYS / 5);
    }

    @Test
    void aPartWithLargeValuesScansOnlyItsOwnKeys() throws IOException {
        for (int i = 0; i < 20; i++) {
            put("a/" + i, "x".repeat(100_000));
        }

        RangeResponse answer = part(all().clearRevision());

        assertThat(answer.getKvsCount()).isEqualTo(11);
        assertThat(answer.getMore()).isTrue();
        assertThat(scannedRows).isEqualTo(12);
    }

    @Test
    void valuesThatWereWrittenTogetherNeedNoLookupEach() throws IOException {
        for (int i = 199; i >= 100; i--) {
            put("a/" + i, ("a/" + i).repeat(400));
            if (i % 10 == 0) {
                put("other", i == 110 ? "x".repeat(1 << 20) : "x");
            }
        }

        RangeResponse response = (RangeResponse) view().range(all().clearRevision()
                        .setRangeEnd(ByteString.copyFromUtf8("b"))
                        .build())
                .answer();

        assertThat(response.getKvsList())
                .extracting(kv -> kv.getValue().toStringUtf8())
                .isEqualTo(IntStream.range(100, 200)
                        .mapToObj(i -> ("a/" + i).repeat(400))
                        .toList());
        assertThat(lookups)
                .as("the counters, and the values after the large row that ends the scan")
                .isEqualTo(11);
    }

    @Test
    void aReadEndsSoonAfterItsClientHasGone() throws IOException {
        Keyspace abandoned = view().until(() -> scannedRows > 3_000);

        assertThatThrownBy(() -> abandoned.range(all().setLimit(1).build())).hasMessage(EtcdError.TIMEOUT.text());
        assertThatThrownBy(() -> abandoned.hash(HashKVRequest.getDefaultInstance()))
                .hasMessage(EtcdError.TIMEOUT.text());
        assertThat(scannedRows).isLessThan(6_000);
    }

    private RangeResponse part(RangeRequest.Builder request) throws IOException {
        Applied part = view().part(request.build());
        return RangeResponse.parseFrom(part.encodedKvs().concat(part.answer().toByteString()));
    }

    private RangeRequest.Builder all() {
        ByteString zero = ByteString.copyFrom(new byte[1]);
        return RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).setRevision(revision);
    }

    private Keyspace view() throws IOException {
        Table counting = new Table() {
            @Override
            public void scanBackward(byte[] low, byte[] high, Visitor visitor) {
                throw new AssertionError("no read of etcd scans backward");
            }

            @Override
            public Optional<byte[]> get(byte[] key) throws IOException {
                lookups++;
                return table.get(key);
            }

            @Override
            public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
                table.scan(low, high, (row, value) -> {
                    scannedRows++;
                    return visitor.visit(row, value);
                });
            }
        };
        return Keyspace.view(counting, 0);
    }

    private static String key(int number) {
        return "key/%05d".formatted(number);
    }

    private void put(String key, String value) throws IOException {
        apply(KeyspaceCommand.newBuilder()
                .setPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value))));
    }

    private void delete(String key) throws IOException {
        apply(KeyspaceCommand.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))));
    }

    private void apply(KeyspaceCommand.Builder command) throws IOException {
        keyspace.beginEntry();
        keyspace.apply(command.build(), 1_000);
    }
}
