package dev.ashlar.store.kv;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.AuthChange;
import dev.ashlar.etcd.proto.AuthRoleAddRequest;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.CopyStep;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.Joining;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceDeletion;
import dev.ashlar.etcd.proto.LeaseExpiry;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.row.Keys;

/** The costliest commands of each kind over {@link DataAtLimits}. A kind without a case does not compile, or throws. */
final class CommandsAtLimits {
    static final String KEYSPACE = "team";
    private static final ByteString FIRST = ByteString.copyFromUtf8(DataAtLimits.PREFIX);
    private static final ByteString END = ByteString.copyFromUtf8("l");
    private static final int AT_ONCE = 32;

    private final DataAtLimits data;

    CommandsAtLimits(DataAtLimits data) {
        this.data = data;
    }

    /** Commands of etcd's API that arrive at the same time. */
    Stream<KeyspaceCommand.Builder> of(KeyspaceCommand.RequestCase kind, long revision) {
        return switch (kind) {
            case PUT ->
                many(i -> command()
                        .setPut(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(data.key(i)))
                                .setIgnoreValue(true)
                                .setIgnoreLease(true)
                                .setPrevKv(true)));
            case DELETE_RANGE ->
                Stream.of(true, false)
                        .map(prevKv -> command().setDeleteRange(deletion().setPrevKv(prevKv)));
            case TXN ->
                Stream.of(
                                TxnRequest.newBuilder()
                                        .addCompare(Compare.newBuilder()
                                                .setKey(FIRST)
                                                .setRangeEnd(END)
                                                .setTarget(Compare.CompareTarget.VALUE)
                                                .setValue(END))
                                        .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(deletion())),
                                reading(RangeRequest.newBuilder().setSortTarget(RangeRequest.SortTarget.VALUE)),
                                reading(RangeRequest.newBuilder()
                                        .setRevision(revision - 1)
                                        .setCountOnly(true)))
                        .map(txn -> command()
                                .setTxn(txn.addFailure(RequestOp.newBuilder()
                                        .setRequestPut(PutRequest.newBuilder().setKey(END)))));
            case COMPACTION ->
                Stream.of(command().setCompaction(CompactionRequest.newBuilder().setRevision(revision)));
            case LEASE_GRANT ->
                many(i -> command()
                        .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(-i).setTTL(1)));
            case LEASE_KEEP_ALIVE ->
                many(i -> command()
                        .setLeaseKeepAlive(LeaseKeepAliveRequest.newBuilder().setID(i)));
            case LEASE_REVOKE ->
                many(i ->
                        command().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(i)));
            case LEASE_EXPIRY ->
                many(i -> command()
                        .setLeaseExpiry(LeaseExpiry.newBuilder()
                                .setLease(AT_ONCE + i)
                                .setExpiresAtMs(KvFixture.START_MS + 1_000L * DataAtLimits.TTL_S)));
            case CLEANING ->
                many(i -> command().setCleaning(Cleaning.getDefaultInstance())).limit(8);
            case AUTH_CHANGE ->
                many(i -> command()
                        .setAuthChange(AuthChange.newBuilder()
                                .setRoleAdd(AuthRoleAddRequest.newBuilder().setName(i + "r".repeat(30_000)))));
            case RESTORATION ->
                Stream.of(
                                Restoration.newBuilder()
                                        .setCopy(CopyStep.newBuilder().setKind(CopyStep.Kind.STATUS)),
                                Restoration.newBuilder().setBackup("b").setEndsLeases(true),
                                Restoration.newBuilder()
                                        .setBackup("b")
                                        .addRows(SavedRow.newBuilder().setRevision(revision)))
                        .map(part -> command().setRestoration(part));
            case CREATION ->
                Stream.of(command().setCreation(KeyspaceCreation.newBuilder().setName(KEYSPACE)));
            case DELETION ->
                Stream.of(command().setDeletion(KeyspaceDeletion.newBuilder().setName(KEYSPACE)));
            case JOINING -> Stream.of(command().setJoining(Joining.getDefaultInstance()));
            case MIGRATION -> Stream.of(KvFixture.migration(true));
            // The pinned log has data format 4. An expiry deletes one key.
            case KEY_EXPIRY, REQUEST_NOT_SET -> Stream.empty();
        };
    }

    /** A command of the HTTP API. */
    KvCommand of(Class<?> kind) {
        String key = name(0);
        return switch (kind.getSimpleName()) {
            case "Put" -> KvFixture.put(key, "v".repeat(Limits.VALUE_BYTES_MAX));
            case "Delete" -> KvFixture.delete(key);
            case "Expire" -> new KvCommand.Expire(key, 1);
            case "Txn" ->
                new KvCommand.Txn(
                        List.of(),
                        IntStream.range(0, Limits.TXN_OPS_MAX)
                                .<TxnOp>mapToObj(i -> new TxnOp.Delete(name(i)))
                                .toList(),
                        List.of());
            case "DeleteRange" -> new KvCommand.DeleteRange(DataAtLimits.PREFIX, "", 0);
            case "DeleteKeys" ->
                new KvCommand.DeleteKeys(IntStream.range(10_000, 10_256)
                        .mapToObj(i -> new KvCommand.DeleteKeys.Key(Keys.bytes(name(i)), i + 1))
                        .toList());
            case "Lock" -> new KvCommand.Lock(key, "owner", Limits.TTL_MS_MIN);
            case "Unlock" -> new KvCommand.Unlock(key, "owner");
            case "FindLocks" -> new KvCommand.FindLocks("", Limits.LOCKS_LISTED_MAX);
            case "ExpireLock" -> new KvCommand.ExpireLock(key, 1);
            case "Raise" -> new KvCommand.Raise(1_000_000);
            case "Closing" -> new KvCommand.Closing(false);
            default -> throw new AssertionError("add the costliest command of the kind " + kind);
        };
    }

    /** The HTTP API cannot name long keys. */
    private String name(int number) {
        return data == DataAtLimits.LONG_KEYS ? DataAtLimits.PREFIX + number : data.key(number);
    }

    static DeleteRangeRequest.Builder deletion() {
        return DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END);
    }

    private static TxnRequest.Builder reading(RangeRequest.Builder range) {
        return TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(END)))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestRange(range.setKey(FIRST).setRangeEnd(END)));
    }

    private static Stream<KeyspaceCommand.Builder> many(IntFunction<KeyspaceCommand.Builder> command) {
        return IntStream.rangeClosed(1, AT_ONCE).mapToObj(command);
    }

    private static KeyspaceCommand.Builder command() {
        return KeyspaceCommand.newBuilder();
    }
}
