package dev.ashlar.store.etcd;

import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.Message;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.common.Limits;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.etcd.access.Grants;
import dev.ashlar.etcd.access.LeaseRights;
import dev.ashlar.etcd.access.UserGrants;
import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.call.RequestMapper;
import dev.ashlar.etcd.load.Load;
import dev.ashlar.etcd.proto.AuthenticateRequest;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CopyStep;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceReport;
import dev.ashlar.etcd.proto.KeyspaceState;
import dev.ashlar.etcd.proto.LeaseRevokeResponse;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveResponse;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.etcd.state.Applied;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.EtcdException;
import dev.ashlar.etcd.state.Keyspace;
import dev.ashlar.etcd.state.Keyspaces;
import dev.ashlar.etcd.state.MvccKeyspace;
import dev.ashlar.raft.Command;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.keyspace.KeyspaceReader;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;
import dev.ashlar.store.kv.KeyTableStatus;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Executes requests of etcd's API on the local replica: all of them on the leader, and ranges on a follower. On event loops.
 *
 * <ol>
 *   <li>Before anything else a leader makes sure that it still leads and has applied everything: at once with a lease,
 *       otherwise after a majority has confirmed it. A follower asks the leader how far it must be. So reads are
 *       linearizable, and users have the rights of now. A serializable read may see older keys and rights.
 *   <li>In a cluster without tokens the leader checks the login of the caller, for the requests of all stores.
 *   <li>The memory of a response is reserved before it is read, or before its command enters the log: {@link ResponseMemory}.
 * </ol>
 */
@Singleton
class LocalExecutor {
    private static final Logger LOG = Logger.getLogger(LocalExecutor.class);

    /** Threads for reads that may take long. */
    private static final int LONG_READS_MAX = 2;

    private final Vertx vertx;
    private final ClusterMap map;
    private final Replicas replicas;
    private final ThisStore store;
    private final Permissions permissions;
    private final Budget budget;
    private final LeaseLimit leases = new LeaseLimit(Limits.LEASES_MAX, System::nanoTime);
    private final FairExecutor longReads;
    /** Checks of passwords, which take long on purpose. */
    private final FairExecutor logins;

    /** Keep-alives may wait for these reads, so they must not queue behind long ones. */
    private final FairExecutor leaseReads;

    private volatile boolean isDefaultNeeded;

    @Inject
    LocalExecutor(
            Vertx vertx,
            StoreConfig config,
            StoreMemory memory,
            ClusterMap map,
            Replicas replicas,
            ThisStore store,
            Permissions permissions) {
        this.vertx = vertx;
        this.isDefaultNeeded = config.etcdPort() != 0;
        this.map = map;
        this.budget = memory.budget();
        this.replicas = replicas;
        this.store = store;
        this.permissions = permissions;
        this.longReads = new FairExecutor(vertx, "keyspace-reads-", LONG_READS_MAX);
        this.leaseReads = new FairExecutor(vertx, "keyspace-leases-", 1);
        this.logins = new FairExecutor(vertx, "keyspace-logins-", 1);
    }

    /** The local replica if this store leads the keyspaces. */
    Optional<Replica> leading() {
        return Optional.ofNullable(replicas.of(Replicas.KEYSPACES)).filter(Replica::leads);
    }

    /** The local replica if it can answer a request although another store leads. */
    Optional<Replica> reading(Message request) {
        return request instanceof RangeRequest || RequestMapper.isSerializable(request)
                ? Optional.ofNullable(replicas.of(Replicas.KEYSPACES))
                        .filter(replica ->
                                replica.mayAnswerReads() && apart(replica).isEmpty())
                : Optional.empty();
    }

    /**
     * Whether this store, as leader at data format 3, has to do a {@link KeysJoin}. Each write costs more after that, so it waits
     * until the keyspace is needed: this store serves it, another one has sent a request, or a backup has filled it.
     */
    boolean isJoinDue(Replica replica) {
        return apart(replica)
                .filter(keyspace -> replicas.format() < KeyTableStatus.FORMAT
                        && !replica.kv().keyTable().exists())
                .filter(keyspace -> isDefaultNeeded || keyspace.revision() > Keyspace.FIRST_REVISION)
                .isPresent();
    }

    /** The keyspace {@code default}, while it should have the keys of {@code /v1/kv} and does not. */
    private Optional<Seen> apart(Replica replica) {
        return map.shards() == 1 && replicas.format() >= KeyspaceSubmission.FORMAT
                ? replica.kv().keyspaces().get(Keyspaces.DEFAULT).filter(Seen::canBeJoined)
                : Optional.empty();
    }

    /**
     * The encoded answer. Fails with {@link EtcdError#NO_LEADER} when nothing was done because another store leads.
     *
     * @param number keyspace that the request is for
     */
    Future<byte[]> answer(Replica replica, int number, Message request, Asker asker) {
        if (replicas.format() < KeyspaceSubmission.FORMAT) {
            return Future.failedFuture(EtcdError.NOT_FINALIZED.exception());
        }
        return freshEnough(replica, number, request)
                .compose(fresh -> permitted(replica, number, request, asker.login()))
                .compose(permitted -> {
                    Optional<KeyspaceCommand.Builder> command = RequestMapper.command(request);
                    return command.isPresent()
                            ? change(replica, command.get().setKeyspace(number), asker)
                            : read(replica, number, request, asker);
                });
    }

    private byte[] encoded(Applied answer, Asker asker) {
        ResponseHeader header = store.header(answer.revision()).toBuilder()
                .setMemberId(asker.member())
                .build();
        return Answers.encode(header, answer.answer());
    }

    /** The encoded answer to a range request with its first keys. */
    Future<byte[]> part(Replica replica, int number, RangeRequest request, Asker asker) {
        if (replicas.format() < KeyspaceSubmission.FORMAT) {
            return Future.failedFuture(EtcdError.NOT_FINALIZED.exception());
        }
        return freshEnough(replica, number, request)
                .compose(fresh -> permitted(replica, number, request, asker.login()))
                .compose(permitted -> read(longReads, replica, number, asker, keyspace -> keyspace.part(request)));
    }

    /** Applies a command of a store, or of an administrator of the cluster, so that no login is needed. */
    Future<byte[]> apply(Replica replica, KeyspaceCommand command) {
        if (!command.hasCreation() && !command.hasDeletion() && !command.hasRestoration() && !command.hasJoining()) {
            return Future.failedFuture(EtcdError.NOT_A_REQUEST.exception());
        }
        if (command.getRestoration().hasCopy() && !replica.kv().keyTable().exists()) {
            // The rules of data format 3 would take the step for the first part of a backup.
            return Future.failedFuture(EtcdError.NO_KEY_TABLE.exception());
        }
        return replicas.format() < KeyspaceSubmission.FORMAT
                ? Future.failedFuture(EtcdError.NOT_FINALIZED.exception())
                : confirmed(replica)
                        .compose(leads -> submit(replica, command.toBuilder()))
                        .map(applied -> applied.answer().toByteArray());
    }

    /** An encoded {@code CopyStatus} with the next keys of a copy in progress, for an administrator of the cluster. */
    Future<byte[]> copied(Replica replica, int number, CopyStep read, Asker asker) {
        return confirmed(replica)
                .compose(
                        leads -> read(longReads, replica, number, asker, keyspace -> keyspace.copied(read.getAfter())));
    }

    /** An encoded {@link KeyspaceReport} of all keyspaces. */
    Future<byte[]> report(Replica replica) {
        if (replicas.format() < KeyspaceSubmission.FORMAT) {
            return Future.failedFuture(EtcdError.NOT_FINALIZED.exception());
        }
        return confirmed(replica).map(leads -> {
            VisibleKeyspaces keyspaces = replica.kv().keyspaces();
            KeyspaceReport.Builder report =
                    KeyspaceReport.newBuilder().setRaftTerm(store.header(0).getRaftTerm());
            for (KeyspaceEntry entry : keyspaces.byName().values()) {
                keyspaces
                        .get(entry.getNumber())
                        .ifPresent(seen -> report.addKeyspaces(KeyspaceState.newBuilder()
                                .setName(entry.getName())
                                .setNumber(entry.getNumber())
                                .setQuotaBytes(entry.getQuotaBytes())
                                .setRequestsPerS(Load.requestsPerS(entry))
                                .setRevision(seen.revision())
                                .setBytes(seen.bytes())));
            }
            return report.build().toByteArray();
        });
    }

    /**
     * An encoded {@link StatusResponse} with the revision and the last entry of the log that this store has applied: all
     * changes that were acknowledged before are in them. It tells no keys, so nobody needs a login.
     */
    Future<byte[]> position(Replica replica, int number) {
        if (replicas.format() < KeyspaceSubmission.FORMAT) {
            return Future.failedFuture(EtcdError.NOT_FINALIZED.exception());
        }
        return confirmed(replica).map(leads -> StatusResponse.newBuilder()
                .setRaftAppliedIndex(replica.kv().keyspaces().index())
                .setHeader(store.header(seen(replica, number).revision()))
                .build()
                .toByteArray());
    }

    private static Seen seen(Replica replica, int number) {
        return replica.kv().keyspaces().get(number).orElseThrow(EtcdError.NO_KEYSPACE::exception);
    }

    private Future<Void> permitted(Replica replica, int number, Message request, String login) {
        Seen keyspace = seen(replica, number);
        if (number == Keyspaces.DEFAULT && apart(replica).isPresent()) {
            isDefaultNeeded = true;
            throw EtcdError.JOINING.exception();
        }
        if (permissions.areNeeded()) {
            return Future.succeededFuture(); // The store that was asked has checked the token.
        }
        Grants grants = UserGrants.permit(
                keyspace.auth(), request, permissions.renewed(keyspace.auth(), login), System.currentTimeMillis());
        return LeaseRights.check(grants, request, keys -> leaseReads
                .run(
                        number,
                        () -> readBlocking(
                                replica, number, leases -> RequestMapper.read(leases, keys, replica.nowMs())))
                .map(lease -> (LeaseTimeToLiveResponse) lease.answer()));
    }

    /** Admits a client's command, and submits it once the budget has room for its response. */
    private Future<byte[]> change(Replica replica, KeyspaceCommand.Builder command, Asker asker) {
        int number = command.getKeyspace();
        if (command.hasLeaseGrant()) {
            leases.admit(
                    number,
                    () -> longReads.run(
                            number, () -> readBlocking(replica, number, all -> all.leaseCount(Limits.LEASES_MAX))));
        }
        try {
            return ResponseMemory.ofCommand(
                    budget.account(number),
                    replica.kv().responseBytes(command.build()),
                    !asker.isBatched(),
                    () -> submit(replica, command)
                            .compose(applied -> finished(replica, number, applied))
                            .map(applied -> encoded(applied, asker)));
        } catch (IOException unreadable) {
            return Future.failedFuture(failure(unreadable));
        }
    }

    /**
     * Continues the revocation of a large lease until all its keys are gone. The lease has ended by then, so every failure is an
     * unknown outcome; the next leader deletes the rest.
     */
    private Future<Applied> finished(Replica replica, int number, Applied applied) {
        if (!MvccKeyspace.isUnfinished(applied)) {
            return Future.succeededFuture(applied);
        }
        return submit(
                        replica,
                        KeyspaceCommand.newBuilder().setKeyspace(number).setCleaning(Cleaning.getDefaultInstance()))
                .recover(failed -> Future.failedFuture(EtcdError.TIMEOUT.exception()))
                .compose(step -> finished(replica, number, step))
                .map(last -> new Applied(LeaseRevokeResponse.getDefaultInstance(), last.revision()));
    }

    private Future<Applied> submit(Replica replica, KeyspaceCommand.Builder command) {
        Promise<Applied> answer = Promise.promise();
        Context context = vertx.getOrCreateContext();
        long deadline = vertx.setTimer(Limits.WRITE_TIMEOUT_MS, late -> answer.tryFail(EtcdError.TIMEOUT.exception()));
        replica.group()
                .submit(KeyspaceSubmission.of(
                        replica.kv(), command.setStampMs(replica.nowMs()).build(), new KeyspaceSubmission.Callback() {
                            @Override
                            public void applied(Applied applied) {
                                context.runOnContext(now -> answer.tryComplete(applied));
                            }

                            @Override
                            public void refused(EtcdException error) {
                                context.runOnContext(now -> answer.tryFail(error));
                            }

                            @Override
                            public void failed(Command.Failure failure) {
                                context.runOnContext(now -> answer.tryFail(Failure.of(replica.shard(), failure)
                                        .etcdError()
                                        .exception()));
                            }
                        }));
        return answer.future().onComplete(done -> vertx.cancelTimer(deadline));
    }

    /** Completes when the replica may serve a request. */
    private Future<Void> freshEnough(Replica replica, int number, Message request) {
        if (!RequestMapper.isSerializable(request)) {
            return confirmed(replica);
        }
        BooleanSupplier canServe = () -> !replica.stopped()
                && replica.kv()
                        .keyspaces()
                        .get(number)
                        .filter(keyspace -> keyspace.revision() >= RequestMapper.revisionNeeded(request))
                        .isPresent();
        return SerializableRead.ready(replica.leads(), canServe, () -> confirmed(replica));
    }

    private Future<Void> confirmed(Replica replica) {
        if (replica.group().leaseValid()) {
            return Future.succeededFuture();
        }
        Promise<Void> confirmed = Promise.promise();
        Context context = vertx.getOrCreateContext();
        replica.group()
                .readBarrier(
                        () -> context.runOnContext(now -> confirmed.tryComplete()),
                        failure -> context.runOnContext(now -> confirmed.tryFail(EtcdError.NO_LEADER.exception())));
        return confirmed.future();
    }

    private Future<byte[]> read(Replica replica, int number, Message request, Asker asker) {
        if (request instanceof RangeRequest range && range.getRangeEnd().isEmpty() && range.getRevision() <= 0) {
            return ResponseMemory.ofRead(budget.account(number), !asker.isBatched(), memory -> {
                Applied found = readKey(replica, number, range);
                ResponseMemory.fit(memory, found.answer().getSerializedSize());
                return Future.succeededFuture(encoded(found, asker));
            });
        }
        FairExecutor threads =
                switch (request) {
                    case AuthenticateRequest _ -> logins;
                    case LeaseTimeToLiveRequest _ -> leaseReads;
                    default -> longReads;
                };
        return read(
                threads, replica, number, asker, keyspace -> RequestMapper.read(keyspace, request, replica.nowMs()));
    }

    private Future<byte[]> read(
            FairExecutor threads, Replica replica, int number, Asker asker, KeyspaceReader.Read<Applied> read) {
        return ResponseMemory.ofRead(
                budget.account(number),
                !asker.isBatched(),
                memory -> threads.run(number, () -> {
                    if (asker.isGone().getAsBoolean()) {
                        throw EtcdError.TIMEOUT.exception();
                    }
                    Applied found = readBlocking(
                            replica,
                            number,
                            keyspace -> read.from(keyspace.until(asker.isGone()).within(memory)));
                    byte[] response = encoded(found, asker);
                    memory.resize(Math.min(memory.amount(), 2L * response.length));
                    return response;
                }));
    }

    private static Applied readKey(Replica replica, int number, RangeRequest request) {
        try {
            return replica.kv().readKey(number, request);
        } catch (IOException unreadable) {
            throw failure(unreadable);
        }
    }

    private static <T> T readBlocking(Replica replica, int number, KeyspaceReader.Read<T> read) {
        try {
            return replica.kv().readKeyspace(number, read);
        } catch (IOException unreadable) {
            throw failure(unreadable);
        }
    }

    private static EtcdException failure(IOException unreadable) {
        LOG.errorf("the keyspaces cannot be read: %s", unreadable.getMessage());
        return EtcdError.UNREADABLE.exception();
    }
}
