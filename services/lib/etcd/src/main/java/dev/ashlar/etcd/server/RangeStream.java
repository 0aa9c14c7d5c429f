package dev.ashlar.etcd.server;

import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.Promise;

import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeRequest.SortOrder;
import dev.ashlar.etcd.proto.RangeRequest.SortTarget;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RangeStreamResponse;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.RangeOptions;

/**
 * Answer to a range request in parts, so that its size has no limit. All parts are read at the revision of the first one.
 * Merged they are the answer to the same request in one piece: the last part has the header and the count. Belongs to one
 * event loop.
 */
final class RangeStream {
    /** Keys of the first part. It comes at once, since clients wait for it to see whether a server knows this call. */
    private static final int FIRST_KEYS = 10;

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final Backend backend;
    private final SubCalls calls;
    private final Caller caller;
    private final MessageStream answers;
    private final Promise<Void> ended = Promise.promise();
    /** Newest revision when the stream began. */
    private long revision;

    private long sent;

    private RangeStream(Backend backend, SubCalls calls, Caller caller, MessageStream answers) {
        this.backend = backend;
        this.calls = calls;
        this.caller = caller;
        this.answers = answers;
    }

    /** Sends all parts. Fails when the client has gone. */
    static Future<Void> run(
            Backend backend, SubCalls calls, Caller caller, RangeRequest request, MessageStream answers) {
        boolean byKey = request.getSortTarget() == SortTarget.KEY;
        if (request.getSortOrder() == SortOrder.DESCEND || (request.getSortOrder() == SortOrder.ASCEND && !byKey)) {
            return Future.failedFuture(EtcdError.STREAM_NOT_SORTED.exception());
        }
        if (RangeOptions.isFiltered(request)) {
            return Future.failedFuture(EtcdError.STREAM_NOT_FILTERED.exception());
        }
        RangeStream stream = new RangeStream(backend, calls, caller, answers);
        caller.gone().onComplete(left -> stream.ended.tryFail(EtcdError.TIMEOUT.exception()));
        if (byKey && !request.getCountOnly()) {
            stream.next(request);
        } else {
            // Another order needs all keys at once, and a number has no parts.
            calls.ask(Method.RANGE, request)
                    .onSuccess(whole -> {
                        stream.send(((RangeResponse) whole).toBuilder());
                        stream.ended.tryComplete();
                    })
                    .onFailure(stream.ended::tryFail);
        }
        return stream.ended.future();
    }

    private void next(RangeRequest rest) {
        if (!calls.isPermitted()) {
            ended.tryFail(EtcdError.PERMISSION_DENIED.exception());
            return;
        }
        boolean isShort = revision == 0 && (rest.getLimit() == 0 || rest.getLimit() > FIRST_KEYS);
        backend.part(isShort ? rest.toBuilder().setLimit(FIRST_KEYS).build() : rest, caller)
                .compose(part -> send(rest, (RangeResponse) SubCalls.parse(Method.RANGE, part)))
                .onSuccess(left -> left.ifPresentOrElse(this::nextWhenRead, ended::tryComplete))
                .onFailure(ended::tryFail);
    }

    private void nextWhenRead(RangeRequest rest) {
        if (ended.future().isComplete()) {
            return;
        }
        if (answers.isFull()) {
            answers.whenRead(() -> {
                answers.whenRead(() -> {});
                next(rest);
            });
        } else {
            next(rest);
        }
    }

    /** Sends a part. Returns the request for what follows; empty at the end. */
    private Future<Optional<RangeRequest>> send(RangeRequest request, RangeResponse part) {
        revision = revision == 0 ? part.getHeader().getRevision() : revision;
        sent += part.getKvsCount();
        boolean isFull = request.getLimit() > 0 && part.getKvsCount() == request.getLimit();
        if (!part.getMore()) {
            last(part, sent);
            return Future.succeededFuture(Optional.empty());
        }
        RangeRequest rest = request.toBuilder()
                .setKey(part.getKvs(part.getKvsCount() - 1).getKey().concat(ZERO))
                .setRevision(request.getRevision() > 0 ? request.getRevision() : revision)
                .setLimit(Math.max(0, request.getLimit() - part.getKvsCount()))
                .build();
        if (!isFull) {
            send(part.toBuilder().clearHeader().clearMore());
            return Future.succeededFuture(Optional.of(rest));
        }
        // The part waits for the count, which needs no memory.
        Reservation waiting = backend.load().account().empty(Resource.RESPONSE_BYTES);
        Future<Message> counted =
                calls.ask(Method.RANGE, rest.toBuilder().setCountOnly(true).build());
        waiting.resize(2L * part.getSerializedSize());
        return counted.onComplete(done -> waiting.close()).map(others -> {
            last(part, sent + ((RangeResponse) others).getCount());
            return Optional.empty();
        });
    }

    private void last(RangeResponse part, long count) {
        send(part.toBuilder().setHeader(backend.header(revision)).setCount(count));
    }

    private void send(RangeResponse.Builder part) {
        answers.send(
                RangeStreamResponse.newBuilder().setRangeResponse(part).build().toByteArray());
    }
}
