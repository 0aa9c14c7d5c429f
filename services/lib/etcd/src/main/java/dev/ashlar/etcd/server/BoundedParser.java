package dev.ashlar.etcd.server;

import java.io.IOException;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;

import dev.ashlar.etcd.call.Method;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/** Parser of encoded requests that refuses those with too many fields, by their {@link FieldCount}. */
final class BoundedParser {
    /** The largest valid request, a transaction of 1,024 ranges with all options, has about 16,000 fields. */
    static final int FIELDS_MAX = 20_000;

    /** A request up to this size is parsed at once. */
    private static final int HARMLESS_BYTES = 4 << 10;

    private BoundedParser() {}

    /** Throws an {@link EtcdException} when the request has too many fields. */
    static Message parse(Method method, byte[] request) throws IOException {
        if (request.length > HARMLESS_BYTES
                && new FieldCount(FIELDS_MAX)
                        .add(CodedInputStream.newInstance(request), Json.description(method.request()))
                        .isExceeded()) {
            throw tooManyFields(method);
        }
        return method.parse(request);
    }

    /** The refusal of a request with too many fields. */
    static EtcdException tooManyFields(Method method) {
        return (method == Method.TXN ? EtcdError.TOO_MANY_OPS : EtcdError.REQUEST_TOO_LARGE).exception();
    }
}
