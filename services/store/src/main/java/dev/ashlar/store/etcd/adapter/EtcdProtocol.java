package dev.ashlar.store.etcd.adapter;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.etcd.call.RequestMapper;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.ForwardedAnswer;
import dev.ashlar.etcd.proto.ForwardedAnswers;
import dev.ashlar.etcd.proto.ForwardedCall;
import dev.ashlar.etcd.proto.ForwardedCalls;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.store.etcd.local.Asker;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.forward.Forwarded;
import dev.ashlar.store.forward.KeyspaceHeader;
import dev.ashlar.store.forward.Protocol;
import dev.ashlar.store.forward.Protocol.Effect;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.keyspace.KeyspaceSubmission;

/**
 * Calls of etcd's API as requests for the leader, in the form that {@link EtcdRoute} receives. A result is a completed
 * future: the encoded response, or the leader's error.
 */
final class EtcdProtocol implements Protocol<EtcdProtocol.Request, Future<ByteString>> {
    private static final int SHORT_TXN_ROWS = 8;

    /**
     * One call.
     *
     * @param name name of the method, or one of the names in {@link EtcdRoute}
     * @param here executes the call on this store; empty when only another store can
     */
    record Request(
            String name,
            int keyspace,
            com.google.protobuf.Message message,
            Asker asker,
            Supplier<Optional<Future<ByteString>>> here) {}

    private final String storeName;

    EtcdProtocol(String storeName) {
        this.storeName = storeName;
    }

    @Override
    public Effect effect(Request request) {
        return request.message() instanceof KeyspaceCommand
                        || RequestMapper.command(request.message()).isPresent()
                ? Effect.WRITE
                : Effect.READ;
    }

    @Override
    public Optional<Future<List<Result<Future<ByteString>>>>> executeHere(int shard, List<Request> requests) {
        return requests.getFirst()
                .here()
                .get()
                .map(response -> response.transform(ended -> Future.succeededFuture(List.of(result(shard, ended)))));
    }

    @Override
    public OptionalInt batchBytes(Request request) {
        return isShort(request)
                ? OptionalInt.of(request.message().getSerializedSize()
                        + request.asker().login().length())
                : OptionalInt.empty();
    }

    @Override
    public int keyspace(Request request) {
        return request.keyspace();
    }

    @Override
    public boolean isUrgent(Request request) {
        return request.message() instanceof LeaseKeepAliveRequest;
    }

    private static boolean isShort(Request request) {
        return switch (request.message()) {
            case LeaseKeepAliveRequest _ -> true;
            // A previous value may be large.
            case PutRequest put -> !put.getPrevKv();
            case RangeRequest range ->
                range.getRangeEnd().isEmpty()
                        && range.getRevision() <= 0
                        && !request.name().equals(EtcdRoute.PART);
            case DeleteRangeRequest delete -> delete.getRangeEnd().isEmpty() && !delete.getPrevKv();
            // Those of Kubernetes are such. One that only reads may wait behind long reads.
            case TxnRequest txn -> KeyspaceSubmission.rows(txn) <= SHORT_TXN_ROWS && !Keyspace.readsOnly(txn);
            default -> false;
        };
    }

    @Override
    public Message encode(int shard, List<Request> requests) {
        Request first = requests.getFirst();
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        // Keep-alives must not wait for the memory that the other writes of their keyspace hold.
        if (!isUrgent(first)) {
            KeyspaceHeader.set(headers, first.keyspace());
        }
        if (isShort(first)) {
            ForwardedCalls.Builder batch = ForwardedCalls.newBuilder();
            requests.forEach(request -> batch.addCalls(ForwardedCall.newBuilder()
                    .setMethod(request.name())
                    .setKeyspace(request.keyspace())
                    .setLogin(request.asker().login())
                    .setMember(request.asker().member())
                    .setRequest(request.message().toByteString())));
            return post(EtcdRoute.CALLS, headers, batch.build().toByteArray());
        }
        headers.set(EtcdRoute.MEMBER, Long.toHexString(first.asker().member()));
        if (!first.asker().login().isEmpty()) {
            headers.set(EtcdRoute.LOGIN, first.asker().login());
        }
        return post(first.name(), headers, first.message().toByteArray());
    }

    private static Message post(String name, MultiMap headers, byte[] body) {
        return new Message(
                HttpMethod.POST, EtcdRoute.PATH + name, headers, Buffer.buffer(body), name.equals(EtcdRoute.CHANGES));
    }

    @Override
    public Optional<List<Result<Future<ByteString>>>> decode(
            int shard, List<Request> requests, Forwarded.Answered response, String store) {
        if (response.status() == 200) {
            byte[] body = response.body().getBytes();
            return isShort(requests.getFirst())
                    ? decodeBatch(shard, body, store)
                    : Optional.of(List.of(
                            new Result.Served<>(Future.succeededFuture(UnsafeByteOperations.unsafeWrap(body)), store)));
        }
        // A version without etcd's API responds with 404.
        Optional<Result<Future<ByteString>>> refusal = response.status() == 404
                ? Optional.of(new Result.Failed<>(Failure.unsupported(shard)))
                : Optional.ofNullable(response.headers().get(EtcdRoute.ERROR))
                        .map(name -> refusal(shard, EtcdRoute.errorNamed(name), store));
        return refusal.map(same -> Collections.nCopies(requests.size(), same));
    }

    private static Optional<List<Result<Future<ByteString>>>> decodeBatch(int shard, byte[] body, String store) {
        try {
            return Optional.of(ForwardedAnswers.parseFrom(body).getAnswersList().stream()
                    .map(response -> result(shard, response, store))
                    .toList());
        } catch (InvalidProtocolBufferException broken) {
            return Optional.empty();
        }
    }

    private static Result<Future<ByteString>> result(int shard, ForwardedAnswer response, String store) {
        return response.getError().isEmpty()
                ? new Result.Served<>(Future.succeededFuture(response.getAnswer()), store)
                : refusal(shard, EtcdRoute.errorNamed(response.getError()), store);
    }

    private Result<Future<ByteString>> result(int shard, AsyncResult<ByteString> ended) {
        if (ended.succeeded()) {
            return new Result.Served<>(Future.succeededFuture(ended.result()), storeName);
        }
        return ended.cause() instanceof EtcdException refused
                ? refusal(shard, refused.error(), storeName)
                : new Result.Served<>(Future.failedFuture(ended.cause()), storeName);
    }

    /** These errors say that nothing was executed, for a reason that usually lasts a moment. All others are final. */
    private static Result<Future<ByteString>> refusal(int shard, EtcdError error, String store) {
        return switch (error) {
            case NO_LEADER -> new Result.Failed<>(Failure.noLeader(shard, "leadership is moving"));
            case TOO_MANY_REQUESTS -> new Result.Failed<>(new Failure(Failure.Kind.OVERLOADED, error.text()));
            case REVOKING -> new Result.Failed<>(new Failure(Failure.Kind.REVOKING, error.text()));
            default -> new Result.Served<>(Future.failedFuture(error.exception()), store);
        };
    }
}
