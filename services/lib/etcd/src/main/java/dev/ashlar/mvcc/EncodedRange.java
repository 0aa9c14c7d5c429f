package dev.ashlar.mvcc;

import java.io.IOException;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;

import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.RangeResponse;

/**
 * A range response whose keys and values stay encoded, so that they can be passed on without a copy.
 *
 * @param rest the response without the field {@code kvs}
 * @param kvs that field
 * @param keys number of its elements
 * @param last its last element; empty without one
 */
public record EncodedRange(RangeResponse rest, ByteString kvs, int keys, ByteString last) {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** Receiver of an encoded {@code KeyValue}. */
    public interface Visitor {
        void visit(byte[] kv) throws IOException;
    }

    /** Splits a response, in which the elements of {@code kvs} must be adjacent. */
    public static EncodedRange of(ByteString response) throws IOException {
        CodedInputStream in = response.newCodedInput();
        int from = 0;
        int last = 0;
        int to = 0;
        int keys = 0;
        while (!in.isAtEnd()) {
            int start = in.getTotalBytesRead();
            int tag = in.readTag();
            if (WireFormat.getTagFieldNumber(tag) == RangeResponse.KVS_FIELD_NUMBER) {
                from = keys++ == 0 ? start : from;
                int length = in.readRawVarint32();
                last = in.getTotalBytesRead();
                to = last + length;
                in.skipRawBytes(length);
            } else {
                in.skipField(tag);
            }
        }
        RangeResponse rest = RangeResponse.parseFrom(response.substring(0, from).concat(response.substring(to)));
        return new EncodedRange(rest, response.substring(from, to), keys, response.substring(last, to));
    }

    /** The lowest key above the last one. */
    public ByteString nextKey() throws IOException {
        return KeyValue.parseFrom(last).getKey().concat(ZERO);
    }

    public void forEach(Visitor visitor) throws IOException {
        CodedInputStream in = kvs.newCodedInput();
        while (in.readTag() != 0) {
            visitor.visit(in.readByteArray());
        }
    }
}
