package dev.ashlar.etcd.server;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeRequest.SortTarget;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.TxnResponse;
import dev.ashlar.mvcc.EncodedRange;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.RangeOptions;

/**
 * Response to a range that is too large for the memory of one read. The client gets one ordinary message.
 *
 * <p>gRPC writes the length of a message first, so a first pass over the {@link RangeParts} measures the response. A second
 * pass at the same revision sends it, part by part as the client reads. Between two parts the call holds no thread and no view
 * of the database, so other keyspaces get their turns, and a compaction of that revision ends the call. Belongs to one event
 * loop.
 */
final class LargeRange {
    /** Time in which a client must read one part. */
    static final long STALL_MS = 60_000;

    /** Limit of protobuf for a message, less room for the other fields. */
    private static final long KVS_BYTES_MAX = Integer.MAX_VALUE - (1 << 10);

    private final Vertx vertx;
    private final Backend backend;
    private final Caller caller;
    private final RangeRequest request;
    private final MessageStream client;
    private final long stallMs;

    /** Null before the first part. */
    private ResponseHeader header;

    private long keys;
    private long kvsBytes;
    private long totalBytes;
    private long sentBytes;
    /** Completes when the client has read the last part. */
    private Promise<Void> drained = Promise.promise();

    LargeRange(Vertx vertx, Backend backend, Caller caller, RangeRequest request, MessageStream client, long stallMs) {
        this.vertx = vertx;
        this.backend = backend;
        this.caller = caller;
        this.request = request;
        this.client = client;
        this.stallMs = stallMs;
    }

    /** Whether a request that has failed for its size can be served in parts. Sorting by value needs all values at once. */
    static boolean serves(RangeRequest request, Throwable failure) {
        return is(failure, EtcdError.ANSWER_TOO_LARGE)
                && !request.getRangeEnd().isEmpty()
                && request.getSortTarget() != SortTarget.VALUE;
    }

    private static boolean is(Throwable failure, EtcdError error) {
        return failure instanceof EtcdException refused && refused.error() == error;
    }

    /** Sends the whole response. */
    Future<Void> run() {
        caller.gone().onComplete(_ -> drained.tryFail(EtcdError.CANCELED.exception()));
        client.whenRead(() -> drained.tryComplete());
        return (RangeOptions.isInOrder(request) ? inOrder() : sorted())
                .recover(failure -> Future.failedFuture(
                        is(failure, EtcdError.COMPACTED) && request.getRevision() <= 0
                                ? EtcdError.RANGE_INTERRUPTED.exception()
                                : failure));
    }

    private Future<Void> inOrder() {
        RangeParts first = new RangeParts(backend, caller, request);
        return repeat(() -> first.hasNext() && kvsBytes <= KVS_BYTES_MAX, () -> first.next()
                        .map(this::measure))
                .compose(_ -> {
                    RangeParts second =
                            new RangeParts(backend, caller, atRevision().build());
                    return respond(first.hasMore(), second::hasNext, () -> second.next()
                            .map(EncodedRange::kvs));
                });
    }

    private Future<Void> sorted() {
        Reservation memory = backend.load().account().empty(Resource.RESPONSE_BYTES);
        SortedKeys order = new SortedKeys(request, memory);
        RangeParts all =
                new RangeParts(backend, caller, request.toBuilder().clearLimit().build());
        return repeat(all::hasNext, () -> all.next().map(part -> {
                    order.add(part);
                    return measure(part);
                }))
                .compose(_ -> vertx.executeBlocking(order::sort, false))
                .compose(bytes -> {
                    kvsBytes = bytes;
                    return respond(keys > RangeOptions.limit(request), order::hasNext, () -> backend.ask(
                                    Method.TXN, order.next(revision()), caller)
                            .map(gets -> SortedKeys.kvsOf((TxnResponse) SubCalls.parse(Method.TXN, gets))));
                })
                .onComplete(_ -> memory.close());
    }

    private EncodedRange measure(EncodedRange part) {
        header = header == null ? part.rest().getHeader() : header;
        keys += part.keys();
        kvsBytes += part.kvs().size();
        return part;
    }

    private long revision() {
        return request.getRevision() > 0 ? request.getRevision() : header.getRevision();
    }

    private RangeRequest.Builder atRevision() {
        return request.toBuilder().setRevision(revision());
    }

    private Future<Void> respond(boolean more, BooleanSupplier hasNext, Supplier<Future<ByteString>> nextKvs) {
        if (kvsBytes > KVS_BYTES_MAX) {
            return Future.failedFuture(EtcdError.ANSWER_TOO_LARGE.exception());
        }
        return count(more).compose(count -> {
            ByteString head =
                    RangeResponse.newBuilder().setHeader(header).build().toByteString();
            ByteString tail = RangeResponse.newBuilder()
                    .setMore(more)
                    .setCount(count)
                    .build()
                    .toByteString();
            long kvsEnd = head.size() + kvsBytes;
            totalBytes = kvsEnd + tail.size();
            return send(head)
                    .compose(_ -> repeat(hasNext, () -> nextKvs.get().compose(kvs -> {
                        requireMeasured(sentBytes + kvs.size() <= kvsEnd);
                        return send(kvs).compose(_ -> whenDrained());
                    })))
                    .compose(_ -> {
                        requireMeasured(sentBytes == kvsEnd);
                        return send(tail);
                    });
        });
    }

    /** The keys of a revision never change, unless a restore has replaced the history. */
    private static void requireMeasured(boolean isAsMeasured) {
        if (!isAsMeasured) {
            throw EtcdError.RANGE_INTERRUPTED.exception();
        }
    }

    /** The field {@code count} includes the keys beyond the limit, and those that the filters have left out. */
    private Future<Long> count(boolean more) {
        if (!more && !RangeOptions.isFiltered(request)) {
            return Future.succeededFuture(keys);
        }
        return backend.ask(Method.RANGE, atRevision().setCountOnly(true).build(), caller)
                .map(counted -> ((RangeResponse) SubCalls.parse(Method.RANGE, counted)).getCount());
    }

    private Future<Void> send(ByteString fields) {
        MessagePart part = new MessagePart(fields, sentBytes, totalBytes);
        sentBytes += fields.size();
        return fields.isEmpty() ? Future.succeededFuture() : client.send(part);
    }

    private Future<Void> whenDrained() {
        if (!client.isFull() || caller.gone().isComplete()) {
            return Future.succeededFuture();
        }
        drained = Promise.promise();
        long timer = vertx.setTimer(stallMs, _ -> drained.tryFail(EtcdError.TIMEOUT.exception()));
        return drained.future().onComplete(_ -> vertx.cancelTimer(timer));
    }

    /** Runs steps one after the other, each in its own task of the event loop. Fails when the client has gone. */
    private Future<Void> repeat(BooleanSupplier hasNext, Supplier<Future<?>> step) {
        Promise<Void> done = Promise.promise();
        repeat(hasNext, step, done);
        return done.future();
    }

    private void repeat(BooleanSupplier hasNext, Supplier<Future<?>> step, Promise<Void> done) {
        if (caller.gone().isComplete()) {
            done.fail(EtcdError.CANCELED.exception());
        } else if (hasNext.getAsBoolean()) {
            Future.succeededFuture()
                    .compose(_ -> step.get())
                    .onSuccess(_ -> vertx.runOnContext(_ -> repeat(hasNext, step, done)))
                    .onFailure(done::fail);
        } else {
            done.complete();
        }
    }
}
