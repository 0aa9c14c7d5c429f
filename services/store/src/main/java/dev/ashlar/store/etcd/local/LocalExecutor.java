package dev.ashlar.store.etcd.local;

import java.util.Optional;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;

import dev.ashlar.etcd.access.Grants;
import dev.ashlar.etcd.access.LeaseRights;
import dev.ashlar.etcd.access.UserGrants;
import dev.ashlar.etcd.call.RequestMapper;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseLeasesRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Executes requests of etcd's API on the local replica: all of them on the leader, and ranges and lists of leases on
 * a follower. On event loops.
 *
 * <ol>
 *   <li>A read first passes a read barrier, so it is linearizable, and its user has the rights of now. A serializable
 *       read may see older keys and rights.
 *   <li>A write needs no barrier: see {@link CheckedWrite}.
 *   <li>In a cluster without tokens the leader checks the login of the caller, for the requests of all stores.
 *   <li>The memory of a response is reserved before it is read, or before its command enters the log: {@link ResponseMemory}.
 * </ol>
 */
@Singleton
public class LocalExecutor {
    private final Replicas replicas;
    private final Permissions permissions;
    private final Freshness freshness;
    private final LocalReads reads;
    private final LocalWrites writes;

    @Inject
    LocalExecutor(
            Replicas replicas, Permissions permissions, Freshness freshness, LocalReads reads, LocalWrites writes) {
        this.replicas = replicas;
        this.permissions = permissions;
        this.freshness = freshness;
        this.reads = reads;
        this.writes = writes;
    }

    /** The local replica if this store leads the keyspaces. */
    public Optional<Replica> leading() {
        return Optional.ofNullable(replicas.of(Replicas.KEYSPACES)).filter(Replica::leads);
    }

    /** The local replica if it can answer a request although another store leads. */
    public Optional<Replica> reading(Message request) {
        return request instanceof RangeRequest
                        || request instanceof LeaseLeasesRequest
                        || RequestMapper.isSerializable(request)
                ? Optional.ofNullable(replicas.of(Replicas.KEYSPACES)).filter(Replica::mayAnswerReads)
                : Optional.empty();
    }

    /**
     * The encoded answer. Fails with {@link EtcdError#NO_LEADER} when nothing was done because another store leads.
     *
     * @param number keyspace that the request is for
     */
    public Future<ByteString> answer(Replica replica, int number, Message request, Asker asker) {
        reads.markActive(number);
        Optional<KeyspaceCommand.Builder> command = RequestMapper.command(request);
        if (command.isPresent()) {
            KeyspaceCommand.Builder write = command.get().setKeyspace(number);
            return CheckedWrite.submit(
                    () -> replica.isMigrated() ? replica.group().servingTerm() : 0,
                    () -> freshness.confirmed(replica, number),
                    () -> permitted(replica, number, request, asker.login()).map(permitted -> {
                        writes.admit(replica, write);
                        return permitted;
                    }),
                    term -> writes.change(replica, write, term, asker));
        }
        return freshness
                .forRead(replica, number, request)
                .compose(fresh -> permitted(replica, number, request, asker.login()))
                .compose(permitted -> reads.read(replica, number, request, asker));
    }

    /** Like {@link #answer}, for a read that also waits for its turn. Its read barrier begins at once. */
    public Future<ByteString> read(Replica replica, int number, RangeRequest request, Asker asker, Future<Void> turn) {
        reads.markActive(number);
        return freshness
                .forRead(replica, number, request)
                .compose(fresh -> turn)
                .compose(now -> permitted(replica, number, request, asker.login()))
                .compose(permitted -> reads.read(replica, number, request, asker));
    }

    /** The encoded answer to a range request with its first keys. */
    public Future<ByteString> part(Replica replica, int number, RangeRequest request, Asker asker) {
        reads.markActive(number);
        return freshness
                .forRead(replica, number, request)
                .compose(fresh -> permitted(replica, number, request, asker.login()))
                .compose(permitted -> reads.scan(replica, number, asker, keyspace -> keyspace.part(request)));
    }

    private Future<Void> permitted(Replica replica, int number, Message request, String login) {
        Seen keyspace = replica.kv().keyspaces().get(number).orElseThrow(EtcdError.NO_KEYSPACE::exception);

        if (permissions.areNeeded()) {
            return Future.succeededFuture(); // The store that was asked has checked the token.
        }
        Grants grants = UserGrants.permit(
                keyspace.auth(), request, permissions.renewed(keyspace.auth(), login), System.currentTimeMillis());
        return LeaseRights.check(grants, request, keys -> reads.lease(replica, number, keys));
    }
}
