package dev.ashlar.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

/**
 * Response to a request.
 *
 * @param answer the response message without its header, which the caller writes
 * @param revision revision of the keyspace after the request
 * @param encodedKvs the field {@code kvs} of a range response, if {@link Keyspace#list} has left it out of the message
 */
public record Applied(Message answer, long revision, ByteString encodedKvs) {
    public Applied(Message answer, long revision) {
        this(answer, revision, ByteString.EMPTY);
    }
}
