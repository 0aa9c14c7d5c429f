package dev.ashlar.cli.bench;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;

import dev.ashlar.cli.migrate.Grpc;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.DeleteRangeResponse;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseGrantResponse;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.LeaseRevokeResponse;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.PutResponse;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;

/** etcd's gRPC API at one server. No call is retried. */
record EtcdGrpcTarget(Grpc server, Supplier<String> token) implements Target {
    /** TTL of a lock's lease: the default of {@code concurrency.NewSession} in etcd's Go client. */
    private static final int TTL_SECONDS = 60;

    @Override
    public void put(String key, byte[] value) throws Failure {
        call("KV/Put", putRequest(key, value).build(), PutResponse.parser());
    }

    @Override
    public int get(String key) throws Failure {
        RangeResponse found = call("KV/Range", range(key).build(), RangeResponse.parser());
        return found.getKvsCount() == 0 ? -1 : found.getKvs(0).getValue().size();
    }

    @Override
    public boolean update(List<String> keys, List<byte[]> values) throws Failure {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < keys.size(); i++) {
            txn.addCompare(exists(keys.get(i), true));
            txn.addSuccessBuilder().setRequestPut(putRequest(keys.get(i), values.get(i)));
        }
        return call("KV/Txn", txn.build(), TxnResponse.parser()).getSucceeded();
    }

    /**
     * Makes the calls of {@code clientv3/concurrency}: {@code NewSession} without its keep-alive stream,
     * {@code Mutex.Lock}, {@code Mutex.Unlock} and {@code Session.Close}.
     */
    @Override
    public boolean lockAndRelease(String name) throws Failure {
        LeaseGrantRequest grant =
                LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
        long lease =
                call("Lease/LeaseGrant", grant, LeaseGrantResponse.parser()).getID();
        String key = name + "/" + Long.toHexString(lease);
        boolean acquired =
                call("KV/Txn", lock(name, key, lease), TxnResponse.parser()).getSucceeded();
        DeleteRangeRequest unlock = DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .build();
        call("KV/DeleteRange", unlock, DeleteRangeResponse.parser());
        call("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(lease).build(), LeaseRevokeResponse.parser());
        return acquired;
    }

    /** Puts the key unless it exists, and gets the oldest key below {@code name/}, which owns the lock. */
    private static TxnRequest lock(String name, String key, long lease) {
        RangeRequest.Builder owner = range(name + "/")
                .setRangeEnd(ByteString.copyFromUtf8(name + "0")) // '0' follows '/'.
                .setLimit(1)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setSortTarget(RangeRequest.SortTarget.CREATE);
        TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(exists(key, false));
        txn.addSuccessBuilder().setRequestPut(putRequest(key, new byte[0]).setLease(lease));
        txn.addSuccessBuilder().setRequestRange(owner);
        txn.addFailureBuilder().setRequestRange(range(key));
        txn.addFailureBuilder().setRequestRange(owner);
        return txn.build();
    }

    private static Compare.Builder exists(String key, boolean expected) {
        return Compare.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(expected ? Compare.CompareResult.GREATER : Compare.CompareResult.EQUAL)
                .setCreateRevision(0);
    }

    private static RangeRequest.Builder range(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    private static PutRequest.Builder putRequest(String key, byte[] value) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFrom(value));
    }

    private <T> T call(String method, MessageLite request, Parser<T> response) throws Failure {
        try {
            return response.parseFrom(server.call("etcdserverpb." + method, token.get(), request));
        } catch (IOException failed) {
            throw Failure.of(failed);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
