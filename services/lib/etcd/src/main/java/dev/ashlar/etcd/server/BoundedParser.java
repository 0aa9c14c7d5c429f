package dev.ashlar.etcd.server;

import java.io.IOException;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;

import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.EtcdException;

/**
 * Parser of encoded requests that counts their fields first. An empty field takes two bytes in a request and a hundred on the
 * heap, so the size of a request alone does not bound the memory and the time of parsing it.
 */
final class BoundedParser {
    /** The largest valid request, a transaction of 1,024 ranges with all options, has about 16,000 fields. */
    static final int FIELDS_MAX = 20_000;

    /** As deep as protobuf's own parser goes. */
    static final int DEPTH_MAX = 100;

    /** A request up to this size is parsed at once. */
    private static final int HARMLESS_BYTES = 4 << 10;

    private final Method method;
    private final CodedInputStream in;
    private int fields;

    private BoundedParser(Method method, byte[] request) {
        this.method = method;
        this.in = CodedInputStream.newInstance(request);
    }

    /** Throws an {@link EtcdException} when the request has too many fields. */
    static Message parse(Method method, byte[] request) throws IOException {
        if (request.length > HARMLESS_BYTES) {
            new BoundedParser(method, request).count(Json.description(method.request()), 0);
        }
        return method.parse(request);
    }

    /** The refusal of a request with too many fields. */
    static EtcdException tooManyFields(Method method) {
        return (method == Method.TXN ? EtcdError.TOO_MANY_OPS : EtcdError.REQUEST_TOO_LARGE).exception();
    }

    private void count(Descriptor type, int depth) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int wireType = WireFormat.getTagWireType(tag);
            FieldDescriptor field = wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    ? type.findFieldByNumber(WireFormat.getTagFieldNumber(tag))
                    : null;
            if (++fields > FIELDS_MAX) {
                throw tooManyFields(method);
            } else if (wireType == WireFormat.WIRETYPE_START_GROUP || depth > DEPTH_MAX) {
                throw new IOException("no request has groups, or is nested so deeply");
            } else if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = in.pushLimit(in.readRawVarint32());
                count(field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else if (field != null && field.isPackable()) {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                fields += length;
            } else {
                in.skipField(tag);
            }
        }
        if (fields > FIELDS_MAX) {
            throw tooManyFields(method);
        }
    }
}
