package dev.ashlar.bench.grpc;

import java.io.IOException;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;

import dev.ashlar.bench.load.Client;
import dev.ashlar.bench.load.Payload;
import dev.ashlar.bench.load.Workload;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;

/** The gRPC calls that make up the benchmark operations of one workload. Shared by all connections. */
record Calls(Payload payload, Workload workload) {
    private static final String RANGE = "/etcdserverpb.KV/Range";
    private static final String PUT = "/etcdserverpb.KV/Put";
    private static final String TXN = "/etcdserverpb.KV/Txn";
    private static final String DELETE_RANGE = "/etcdserverpb.KV/DeleteRange";
    private static final String LEASE_GRANT = "/etcdserverpb.Lease/LeaseGrant";
    private static final String LEASE_REVOKE = "/etcdserverpb.Lease/LeaseRevoke";

    /** TTL of a lock's lease, in seconds: the default of {@code concurrency.NewSession} in etcd's Go client. */
    private static final int TTL_SECONDS = 60;

    /** Set in every lease ID, so that all requests of a method have the same size. */
    private static final long LEASE_ID_BIT = 1L << 62;

    private static final int CLIENT_BITS = 14;
    private static final int NANOS_BITS = 47;

    /** A request, and the path of its gRPC method. */
    record Call(String path, MessageLite request) {}

    /** Number of sequential calls in one operation. */
    int steps() {
        return workload == Workload.LOCK ? 4 : 1;
    }

    /** Returns the call for the current step of the client's operation. */
    Call next(Client client) {
        ByteString key = key(client.key);
        return switch (workload) {
            case PUT, GET, MIXED, LOAD ->
                client.read ? new Call(RANGE, get(key).build()) : new Call(PUT, put(key, client.value));
            case TXN -> new Call(TXN, updateGroup(client));
            case LOCK -> lockStep(client, key);
        };
    }

    /** False if the comparisons of a transaction failed, or if a read's response is too small to contain the value. */
    boolean succeeded(Call call, ByteString response) throws IOException {
        return switch (call.path()) {
            case TXN -> TxnResponse.parseFrom(response).getSucceeded();
            case RANGE -> response.size() >= payload.valueBytes();
            default -> true;
        };
    }

    /** Checks that the keys of a group exist, and then puts each of them. */
    private TxnRequest updateGroup(Client client) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        int first = client.key / Payload.GROUP * Payload.GROUP;
        for (int i = 0; i < Payload.GROUP; i++) {
            ByteString key = key(first + i);
            txn.addCompare(exists(key, true));
            txn.addSuccessBuilder().setRequestPut(put(key, client.value + i));
        }
        return txn.build();
    }

    /**
     * Acquires and releases an uncontended lock with the calls of {@code clientv3/concurrency}: {@code NewSession}
     * without its keep-alive stream, {@code Mutex.Lock}, {@code Mutex.Unlock} and {@code Session.Close}.
     */
    private static Call lockStep(Client client, ByteString name) {
        long lease = LEASE_ID_BIT | (client.startNanos & (1L << NANOS_BITS) - 1) << CLIENT_BITS | client.id;
        ByteString key = append(name, "/" + Long.toHexString(lease));
        return switch (client.step) {
            case 0 ->
                new Call(
                        LEASE_GRANT,
                        LeaseGrantRequest.newBuilder()
                                .setTTL(TTL_SECONDS)
                                .setID(lease)
                                .build());
            case 1 -> new Call(TXN, lock(name, key, lease));
            case 2 ->
                new Call(
                        DELETE_RANGE,
                        DeleteRangeRequest.newBuilder().setKey(key).build());
            default ->
                new Call(
                        LEASE_REVOKE,
                        LeaseRevokeRequest.newBuilder().setID(lease).build());
        };
    }

    /** Puts the key unless it exists, and gets the oldest key below {@code name/}, which owns the lock. */
    private static TxnRequest lock(ByteString name, ByteString key, long lease) {
        RangeRequest.Builder owner = get(append(name, "/"))
                .setRangeEnd(append(name, "0")) // '0' follows '/'.
                .setLimit(1)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setSortTarget(RangeRequest.SortTarget.CREATE);
        TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(exists(key, false));
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(key).setLease(lease);
        txn.addSuccessBuilder().setRequestRange(owner);
        txn.addFailureBuilder().setRequestRange(get(key));
        txn.addFailureBuilder().setRequestRange(owner);
        return txn.build();
    }

    private static Compare.Builder exists(ByteString key, boolean expected) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(expected ? Compare.CompareResult.GREATER : Compare.CompareResult.EQUAL)
                .setCreateRevision(0);
    }

    private static RangeRequest.Builder get(ByteString key) {
        return RangeRequest.newBuilder().setKey(key);
    }

    private PutRequest put(ByteString key, int valueIndex) {
        ByteString value = UnsafeByteOperations.unsafeWrap(payload.value(valueIndex % payload.valueCount()));
        return PutRequest.newBuilder().setKey(key).setValue(value).build();
    }

    private ByteString key(int index) {
        return UnsafeByteOperations.unsafeWrap(payload.key(index));
    }

    private static ByteString append(ByteString name, String suffix) {
        return name.concat(ByteString.copyFromUtf8(suffix));
    }
}
