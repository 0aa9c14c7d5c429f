package dev.ashlar.store.etcd.adapter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.CopyStep;
import dev.ashlar.etcd.proto.ForwardedAnswer;
import dev.ashlar.etcd.proto.ForwardedAnswers;
import dev.ashlar.etcd.proto.ForwardedCall;
import dev.ashlar.etcd.proto.ForwardedCalls;
import dev.ashlar.etcd.proto.KeyCount;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.etcd.local.Asker;
import dev.ashlar.store.etcd.local.LocalAdministration;
import dev.ashlar.store.etcd.local.LocalExecutor;
import dev.ashlar.store.forward.Forwarder;
import dev.ashlar.store.forward.KeyspaceHeader;
import dev.ashlar.store.forward.Leaders;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * {@code POST /internal/v1/etcd/{method}}: a request of etcd's API that another store has checked and sends to the leader.
 * The response is the encoded message, or a status of 500 and above with the error's name in {@value #ERROR}. A store that
 * does not lead does nothing and responds with {@code NO_LEADER}, with the address of the leader.
 */
@Singleton
public class EtcdRoute {
    static final String PATH = "/internal/v1/etcd/";
    /** In place of a method: changes for the watches of a store without a replica. */
    static final String CHANGES = "CHANGES";
    /** In place of a method: several requests in one. */
    static final String CALLS = "CALLS";
    /** In place of a method: how far the leader is. */
    static final String POSITION = "POSITION";
    /** In place of a method: the first keys of a range. */
    static final String PART = "PART";
    /** As {@link #PART}, for a range with filters. A leader before 0.8.0, which would ignore them, responds with {@code NOT_SERVED}. */
    static final String FILTERED_PART = "FILTERED_PART";
    /** In place of a method: a command of an administrator, as it comes into the log. */
    static final String APPLY = "APPLY";
    /**
     * As {@link #APPLY}, for a creation that may leave limits {@linkplain LocalAdministration#UNCHANGED unchanged}. A leader
     * before 0.8.0 responds with {@code NOT_SERVED}.
     */
    static final String LIMITS = "LIMITS";

    /** In place of a method: the next keys of the copy of an etcd. */
    static final String COPIED = "COPIED";
    /** In place of a method: a page of the count of keys. */
    static final String COUNT = "COUNT";
    /** In place of a method: the keyspaces. */
    static final String REPORT = "REPORT";
    /** Limit for a request. What a backup has of a key is a little longer than the request that wrote it. */
    public static final int BYTES_MAX = Checks.REQUEST_BYTES_MAX + (64 << 10);
    /** Header with the login of one of etcd's users, which the leader checks. */
    static final String LOGIN = "Ashlar-Etcd-Login";
    /** Header with the number of the store that the client has asked. */
    static final String MEMBER = "Ashlar-Etcd-Member";

    static final String ERROR = "Ashlar-Etcd-Error";

    private static final Map<String, Method> METHODS =
            Arrays.stream(Method.values()).collect(Collectors.toUnmodifiableMap(Method::name, method -> method));

    private final Bodies bodies;
    private final LocalExecutor work;
    private final LocalAdministration administration;
    private final ChangeFeed feed;
    private final Leaders leaders;

    @Inject
    EtcdRoute(Bodies bodies, LocalExecutor work, LocalAdministration administration, ChangeFeed feed, Leaders leaders) {
        this.bodies = bodies;
        this.work = work;
        this.administration = administration;
        this.feed = feed;
        this.leaders = leaders;
    }

    void register(@Observes Router router) {
        router.route(HttpMethod.POST, PATH + ":method")
                .order(RouteSupport.ORDER)
                .handler(routing -> handle(routing.request(), routing.pathParam("method")));
    }

    /** The error of a name; {@link EtcdError#TIMEOUT} when this version does not know it. */
    static EtcdError errorNamed(String name) {
        return Arrays.stream(EtcdError.values())
                .filter(error -> error.name().equals(name))
                .findFirst()
                .orElse(EtcdError.TIMEOUT);
    }

    private static EtcdError errorOf(Throwable failure) {
        return failure instanceof EtcdException refused ? refused.error() : EtcdError.UNREADABLE;
    }

    private void handle(HttpServerRequest request, String name) {
        bodies.read(
                request,
                BYTES_MAX,
                body -> answer(name, number(request), body, asker(request)).onComplete(answer -> {
                    HttpServerResponse response = request.response();
                    if (response.closed() || response.ended()) {
                        return;
                    }
                    if (answer.succeeded()) {
                        Buffer encoded = Buffer.buffer(answer.result().size());
                        Answers.slicesOf(answer.result())
                                .forEach(slice ->
                                        encoded.appendBytes(slice.array(), slice.position(), slice.remaining()));
                        response.end(encoded);
                    } else {
                        EtcdError error = errorOf(answer.cause());
                        if (error == EtcdError.NO_LEADER) {
                            response.putHeader(Forwarder.NOT_LEADER, leaders.address(Replicas.KEYSPACES));
                        }
                        response.putHeader(ERROR, error.name())
                                .setStatusCode(500)
                                .end();
                    }
                }),
                refused -> ProblemAnswer.send(request, refused));
    }

    private static Asker asker(HttpServerRequest request) {
        String login = request.getHeader(LOGIN);
        String member = request.getHeader(MEMBER);
        return new Asker(
                login == null ? "" : login,
                member == null || !member.matches("\\p{XDigit}{1,16}") ? 0 : Long.parseUnsignedLong(member, 16),
                request.response()::closed);
    }

    private static int number(HttpServerRequest request) {
        return KeyspaceHeader.of(request.headers()).orElse(Keyspaces.DEFAULT);
    }

    /**
     * Responds when all calls have a response. They are short, and changes are in the same entries of the log.
     */
    private Future<ByteString> calls(byte[] body, Asker sender) throws InvalidProtocolBufferException {
        List<Future<ByteString>> answers = new ArrayList<>();
        BatchedReads reads = new BatchedReads();
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(body).newCodedInput();
        in.enableAliasing(true);
        for (ForwardedCall call : ForwardedCalls.parser().parseFrom(in).getCallsList()) {
            Asker asker = new Asker(call.getLogin(), call.getMember(), sender.isGone(), true);
            answers.add(
                    call.getMethod().equals(Method.RANGE.name())
                            ? reads.add(turn -> read(call, asker, turn))
                            : answer(
                                    call.getMethod(),
                                    call.getKeyspace(),
                                    call.getRequest().toByteArray(),
                                    asker));
        }
        return Future.join(answers).transform(all -> {
            ForwardedAnswers.Builder message = ForwardedAnswers.newBuilder();
            for (Future<ByteString> answer : answers) {
                message.addAnswers(
                        answer.succeeded()
                                ? ForwardedAnswer.newBuilder().setAnswer(answer.result())
                                : ForwardedAnswer.newBuilder()
                                        .setError(errorOf(answer.cause()).name()));
            }
            return Future.succeededFuture(message.build().toByteString());
        });
    }

    private Future<ByteString> read(ForwardedCall call, Asker asker, Future<Void> turn) {
        try {
            RangeRequest request = RangeRequest.parseFrom(call.getRequest());
            return work.leading()
                    .map(replica -> work.read(replica, call.getKeyspace(), request, asker, turn))
                    .orElseGet(() -> Future.failedFuture(EtcdError.NO_LEADER.exception()));
        } catch (InvalidProtocolBufferException broken) {
            return Future.failedFuture(EtcdError.NOT_A_REQUEST.exception());
        }
    }

    private Future<ByteString> answer(String name, int number, byte[] body, Asker asker) {
        if (name.equals(CHANGES)) {
            return feed.serve(number, body);
        }
        Optional<Method> method = Optional.ofNullable(METHODS.get(name));
        Optional<Replica> leading = work.leading();
        if (leading.isEmpty()) {
            return Future.failedFuture(EtcdError.NO_LEADER.exception());
        }
        Replica replica = leading.get();
        try {
            return switch (name) {
                case POSITION -> administration.position(replica, number);
                case REPORT -> administration.report(replica);
                case CALLS -> calls(body, asker);
                case PART, FILTERED_PART -> work.part(replica, number, RangeRequest.parseFrom(body), asker);
                case COPIED -> administration.copied(replica, number, CopyStep.parseFrom(body), asker);
                case COUNT -> administration.count(replica, number, KeyCount.parseFrom(body));
                case APPLY, LIMITS -> administration.apply(replica, KeyspaceCommand.parseFrom(body));
                default ->
                    method.isEmpty()
                            ? Future.failedFuture(EtcdError.NOT_SERVED.exception())
                            : work.answer(replica, number, method.get().parse(body), asker);
            };
        } catch (InvalidProtocolBufferException broken) {
            return Future.failedFuture(EtcdError.NOT_A_REQUEST.exception());
        }
    }
}
