package dev.ashlar.etcd.access;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;

import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveResponse;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.KeyRange;

/**
 * Rights that depend on the keys of a lease. To revoke a lease or attach a key to it, a caller must be allowed to write all its
 * keys. To list them, it must be allowed to read them. A keep-alive is not checked here: the read could wait behind long lists
 * until the lease has expired.
 */
public final class LeaseRights {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final KeyRange ALL_KEYS = new KeyRange(ZERO, ZERO);

    private LeaseRights() {}

    /** Whether {@link #check} can refuse a request. */
    public static boolean applyTo(Message request) {
        return leasesOf(request).findAny().isPresent();
    }

    /**
     * Fails with {@link EtcdError#PERMISSION_DENIED} if the keys of a lease forbid a request.
     *
     * @param read reads the keys of a lease; not called for a caller who has the right on all keys
     */
    public static Future<Void> check(
            Grants grants, Message request, Function<LeaseTimeToLiveRequest, Future<LeaseTimeToLiveResponse>> read) {
        Predicate<KeyRange> may = request instanceof LeaseTimeToLiveRequest ? grants::mayRead : grants::mayWrite;
        if (grants.isAdmin() || may.test(ALL_KEYS)) {
            return Future.succeededFuture();
        }
        List<Long> leases = leasesOf(request).distinct().boxed().toList();
        return checkFrom(0, leases, may, read);
    }

    /** Reads one lease after the other, since each may have many keys. */
    private static Future<Void> checkFrom(
            int index,
            List<Long> leases,
            Predicate<KeyRange> may,
            Function<LeaseTimeToLiveRequest, Future<LeaseTimeToLiveResponse>> read) {
        if (index == leases.size()) {
            return Future.succeededFuture();
        }
        return read.apply(LeaseTimeToLiveRequest.newBuilder()
                        .setID(leases.get(index))
                        .setKeys(true)
                        .build())
                .compose(lease ->
                        lease.getKeysList().stream().allMatch(key -> may.test(new KeyRange(key, ByteString.EMPTY)))
                                ? checkFrom(index + 1, leases, may, read)
                                : Future.failedFuture(EtcdError.PERMISSION_DENIED.exception()));
    }

    private static LongStream leasesOf(Message request) {
        return switch (request) {
            case PutRequest put when put.getLease() != 0 -> LongStream.of(put.getLease());
            case TxnRequest txn ->
                Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .flatMapToLong(
                                step -> leasesOf(step.hasRequestTxn() ? step.getRequestTxn() : step.getRequestPut()));
            case LeaseRevokeRequest revoke -> LongStream.of(revoke.getID());
            case LeaseTimeToLiveRequest left when left.getKeys() -> LongStream.of(left.getID());
            default -> LongStream.empty();
        };
    }
}
