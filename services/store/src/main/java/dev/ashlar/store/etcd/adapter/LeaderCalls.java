package dev.ashlar.store.etcd.adapter;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.vertx.core.Future;

import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.AuthenticateRequest;
import dev.ashlar.etcd.proto.AuthenticateResponse;
import dev.ashlar.etcd.proto.ChangesRequest;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.CopyStep;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyCount;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceReport;
import dev.ashlar.etcd.proto.KeyspaceState;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.StatusRequest;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.RangeOptions;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.etcd.local.Asker;
import dev.ashlar.store.etcd.local.LocalAdministration;
import dev.ashlar.store.etcd.local.LocalExecutor;
import dev.ashlar.store.etcd.local.RequestedLimits;
import dev.ashlar.store.etcd.local.ThisStore;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.forward.LeaderClient;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.membership.MigrationGate;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/** The requests for the store that leads the keyspaces, each with what the leader does for it. On event loops. */
@Singleton
public class LeaderCalls {
    /** For requests that are about no keyspace in particular. */
    private static final int NONE = 0;

    private static final StatusRequest STATUS = StatusRequest.getDefaultInstance();

    private final LeaderClient client;
    private final LocalExecutor work;
    private final LocalAdministration administration;
    private final ThisStore store;
    private final MigrationGate gate;
    private final EtcdProtocol protocol;

    @Inject
    LeaderCalls(
            LeaderClient client,
            LocalExecutor work,
            LocalAdministration administration,
            ThisStore store,
            StoreConfig config,
            MigrationGate gate) {
        this.gate = gate;
        this.client = client;
        this.work = work;
        this.administration = administration;
        this.store = store;
        this.protocol = new EtcdProtocol(config.name());
    }

    /** The encoded response to a call of etcd's API. A follower serves reads of keys itself when it can. */
    Future<ByteString> ask(int keyspace, Method method, Message request, Asker asker) {
        return send(new EtcdProtocol.Request(method.name(), keyspace, request, asker, () -> work.leading()
                .or(() -> work.reading(request))
                .map(replica -> work.answer(replica, keyspace, request, asker))));
    }

    /** The encoded response with the first keys of a range. A follower serves it itself when it can. */
    Future<ByteString> part(int keyspace, RangeRequest request, Asker asker) {
        String name = RangeOptions.isFiltered(request) ? EtcdRoute.FILTERED_PART : EtcdRoute.PART;
        return send(new EtcdProtocol.Request(name, keyspace, request, asker, () -> work.leading()
                        .or(() -> work.reading(request))
                        .map(replica -> work.part(replica, keyspace, request, asker))))
                .recover(failed -> Future.failedFuture(
                        failed instanceof EtcdException refused && refused.error() == EtcdError.NOT_SERVED
                                ? EtcdError.ANSWER_TOO_LARGE.exception()
                                : failed));
    }

    /** Has the log apply a command of an administrator of the cluster. */
    public Future<ByteString> apply(KeyspaceCommand command) {
        return sendOwn(EtcdRoute.APPLY, NONE, command, leading -> administration.apply(leading, command));
    }

    /** Creates a keyspace or changes its limits, which may be {@link RequestedLimits incomplete}. Returns its entry. */
    public Future<KeyspaceEntry> setLimits(KeyspaceCreation limits) {
        KeyspaceCommand command =
                KeyspaceCommand.newBuilder().setCreation(limits).build();
        return sendOwn(EtcdRoute.LIMITS, NONE, command, leading -> administration.apply(leading, command))
                .recover(failed -> failed instanceof EtcdException refused && refused.error() == EtcdError.NOT_SERVED
                        ? setBothLimits(limits)
                        : Future.failedFuture(failed))
                .map(bytes -> read(() -> KeyspaceEntry.parseFrom(bytes)));
    }

    private Future<ByteString> setBothLimits(KeyspaceCreation limits) {
        return report().compose(all -> {
            KeyspaceState now = all.getKeyspacesList().stream()
                    .filter(keyspace -> keyspace.getName().equals(limits.getName()))
                    .findFirst()
                    .orElse(KeyspaceState.getDefaultInstance());
            KeyspaceEntry present = KeyspaceEntry.newBuilder()
                    .setQuotaBytes(now.getQuotaBytes())
                    .setRequestsPerS(now.getRequestsPerS())
                    .build();
            return apply(KeyspaceCommand.newBuilder()
                    .setCreation(RequestedLimits.completed(limits, present))
                    .build());
        });
    }

    /** The encoded response to a step that reads the copy of an etcd. */
    public Future<ByteString> copied(int keyspace, CopyStep read) {
        return sendOwn(
                EtcdRoute.COPIED,
                keyspace,
                read,
                leading -> administration.copied(leading, keyspace, read, thisStore()));
    }

    /** Counts the next keys after a key, outside the log and also in a closed keyspace. */
    public Future<KeyCount> count(int keyspace, ByteString after) {
        KeyCount previous = KeyCount.newBuilder().setLastKey(after).build();
        return sendOwn(
                        EtcdRoute.COUNT,
                        keyspace,
                        previous,
                        leading -> administration.count(leading, keyspace, previous))
                .map(bytes -> read(() -> KeyCount.parseFrom(bytes)));
    }

    /** Whether a key exists, for a client of etcd's API whose login may be empty. */
    public Future<Boolean> exists(int keyspace, ByteString key, String login) {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(key).setCountOnly(true).build();
        return ask(keyspace, Method.RANGE, request, new Asker(login, store.member(), LeaderClient.NEVER_CANCELLED))
                .map(bytes -> read(() -> RangeResponse.parseFrom(bytes)).getCount() > 0);
    }

    /** Compacts a keyspace at its present revision, as a client of etcd's API without a login does. Returns that revision. */
    public Future<Long> compact(int keyspace) {
        return position(keyspace)
                .map(status -> status.getHeader().getRevision())
                .compose(revision -> {
                    CompactionRequest request =
                            CompactionRequest.newBuilder().setRevision(revision).build();
                    return ask(keyspace, Method.COMPACT, request, thisStore())
                            .map(revision)
                            .recover(failed ->
                                    failed instanceof EtcdException refused && refused.error() == EtcdError.COMPACTED
                                            ? Future.succeededFuture(revision)
                                            : Future.failedFuture(failed));
                });
    }

    /** Checks the password of one of etcd's users, and returns a login. The caller throttles guesses. */
    public Future<String> authenticate(int keyspace, AuthenticateRequest request) {
        return ask(keyspace, Method.AUTHENTICATE, request, thisStore())
                .map(bytes -> read(() -> AuthenticateResponse.parseFrom(bytes)).getToken());
    }

    /** Runs a transaction as a client of etcd's API does, whose login may be empty. Returns whether its comparisons held. */
    public Future<Boolean> transact(int keyspace, TxnRequest request, String login, Caller.Listener listener) {
        Future<ByteString> response =
                ask(keyspace, Method.TXN, request, new Asker(login, store.member(), LeaderClient.NEVER_CANCELLED));
        listener.asked(request, response);
        return response.map(bytes -> read(() -> TxnResponse.parseFrom(bytes)).getSucceeded());
    }

    /** All keyspaces. */
    public Future<KeyspaceReport> report() {
        return sendOwn(EtcdRoute.REPORT, NONE, STATUS, administration::report)
                .map(bytes -> read(() -> KeyspaceReport.parseFrom(bytes)));
    }

    /** How far the leader is. */
    Future<StatusResponse> position(int keyspace) {
        return sendOwn(EtcdRoute.POSITION, keyspace, STATUS, leading -> administration.position(leading, keyspace))
                .map(bytes -> read(() -> StatusResponse.parseFrom(bytes)));
    }

    /** The encoded page of changes for the watches of this store; see {@link ChangeFeed}. */
    Future<ByteString> changes(int keyspace, ChangesRequest request) {
        return send(new EtcdProtocol.Request(EtcdRoute.CHANGES, keyspace, request, thisStore(), Optional::empty));
    }

    private Asker thisStore() {
        return new Asker("", store.member(), LeaderClient.NEVER_CANCELLED);
    }

    /** Sends a request of this store itself. */
    private Future<ByteString> sendOwn(
            String name, int keyspace, Message request, Function<Replica, Future<ByteString>> onLeader) {
        return send(new EtcdProtocol.Request(
                name, keyspace, request, thisStore(), () -> work.leading().map(onLeader)));
    }

    private Future<ByteString> send(EtcdProtocol.Request request) {
        // A lock deletes the key of a waiter because its client has gone.
        BooleanSupplier isCancelled = request.message() instanceof DeleteRangeRequest
                ? LeaderClient.NEVER_CANCELLED
                : request.asker().isGone();
        return client.send(protocol, Replicas.KEYSPACES, request, isCancelled).compose(result -> switch (result) {
            case Result.Served<Future<ByteString>> served -> served.value().recover(this::withProgress);
            case Result.Failed<Future<ByteString>>(Failure failure) ->
                Future.failedFuture(failure.etcdError().exception());
        });
    }

    /** A leader sends only the name of its error, so this store adds the progress of the migration. */
    private Future<ByteString> withProgress(Throwable failed) {
        return Future.failedFuture(
                failed instanceof EtcdException refused && refused.error() == EtcdError.JOINING
                        ? EtcdError.JOINING.exception("It is " + gate.progress(Replicas.KEYSPACES))
                        : failed);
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
}
