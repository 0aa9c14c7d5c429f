package dev.ashlar.etcd.call;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;

import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.ListEncoder;

/** Encoding of responses. */
public final class Answers {
    /** Every response of etcd's API has its header in this field. */
    private static final int HEADER_FIELD = 1;

    static final int PIECE_BYTES_MAX = ListEncoder.PIECE_BYTES_MAX;

    private Answers() {}

    /** Encodes a response that lacks its header, with the header in front. Parsers accept fields in any order. */
    public static ByteString encode(ResponseHeader header, Message answer) {
        try {
            return answer instanceof RangeResponse list && list.getSerializedSize() > PIECE_BYTES_MAX
                    ? inPieces(header, list)
                    : whole(header, answer);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Encodes a result, whose keys and values may be encoded already. Those are not copied. */
    public static ByteString encode(ResponseHeader header, Applied result) {
        return result.encodedKvs().isEmpty()
                ? encode(header, result.answer())
                : encode(header, RangeResponse.getDefaultInstance())
                        .concat(result.encodedKvs())
                        .concat(result.answer().toByteString());
    }

    /** The revision in the header of a response that {@link #encode} has made; 0 if no header comes first. */
    public static long revisionOf(ByteString encoded) {
        try {
            CodedInputStream in = encoded.newCodedInput();
            return WireFormat.getTagFieldNumber(in.readTag()) == HEADER_FIELD
                    ? in.readMessage(ResponseHeader.parser(), ExtensionRegistryLite.getEmptyRegistry())
                            .getRevision()
                    : 0;
        } catch (IOException broken) {
            throw EtcdError.UNREADABLE.exception();
        }
    }

    private static ByteString whole(ResponseHeader header, Message answer) throws IOException {
        byte[] bytes =
                new byte[CodedOutputStream.computeMessageSize(HEADER_FIELD, header) + answer.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeMessage(HEADER_FIELD, header);
        answer.writeTo(out);
        out.checkNoSpaceLeft();
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** The same bytes as {@link #whole}. */
    private static ByteString inPieces(ResponseHeader header, RangeResponse list) throws IOException {
        List<ByteString> pieces = new ArrayList<>();
        pieces.add(whole(header, RangeResponse.getDefaultInstance()));
        for (int from = 0, to = 0; from < list.getKvsCount(); from = to) {
            int size = sizeInList(list.getKvs(to++));
            if (list.getKvs(from).getValue().size() > PIECE_BYTES_MAX) {
                pieces.add(aroundValue(list.getKvs(from)));
                continue;
            }
            while (to < list.getKvsCount() && size + sizeInList(list.getKvs(to)) <= PIECE_BYTES_MAX) {
                size += sizeInList(list.getKvs(to++));
            }
            byte[] bytes = new byte[size];
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            for (int i = from; i < to; i++) {
                out.writeMessage(RangeResponse.KVS_FIELD_NUMBER, list.getKvs(i));
            }
            out.checkNoSpaceLeft();
            pieces.add(UnsafeByteOperations.unsafeWrap(bytes));
        }
        pieces.add(list.toBuilder().clearKvs().build().toByteString());
        return ByteString.copyFrom(pieces);
    }

    /** An element of {@code kvs} that shares the array of its value. Only the lease follows that field. */
    private static ByteString aroundValue(KeyValue item) throws IOException {
        ByteString tail =
                KeyValue.newBuilder().setLease(item.getLease()).build().toByteString();
        byte[] head = new byte[sizeInList(item) - item.getValue().size() - tail.size()];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        out.writeTag(RangeResponse.KVS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(item.getSerializedSize());
        item.toBuilder().clearValue().clearLease().build().writeTo(out);
        out.writeTag(KeyValue.VALUE_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(item.getValue().size());
        out.checkNoSpaceLeft();
        return UnsafeByteOperations.unsafeWrap(head).concat(item.getValue()).concat(tail);
    }

    private static int sizeInList(KeyValue item) {
        return CodedOutputStream.computeMessageSize(RangeResponse.KVS_FIELD_NUMBER, item);
    }

    /** The slices of arrays of which an encoded response consists, in their order. They must not be changed. */
    public static List<ByteBuffer> slicesOf(ByteString encoded) {
        Collector arrays = new Collector();
        try {
            UnsafeByteOperations.unsafeWriteTo(encoded, arrays);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return arrays.found;
    }

    private static final class Collector extends ByteOutput {
        private final List<ByteBuffer> found = new ArrayList<>();

        @Override
        public void writeLazy(byte[] bytes, int from, int length) {
            found.add(ByteBuffer.wrap(bytes, from, length));
        }

        @Override
        public void writeLazy(ByteBuffer bytes) {
            write(bytes);
        }

        @Override
        public void write(byte one) {
            found.add(ByteBuffer.wrap(new byte[] {one}));
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            write(ByteBuffer.wrap(bytes, from, length));
        }

        @Override
        public void write(ByteBuffer bytes) {
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(copy);
            found.add(ByteBuffer.wrap(copy));
        }
    }
}
