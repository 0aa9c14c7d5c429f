package dev.ashlar.etcd.call;

import java.io.IOException;
import java.io.UncheckedIOException;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;

import dev.ashlar.etcd.proto.ResponseHeader;

/** Encoding of answers. */
public final class Answers {
    /** Every answer of etcd's API has its header in this field. */
    private static final int HEADER_FIELD = 1;

    private Answers() {}

    /** Encodes an answer that lacks its header, with the header in front. Parsers accept fields in any order. */
    public static byte[] encode(ResponseHeader header, Message answer) {
        int size = CodedOutputStream.computeMessageSize(HEADER_FIELD, header) + answer.getSerializedSize();
        byte[] bytes = new byte[size];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeMessage(HEADER_FIELD, header);
            answer.writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes;
    }
}
