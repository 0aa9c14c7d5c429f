package dev.ashlar.etcd.access;

import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import dev.ashlar.etcd.proto.AlarmRequest;
import dev.ashlar.etcd.proto.AuthStatusRequest;
import dev.ashlar.etcd.proto.AuthenticateRequest;
import dev.ashlar.etcd.proto.CampaignRequest;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.HealthCheckRequest;
import dev.ashlar.etcd.proto.LeaderRequest;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseLeasesRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.LockRequest;
import dev.ashlar.etcd.proto.MemberListRequest;
import dev.ashlar.etcd.proto.ProclaimRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.ResignRequest;
import dev.ashlar.etcd.proto.StatusRequest;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.UnlockRequest;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.mvcc.KeyRange;

/**
 * Rights that a request needs.
 *
 * <ol>
 *   <li>Keys: to read or write all keys of each range. Previous values are reads.
 *   <li>To grant, renew or revoke a lease: {@link Grants#mayHoldLeases}, and the {@link LeaseRights}.
 *   <li>To look at leases, members, alarms and the status: none beside a valid login.
 *   <li>Everything else needs an administrator.
 * </ol>
 */
public final class Rights {
    private static final ByteString SLASH = ByteString.copyFromUtf8("/");
    private static final ByteString AFTER_SLASH = ByteString.copyFromUtf8("0");

    private Rights() {}

    /** Whether a request needs a login where there are logins. */
    public static boolean needsLogin(Message request) {
        return switch (request) {
            case AuthenticateRequest login -> false;
            case AuthStatusRequest status -> false;
            case HealthCheckRequest health -> false;
            default -> true;
        };
    }

    public static boolean permits(Grants grants, Message request) {
        if (grants.isAdmin()) {
            return true;
        }
        return switch (request) {
            case RangeRequest range -> grants.mayRead(range(range.getKey(), range.getRangeEnd()));
            case PutRequest put ->
                grants.mayWrite(one(put.getKey())) && (!put.getPrevKv() || grants.mayRead(one(put.getKey())));
            case DeleteRangeRequest delete -> {
                KeyRange range = range(delete.getKey(), delete.getRangeEnd());
                yield grants.mayWrite(range) && (!delete.getPrevKv() || grants.mayRead(range));
            }
            case TxnRequest txn ->
                txn.getCompareList().stream().allMatch(compare -> permits(grants, compare))
                        && steps(grants, txn.getSuccessList())
                        && steps(grants, txn.getFailureList());
            case WatchRequest watch ->
                !watch.hasCreateRequest()
                        || grants.mayRead(range(
                                watch.getCreateRequest().getKey(),
                                watch.getCreateRequest().getRangeEnd()));
            case LockRequest lock -> grants.mayWrite(queue(lock.getName()));
            case UnlockRequest unlock -> grants.mayWrite(one(unlock.getKey()));
            case CampaignRequest campaign -> grants.mayWrite(queue(campaign.getName()));
            case LeaderRequest leader -> grants.mayRead(queue(leader.getName()));
            case ProclaimRequest proclaim ->
                grants.mayWrite(one(proclaim.getLeader().getKey()));
            case ResignRequest resign -> grants.mayWrite(one(resign.getLeader().getKey()));
            case LeaseGrantRequest grant -> grants.mayHoldLeases();
            case LeaseKeepAliveRequest alive -> grants.mayHoldLeases();
            case LeaseRevokeRequest revoke -> grants.mayHoldLeases();
            case LeaseTimeToLiveRequest left -> true;
            case LeaseLeasesRequest all -> true;
            case MemberListRequest members -> true;
            case StatusRequest status -> true;
            case AlarmRequest alarms -> alarms.getAction() == AlarmRequest.AlarmAction.GET;
            default -> false;
        };
    }

    private static boolean permits(Grants grants, Compare compare) {
        return grants.mayRead(range(compare.getKey(), compare.getRangeEnd()));
    }

    private static boolean steps(Grants grants, List<RequestOp> steps) {
        return steps.stream().allMatch(step -> switch (step.getRequestCase()) {
            case REQUEST_RANGE -> permits(grants, step.getRequestRange());
            case REQUEST_PUT -> permits(grants, step.getRequestPut());
            case REQUEST_DELETE_RANGE -> permits(grants, step.getRequestDeleteRange());
            case REQUEST_TXN -> permits(grants, step.getRequestTxn());
            case REQUEST_NOT_SET -> true;
        });
    }

    /** Keys of a lock or an election. */
    private static KeyRange queue(ByteString name) {
        return range(name.concat(SLASH), name.concat(AFTER_SLASH));
    }

    private static KeyRange one(ByteString key) {
        return new KeyRange(key, ByteString.EMPTY);
    }

    private static KeyRange range(ByteString key, ByteString end) {
        return new KeyRange(key, end);
    }
}
