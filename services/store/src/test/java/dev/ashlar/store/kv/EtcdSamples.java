package dev.ashlar.store.kv;

import java.util.Random;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceDeletion;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;

/** Seeded random commands of etcd's API, on the keys of {@link Samples}. */
final class EtcdSamples {
    private final Random random;
    private final Samples keys;

    EtcdSamples(long seed) {
        random = new Random(seed);
        keys = new Samples(seed + 1);
    }

    /** @param revision that of the keyspace {@code default}, which most commands are for */
    KeyspaceCommand.Builder command(long revision) {
        KeyspaceCommand.Builder command = KeyspaceCommand.newBuilder().setKeyspace(random.nextInt(6) == 0 ? 1 : 0);
        return switch (random.nextInt(16)) {
            case 0 -> command.setDeleteRange(deletion());
            case 1, 2 -> command.setTxn(txn(revision));
            case 3 -> command.setCompaction(CompactionRequest.newBuilder().setRevision(revision - random.nextInt(20)));
            case 4 -> command.setCleaning(Cleaning.getDefaultInstance());
            case 5, 6 ->
                command.setLeaseGrant(
                        LeaseGrantRequest.newBuilder().setID(lease()).setTTL(1 + random.nextInt(9)));
            case 7 -> command.setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease()));
            case 8 ->
                command.setLeaseKeepAlive(LeaseKeepAliveRequest.newBuilder().setID(lease()));
            case 9 ->
                random.nextInt(12) == 0
                        ? command.setDeletion(KeyspaceDeletion.newBuilder().setName("team"))
                        : command.setCreation(
                                KeyspaceCreation.newBuilder().setName("team").setQuotaBytes(20_000));
            default -> command.setPut(put());
        };
    }

    private long lease() {
        return 1 + random.nextInt(3);
    }

    private ByteString key() {
        return random.nextInt(12) == 0
                ? ByteString.copyFrom(new byte[] {'a', (byte) 0xff})
                : ByteString.copyFromUtf8(keys.key());
    }

    private PutRequest.Builder put() {
        byte[] value = new byte[random.nextInt(4) == 0 ? random.nextInt(3000) : random.nextInt(40)];
        random.nextBytes(value);
        PutRequest.Builder put = PutRequest.newBuilder().setKey(key()).setPrevKv(random.nextBoolean());
        return switch (random.nextInt(8)) {
            case 0 -> put.setIgnoreValue(true);
            case 1 -> put.setValue(ByteString.copyFrom(value)).setIgnoreLease(true);
            case 2, 3 -> put.setValue(ByteString.copyFrom(value)).setLease(lease());
            default -> put.setValue(ByteString.copyFrom(value));
        };
    }

    private DeleteRangeRequest.Builder deletion() {
        return DeleteRangeRequest.newBuilder()
                .setKey(key())
                .setRangeEnd(random.nextInt(3) == 0 ? key() : ByteString.EMPTY)
                .setPrevKv(random.nextBoolean());
    }

    private TxnRequest.Builder txn(long revision) {
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(key())
                .setRangeEnd(key())
                .setRevision(random.nextBoolean() ? 0 : revision - random.nextInt(30));
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key())
                        .setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.LESS)
                        .setModRevision(revision - random.nextInt(30)))
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(deletion()))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put()))
                .addFailure(RequestOp.newBuilder().setRequestPut(put()))
                .addFailure(RequestOp.newBuilder().setRequestRange(range));
    }
}
