package dev.ashlar.store.etcd.adapter;

import java.util.Optional;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.vertx.core.Future;
import io.vertx.core.Promise;

import dev.ashlar.common.admission.Load;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.feed.ChangePages;
import dev.ashlar.etcd.load.EtcdLoad;
import dev.ashlar.etcd.proto.ChangesRequest;
import dev.ashlar.mvcc.ChangeQuery;
import dev.ashlar.mvcc.Changes;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.ForwardedChanges;
import dev.ashlar.store.api.StoreAdmission;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.etcd.local.LocalKeyspaces;
import dev.ashlar.store.etcd.local.Permissions;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;

/**
 * Source of the changes for etcd's watches: the local replica, or the leader while the replica is missing, behind or damaged.
 * Also the leader's side of that. On event loops.
 */
@Singleton
class ChangeFeed {
    private final LocalKeyspaces local;
    private final LeaderCalls leader;
    private final Permissions permissions;
    private final Load load;

    @Inject
    ChangeFeed(
            LocalKeyspaces local,
            LeaderCalls leader,
            Permissions permissions,
            StoreMemory memory,
            StoreAdmission admission) {
        this.local = local;
        this.leader = leader;
        this.permissions = permissions;
        this.load = EtcdLoad.ofStore(memory.budget(), admission.limits());
    }

    /** Reads a page, for which the caller has reserved memory. */
    Future<Changes> read(int number, ChangeQuery query) {
        Optional<Seen> seen = local.seen(number);
        if (seen.isEmpty()) {
            return fromLeader(number, query);
        }
        boolean isIntact =
                local.replica().filter(here -> here.kv().damage().isEmpty()).isPresent();
        if (isIntact && (local.isSettled() || seen.get().revision() >= query.revision())) {
            return local.changes(number, query);
        }
        return fromLeader(number, query).recover(cause -> {
            if (!(cause instanceof EtcdException refused)) {
                return Future.failedFuture(cause);
            }
            if (refused.error() != EtcdError.NO_REPLICA) {
                return Future.failedFuture(EtcdError.NO_LEADER.exception()); // The watch tries again.
            }
            return isIntact ? afterCatchUp(number, query) : Future.failedFuture(cause);
        });
    }

    private Future<Changes> fromLeader(int number, ChangeQuery query) {
        return leader.changes(number, ForwardedChanges.request(query))
                .map(response -> ForwardedChanges.page(response.toByteArray()));
    }

    /** For a keyspace with etcd's users, whose changes the leader does not pass on. */
    private Future<Changes> afterCatchUp(int number, ChangeQuery query) {
        return leader.position(number)
                .compose(position -> local.appliedForWatch(position.getRaftAppliedIndex()))
                .compose(applied -> local.changes(number, query));
    }

    /** Fails when the leader passes no changes of a keyspace to other stores. */
    Future<Void> checkServed(int number, long newest) {
        return fromLeader(number, new ChangeQuery(newest + 1, 0, false, 1, true))
                .mapEmpty();
    }

    /** The encoded response to another store's {@link ChangesRequest}. Its memory is reserved until the listeners return. */
    Future<ByteString> serve(int number, byte[] body) {
        Optional<Seen> seen = local.seen(number);
        if (seen.isEmpty()) {
            return Future.failedFuture((local.isSettled() ? EtcdError.NO_KEYSPACE : EtcdError.NO_LEADER).exception());
        }
        if (!permissions.areNeeded() && seen.get().auth().getEnabled()) {
            // Only a replica of its own tells a store what users may see.
            return Future.failedFuture(EtcdError.NO_REPLICA.exception());
        }
        try {
            Promise<ByteString> response = Promise.promise();
            serve(number, ChangesRequest.parseFrom(body), response);
            return response.future();
        } catch (InvalidProtocolBufferException broken) {
            return Future.failedFuture(EtcdError.NOT_A_REQUEST.exception());
        }
    }

    private void serve(int number, ChangesRequest request, Promise<ByteString> response) {
        int bytesMax = Math.clamp(request.getBytesMax(), 1, ChangePages.PAGE_BYTES);
        boolean isSmall = request.getStrict() && bytesMax <= ChangePages.SMALL_PAGE_BYTES;
        ChangeQuery query = new ChangeQuery(
                request.getRevision(),
                request.getChange(),
                request.getPrevKv(),
                bytesMax,
                request.getStrict(),
                request.getContentTypes());
        EtcdLoad.reserve(
                        load.ofKeyspace(number),
                        Resource.RESPONSE_BYTES,
                        isSmall ? Budget.SMALL_BYTES : ChangePages.PAGE_RESERVED_BYTES,
                        Promise.<Void>promise().future())
                .onFailure(response::fail)
                .onSuccess(memory -> local.changes(number, query)
                        .map(page -> UnsafeByteOperations.unsafeWrap(ForwardedChanges.response(page)))
                        .onComplete(encoded -> {
                            try (memory) {
                                response.handle(encoded);
                            }
                        }));
    }
}
