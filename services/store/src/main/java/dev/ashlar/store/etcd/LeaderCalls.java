package dev.ashlar.store.etcd;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.call.Work;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.ForwardedAnswers;
import dev.ashlar.etcd.proto.ForwardedCall;
import dev.ashlar.etcd.proto.ForwardedCalls;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceReport;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.StatusRequest;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchResponse;
import dev.ashlar.etcd.state.Changes;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.EtcdException;
import dev.ashlar.etcd.state.Keyspace;
import dev.ashlar.store.forward.Forwarded;
import dev.ashlar.store.forward.Forwarder;
import dev.ashlar.store.forward.LeaderWait;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Requests for the store that leads the keyspaces. On event loops.
 *
 * <ol>
 *   <li>A request is answered here if this store leads, and otherwise sent to the store that does. Without a leader it
 *       waits, at most {@link Limits#LEADER_WAIT_MS}. It waits as long for a {@link KeysJoin}.
 *   <li>A follower answers reads of keys itself, once it has what the leader had committed when it was asked.
 *   <li>When the answer to a change is lost, nobody knows its outcome, so it is not sent again. A read is, unless it has
 *       taken too long.
 * </ol>
 */
@Singleton
class LeaderCalls {
    /** For requests that are about no keyspace in particular. */
    private static final int NONE = 0;

    private static final int SHORT_TXN_ROWS = 8;

    private final Vertx vertx;
    private final Forwarder forwarder;
    private final LeaderWork work;
    private final ThisStore store;
    private final ThreadLocal<GatheredCalls> gathered = ThreadLocal.withInitial(() -> new GatheredCalls(this::send));

    @Inject
    LeaderCalls(Vertx vertx, Forwarder forwarder, LeaderWork work, ThisStore store) {
        this.vertx = vertx;
        this.forwarder = forwarder;
        this.work = work;
        this.store = store;
    }

    /** The encoded answer to a call of etcd's API. */
    Future<byte[]> ask(int keyspace, Method method, Message request, Asker asker) {
        return whenLed(() -> {
            Optional<Replica> local = work.leading().or(() -> work.reading(request));
            return local.isEmpty()
                    ? toLeader(keyspace, method, request, asker.login())
                    : work.answer(local.get(), keyspace, request, asker)
                            .recover(failure ->
                                    isLeaderless(failure) && !local.get().leads()
                                            ? toLeader(keyspace, method, request, asker.login())
                                            : Future.failedFuture(failure));
        });
    }

    private Future<byte[]> toLeader(int keyspace, Method method, Message request, String login) {
        if (!isShort(request)) {
            return forward(keyspace, method.name(), request, login);
        }
        ForwardedCall call = ForwardedCall.newBuilder()
                .setMethod(method.name())
                .setKeyspace(keyspace)
                .setLogin(login)
                .setMember(store.member())
                .setRequest(request.toByteString())
                .build();
        return gathered.get().add(call, Work.command(request).isPresent());
    }

    /** Whether nothing was done because no leader was found. */
    private static boolean isLeaderless(Throwable failure) {
        return failure instanceof EtcdException refused && refused.error() == EtcdError.NO_LEADER;
    }

    /** Whether nothing was done, for a reason that usually lasts a moment. */
    private static boolean passes(Throwable failure) {
        return isLeaderless(failure)
                || (failure instanceof EtcdException refused && refused.error() == EtcdError.JOINING);
    }

    /** Whether the answer to a request cannot take long, so that others may wait for it. */
    private static boolean isShort(Message request) {
        return switch (request) {
            case PutRequest _, LeaseKeepAliveRequest _ -> true;
            case RangeRequest range -> range.getRangeEnd().isEmpty();
            case DeleteRangeRequest delete -> delete.getRangeEnd().isEmpty();
            // Those of Kubernetes are such. One that only reads may wait behind long reads.
            case TxnRequest txn -> KeyspaceSubmission.rows(txn) <= SHORT_TXN_ROWS && !Keyspace.readsOnly(txn);
            default -> false;
        };
    }

    /** The first keys of a range. */
    Future<RangeResponse> part(int keyspace, RangeRequest request, Asker asker) {
        return whenLed(() -> work.leading()
                        .map(leading -> work.part(leading, keyspace, request, asker))
                        .orElseGet(() -> forward(keyspace, EtcdRoute.PART, request, asker.login())))
                .map(bytes -> read(() -> RangeResponse.parseFrom(bytes)));
    }

    /** Has the log apply a command of an administrator of the cluster. */
    Future<byte[]> apply(KeyspaceCommand command) {
        return whenLed(() -> work.leading()
                .map(leading -> work.apply(leading, command))
                .orElseGet(() -> forward(NONE, EtcdRoute.APPLY, command, "")));
    }

    /** All keyspaces. */
    Future<KeyspaceReport> report() {
        StatusRequest request = StatusRequest.getDefaultInstance();
        return whenLed(() ->
                        work.leading().map(work::report).orElseGet(() -> forward(NONE, EtcdRoute.REPORT, request, "")))
                .map(bytes -> read(() -> KeyspaceReport.parseFrom(bytes)));
    }

    /** How far the leader is. */
    Future<StatusResponse> position(int keyspace) {
        StatusRequest request = StatusRequest.getDefaultInstance();
        return whenLed(() -> work.leading()
                        .map(leading -> work.position(leading, keyspace))
                        .orElseGet(() -> forward(keyspace, EtcdRoute.POSITION, request, "")))
                .map(bytes -> read(() -> StatusResponse.parseFrom(bytes)));
    }

    /** Changes for the watches of this store, which has no replica. */
    Future<Changes> changes(int keyspace, long from, boolean before) {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setStartRevision(from)
                .setPrevKv(before)
                .build();
        return forward(keyspace, EtcdRoute.CHANGES, request, "").map(bytes -> {
            WatchResponse answer = read(() -> WatchResponse.parseFrom(bytes));
            return new Changes(answer.getEventsList(), answer.getHeader().getRevision(), answer.getCompactRevision());
        });
    }

    private interface Parsed<T> {
        T get() throws InvalidProtocolBufferException;
    }

    private static <T> T read(Parsed<T> answer) {
        try {
            return answer.get();
        } catch (InvalidProtocolBufferException broken) {
            throw EtcdError.UNREADABLE.exception();
        }
    }

    /** Does something again while it fails since no store leads, or since the keys of both APIs are being joined. */
    private Future<byte[]> whenLed(Supplier<Future<byte[]>> attempt) {
        Promise<byte[]> answer = Promise.promise();
        whenLed(attempt, new LeaderWait(vertx), answer);
        return answer.future();
    }

    private void whenLed(Supplier<Future<byte[]>> attempt, LeaderWait wait, Promise<byte[]> answer) {
        attempt.get().onComplete(result -> {
            boolean nothingDone = result.failed() && passes(result.cause());
            if (!nothingDone || !wait.retry(() -> whenLed(attempt, wait, answer))) {
                answer.handle(result);
            }
        });
    }

    private Future<byte[]> forward(int keyspace, String name, Message request, String login) {
        String address = forwarder.leaderOf(Replicas.KEYSPACES);
        if (address.isEmpty()) {
            return Future.failedFuture(EtcdError.NO_LEADER.exception());
        }
        MultiMap headers = MultiMap.caseInsensitiveMultiMap()
                .set(EtcdRoute.KEYSPACE, Integer.toString(keyspace))
                .set(EtcdRoute.MEMBER, Long.toHexString(store.member()));
        if (!login.isEmpty()) {
            headers.set(EtcdRoute.LOGIN, login);
        }
        Promise<byte[]> answer = Promise.promise();
        long sentNanos = System.nanoTime();
        forwarder.send(
                Replicas.KEYSPACES,
                address,
                HttpMethod.POST,
                EtcdRoute.PATH + name,
                headers,
                Buffer.buffer(request.toByteArray()),
                sent -> answer.handle(answered(sent, request, System.nanoTime() - sentNanos)));
        return answer.future();
    }

    private void send(ForwardedCalls calls, Consumer<GatheredCalls.Result> answered) {
        String address = forwarder.leaderOf(Replicas.KEYSPACES);
        if (address.isEmpty()) {
            answered.accept(new GatheredCalls.Result.NotTaken(EtcdError.NO_LEADER));
            return;
        }
        forwarder.send(
                Replicas.KEYSPACES,
                address,
                HttpMethod.POST,
                EtcdRoute.PATH + EtcdRoute.CALLS,
                MultiMap.caseInsensitiveMultiMap(),
                Buffer.buffer(calls.toByteArray()),
                sent -> answered.accept(resultOf(sent)));
    }

    private static GatheredCalls.Result resultOf(Forwarded sent) {
        return switch (sent) {
            case Forwarded.Answered answer when answer.status() == 200 -> answersIn(answer.body());
            case Forwarded.Answered answer
            when answer.status() == 404 -> new GatheredCalls.Result.NotTaken(EtcdError.NOT_FINALIZED);
            case Forwarded.Answered answer -> new GatheredCalls.Result.NotTaken(EtcdRoute.errorIn(answer.headers()));
            case Forwarded.NotSent _ -> new GatheredCalls.Result.NotTaken(EtcdError.NO_LEADER);
            case Forwarded.Lost _ -> new GatheredCalls.Result.Lost();
        };
    }

    private static GatheredCalls.Result answersIn(Buffer body) {
        try {
            return new GatheredCalls.Result.Answered(
                    ForwardedAnswers.parseFrom(body.getBytes()).getAnswersList());
        } catch (InvalidProtocolBufferException broken) {
            return new GatheredCalls.Result.Lost();
        }
    }

    private static Future<byte[]> answered(Forwarded sent, Message request, long waitedNanos) {
        return switch (sent) {
            case Forwarded.Answered answer
            when answer.status() == 200 -> Future.succeededFuture(answer.body().getBytes());
            // A store of a version without this API leads.
            case Forwarded.Answered answer
            when answer.status() == 404 -> Future.failedFuture(EtcdError.NOT_FINALIZED.exception());
            case Forwarded.Answered answer ->
                Future.failedFuture(EtcdRoute.errorIn(answer.headers()).exception());
            case Forwarded.NotSent notSent -> Future.failedFuture(EtcdError.NO_LEADER.exception());
            case Forwarded.Lost lost -> {
                boolean changes = request instanceof KeyspaceCommand
                        || Work.command(request).isPresent();
                boolean isTooLong = waitedNanos >= TimeUnit.MILLISECONDS.toNanos(Limits.WRITE_TIMEOUT_MS);
                yield Future.failedFuture((changes || isTooLong ? EtcdError.TIMEOUT : EtcdError.NO_LEADER).exception());
            }
        };
    }
}
