package dev.ashlar.store.etcd.adapter;

import java.util.function.Function;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;

import dev.ashlar.mvcc.EtcdError;

/**
 * The reads of one forwarded batch. All wait for their read barriers at the same time, since a barrier may last as long as a heavy
 * entry. They then read one after the other, so that each knows the size of the responses before it. Belongs to one event loop.
 */
final class BatchedReads {
    /** Size of the responses from which further reads get {@code NO_LEADER}, on which every release sends them again. */
    static final int BYTES_MAX = 1 << 20;

    private Future<Long> readBytes = Future.succeededFuture(0L);

    /** @param read is called at once, and must read only when its argument has succeeded */
    Future<ByteString> add(Function<Future<Void>, Future<ByteString>> read) {
        Future<Long> before = readBytes;
        Future<ByteString> response = read.apply(before.compose(bytes ->
                bytes < BYTES_MAX ? Future.succeededFuture() : Future.failedFuture(EtcdError.NO_LEADER.exception())));
        readBytes = before.compose(
                bytes -> response.map(done -> bytes + done.size()).otherwise(bytes));
        return response;
    }
}
