package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.Arrays;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Lists over rows that are not as they should be. A limit of 3 keys looks the rows up, and one of 20 scans them. */
class ListEncoderTest {
    private static final byte[] SECOND_ROW = new RowKeys(0).change(3, 0);

    private final Table.Changing table = MemoryTable.empty();
    private byte[] row;

    @BeforeEach
    void fill() throws IOException {
        MvccKeyspace keyspace = MvccKeyspace.open(table, 0);
        for (int i = 10; i < 30; i++) {
            PutRequest.Builder put = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k" + i))
                    .setValue(ByteString.copyFrom(new byte[2_048]));
            var unused = keyspace.apply(KeyspaceCommand.newBuilder().setPut(put).build(), 0);
        }
        row = table.get(SECOND_ROW).orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 20})
    void aMissingRowIsReported(int limit) {
        table.delete(SECOND_ROW);

        assertThatThrownBy(() -> list(limit)).hasMessage("the value of revision 3 is missing");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 20})
    void aTruncatedRowIsReported(int limit) {
        table.put(SECOND_ROW, Arrays.copyOf(row, row.length - 1));

        assertThatThrownBy(() -> list(limit)).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 20})
    void aDamagedTagOrLengthIsReported(int limit) {
        for (int at = 0; at < 5; at++) {
            byte[] damaged = row.clone();
            damaged[at] = 0x7f;
            table.put(SECOND_ROW, damaged);

            assertThatThrownBy(() -> list(limit), "byte %d", at).isInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 20})
    void aValidRowOfAnotherSizeIsListed(int limit) throws IOException {
        RangeResponse before = list(limit);

        table.put(
                SECOND_ROW,
                KeyChange.parseFrom(row).toBuilder()
                        .setPreviousChange(1)
                        .build()
                        .toByteArray());

        assertThat(list(limit)).isEqualTo(before);
        assertThat(before.getKvsCount()).isEqualTo(limit);
    }

    private RangeResponse list(int limit) throws IOException {
        Applied list = Keyspace.view(table, 0)
                .list(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRangeEnd(ByteString.copyFromUtf8("l"))
                        .setLimit(limit)
                        .build());
        return RangeResponse.parseFrom(list.encodedKvs().concat(list.answer().toByteString()));
    }
}
