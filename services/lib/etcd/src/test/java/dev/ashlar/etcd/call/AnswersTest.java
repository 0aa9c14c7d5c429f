package dev.ashlar.etcd.call;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.ResponseHeader;

import static org.assertj.core.api.Assertions.assertThat;

class AnswersTest {
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(7).build();

    @Test
    void aLongListHasTheUsualBytesInShortArrays() {
        RangeResponse list = list(500, 2 << 10);

        List<byte[]> arrays = arraysOf(Answers.encode(HEADER, list));

        assertThat(joined(arrays))
                .isEqualTo(list.toBuilder().setHeader(HEADER).build().toByteArray());
        assertThat(arrays).allMatch(array -> array.length <= Answers.PIECE_BYTES_MAX);
    }

    @Test
    void valuesOfAnySizeKeepTheirBytes() {
        for (int bytes : new int[] {0, 100, Answers.PIECE_BYTES_MAX - 10, Answers.PIECE_BYTES_MAX, 1 << 20}) {
            RangeResponse list = list(3, bytes);

            assertThat(joined(arraysOf(Answers.encode(HEADER, list))))
                    .isEqualTo(list.toBuilder().setHeader(HEADER).build().toByteArray());
        }
    }

    @Test
    void aPartOfAnArrayIsCopied() {
        assertThat(joined(arraysOf(ByteString.copyFromUtf8("abcd").substring(1, 3))))
                .containsExactly('b', 'c');
    }

    private static RangeResponse list(int keys, int valueBytes) {
        RangeResponse.Builder list = RangeResponse.newBuilder().setMore(true).setCount(keys + 1);
        for (int i = 0; i < keys; i++) {
            list.addKvs(KeyValue.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key" + i))
                    .setModRevision(i + 2)
                    .setLease(i % 2)
                    .setValue(ByteString.copyFrom(new byte[valueBytes])));
        }
        return list.build();
    }

    private static byte[] joined(List<byte[]> arrays) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        arrays.forEach(all::writeBytes);
        return all.toByteArray();
    }

    private static List<byte[]> arraysOf(ByteString encoded) {
        return Answers.slicesOf(encoded).stream()
                .map(slice -> Arrays.copyOfRange(slice.array(), slice.position(), slice.limit()))
                .toList();
    }
}
