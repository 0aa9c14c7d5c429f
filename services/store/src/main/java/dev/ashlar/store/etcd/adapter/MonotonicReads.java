package dev.ashlar.store.etcd.adapter;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;

import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.call.RequestMapper;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/**
 * Keeps the serializable reads of one keyspace from being older than an earlier response of this store. A member of etcd
 * applies a write before it responds, so its clients read their own writes. A store relays the leader's response, and its
 * replica may lack that revision while it catches up, or while the leadership moves. Any thread.
 */
final class MonotonicReads {
    private final UnaryOperator<Future<ByteString>> deadline;
    private final AtomicLong newest = new AtomicLong();

    /** @param deadline fails a call with {@link EtcdError#NO_LEADER} if it takes long, as with a frozen leader */
    MonotonicReads(UnaryOperator<Future<ByteString>> deadline) {
        this.deadline = deadline;
    }

    /** Sends any request. A serializable read whose result is too old is sent again as a linearizable one. */
    Future<ByteString> call(Message request, Function<Message, Future<ByteString>> send) {
        long needed = newest.get();
        Future<ByteString> first = send.apply(request);
        if (!RequestMapper.isSerializable(request)) {
            return first.map(this::responded);
        }
        return first.compose(response -> Answers.revisionOf(response) >= needed ? first : again(request, send, needed))
                .map(this::responded);
    }

    /** A serializable read needs no leader. Without one, the replica serves what it has, and later reads do not wait. */
    private Future<ByteString> again(Message request, Function<Message, Future<ByteString>> send, long needed) {
        return deadline.apply(send.apply(RequestMapper.linearizable(request)))
                // A restore may have lowered the revision.
                .map(response -> {
                    newest.compareAndSet(needed, Answers.revisionOf(response));
                    return response;
                })
                .recover(failed -> {
                    if (failed instanceof EtcdException refused && refused.error() == EtcdError.NO_LEADER) {
                        newest.compareAndSet(needed, 0);
                        return send.apply(request);
                    }
                    return Future.failedFuture(failed);
                });
    }

    private ByteString responded(ByteString response) {
        long revision = Answers.revisionOf(response);
        if (revision > newest.get()) {
            newest.accumulateAndGet(revision, Math::max);
        }
        return response;
    }
}
