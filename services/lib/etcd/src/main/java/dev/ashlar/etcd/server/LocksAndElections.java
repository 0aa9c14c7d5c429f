package dev.ashlar.etcd.server;

import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;

import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.CampaignRequest;
import dev.ashlar.etcd.proto.CampaignResponse;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.LeaderKey;
import dev.ashlar.etcd.proto.LeaderRequest;
import dev.ashlar.etcd.proto.LeaderResponse;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseGrantResponse;
import dev.ashlar.etcd.proto.LockRequest;
import dev.ashlar.etcd.proto.LockResponse;
import dev.ashlar.etcd.proto.ProclaimRequest;
import dev.ashlar.etcd.proto.ProclaimResponse;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeRequest.SortOrder;
import dev.ashlar.etcd.proto.RangeRequest.SortTarget;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.ResignRequest;
import dev.ashlar.etcd.proto.ResignResponse;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;
import dev.ashlar.etcd.proto.UnlockRequest;
import dev.ashlar.etcd.proto.UnlockResponse;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.mvcc.EtcdError;

/**
 * Locks and elections of etcd's API, which are queues of keys: {@code NAME/LEASE}. The oldest key holds the lock or is the
 * leader, and the others wait until every older one is gone. The clients' libraries use the same keys, so both kinds of
 * holders exclude each other. Belongs to one call, whose caller must have the rights for the keys.
 */
final class LocksAndElections {
    /** Time to live of the lease for a caller that brings none, as in etcd. */
    private static final long TTL_S = 60;

    private static final ByteString SLASH = ByteString.copyFromUtf8("/");
    private static final ByteString AFTER_SLASH = ByteString.copyFromUtf8("0");

    private record Place(ByteString key, long lease, long revision) {}

    private final SubCalls calls;

    LocksAndElections(SubCalls calls) {
        this.calls = calls;
    }

    Future<ByteString> answer(Message request) {
        return switch (request) {
            case LockRequest lock ->
                enter(lock.getName(), lock.getLease(), Optional.empty())
                        .compose(place -> calls.answered(
                                LockResponse.newBuilder().setKey(place.key()).build()));
            case UnlockRequest unlock ->
                calls.ask(
                                Method.DELETE_RANGE,
                                DeleteRangeRequest.newBuilder()
                                        .setKey(unlock.getKey())
                                        .build())
                        .compose(deleted -> calls.answered(UnlockResponse.getDefaultInstance()));
            case CampaignRequest campaign ->
                enter(campaign.getName(), campaign.getLease(), Optional.of(campaign.getValue()))
                        .compose(place -> calls.answered(CampaignResponse.newBuilder()
                                .setLeader(LeaderKey.newBuilder()
                                        .setName(campaign.getName())
                                        .setKey(place.key())
                                        .setRev(place.revision())
                                        .setLease(place.lease()))
                                .build()));
            case LeaderRequest leader -> leader(leader);
            case ProclaimRequest proclaim -> proclaim(proclaim);
            case ResignRequest resign -> resign(resign);
            default -> Future.failedFuture(EtcdError.NOT_SERVED.exception());
        };
    }

    // ---- Places in a queue

    /** @param value of a candidate, which replaces that of its earlier campaign; empty for a lock */
    private Future<Place> enter(ByteString name, long lease, Optional<ByteString> value) {
        if (lease == 0) {
            return calls.ask(
                            Method.LEASE_GRANT,
                            Leases.withId(
                                    LeaseGrantRequest.newBuilder().setTTL(TTL_S).build()))
                    .compose(granted -> enter(name, ((LeaseGrantResponse) granted).getID(), value));
        }
        ByteString key = name.concat(SLASH).concat(ByteString.copyFromUtf8(Long.toHexString(lease)));
        PutRequest put = PutRequest.newBuilder()
                .setKey(key)
                .setValue(value.orElse(ByteString.EMPTY))
                .setLease(lease)
                .build();
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.CREATE))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                .build();
        return calls.ask(Method.TXN, txn).compose(answer -> {
            TxnResponse entered = (TxnResponse) answer;
            long revision = entered.getSucceeded()
                    ? entered.getHeader().getRevision()
                    : entered.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
            boolean hasOldValue = !entered.getSucceeded()
                    && value.isPresent()
                    && !entered.getResponses(0)
                            .getResponseRange()
                            .getKvs(0)
                            .getValue()
                            .equals(value.get());
            Future<?> proclaimed = hasOldValue
                    ? asLeader(
                            LeaderKey.newBuilder().setKey(key).setRev(revision).build(),
                            RequestOp.newBuilder().setRequestPut(put).build())
                    : Future.succeededFuture();
            return proclaimed
                    .compose(stored -> awaitTurn(name, revision))
                    .compose(first -> stillThere(key, revision))
                    .recover(left -> calls.ask(
                                    Method.DELETE_RANGE,
                                    DeleteRangeRequest.newBuilder().setKey(key).build())
                            .transform(deleted -> Future.failedFuture(left)))
                    .map(first -> new Place(key, lease, revision));
        });
    }

    /** The lease may have ended during the wait, and the key with it. */
    private Future<Void> stillThere(ByteString key, long revision) {
        return calls.ask(Method.RANGE, RangeRequest.newBuilder().setKey(key).build())
                .compose(answer -> {
                    boolean same = ((RangeResponse) answer)
                            .getKvsList().stream().anyMatch(found -> found.getCreateRevision() == revision);
                    return same ? Future.succeededFuture() : Future.failedFuture(EtcdError.SESSION_EXPIRED.exception());
                });
    }

    /** Waits until no key of the queue is older than a revision. Fails when the caller has gone. */
    private Future<Void> awaitTurn(ByteString name, long revision) {
        RangeRequest before = all(name)
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.DESCEND)
                .setMaxCreateRevision(revision - 1)
                .setLimit(1)
                .build();
        return calls.ask(Method.RANGE, before).compose(answer -> {
            RangeResponse older = (RangeResponse) answer;
            if (older.getKvsCount() == 0) {
                return Future.succeededFuture();
            }
            return awaitDeletion(older.getKvs(0).getKey(), older.getHeader().getRevision() + 1)
                    .compose(deleted -> awaitTurn(name, revision));
        });
    }

    private Future<Void> awaitDeletion(ByteString key, long from) {
        // After a compaction the queue itself tells what has happened.
        return calls.watch(
                WatchCreateRequest.newBuilder().setKey(key).setStartRevision(from),
                event -> event.getType() == Event.EventType.DELETE);
    }

    /** First key that a place in a queue can have. */
    static ByteString begin(ByteString name) {
        return name.concat(SLASH);
    }

    /** First key above those of a queue. */
    static ByteString end(ByteString name) {
        return name.concat(AFTER_SLASH);
    }

    /** The question for the holder of a lock, or for the leader of an election. */
    static RangeRequest oldest(ByteString name) {
        return all(name)
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.ASCEND)
                .setLimit(1)
                .build();
    }

    private static RangeRequest.Builder all(ByteString name) {
        return RangeRequest.newBuilder().setKey(begin(name)).setRangeEnd(end(name));
    }

    // ---- Elections

    private Future<ByteString> leader(LeaderRequest request) {
        return calls.ask(Method.RANGE, oldest(request.getName())).compose(answer -> {
            Optional<KeyValue> first =
                    ((RangeResponse) answer).getKvsList().stream().findFirst();
            return first.isEmpty()
                    ? Future.failedFuture(EtcdError.NO_ELECTED.exception())
                    : calls.answered(
                            LeaderResponse.newBuilder().setKv(first.get()).build());
        });
    }

    private Future<ByteString> proclaim(ProclaimRequest request) {
        LeaderKey leader = request.getLeader();
        RequestOp put = RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder()
                        .setKey(leader.getKey())
                        .setValue(request.getValue())
                        .setLease(leader.getLease()))
                .build();
        return asLeader(leader, put)
                .compose(succeeded -> succeeded
                        ? calls.answered(ProclaimResponse.getDefaultInstance())
                        : Future.failedFuture(EtcdError.NOT_ELECTED.exception()));
    }

    private Future<ByteString> resign(ResignRequest request) {
        LeaderKey leader = request.getLeader();
        RequestOp delete = RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(leader.getKey()))
                .build();
        // Who is no leader has nothing to resign from.
        return asLeader(leader, delete).compose(done -> calls.answered(ResignResponse.getDefaultInstance()));
    }

    private Future<Boolean> asLeader(LeaderKey leader, RequestOp step) {
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(leader.getKey())
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setCreateRevision(leader.getRev()))
                .addSuccess(step)
                .build();
        return calls.ask(Method.TXN, txn).map(answer -> ((TxnResponse) answer).getSucceeded());
    }
}
